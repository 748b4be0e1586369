# The format is in ../changing.py. tests/checks/eks.md has one more change for each code.
- change: IMDSv1 on the nodes
  caught: EKS101 CKV_AWS_79
  in: SystemLaunchTemplate
  set: {Properties LaunchTemplateData MetadataOptions HttpTokens: optional}
- change: A public endpoint behind a condition
  caught: EKS102
  in: Cluster
  set: {Properties ResourcesVpcConfig EndpointPublicAccess: {'Fn::If': [IsDelegated, true, false]}}
- change: A role from a dynamic reference
  caught: EKS102
  in: ClusterRole
  set: {Properties RoleName: '{{resolve:ssm:role}}'}
- change: A macro
  caught: EKS102
  set: {Transform: Rewrite}
- change: Another maker's image for the access host
  caught: EKS102
  set: {Parameters AccessHostImage Default: /other/image}
- change: A Lambda handler
  caught: EKS103
  set: {Resources Kubectl: {Type: 'AWS::Lambda::Function', Properties: {}}}
- change: An IAM user
  caught: EKS103
  set: {Resources User: {Type: 'AWS::IAM::User'}}
- change: No Pod Identity agent
  caught: EKS104
  in: EksPodIdentityAgentAddon
  delete: ['']
- change: No endpoint for Session Manager
  caught: EKS104
  in: SsmEndpoint
  delete: ['']
- change: No role for Karpenter
  caught: EKS104
  in: KarpenterRoleAssociation
  delete: ['']
- change: No budget
  caught: EKS104
  in: Budget
  delete: ['']
- change: A public endpoint by a string
  caught: EKS110
  in: Cluster
  set: {Properties ResourcesVpcConfig EndpointPublicAccess: 'True'}
- change: A public endpoint by default
  caught: EKS110
  in: Cluster
  set: {Properties ResourcesVpcConfig EndpointPublicAccess: {Ref: 'AWS::NoValue'}}
- change: The aws-auth ConfigMap
  caught: EKS110
  in: Cluster
  set: {Properties AccessConfig AuthenticationMode: API_AND_CONFIG_MAP}
- change: The creator is administrator
  caught: EKS110
  in: Cluster
  delete: [Properties AccessConfig BootstrapClusterCreatorAdminPermissions]
- change: Flow logs of rejected traffic only
  caught: EKS111
  in: FlowLog
  set: {Properties TrafficType: REJECT}
- change: Logs for one day
  caught: EKS111
  in: ClusterLogGroup
  set: {Properties RetentionInDays: 1}
- change: Nodes newer than the control plane
  caught: EKS112
  in: SystemNodeGroup
  set: {Properties Version: '1.99'}
- change: A new name that replaces the cluster
  caught: EKS112
  in: Cluster
  set: {Properties Name: prod2}
- change: The CNI without its configuration
  caught: EKS113
  in: VpcCniAddon
  delete: [Properties ConfigurationValues]
- change: An add-on with IRSA
  caught: EKS113
  in: AwsEbsCsiDriverAddon
  set: {Properties ServiceAccountRoleArn: {'Fn::GetAtt': [NodeRole, Arn]}}
- change: IMDSv1 on the access host
  caught: EKS120
  in: AccessHost
  delete: [Properties MetadataOptions]
- change: Nodes without a launch template
  caught: EKS120
  in: SystemNodeGroup
  delete: [Properties LaunchTemplate]
- change: Remote access to the nodes
  caught: EKS121
  in: SystemNodeGroup
  set: {Properties RemoteAccess: {Ec2SshKey: operator}}
- change: Nodes in a public subnet
  caught: EKS121
  in: SystemNodeGroup
  set: {Properties Subnets 0: {Ref: PublicSubnetA}}
- change: Public addresses in a subnet
  caught: EKS121
  in: NodesSubnetA
  set: {Properties MapPublicIpOnLaunch: true}
