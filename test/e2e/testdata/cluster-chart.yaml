cluster:
  replicas: 1
  storage: {size: 1Gi}
  auth:
    userSecrets: {allowedMetadataKeys: [example.com/copy-to]}
  bootstrap: {ifNoBackup: StartEmpty, restore: {}}
storeVolume: {size: 1Gi}
schedule: {schedule: "0 0 1 1 *", immediate: true}
users:
  app:
    permissions: [{prefix: app/, access: ReadWrite}]
