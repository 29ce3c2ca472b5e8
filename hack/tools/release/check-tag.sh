#!/usr/bin/env bash
# Fails unless the checkout in the current directory was prepared for a release as docs/releasing.md describes.
#
#   check-tag.sh v0.2.0 refs/remotes/origin/main
set -euo pipefail

tag=$1 branch=$2
die() { echo "$tag is not released: $*. See docs/releasing.md" >&2; exit 1; }

git merge-base --is-ancestor HEAD "$branch" || die "its commit is not on $branch. Merge it first"
[[ $(git rev-parse --quiet --verify "refs/tags/api/$tag^{commit}") == "$(git rev-parse HEAD)" ]] ||
  die "the tag api/$tag is missing, or names another commit. Push both tags together"
make release-prepare-check VERSION="$tag" || die "its commit is not prepared for it"
