"""Rules for Kubernetes objects and Helm values, with a module for each topic. Each takes the environment."""
