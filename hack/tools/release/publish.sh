#!/usr/bin/env bash
# Pushes the images and the charts of a release, and signs them by their digests.
#
#   TOOLS=bin/.release/bin HELM=bin/helm SIGN="--key=..." publish.sh dist/release REGISTRY
set -euo pipefail

release=$1 registry=$2
export COSIGN_PASSWORD=
work=$(mktemp -d "$release.XXXX")
trap 'rm -rf "$work"' EXIT

# quietly COMMAND... prints the command's output only if it fails.
quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; exit 1; }; }

# shellcheck disable=SC2086 # the variable must be split into flags
sign() {
  quietly "$TOOLS/cosign" sign $SIGN "$1"
  quietly "$TOOLS/cosign" attest $SIGN --type=slsaprovenance1 --predicate="$release/provenance.json" "$1"
}

while IFS=@ read -r name digest; do
  name=${name##*/}
  # For example, member:v0.2.0-etcd3.7.5 is stored in image-member-3.7.5.tar.
  file=${name%%:*}
  [[ $name != *-etcd* ]] || file+=-${name##*-etcd}
  mkdir "$work/$file"
  tar -xf "$release/image-$file.tar" -C "$work/$file"
  quietly "$TOOLS/crane" push "$work/$file" "$registry/$name"
  rm -r "${work:?}/$file"
  reference=$registry/${name%%:*}@$digest
  sign "$reference"
  for sbom in "$release/sbom-$file"-{amd64,arm64}.json; do
    # shellcheck disable=SC2086 # the variable must be split into flags
    quietly "$TOOLS/cosign" attest $SIGN --type=spdxjson --predicate="$sbom" "$reference"
  done
  echo "$reference"
done <"$release/images.txt"

# A registry on localhost has no TLS certificate.
[[ $registry != 127.0.0.1:* ]] || plain=--plain-http
for chart in quorate etcd-cluster; do
  quietly "$HELM" push "$release/$chart"-*.tgz "oci://$registry/charts" ${plain:-}
  digest=$(sed -n 's/^Digest: //p' "$work/log")
  sign "$registry/charts/$chart@$digest"
  echo "$registry/charts/$chart@$digest"
done
