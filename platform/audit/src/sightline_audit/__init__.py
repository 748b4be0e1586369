"""Whether monitors can fire and reach somebody: the commands `audit` and `doctor`."""
