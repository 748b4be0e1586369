# CloudTrail: instances, containers, functions, models, email and DNS.
- technique: T1651
  next: Read the command and its output, and check what the role of the target did afterwards.
  rows:
    ssm:SendCommand: 0.45 runs a command on instances
    ssm:CreateAssociation|ssm:UpdateAssociation|ssm:StartAssociationsOnce: 0.3 schedules commands on instances
    ssm:StartAutomationExecution|ssm:RegisterTaskWithMaintenanceWindow: 0.22 runs an automation
    ssm:CreateDocument|ssm:UpdateDocument|ssm:UpdateDocumentDefaultVersion: 0.22 writes commands for instances
- technique: T1609
  next: Ask the actor why, and check what the role of the task did afterwards.
  rows:
    ecs:ExecuteCommand: 0.42 runs a command in a container
- technique: T1021.008
  next: Ask the actor why, read the session's log, and check what the role of the instance did afterwards.
  rows:
    ssm:StartSession: 0.38 opens a session on an instance
    ssm:ResumeSession: 0.15 resumes a session on an instance
    ec2-instance-connect:SendSSHPublicKey: 0.45 puts a temporary SSH key on an instance
    ec2-instance-connect:SendSerialConsoleSSHPublicKey: 0.72 opens the serial console of an instance
    ec2-instance-connect:OpenTunnel: 0.32 opens a tunnel to a private instance
    sagemaker:CreatePresignedNotebookInstanceUrl|sagemaker:CreatePresignedDomainUrl: 0.22 gets a link that opens a notebook
- technique: T1059.009
  next: Review what the session did; its calls come from an address of AWS.
  rows:
    cloudshell:CreateEnvironment|cloudshell:CreateSession|cloudshell:StartEnvironment: 0.2 opens CloudShell
    cloudshell:GetFileDownloadUrls: 0.45 downloads a file from CloudShell
    cloudshell:GetFileUploadUrls: 0.3 uploads a file to CloudShell
- technique: T1098.004
  next: Check who holds the private key, and which instances were started with it.
  rows:
    ec2:CreateKeyPair|lightsail:CreateKeyPair: 0.32 creates an SSH key pair
    ec2:ImportKeyPair|lightsail:ImportKeyPair: 0.38 imports an SSH key
- technique: T1133
  next: Check which machines registered with it, and delete it if they are not yours.
  rows:
    ssm:CreateActivation: 0.5 lets machines outside AWS get a role
- technique: T1578.002
  next: Check the image, the size, the role and the region, and who ordered it.
  rows:
    ec2:RunInstances: 0.2 starts new instances
    ec2:CreateFleet: 0.14 starts a fleet of instances
    ec2:CreateLaunchTemplate|ec2:CreateLaunchTemplateVersion|ec2:ModifyLaunchTemplate|autoscaling:CreateLaunchConfiguration: 0.14 sets what new instances run
    autoscaling:CreateAutoScalingGroup: 0.18 creates a group of instances
    ec2:CreateDefaultVpc: 0.35 creates a default VPC
    lightsail:CreateInstances: 0.4 starts Lightsail instances
    glue:CreateDevEndpoint|glue:UpdateDevEndpoint: 0.55 opens a Glue machine with a role to SSH
    sagemaker:CreateNotebookInstance: 0.32 creates a notebook with a role
    cloud9:CreateEnvironmentEC2|cloud9:CreateEnvironmentMembership: 0.32 opens a development machine to somebody
- technique: T1578.003
  next: Check whether the instances were this actor's own, and keep their volumes if any are left.
  rows:
    ec2:TerminateInstances: 0.16 terminates instances
- technique: T1578
  next: Check whose data is on the volume, and who controls the instance.
  rows:
    ec2:AttachVolume|ec2:DetachVolume: 0.12 attaches or detaches a volume
    ec2:CreateReplaceRootVolumeTask: 0.4 replaces the root volume of an instance
- technique: T1578.005
  next: Check what was changed or requested, and whether new instances followed.
  rows:
    ec2:ModifyInstanceAttribute: 0.2 changes a setting of an instance
    servicequotas:RequestServiceQuotaIncrease: 0.35 requests a higher quota
    support:CreateCase: 0.16 opens a case with AWS Support
- technique: T1535
  next: Check whether your trail and GuardDuty cover the region, and what was created in it.
  rows:
    account:EnableRegion: 0.62 enables a region
