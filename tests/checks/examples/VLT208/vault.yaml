# What Vault answers to reads, by path.
denied: [auth/token/roles]
