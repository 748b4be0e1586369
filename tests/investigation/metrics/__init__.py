"""Tables for the rules of the analysis of trace metrics."""