- technique: T1496
  next: Check who ordered it and what it costs, in every region.
  rows:
    ec2:RequestSpotInstances|ec2:RequestSpotFleet: 0.32 requests spot instances
    ec2:PurchaseReservedInstancesOffering|ec2:PurchaseCapacityBlock|savingsplans:CreateSavingsPlan: 0.35 buys capacity in advance
    sagemaker:CreateTrainingJob|sagemaker:CreateProcessingJob: 0.14 starts a machine learning job
    batch:CreateComputeEnvironment|elasticmapreduce:RunJobFlow: 0.18 creates a cluster for jobs
    bedrock:InvokeModel|bedrock:InvokeModelWithResponseStream|bedrock:Converse|bedrock:ConverseStream: 0.14 calls a model
    bedrock:PutUseCaseForModelAccess|bedrock:CreateFoundationModelAgreement|bedrock:PutFoundationModelEntitlement: 0.5 requests access to a model
    bedrock:CreateProvisionedModelThroughput: 0.42 buys capacity of a model
    ses:PutAccountDetails: 0.58 asks to send email to anybody
    ses:UpdateAccountSendingEnabled|ses:PutAccountSendingAttributes: 0.55 switches the sending of email on or off
    ses:VerifyEmailIdentity|ses:VerifyEmailAddress|ses:VerifyDomainIdentity|ses:CreateEmailIdentity: 0.35 adds a sender of email
    ses:PutIdentityPolicy|ses:CreateEmailIdentityPolicy: 0.45 lets others send email as this account
    sns:SetSMSAttributes: 0.42 changes the spending limit or sender of text messages
- technique: T1526
  next: Stolen keys are often tested this way. Check the address, and whether this actor has any use for the service.
  rows:
    ses:GetSendQuota|ses:GetAccount|ses:GetAccountSendingEnabled: 0.32 checks how much email the account may send
    ses:ListIdentities|ses:ListEmailIdentities|ses:ListVerifiedEmailAddresses: 0.25 lists the senders of email
    ses:GetIdentityVerificationAttributes|ses:GetSendStatistics: 0.1 reads the state of senders of email
    sns:GetSMSAttributes|sns:GetSMSSandboxAccountStatus|sns:ListOriginationNumbers: 0.3 checks whether the account may send text messages
    bedrock:ListFoundationModels|bedrock:GetFoundationModelAvailability|bedrock:GetUseCaseForModelAccess: 0.18 checks which models can be used
    servicequotas:GetServiceQuota|servicequotas:ListServiceQuotas: 0.12 reads the account's quotas
    ce:GetCostAndUsage: 0.06 reads the account's costs
- technique: T1580
  next: Count the different services and regions that this actor listed within the hour; a sweep touches many.
  rows:
    ec2:DescribeInstances: 0.05 lists instances
    ec2:DescribeInstanceAttribute: 0.06 reads a setting of an instance
    ec2:DescribeRegions|account:ListRegions: 0.07 lists the regions
    ec2:DescribeAccountAttributes: 0.06 reads the account's limits in EC2
    ec2:DescribeSnapshots|ec2:DescribeSnapshotAttribute: 0.07 lists snapshots or who may use them
    ec2:DescribeKeyPairs: 0.07 lists SSH key pairs
    ec2:DescribeSecurityGroups|ec2:DescribeVpcs|ec2:DescribeSubnets|ec2:DescribeRouteTables: 0.03 reads the layout of the network
    ec2:DescribeImages|ec2:DescribeVolumes: 0.03 lists images or volumes
    rds:DescribeDBInstances|rds:DescribeDBClusters: 0.05 lists databases
    rds:DescribeDBSnapshots|rds:DescribeDBClusterSnapshots: 0.07 lists snapshots of databases
    dynamodb:ListTables: 0.09 lists the tables
    kms:ListKeys|kms:ListAliases: 0.07 lists the keys
    ssm:DescribeInstanceInformation: 0.09 lists the instances that accept commands
    eks:ListClusters|ecs:ListClusters: 0.08 lists the clusters
    route53:ListHostedZones|route53domains:ListDomains: 0.07 lists the DNS zones or domains
    cloudformation:ListStacks|cloudformation:GetTemplate: 0.06 reads stacks
    resource-explorer-2:Search|tagging:GetResources|config:SelectResourceConfig|config:ListDiscoveredResources: 0.09 searches the resources of all services
    lightsail:GetInstances|lightsail:GetRegions: 0.14 lists Lightsail's instances or regions
