#!/usr/bin/env bash
# Pushes the images and the charts of a release, and signs them by their digests. It can be run again after a failure.
# If the registry has one of the tags with other contents, it pushes nothing.
#
#   TOOLS=bin/.release/bin HELM=bin/helm SIGN="--key=..." publish.sh dist/release REGISTRY v0.2.0
set -euo pipefail

release=$1 registry=$2 version=$3
charts=(quorate etcd-cluster)
export COSIGN_PASSWORD=
work=$(mktemp -d "$release.XXXX")
trap 'rm -rf "$work"' EXIT

die() { echo "$*" >&2; exit 1; }

# quietly COMMAND... prints the command's output only if it fails.
quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; exit 1; }; }

# shellcheck disable=SC2086 # the variable must be split into flags
sign() {
  quietly "$TOOLS/cosign" sign $SIGN "$1"
  quietly "$TOOLS/cosign" attest $SIGN --type=slsaprovenance1 --predicate="$release/provenance.json" "$1"
}

# is_published TAG DIGEST succeeds if the tag has that digest, or for a chart that layer, and fails if the tag does not exist.
# Any other answer ends the script. Helm writes the time into the manifest of a chart, so only its layer can be compared.
is_published() {
  if ! "$TOOLS/crane" manifest "$1" >"$work/manifest" 2>"$work/log"; then
    # Registries that create a repository with its first push, such as ghcr.io, may deny access to it until then.
    grep -qE 'MANIFEST_UNKNOWN|NAME_UNKNOWN|NOT_FOUND|DENIED' "$work/log" && return 1
    die "The registry does not say whether $1 exists: $(<"$work/log"). Run this again when it answers."
  fi
  [[ sha256:$(sha256sum <"$work/manifest") == "$2  -" ]] || grep -qF "\"$2\"" "$work/manifest" ||
    die "$1 is already published with other contents, and users may have pulled it. Publish the files of the first build, or release a new version."
}

is_chart_published() {
  is_published "$registry/charts/$1:${version#v}" "sha256:$(sha256sum <"$release/$1-${version#v}.tgz" | cut -d' ' -f1)"
}

# The binaries and the manifests name their registry, so the files work only there.
built=$(grep -o '.*/operator:[^@]*' "$release/images.txt")
[[ $built == "$registry/operator:$version" ]] || die "$release was built for $built, not for $registry and $version. Build it again with these settings."

while IFS=@ read -r tag digest; do is_published "$tag" "$digest" || true; done <"$release/images.txt"
for chart in "${charts[@]}"; do is_chart_published "$chart" || true; done

while IFS=@ read -r tag digest; do
  # For example, member:v0.2.0-etcd3.7.5 is stored in image-member-3.7.5.tar.
  name=${tag##*/}
  file=${name%%:*}
  [[ $name != *-etcd* ]] || file+=-${name##*-etcd}
  if ! is_published "$tag" "$digest"; then
    mkdir "$work/$file"
    tar -xf "$release/image-$file.tar" -C "$work/$file"
    quietly "$TOOLS/crane" push "$work/$file" "$tag"
    rm -r "${work:?}/$file"
  fi
  # An earlier run may have failed between pushing and signing. A second signature does no harm.
  reference=${tag%:*}@$digest
  sign "$reference"
  for sbom in "$release/sbom-$file"-{amd64,arm64}.json; do
    # shellcheck disable=SC2086 # the variable must be split into flags
    quietly "$TOOLS/cosign" attest $SIGN --type=spdxjson --predicate="$sbom" "$reference"
  done
  echo "$reference"
done <"$release/images.txt"

# A registry on localhost has no TLS certificate.
[[ $registry != 127.0.0.1:* ]] || plain=--plain-http
for chart in "${charts[@]}"; do
  is_chart_published "$chart" || quietly "$HELM" push "$release/$chart-${version#v}.tgz" "oci://$registry/charts" ${plain:-}
  reference=$registry/charts/$chart@$("$TOOLS/crane" digest "$registry/charts/$chart:${version#v}")
  sign "$reference"
  echo "$reference"
done
