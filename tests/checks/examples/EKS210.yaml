change: An image that cannot be looked up
caught: EKS210
file: prod/environment.json
set:
  images registry.example.com/tool:1.0: unresolved
