version: sightline/eks-versions/v1
images:
  vault: {repository: docker.io/hashicorp/vault, tag: latest, source: "https://hub.docker.com/r/hashicorp/vault"}
