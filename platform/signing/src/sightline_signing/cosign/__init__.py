"""Signs with cosign 3, with the arguments that a policy requires."""
