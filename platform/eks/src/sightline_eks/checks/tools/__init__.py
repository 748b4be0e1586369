"""The external tools. Each takes all environments at once, works offline, and returns a `ToolResult`."""
