version: sightline/project/v1
name: billing
environments: {staging: {}, prod: {}}
monitors: {path: monitors, project: alerts}
