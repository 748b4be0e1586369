change: A flow log that is never created
caught: EKS102
in: FlowLog
set:
  Condition: IsDelegated
