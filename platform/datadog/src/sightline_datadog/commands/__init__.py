"""The sub-commands of `sightline datadog`. Each is a file, which is imported when the command is called."""
