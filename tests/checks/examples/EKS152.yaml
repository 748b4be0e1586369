change: Backups over plain HTTP
caught: EKS152
in: '*Velero*BucketPolicy'
delete:
- Properties PolicyDocument Statement Sid=DenyPlaintext
