# An application that may read and write the keys below /orders/, and read those below /config/. Its credentials
# appear in the Secret demo-user-orders. The cluster needs spec.auth.mode: Enabled.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: orders
spec:
  clusterName: demo
  permissions:
  - prefix: /orders/
    access: ReadWrite
  - prefix: /config/
    access: Read
  limits: # optional; the rates apply on each member
    requestsPerSecond: 500
    writtenBytesPerSecond: 1Mi
    readBytesPerSecond: 10Mi
    space: 100Mi
