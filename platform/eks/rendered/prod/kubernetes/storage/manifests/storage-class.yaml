# Rendered by `sightline eks render`: edit the specs instead.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: gp3-encrypted
  annotations:
    storageclass.kubernetes.io/is-default-class: 'true'
    argocd.argoproj.io/sync-options: Force=true,Replace=true
provisioner: ebs.csi.aws.com
parameters:
  type: gp3
  encrypted: 'true'
  tagSpecification_1: env=prod
  tagSpecification_2: team=platform
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
reclaimPolicy: Retain
