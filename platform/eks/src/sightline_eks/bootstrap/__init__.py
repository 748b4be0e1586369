"""The one step between a stack and Argo CD, and the way to a private endpoint."""
