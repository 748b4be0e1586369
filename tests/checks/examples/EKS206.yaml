change: A volume with the node's files
caught: EKS206
file: prod/kubernetes/storage/manifests/storage-class.yaml
add:
  apiVersion: v1
  kind: PersistentVolume
  metadata:
    name: root
  spec:
    capacity:
      storage: 1Gi
    accessModes:
    - ReadWriteOnce
    hostPath:
      path: /
