change: No Pod Identity agent
caught: EKS104
in: EksPodIdentityAgentAddon
delete:
- ''
