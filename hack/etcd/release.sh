#!/usr/bin/env bash
# Publishes a patch of etcd. `make etcd-release` runs this, and then tidies the modules and generates files.
#
#   release.sh VERSION MODFILE...
#
# It adds VERSION to the list of releases. If that is the newest patch of its line, the MODFILEs that use the line require it,
# and the documented commands name its image. It is safe to repeat.
set -euo pipefail

version=$1
shift
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export GOWORK=off # -modfile is not allowed in workspace mode
list=internal/lib/etcd/releases.txt

die() { echo "etcd-release: $*" >&2; exit 1; }

[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || die "ETCD_VERSION=$version is no etcd release; want major.minor.patch"
line=${version%.*}
newest() { awk -v line="$line." '$2 == "published" && index($1, line) == 1 { print $1 }' $list | sort -V | tail -1; }
previous=$(newest)
[[ $previous ]] || die "Quorate does not support etcd $line yet; see \"A new etcd line\" in docs/releasing.md"
(cd api && go list -m "go.etcd.io/etcd/server/v3@v$version" >/dev/null) || die "there is no etcd release $version, or the Go module proxy does not answer"

grep -qxF "$version published" $list || sed -i "/^$previous published/a $version published" $list
[[ $(newest) == "$version" ]] || exit 0

sed -i -E "s/(-etcd|ETCD_VERSION=)$line\.[0-9]+/\1$version/g" Dockerfile README.md docs/install.md

for modfile; do
  # The v2 client module, which only etcd 3.5 has, uses its own version numbers.
  mapfile -t modules < <(sed -nE "s,^(require)?\s*(go\.etcd\.io/etcd/\S+) (v$line|v2\.30${line#*.})\.[0-9]+.*,\2@\3.${version##*.},p" "$modfile")
  [[ ${#modules[@]} -gt 0 ]] || continue
  if [[ $modfile == hack/etcd/* || $modfile != */go.mod ]]; then # another go.mod for the root's sources
    go get -modfile="$modfile" "${modules[@]}"
  else
    go -C "$(dirname "$modfile")" get "${modules[@]}"
  fi
done
