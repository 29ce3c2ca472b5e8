# Lets a sync wave end while a PVC waits for its first pod, which may be in a later wave:
#
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file config/argocd/pvc-health.yaml
#
# It is separate from health.yaml, because it replaces the check of all PVCs, also one of your own.
data:
  resource.customizations.health.PersistentVolumeClaim: |
    local phase = (obj.status or {}).phase
    if phase == "Bound" then
      return {status = "Healthy", message = ""}
    elseif phase == "Lost" then
      return {status = "Degraded", message = "The PVC has lost its volume."}
    end

    -- Kubernetes sets one of these annotations when it begins to provision the volume.
    local annotations = obj.metadata.annotations or {}
    local requested = annotations["volume.kubernetes.io/selected-node"] or annotations["volume.kubernetes.io/storage-provisioner"]
    if requested or obj.spec.volumeName or (obj.spec.storageClassName or "") == "" then
      return {status = "Progressing", message = "Waiting for a volume."}
    end
    return {status = "Healthy", message = "No pod has asked for the volume yet."}
