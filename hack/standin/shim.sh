#!/usr/bin/env bash
# Wraps a command in the sandbox: it runs under that command's name, adapts the arguments, and executes the real binary.
set -euo pipefail

program=${0##*/}
case "$program $*" in
  "docker run "*)
    # With cgroup v1, a privileged container shares the daemon's cgroup namespace unless it asks for its own. minikube does not ask.
    set -- run --cgroupns=private "${@:2}"
    ;;
  "kind create cluster"*)
    # kind names its default image by digest, which a local image cannot have.
    set -- "$@" --image standin/node:latest
    ;;
  "minikube start"* | "minikube "*" start"*)
    downloads=${MINIKUBE_HOME:-$HOME}/.minikube/cache/linux/$(dpkg --print-architecture)/v$KUBERNETES_VERSION
    mkdir -p "$downloads" && ln -sf /standin/programs/bin/kube{adm,let,ctl} "$downloads"
    set -- "$@" --force --driver=docker --container-runtime=containerd --cni=bridge --preload=false --cache-images=false \
      --base-image=standin/node:latest --kubernetes-version="v$KUBERNETES_VERSION"
    ;;
  "minikube addons enable storage-provisioner-rancher")
    # The addon names its images by digest too.
    set -- "$@" --registries=LocalPathProvisioner=docker.io,Helper=docker.io \
      --images="LocalPathProvisioner=$(grep -o 'rancher/.*:v.*' /standin/programs/local-path-storage.yaml),Helper=busybox:latest"
    ;;
  "runc "*/buildkit/executor/*)
    # Mount Go and the machine's Go caches into each RUN step of a build.
    for bundle; do
      [[ -f $bundle/config.json ]] || continue
      config=$(jq '.mounts += [{source: "/standin/go", destination: "/standin/go", type: "bind", options: ["rbind"]}]' "$bundle/config.json")
      echo "$config" >"$bundle/config.json"
    done
    ;;
esac
exec "$(PATH=/standin/programs/bin:/usr/sbin:/usr/bin command -v "$program")" "$@"
