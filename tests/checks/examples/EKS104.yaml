change: No flow logs
caught: EKS104
in: FlowLog
delete:
- ''
