# CloudTrail: secrets, keys, storage, databases and backups.
- technique: T1555.006
  next: List the secrets that were read, and rotate those that this actor does not need.
  rows:
    secretsmanager:GetSecretValue: 0.3 reads a secret
    secretsmanager:BatchGetSecretValue: 0.45 reads several secrets at once
    secretsmanager:ListSecrets: 0.22 lists the secrets
    ssm:GetParameter: 0.08 reads a parameter
    ssm:GetParameters: 0.12 reads several parameters
    ssm:GetParametersByPath: 0.16 reads all parameters under a path
    ssm:GetParameterHistory: 0.16 reads the former values of a parameter
    ssm:DescribeParameters: 0.1 lists the parameters
- technique: T1552
  next: Find out what the response contained, and rotate those credentials.
  rows:
    ec2:GetPasswordData: 0.6 reads the administrator password of a Windows instance
    lightsail:DownloadDefaultKeyPair|lightsail:GetInstanceAccessDetails: 0.55 gets the keys of Lightsail instances
    lightsail:GetRelationalDatabaseMasterUserPassword: 0.55 reads the master password of a Lightsail database
    ec2:GetLaunchTemplateData: 0.28 reads an instance's settings with its user data
    lambda:ListFunctions: 0.12 lists the functions with their environment variables
    glue:GetConnections|glue:GetConnection: 0.14 reads connections to databases
    apigateway:GetApiKeys|appsync:ListApiKeys: 0.2 lists API keys
    cognito-idp:DescribeUserPoolClient: 0.08 reads a client of a user pool with its secret
    redshift:GetClusterCredentials: 0.12 gets a password for a warehouse
    storagegateway:DescribeChapCredentials: 0.35 reads the credentials of a storage gateway
- technique: T1649
  next: Check the subject of the certificate, and revoke it if nobody asked for it.
  rows:
    acm:ExportCertificate: 0.5 exports a certificate with its private key
    acm-pca:IssueCertificate: 0.14 issues a certificate from a private authority
- technique: T1619
  next: Check whether the actor read or copied objects afterwards; that needs a trail with data events.
  rows:
    s3:ListBuckets: 0.16 lists the buckets
    s3:ListObjects|s3:ListObjectsV2|s3:ListObjectVersions: 0.07 lists the objects of a bucket
    s3:GetBucketAcl|s3:GetBucketPolicy|s3:GetBucketPolicyStatus|s3:GetBucketPublicAccessBlock: 0.03 reads who may use a bucket
- technique: T1530
  next: Find out how much was read and how sensitive it is.
  rows:
    s3:GetObject|s3:SelectObjectContent: 0.06 reads an object
    s3:CopyObject: 0.08 copies an object
    s3:CreateJob: 0.32 starts a batch job on many objects
    ebs:GetSnapshotBlock|ebs:ListSnapshotBlocks: 0.35 reads the content of a snapshot
    dynamodb:Scan: 0.1 reads a whole table
    rds-data:ExecuteStatement|redshift-data:ExecuteStatement|athena:StartQueryExecution: 0.07 runs a query
    glacier:InitiateJob: 0.2 retrieves an archive
- technique: T1213.003
  next: Check which repositories were read, and whether they contain secrets.
  rows:
    codecommit:GitPull: 0.06 pulls from a repository
    codecommit:ListRepositories: 0.1 lists the repositories
