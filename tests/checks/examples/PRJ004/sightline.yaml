version: sightline/project/v1
name: billing
monitors: {path: monitors, project: "${team}"}
