"""How Argo CD finds the components: projects, Applications and the revision of each environment."""