- change: A script on the access host
  caught: EKS121
  in: AccessHost
  set: {Properties UserData: {'Fn::Base64': '#!/bin/sh'}}
- change: Impossible sizes
  caught: EKS122
  in: SystemNodeGroup
  set: {Properties ScalingConfig: {MinSize: 5, MaxSize: 2, DesiredSize: 9}}
- change: An instance type that does not exist
  caught: EKS122
  in: SystemNodeGroup
  set: {Properties InstanceTypes: [m99.large]}
- change: A disk size beside the launch template
  caught: EKS122
  in: SystemNodeGroup
  set: {Properties DiskSize: 20}
- change: Amazon Linux 2
  caught: EKS122
  in: SystemNodeGroup
  set: {Properties AmiType: AL2_x86_64}
- change: Nodes in one zone
  caught: EKS122
  in: SystemNodeGroup
  set: {Properties Subnets: [{Ref: NodesSubnetA}]}
- change: SSH from anywhere
  caught: EKS130
  in: NodesSecurityGroup
  set: {Properties SecurityGroupIngress +: {CidrIp: 0.0.0.0/0, IpProtocol: tcp, FromPort: 22, ToPort: 22}}
- change: Half of the internet in a separate rule
  caught: EKS130
  set: {Resources Half: {Type: 'AWS::EC2::SecurityGroupIngress', Properties: {GroupId: {Ref: NodesSecurityGroup}, CidrIp: 128.0.0.0/1, IpProtocol: '-1'}}}
- change: All of IPv6
  caught: EKS130
  in: EndpointsSecurityGroup
  set: {Properties SecurityGroupIngress +: {CidrIpv6: '::/0', IpProtocol: '6', FromPort: '443', ToPort: '443'}}
- change: A range for a port
  caught: EKS130
  in: NodesFromControlPlaneTcp10250
  set: {Properties FromPort: 1}
- change: All egress by default
  caught: EKS130
  in: AccessHostSecurityGroup
  delete: [Properties SecurityGroupEgress]
- change: Nodes cannot reach the API server
  caught: EKS130
  in: ControlPlaneFromNodesTcp443
  delete: ['']
- change: A peering with nonprod
  caught: EKS132
  in: HubPeering
  set: {Properties PeerOwnerId: '222222222222'}
- change: Nodes behind the internet gateway
  caught: EKS132
  in: NodesDefaultRouteA
  set: {Properties GatewayId: {Ref: InternetGateway}}
  delete: [Properties NatGatewayId]
- change: The control plane in the public route table
  caught: EKS132
  in: ControlPlaneSubnetARouting
  set: {Properties RouteTableId: {Ref: PublicRouteTable}}
- change: An endpoint without private DNS
  caught: EKS133
  in: EcrApiEndpoint
  set: {Properties PrivateDnsEnabled: false}
- change: All actions but one
  caught: EKS140
  in: ExternalDnsRolePolicy
  set: {Properties PolicyDocument Statement +: {Effect: Allow, NotAction: 'iam:PassRole', Resource: '*'}}
- change: All actions on a key
  caught: EKS140
  in: SecretsKey
  set: {Properties KeyPolicy Statement 0 Action: 'kms:*'}
- change: Records in all zones
  caught: EKS141
  in: ExternalDnsRolePolicy
  set: {Properties PolicyDocument Statement Sid=ChangeRecords Resource: '*'}
- change: Objects of all buckets
  caught: EKS141
  in: VeleroRolePolicy
  set: {Properties PolicyDocument Statement +: {Effect: Allow, Action: 's3:GetObject', Resource: {'Fn::Sub': 'arn:${AWS::Partition}:s3:::*'}}}
- change: Karpenter passes any role
  caught: EKS142
  in: KarpenterRolePolicy
  set: {Properties PolicyDocument Statement Sid=PassNodeRole Resource: '*'}
