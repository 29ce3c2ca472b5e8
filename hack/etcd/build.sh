#!/usr/bin/env bash
# Builds cmd/member with one etcd release.
#
#   build.sh VERSION OUTPUT [FLAG...]     e.g. build.sh 3.6.18 bin/member -trimpath
#
# Each etcd minor version has a go.mod, which is used unchanged if it requires VERSION. For another patch version, a go.mod is
# derived below dist/. It requires VERSION of all etcd modules, their bbolt, and at least the versions of other modules that they need.
set -euo pipefail

[[ $# -ge 2 ]] || { echo "usage: build.sh VERSION OUTPUT [FLAG...]" >&2; exit 2; }
version=$1 output=$(realpath -m "$2")
shift 2
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export GOWORK=off # -modfile is not allowed in workspace mode

die() { echo "member: $*" >&2; exit 1; }

[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || die "ETCD_VERSION=$version is no etcd release; want major.minor.patch"
line=${version%.*}
server=go.etcd.io/etcd/server/v3
embedded() { go list -m "${@:2}" -modfile="$1" -f '{{.Version}}' $server; }

# etcd tests each release with one version of bbolt, which writes the database. So a member gets exactly that version.
bbolt=go.etcd.io/bbolt
bbolt_of() { awk -v module=$bbolt '$1 == module { print $2 }' "$(go list -m -f '{{.GoMod}}' "$@")"; }

# The root go.mod has the newest etcd minor version, which needs no build tag.
newest=$(embedded go.mod | sed -E 's/^v([0-9]+\.[0-9]+)\..*/\1/')
if [[ $line == "$newest" ]]; then
  modfile=go.mod tags=()
elif [[ -f hack/etcd/$line/go.mod ]]; then
  modfile=hack/etcd/$line/go.mod tags=(-tags "etcd${line/./}")
else
  die "etcd $version is of no line that can be built: those are$(cd hack/etcd && printf ' %s' [0-9]*) $newest"
fi

if [[ $(embedded $modfile) != "v$version" ]]; then
  go list -m "$server@v$version" >/dev/null || die "there is no etcd release $version, or the Go module proxy does not answer"
  derived=dist/etcd/$version/go.mod
  mkdir -p "$(dirname "$derived")"
  cp "$modfile" "$derived"
  cp "${modfile%.mod}.sum" "${derived%.mod}.sum"
  # The v2 client module, which only etcd 3.5 has, uses its own version numbers.
  requires=$(go mod edit -json "$derived" | sed -n 's/.*"Path": "\(go\.etcd\.io\/etcd\/.*\)",/\1/p' | while read -r module; do
    [[ $module == */client/v2 ]] && echo "-require=$module@v2.30$(cut -d. -f2 <<<"$version").${version##*.}" || echo "-require=$module@v$version"
  done)
  # The member does not import the api module, whose required version may not be published yet.
  # shellcheck disable=SC2086 # the variable must be split into flags
  go mod edit $requires -require="$bbolt@$(bbolt_of "$server@v$version")" -droprequire=github.com/quorate/quorate/api "$derived"
  modfile=$derived
  set -- -mod=mod "$@"
  selected=$(embedded "$derived" -mod=mod) || die "the modules of etcd $version cannot be resolved"
  problem=$(go list -mod=mod -modfile="$derived" "${tags[@]}" -deps ./cmd/member 2>&1 >/dev/null) ||
    die "the modules of etcd $version cannot be had: $(grep -vE '^go: (downloading|finding|found)' <<<"$problem" | head -1)"
  [[ $selected == "v$version" ]] || die "etcd $version cannot be built here: another module asks for etcd ${selected#v}"
fi

selected=$(go list -m -modfile="$modfile" -f '{{.Version}}' $bbolt) required=$(bbolt_of -modfile="$modfile" $server)
[[ $selected == "$required" ]] || die "$modfile has bbolt $selected, but etcd $version requires $required. Require that version"

CGO_ENABLED=0 go build -modfile="$modfile" "${tags[@]}" "$@" -o "$output" ./cmd/member ||
  die "etcd $version does not build with this source: go build says above why"
