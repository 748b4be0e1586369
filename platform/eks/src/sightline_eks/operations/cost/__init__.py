"""Estimates the monthly cost of an environment from its rendered files."""

from sightline_eks.operations.cost.estimates import NOT_INCLUDED, Estimate, Line, estimate
from sightline_eks.operations.cost.prices import Prices, read_prices

__all__ = ["NOT_INCLUDED", "Estimate", "Line", "Prices", "estimate", "read_prices"]
