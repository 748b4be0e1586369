# What Vault answers to reads, by path.
get:
  sys/auth:
    kubernetes/: {type: kubernetes}
