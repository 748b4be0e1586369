change: Updates ignore disruption budgets
caught: EKS122
in: SystemNodeGroup
set:
  Properties ForceUpdateEnabled: true
