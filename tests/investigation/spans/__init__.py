"""Tables for the rules of the analysis of spans, without a database."""
