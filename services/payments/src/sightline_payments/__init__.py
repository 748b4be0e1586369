"""The payments service. For its SLO, declined cards are good events and failures bad ones."""
