"""The rules, one module for each topic. `checklist.POINTS` assigns them to the points of the checklist."""
