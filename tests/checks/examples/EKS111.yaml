change: No audit log
caught: EKS111
in: Cluster
delete:
- Properties Logging ClusterLogging EnabledTypes Type=audit
