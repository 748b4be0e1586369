"""The CloudFormation stack of an environment. Only `stack` imports the CDK, and only `synthesis` imports `stack`."""
