# kind applies this file in place of kindnetd, and needs an object in it. entrypoint.sh sets up the pod network.
# Nothing enforces NetworkPolicies: a DaemonSet that does belongs here.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kindnet
  namespace: kube-system
