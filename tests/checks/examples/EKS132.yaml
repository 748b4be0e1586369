change: A route to nonprod
caught: EKS132
set:
  Resources ToNonprod:
    Type: AWS::EC2::Route
    Properties:
      RouteTableId:
        Ref: NodesRouteTableA
      DestinationCidrBlock: 10.1.0.0/16
      VpcPeeringConnectionId:
        Ref: HubPeering
