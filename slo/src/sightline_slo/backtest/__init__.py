"""Backtests: replay historical data through the alerts of SLOs."""
