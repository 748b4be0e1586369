"""Rules for CloudFormation templates, with a module for each topic. Each takes the template and its environment."""