- technique: T1537
  next: Find out who can read the data now. If you do not know them, remove their access and treat the data as disclosed.
  rows:
    ec2:ModifySnapshotAttribute: 0.6 changes who may use a snapshot
    ec2:ModifyImageAttribute: 0.5 changes who may use an image
    ec2:SharedSnapshotCopyInitiated|ec2:SharedSnapshotVolumeCreated: 0.55 uses a shared snapshot in another account
    ec2:CreateInstanceExportTask|ec2:ExportImage|ec2:CreateStoreImageTask: 0.62 exports an instance or image to a bucket
    ec2:CopySnapshot|ec2:CopyImage: 0.22 copies a snapshot or image
    rds:ModifyDBSnapshotAttribute|rds:ModifyDBClusterSnapshotAttribute: 0.65 changes who may restore a database's snapshot
    rds:StartExportTask: 0.5 exports a database's snapshot to a bucket
    rds:CopyDBSnapshot|rds:CopyDBClusterSnapshot: 0.25 copies a database's snapshot
    redshift:AuthorizeSnapshotAccess|redshift:AuthorizeDataShare: 0.58 shares data of a warehouse with another account
    dynamodb:ExportTableToPointInTime: 0.4 exports a table to a bucket
    elasticache:CopySnapshot: 0.3 copies a cache's snapshot
    s3:PutBucketPolicy: 0.3 changes who may use a bucket
    s3:PutBucketAcl: 0.35 changes the ACL of a bucket
    s3:PutObjectAcl: 0.14 changes the ACL of an object
    s3:PutBucketReplication: 0.48 copies a bucket's objects to another bucket from now on
    s3:CreateAccessPoint|s3:PutAccessPointPolicy: 0.28 opens an access point to a bucket
    s3:PutBucketWebsite|s3:PutBucketCors: 0.18 opens a bucket to browsers
    secretsmanager:PutResourcePolicy|secretsmanager:DeleteResourcePolicy: 0.38 changes who may read a secret
    secretsmanager:ReplicateSecretToRegions: 0.3 copies a secret to other regions
    ecr:SetRepositoryPolicy|ecr:PutRegistryPolicy: 0.28 changes who may use container images
    ecr:PutReplicationConfiguration: 0.42 copies container images to another registry from now on
    dynamodb:PutResourcePolicy|kinesis:PutResourcePolicy|glue:PutResourcePolicy: 0.3 changes who may use a table, stream or catalogue
    elasticfilesystem:PutFileSystemPolicy|elasticfilesystem:DeleteFileSystemPolicy: 0.28 changes who may mount a file system
    backup:PutBackupVaultAccessPolicy|glacier:SetVaultAccessPolicy: 0.4 changes who may use a backup vault
    backup:StartCopyJob: 0.25 copies a backup to another vault
    ram:CreateResourceShare|ram:AssociateResourceShare: 0.32 shares resources
    ec2:EnableAddressTransfer: 0.6 offers an Elastic IP address to another account
    ssm:ModifyDocumentPermission: 0.42 shares a document of Systems Manager
    sns:AddPermission|sqs:AddPermission|events:PutPermission: 0.3 lets another account use a topic, queue or bus
    sns:Subscribe: 0.14 subscribes to a topic
    ses:CreateReceiptRule|ses:UpdateReceiptRule: 0.3 decides where incoming mail goes
    dynamodb:EnableKinesisStreamingDestination: 0.25 streams a table's changes
    events:CreateApiDestination: 0.25 adds an HTTP endpoint to which events can be sent
    logs:CreateExportTask: 0.28 exports logs to a bucket
    logs:PutSubscriptionFilter|logs:PutDestinationPolicy: 0.2 forwards logs
    datasync:CreateTask|dms:CreateReplicationTask|appflow:CreateFlow: 0.32 sets up a transfer of data
    transfer:CreateServer|transfer:CreateUser|transfer:ImportSshPublicKey: 0.32 opens storage to file transfer
- technique: T1578.001
  next: Check whether the copy was shared, exported or attached to another instance afterwards.
  rows:
    ec2:CreateSnapshot|ec2:CreateSnapshots: 0.2 makes a snapshot of volumes
    ec2:CreateImage: 0.22 makes an image of an instance
    rds:CreateDBSnapshot|rds:CreateDBClusterSnapshot: 0.22 makes a snapshot of a database
    redshift:CreateClusterSnapshot|dynamodb:CreateBackup|lightsail:CreateInstanceSnapshot: 0.16 makes a backup
- technique: T1578.002
  next: Check who can reach the copy, since the original's network rules and password need not apply to it.
  rows:
    rds:RestoreDBInstanceFromDBSnapshot|rds:RestoreDBClusterFromSnapshot: 0.35 restores a snapshot as a new database
    rds:RestoreDBInstanceToPointInTime|rds:RestoreDBClusterToPointInTime: 0.32 restores an earlier state as a new database
    redshift:RestoreFromClusterSnapshot|backup:StartRestoreJob: 0.28 restores a backup as a new resource
- technique: T1485
  next: Check that the owner wanted it deleted. If not, block the actor and restore it while that is possible.
  rows:
    s3:DeleteBucket: 0.28 deletes a bucket
    s3:DeleteObject: 0.07 deletes an object
    s3:DeleteObjects: 0.2 deletes many objects
    s3:PutBucketLifecycle: 0.25 sets when a bucket's objects expire
    rds:DeleteDBInstance|rds:DeleteDBCluster|rds:DeleteGlobalCluster: 0.38 deletes a database
    dynamodb:DeleteTable: 0.3 deletes a table
    redshift:DeleteCluster|es:DeleteDomain|es:DeleteElasticsearchDomain: 0.38 deletes a warehouse or search domain
    elasticache:DeleteCacheCluster|elasticache:DeleteReplicationGroup: 0.22 deletes a cache
    elasticfilesystem:DeleteFileSystem|fsx:DeleteFileSystem: 0.38 deletes a file system
    ec2:DeleteVolume: 0.12 deletes a volume
    ecr:DeleteRepository|codecommit:DeleteRepository: 0.28 deletes a repository
    ecr:BatchDeleteImage: 0.12 deletes container images
    secretsmanager:DeleteSecret: 0.22 deletes a secret
    ssm:DeleteParameter|ssm:DeleteParameters: 0.12 deletes parameters
    kms:ScheduleKeyDeletion: 0.55 schedules the deletion of a key
    kms:DisableKey: 0.55 disables a key
    kms:DeleteImportedKeyMaterial|kms:DisconnectCustomKeyStore: 0.78 makes keys unusable at once
    acm-pca:DeleteCertificateAuthority|cloudhsm:DeleteCluster: 0.55 deletes a certificate authority or an HSM cluster
    sqs:PurgeQueue|kinesis:DeleteStream: 0.22 discards the messages of a queue or stream
