"""Hooks into frameworks, servers and queues. None is imported here: a hook runs once the program has imported it."""