- technique: T1648
  next: Compare the code and the role with what your pipeline deployed, and check what the role did afterwards.
  rows:
    lambda:CreateFunction: 0.25 creates a function
    lambda:UpdateFunctionCode: 0.3 replaces the code of a function
    lambda:UpdateFunctionConfiguration: 0.26 changes a function's role, layers or environment
    lambda:PublishLayerVersion: 0.2 publishes a layer for functions
    lambda:Invoke: 0.04 calls a function
    glue:CreateJob|glue:UpdateJob: 0.2 sets the script and role of a Glue job
    codebuild:CreateProject|codebuild:UpdateProject: 0.24 sets the commands and role of a build
    codepipeline:UpdatePipeline: 0.24 changes a pipeline
    codepipeline:OverrideStageCondition: 0.35 overrides a condition of a pipeline
    codebuild:StartBuild: 0.08 starts a build
    datapipeline:CreatePipeline|datapipeline:PutPipelineDefinition: 0.38 sets the commands and role of a data pipeline
    states:CreateStateMachine|states:UpdateStateMachine: 0.15 sets the steps and role of a state machine
    cloudformation:CreateStack|cloudformation:UpdateStack|cloudformation:ExecuteChangeSet: 0.14 deploys a stack
    cloudformation:CreateStackSet|cloudformation:UpdateStackSet|cloudformation:CreateStackInstances: 0.35 deploys a stack to many accounts
- technique: T1546
  next: Check what is run, by which trigger, and who can set that off.
  rows:
    lambda:AddPermission: 0.28 lets somebody call a function
    lambda:AddLayerVersionPermission: 0.35 lets somebody use a layer
    lambda:CreateFunctionUrlConfig|lambda:UpdateFunctionUrlConfig: 0.38 gives a function a URL
    lambda:CreateEventSourceMapping|s3:PutBucketNotification: 0.14 makes events start a function
    events:PutRule|events:PutTargets|scheduler:CreateSchedule: 0.14 sets a rule or schedule that starts something
- technique: T1037
  next: Read the script, and check what the role of the notebook did afterwards.
  rows:
    sagemaker:CreateNotebookInstanceLifecycleConfig|sagemaker:UpdateNotebookInstanceLifecycleConfig: 0.45 sets the script that a notebook runs when it starts
    sagemaker:UpdateNotebookInstance: 0.28 changes the role or scripts of a notebook
- technique: T1610
  next: Check where the image comes from, and its command and role.
  rows:
    ecs:RegisterTaskDefinition: 0.14 defines the containers of a task
    ecs:RunTask|ecs:StartTask: 0.12 runs a task
    ecs:CreateCluster|eks:CreateCluster: 0.24 creates a cluster
    ecs:CreateService|apprunner:CreateService: 0.2 creates a service of containers
    ecs:UpdateService: 0.08 changes a service of containers
- technique: T1525
  next: Check that your pipeline built and signed the image.
  rows:
    ecr:PutImage: 0.12 pushes a container image
    ecr:PutImageTagMutability: 0.28 changes whether tags of images can be overwritten
    ecr:CreatePullThroughCacheRule: 0.25 lets a registry serve the images of another
    codeartifact:PublishPackageVersion: 0.16 publishes a package
    codeartifact:AssociateExternalConnection|codeartifact:PutPackageOriginConfiguration: 0.3 changes where packages may come from
    ec2:RegisterImage|ec2:ImportImage|ec2:ImportSnapshot: 0.22 adds an image for instances
- technique: T1489
  next: Check whether the owner wanted it stopped, and what depends on it.
  rows:
    ec2:StopInstances: 0.16 stops instances
    rds:StopDBInstance|rds:StopDBCluster: 0.22 stops a database
    eks:DeleteCluster|ecs:DeleteCluster: 0.32 deletes a cluster
    ecs:DeleteService|eks:DeleteNodegroup|autoscaling:DeleteAutoScalingGroup: 0.18 deletes a service or a group of instances
    lambda:DeleteFunction: 0.14 deletes a function
    lambda:PutFunctionConcurrency: 0.16 limits how often a function runs at once
    elasticloadbalancing:DeleteLoadBalancer|cloudfront:DeleteDistribution: 0.18 deletes a load balancer or distribution
    cloudformation:DeleteStack: 0.2 deletes a stack
    route53:DeleteHostedZone: 0.35 deletes a DNS zone
