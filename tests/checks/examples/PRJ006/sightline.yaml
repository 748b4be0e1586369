version: sightline/project/v1
name: billing
monitors: monitors
