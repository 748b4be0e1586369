"""Whether an environment can run a minor version of Kubernetes, as far as specs and rendered files tell."""
