#!/usr/bin/env bash
# Publishes the files of a release on GitHub. It can be run again after a failure, and never changes a published release.
#
#   GH_REPO=OWNER/NAME github-release.sh dist/release v0.2.0
set -euo pipefail

release=$1 version=$2
die() { echo "$*" >&2; exit 1; }

state=$(gh release view "$version" --json isDraft --jq .isDraft 2>&1) || true
case $state in
"release not found") ;;
# gh uploads to a draft, and publishes that at the end. An interrupted run leaves the draft, which no user has seen.
true) gh release delete "$version" --yes ;;
false)
  published=$(gh release download "$version" --pattern checksums.txt --output -)
  [[ $published == "$(<"$release/checksums.txt")" ]] || die "$version is already published with other files. To change them, release a new version."
  echo "$version is already published with these files."
  exit
  ;;
*) die "GitHub does not say whether the release $version exists: $state. Run this again when it answers." ;;
esac

[[ $version != *-* ]] || prerelease=--prerelease
gh release create "$version" "$release"/* --verify-tag --title "$version" --notes-file "$release/notes.md" ${prerelease:-}