- technique: T1490
  next: Check which backups are left, and protect them from this actor first.
  rows:
    backup:DeleteRecoveryPoint: 0.55 deletes a backup
    backup:DeleteBackupVault|glacier:DeleteVault: 0.58 deletes a backup vault
    backup:DeleteBackupPlan|backup:DeleteBackupSelection: 0.5 stops scheduled backups
    backup:DeleteBackupVaultLockConfiguration|backup:DeleteBackupVaultAccessPolicy|glacier:AbortVaultLock: 0.75 removes the protection of a backup vault
    backup:UpdateRecoveryPointLifecycle|backup:UpdateBackupPlan|backup:UpdateRegionSettings: 0.35 changes what is backed up or for how long
    ec2:DeleteSnapshot|ec2:DeregisterImage: 0.18 deletes a snapshot or image
    ec2:UnlockSnapshot|rbin:DeleteRule|rbin:UnlockRule: 0.55 removes the protection of snapshots
    s3:PutObjectRetention|s3:PutObjectLegalHold: 0.2 changes whether an object can be deleted
    dlm:DeleteLifecyclePolicy: 0.42 stops scheduled snapshots
    rds:DeleteDBSnapshot|rds:DeleteDBClusterSnapshot|rds:DeleteDBInstanceAutomatedBackup: 0.32 deletes a backup of a database
    dynamodb:DeleteBackup|redshift:DeleteClusterSnapshot|fsx:DeleteBackup: 0.32 deletes a backup
    dynamodb:UpdateContinuousBackups: 0.16 changes the continuous backup of a table
    s3:PutBucketVersioning: 0.16 changes the versioning of a bucket
    s3:DeleteBucketReplication: 0.38 stops the replication of a bucket
- technique: T1486
  next: Check who holds the key material, and which data has been encrypted with it.
  rows:
    kms:ImportKeyMaterial|kms:GetParametersForImport: 0.55 imports key material from outside
    kms:CreateCustomKeyStore: 0.65 creates a store for keys that are held outside KMS
    ec2:ModifyEbsDefaultKmsKeyId: 0.45 changes the key of new volumes
    s3:PutBucketEncryption: 0.14 sets the encryption of a bucket
- technique: T1565.001
  next: Compare it with the former version, and check what reads it.
  rows:
    secretsmanager:PutSecretValue|secretsmanager:UpdateSecret: 0.14 changes a secret
    ssm:PutParameter: 0.08 writes a parameter
- technique: T1578.005
  next: Check what was changed, above all the password, the security groups and public access.
  rows:
    rds:ModifyDBInstance|rds:ModifyDBCluster|redshift:ModifyCluster: 0.2 changes a database
    es:UpdateDomainConfig|es:UpdateElasticsearchDomainConfig: 0.2 changes a search domain
- rows:
    kms:Decrypt: 0.03 decrypts data
    kms:Encrypt|kms:GenerateDataKey|kms:GenerateDataKeyWithoutPlaintext: 0.02 encrypts data
    kms:ReEncrypt: 0.08 encrypts data again with another key
    kms:RetireGrant: 0.02 gives up its use of a key
    kms:CreateKey: 0.14 creates a key
    secretsmanager:CreateSecret: 0.1 creates a secret
    secretsmanager:DescribeSecret|secretsmanager:GetResourcePolicy: 0.03 reads the settings of a secret
    secretsmanager:RotateSecret|secretsmanager:UpdateSecretVersionStage: 0.08 rotates a secret
    s3:CreateBucket: 0.12 creates a bucket
    s3:PutObject|s3:UploadPart|s3:CreateMultipartUpload|s3:CompleteMultipartUpload: 0.03 writes an object
    s3:PutBucketTagging|s3:DeleteBucketTagging: 0.03 changes the tags of a bucket
    dynamodb:PutItem|dynamodb:UpdateItem|dynamodb:DeleteItem|dynamodb:BatchWriteItem: 0.02 changes items of a table
    sqs:DeleteMessage|sqs:DeleteMessageBatch|sqs:ChangeMessageVisibility: 0.01 handles messages of a queue
    sqs:SetQueueAttributes|sns:SetTopicAttributes: 0.12 changes the settings or policy of a queue or topic
