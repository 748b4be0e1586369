"""The constructs of a stack. Importing a module of this package starts Node.

All are L1 constructs directly below the stack, so their IDs are the logical IDs. The L2 constructs would add hashes to
these, custom resources, and subnets of their own choice.
"""
