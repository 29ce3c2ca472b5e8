# Shortcuts for EtcdClusters in k9s. They need `kubectl quorate`. Copy this file into k9s's plugins directory.
#
# The shell keeps the output on the screen until you press Enter. It gets names as arguments, so it never interprets them.
# KUBECONFIG is passed in the environment because it may list several files. `k9s --readonly` hides the dangerous shortcuts.
plugins:
  quorate-status:
    shortCut: i
    description: Status
    scopes: [etcdclusters]
    command: sh
    args: [-c, 'env "$@"; printf "\nPress Enter to return. "; read -r line', sh, KUBECONFIG=$KUBECONFIG,
      kubectl, quorate, status, $NAME, --namespace=$NAMESPACE, --context=$CONTEXT]
  quorate-logs:
    shortCut: l
    description: Logs
    scopes: [etcdclusters]
    command: sh
    args: [-c, 'env "$@"; printf "\nPress Enter to return. "; read -r line', sh, KUBECONFIG=$KUBECONFIG,
      kubectl, quorate, logs, $NAME, --namespace=$NAMESPACE, --context=$CONTEXT, --follow, --tail=100]
  quorate-usage:
    shortCut: u
    description: Usage
    scopes: [etcdclusters]
    command: sh
    args: [-c, 'env "$@"; printf "\nPress Enter to return. "; read -r line', sh, KUBECONFIG=$KUBECONFIG,
      kubectl, quorate, usage, $NAME, --namespace=$NAMESPACE, --context=$CONTEXT]
  quorate-ui:
    shortCut: x
    description: Explorer
    scopes: [etcdclusters]
    dangerous: true
    command: sh
    args: [-c, 'env "$@"; printf "\nPress Enter to return. "; read -r line', sh, KUBECONFIG=$KUBECONFIG,
      kubectl, quorate, ui, $NAME, --namespace=$NAMESPACE, --context=$CONTEXT]
  quorate-backup:
    shortCut: b
    description: Back up
    scopes: [etcdclusters]
    dangerous: true
    confirm: true
    command: sh
    args: [-c, 'env "$@"; printf "\nPress Enter to return. "; read -r line', sh, KUBECONFIG=$KUBECONFIG,
      kubectl, quorate, backup, $NAME, --namespace=$NAMESPACE, --context=$CONTEXT]
