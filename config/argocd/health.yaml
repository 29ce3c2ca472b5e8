# Health checks for Argo CD. This is a patch for its ConfigMap, and keeps the other keys:
#
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file config/argocd/health.yaml
#
# One script serves all kinds. It needs no Lua library, so useOpenLibs can stay off.
data:
  resource.customizations.health.etcd.quorate.dev_EtcdCluster: &script |
    local status = obj.status or {}
    if status.conditions == nil or status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "Waiting for the Quorate operator to observe the spec."}
    end

    local conditions = {}
    for _, condition in ipairs(status.conditions) do
      conditions[condition.type] = condition
    end

    -- The first rule that matches a condition decides.
    local rules = {
      {health = "Suspended",   type = "Stalled",           status = "True", reason = "AwaitingApproval"},
      {health = "Degraded",    type = "Stalled",           status = "True"},
      {health = "Progressing", type = "Reconciling",       status = "True"},
      -- EtcdCluster, EtcdUser and EtcdBackupStore
      {health = "Degraded",    type = "Ready",             reason = "QuorumLost"},
      {health = "Degraded",    type = "Ready",             reason = "MembersUnreachable"},
      {health = "Degraded",    type = "QuorumAvailable",   reason = "QuorumLost"},
      {health = "Degraded",    type = "OldNamesBroken",    status = "True"},
      {health = "Suspended",   type = "Ready",             reason = "Hibernated"},
      {health = "Suspended",   type = "Ready",             reason = "Paused"},
      {health = "Suspended",   type = "Ready",             reason = "UserSuspended"},
      {health = "Progressing", type = "Ready",             status = "False"},
      {health = "Progressing", type = "CertificatesValid", status = "False"},
      {health = "Healthy",     type = "Ready",             status = "True"},
      -- EtcdBackupStore. Its first user may be in a later sync wave.
      {health = "Healthy",     type = "StoreChecked",      reason = "NotUsed"},
      -- EtcdBackupSchedule
      {health = "Suspended",   type = "Scheduled",         status = "False"},
      {health = "Healthy",     type = "Scheduled",         status = "True"},
      -- EtcdBackup and EtcdRestore
      {health = "Degraded",    type = "Complete",          reason = "DryRunBlocked"},
      {health = "Healthy",     type = "Complete",          reason = "DryRun"},
      {health = "Healthy",     type = "Complete",          status = "True"},
    }
    for _, rule in ipairs(rules) do
      local c = conditions[rule.type]
      if c ~= nil and (rule.status == nil or rule.status == c.status) and (rule.reason == nil or rule.reason == c.reason) then
        return {status = rule.health, message = c.message}
      end
    end
    return {status = "Progressing", message = "See the conditions of this object."}
  resource.customizations.health.etcd.quorate.dev_EtcdBackup: *script
  resource.customizations.health.etcd.quorate.dev_EtcdBackupSchedule: *script
  resource.customizations.health.etcd.quorate.dev_EtcdBackupStore: *script
  resource.customizations.health.etcd.quorate.dev_EtcdRestore: *script
  resource.customizations.health.etcd.quorate.dev_EtcdUser: *script
