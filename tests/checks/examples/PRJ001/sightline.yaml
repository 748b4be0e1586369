version: sightline/project/v1
name: billing
monitor: monitors
