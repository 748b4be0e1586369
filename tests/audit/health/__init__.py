"""Tests of the checks that `audit` and `doctor` share."""
