"""Whether a monitor or an SLO can fire, and whom it reaches: the checks that `audit` and `doctor` share."""
