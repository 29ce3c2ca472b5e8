#!/usr/bin/env bash
# Builds the binaries of the local cluster from Go modules into BIN. Unchanged components are not rebuilt: each has a stamp, which
# is the hash of its sources and go.sum.
#
#   build.sh BIN            build all outdated components
#   build.sh BIN tool       only the named components: kubernetes etcd coredns cni tool installer
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
bin=${1:?usage: build.sh BIN [component...]}
shift
mkdir -p "$bin/.stamps"
bin=$(cd "$bin" && pwd)

kubernetes_version=v1.37.3
export CGO_ENABLED=0 GOWORK=off

command -v go >/dev/null || {
  echo "cluster: Go is missing; install Go 1.27 or newer (https://go.dev/dl)" >&2
  exit 1
}

exec 9>"$bin/.stamps/lock"
flock -n 9 || {
  echo "cluster: waiting for another build into $bin"
  flock 9
}

version_flags() {
  local package
  for package in k8s.io/component-base/version k8s.io/client-go/pkg/version; do
    printf -- '-X %s.gitVersion=%s -X %s.gitMajor=1 -X %s.gitMinor=37 -X %s.gitTreeState=clean -X %s.gitCommit=unknown ' \
      "$package" "$kubernetes_version" "$package" "$package" "$package" "$package"
  done
}

# Upstream's build tags are omitted: notest changes apimachinery and grpcnotrace changes gRPC, so client-go and all their other
# dependents would be compiled twice. No other binary uses Kubernetes' own packages, so inlining is disabled to compile them
# faster.
build_kubernetes() {
  (cd "$here/kubernetes" && go build -gcflags=k8s.io/{kubernetes,kubectl}/...='-dwarf=false -l' -ldflags "-s -w $(version_flags)" -o "$bin/kubernetes" .) || return
  local name
  for name in kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl; do
    ln -sfn kubernetes "$bin/$name"
  done
}

build_packages() {
  go -C "$here" build -ldflags '-s -w' -o "$1/" "${@:2}"
}

build_etcd() {
  build_packages "$bin" ./cmd/etcd || return
  ln -sfn etcd "$bin/etcdctl"
}

build_coredns() {
  build_packages "$bin" ./cmd/coredns
}

build_cni() {
  build_packages "$bin/cni" tool # the tool directives of go.mod
}

build_tool() {
  build_packages "$bin" ./cmd/quorate-cluster ./cmd/pause
}

build_installer() {
  build_packages "$bin" ./cmd/install-kubernetes
}

# sources lists a component's source files, relative to this directory.
sources() {
  case $1 in
    kubernetes) find kubernetes -type f ;;
    tool | installer) find cmd internal go.mod go.sum -type f ;;
    cni) ls go.mod go.sum ;;
    *) find "cmd/$1" go.mod go.sum -type f ;;
  esac
}

# stamp_of also hashes the Go version and this script, because both can change the binaries.
stamp_of() {
  {
    go env GOVERSION
    (cd "$here" && sources "$1" | LC_ALL=C sort | xargs sha256sum)
    sha256sum <"$here/build.sh"
  } | sha256sum | cut -d' ' -f1
}

# fetch downloads the modules of components that were never built, while another one compiles. It ignores errors, because their builds report them.
fetch() {
  local component
  for component; do
    [[ -f "$bin/.stamps/$component" ]] || go -C "$here/$component" list -deps . || return 0
  done
}

build() {
  local component=$1 stamp started ticker ticks=0
  stamp=$(stamp_of "$component")
  [[ -f "$bin/.stamps/$component" && $(<"$bin/.stamps/$component") == "$stamp" ]] && return
  started=$SECONDS
  echo "cluster: building $component${2:+ ($2)}"
  (exec 9>&-; while sleep 1 &>/dev/null && kill -0 $$ 2>/dev/null; do
    ((++ticks % 30)) || echo "cluster: still building $component, $((SECONDS - started)) s"
  done) &
  ticker=$!
  if ! "build_$component"; then # set -e does not apply inside a condition
    kill "$ticker" 2>/dev/null || true
    echo "cluster: building $component failed; the compiler's output is above" >&2
    exit 1
  fi
  kill "$ticker" 2>/dev/null || true
  wait "$ticker" 2>/dev/null || true
  echo "$stamp" >"$bin/.stamps/$component"
  echo "cluster: built $component in $((SECONDS - started)) s"
}

for component in "${@:-all}"; do
  case $component in
    all)
      (exec 9>&- &>/dev/null; fetch kubernetes) &
      build tool
      build etcd
      build cni
      build coredns
      build kubernetes "about five minutes the first time on two cores"
      ;;
    kubernetes | etcd | coredns | cni | tool | installer) build "$component" ;;
    *)
      echo "cluster: there is no component $component; there are kubernetes, etcd, coredns, cni, tool and installer" >&2
      exit 2
      ;;
  esac
done