- technique: T1584.001
  next: Check where the names point now, and lock the domain at the registrar.
  rows:
    route53domains:DisableDomainTransferLock|route53domains:RetrieveDomainAuthCode: 0.78 prepares the transfer of a domain
    route53domains:TransferDomainToAnotherAwsAccount: 0.85 gives a domain to another account
    route53domains:UpdateDomainNameservers|route53domains:UpdateDomainContact: 0.55 changes a domain's name servers or owner
    route53:ChangeResourceRecordSets: 0.12 changes DNS records
    route53:DisableHostedZoneDNSSEC: 0.55 stops signing a DNS zone
- technique: T1583.001
  next: Check who ordered the domain, and whether it imitates another.
  rows:
    route53domains:RegisterDomain: 0.45 registers a domain
    route53:CreateHostedZone: 0.2 creates a DNS zone
- technique: T1557
  next: Compare the origins, rules and code with what your pipeline deployed.
  rows:
    cloudfront:UpdateDistribution|cloudfront:CreateFunction|cloudfront:UpdateFunction|cloudfront:PublishFunction: 0.2 changes how a distribution handles requests
    appsync:UpdateResolver|appsync:UpdateGraphqlApi: 0.18 changes how a GraphQL API handles requests
    ec2:ReplaceRoute: 0.22 sends a route's traffic elsewhere
    route53resolver:CreateResolverRule|route53resolver:UpdateResolverRule: 0.3 forwards DNS queries to another server
    elasticloadbalancing:CreateRule|elasticloadbalancing:ModifyRule|elasticloadbalancing:ModifyListener: 0.12 changes how a load balancer handles requests
- rows:
    ec2:StartInstances|ec2:RebootInstances: 0.1 starts or restarts instances
    ec2:CreateTags|ec2:DeleteTags: 0.03 changes tags
    ec2:CreateNetworkInterface|ec2:DeleteNetworkInterface|ec2:AttachNetworkInterface|ec2:DetachNetworkInterface: 0.03 adds or removes a network interface
    ec2:AssignPrivateIpAddresses|ec2:UnassignPrivateIpAddresses: 0.02 changes the addresses of a network interface
    ec2:CreateVolume: 0.08 creates a volume
    ec2:CreateVpc|ec2:CreateSubnet|ec2:CreateRouteTable|ec2:AssociateRouteTable|ec2:CreateNatGateway|ec2:ModifyVpcAttribute|ec2:ModifySubnetAttribute: 0.07 builds a part of a network
    ec2:DeleteVpc|ec2:DeleteSubnet|ec2:DeleteRouteTable|ec2:DisassociateRouteTable|ec2:DeleteNatGateway|ec2:DeleteRoute: 0.07 removes a part of a network
    ec2:CreateInternetGateway|ec2:AttachInternetGateway|ec2:CreateRoute|ec2:AllocateAddress|ec2:AssociateAddress: 0.1 adds a gateway, route or public address
    ec2:DetachInternetGateway|ec2:DeleteInternetGateway|ec2:ReleaseAddress|ec2:DisassociateAddress: 0.07 removes a gateway or public address
    elasticloadbalancing:RegisterTargets|elasticloadbalancing:DeregisterTargets: 0.03 changes the targets of a load balancer
    elasticloadbalancing:ModifyLoadBalancerAttributes: 0.1 changes the settings of a load balancer
    autoscaling:SetDesiredCapacity|autoscaling:UpdateAutoScalingGroup|autoscaling:TerminateInstanceInAutoScalingGroup: 0.06 resizes a group of instances
    ssm:UpdateInstanceInformation|ssm:UpdateInstanceAssociationStatus|ssm:PutInventory|ssm:PutComplianceItems|ssm:ListInstanceAssociations: 0.01 reports the state of an instance
    ssm:CreateControlChannel|ssm:OpenControlChannel|ssm:CreateDataChannel|ssm:OpenDataChannel|ssm:RegisterManagedInstance: 0.02 connects an instance to Systems Manager
    ssm:TerminateSession: 0.04 ends a session on an instance
    ecr:GetAuthorizationToken: 0.04 signs in to the container registry
    ecr:BatchGetImage|ecr:GetDownloadUrlForLayer|ecr:BatchCheckLayerAvailability: 0.02 pulls or checks a container image
    ecr:InitiateLayerUpload|ecr:UploadLayerPart|ecr:CompleteLayerUpload: 0.03 uploads a layer of a container image
    ecs:SubmitTaskStateChange|ecs:SubmitContainerStateChange|ecs:RegisterContainerInstance: 0.01 reports the state of containers
    cloudformation:CreateChangeSet|cloudformation:DeleteChangeSet: 0.06 plans a change of a stack
    cloudfront:CreateInvalidation: 0.03 empties the cache of a distribution
