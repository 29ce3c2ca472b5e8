#!/bin/sh
# Replaces minikube's provisioner. As in minikube, a volume is a directory with mode 0777 on the first node, is named after its
# PVC, and has no node affinity. Unlike in minikube, the directory is removed only when another PVC with that name is created.
set -eu

claim='{.status.phase} {.metadata.namespace} {.metadata.name} {.metadata.uid} {.spec.resources.requests.storage} {.spec.storageClassName}{"\n"}'
kubectl get pvc --all-namespaces --watch -o jsonpath="$claim" | while read -r phase namespace name uid size class; do
  if [ "$phase $class" != "Pending standard" ] || kubectl get pv "pvc-$uid" 2>/dev/null; then continue; fi
  path=/tmp/hostpath-provisioner/$namespace/$name
  rm -rf "$path"
  mkdir -p -m 777 "$path"
  kubectl create --validate=false -f - <<EOF
apiVersion: v1
kind: PersistentVolume
metadata:
  name: pvc-$uid
  annotations: {pv.kubernetes.io/provisioned-by: k8s.io/minikube-hostpath}
spec:
  storageClassName: standard
  accessModes: [ReadWriteOnce]
  capacity: {storage: $size}
  persistentVolumeReclaimPolicy: Delete
  claimRef: {namespace: $namespace, name: $name, uid: $uid}
  hostPath: {path: $path}
EOF
done