- change: Nodes are administrators
  caught: EKS142
  in: NodeRole
  set: {Properties ManagedPolicyArns +: {'Fn::Join': ['', ['arn:', {Ref: 'AWS::Partition'}, ':iam::aws:policy/AdministratorAccess']]}}
- change: Karpenter's policy on the nodes
  caught: EKS142
  in: KarpenterRolePolicy
  set: {Properties Roles +: {Ref: NodeRole}}
- change: Anyone sends to the queue
  caught: EKS143
  in: InterruptionQueuePolicy
  set: {Properties PolicyDocument Statement 0 Principal: '*'}
- change: Events of any account reach the queue
  caught: EKS143
  in: InterruptionQueuePolicy
  delete: [Properties PolicyDocument Statement 0 Condition]
- change: The whole account uses the key for logs
  caught: EKS143
  in: LogsKey
  delete: [Properties KeyPolicy Statement Sid=ThroughCloudWatchLogs Condition]
- change: All of nonprod assumes the hub's role
  caught: EKS143
  file: hub/aws/template.json
  in: NonprodAcceptor
  delete: [Properties AssumeRolePolicyDocument Statement 0 Condition]
- change: A role for all pods
  caught: EKS144
  in: KarpenterRole
  delete: [Properties AssumeRolePolicyDocument Statement 0 Condition]
- change: A role for the default account
  caught: EKS144
  in: VeleroRoleAssociation
  set: {Properties ServiceAccount: default}
- change: Secrets without a key
  caught: EKS150
  in: Cluster
  delete: [Properties EncryptionConfig]
- change: A key that is not rotated
  caught: EKS150
  in: SecretsKey
  set: {Properties EnableKeyRotation: 'false'}
- change: An unencrypted queue
  caught: EKS150
  in: InterruptionQueue
  set: {Properties SqsManagedSseEnabled: false}
- change: Vault's seal key goes with the stack
  caught: EKS151
  file: hub/aws/template.json
  in: '*VaultSealKey'
  set: {DeletionPolicy: Delete}
- change: Backups without a lock
  caught: EKS151
  in: '*Velero*Bucket'
  delete: [Properties ObjectLockConfiguration]
- change: A bucket that may be public
  caught: EKS152
  in: '*Velero*Bucket'
  set: {Properties PublicAccessBlockConfiguration BlockPublicPolicy: false}
- change: A bucket without its policy
  caught: EKS152
  in: '*Velero*BucketPolicy'
  delete: ['']
- change: Other roles may use Vault's seal key
  caught: EKS152
  file: hub/aws/template.json
  in: '*VaultSealKey'
  delete: [Properties KeyPolicy Statement Sid=DenyUseByOthers]
- change: The port of the injector is closed
  caught: EKS217
  in: NodesFromControlPlaneTcp8080
  delete: ['']
- change: A suppression for cfn-lint
  caught: EKS205
  set: {Metadata cfn-lint config ignore_checks: [E3002]}
- change: IMDSv1 with a suppression
  caught: EKS101 CKV_AWS_79
  in: SystemLaunchTemplate
  set: {Metadata checkov skip: [{id: CKV_AWS_79}], Properties LaunchTemplateData MetadataOptions HttpTokens: optional}
- change: Developers are cluster administrators
  caught: EKS302
  in: DeveloperAccessEntry
  set: {Properties AccessPolicies +: {AccessScope: {Type: cluster}, PolicyArn: 'arn:aws:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy'}}
- change: Sixty nodes
  caught: EKS060
  in: SystemNodeGroup
  set: {Properties ScalingConfig: {MinSize: 60, MaxSize: 60, DesiredSize: 60}}
- change: A stack for any account
  caught: EKS112
  delete: [Rules]
- change: Ten times the budget
  caught: EKS112
  in: Budget
  set: {Properties Budget BudgetLimit Amount: 20000}
- change: The alias of Vault's seal names another key
  caught: EKS150
  file: hub/aws/template.json
  in: SightlineHubVaultSealAlias
  set: {Properties TargetKeyId: {Ref: LogsKey}}
