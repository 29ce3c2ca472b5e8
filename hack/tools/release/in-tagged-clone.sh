#!/usr/bin/env bash
# Runs a command in a temporary clone of the current checkout, whose only tag is VERSION.
#
#   in-tagged-clone.sh v0.2.0 COMMAND [ARGUMENT...]
#
# Go records the version of the main module only from a tag, and vulnerability scanners match advisories by that version.
# A rehearsal has no tag, and must not leave one behind. The clone gets the uncommitted changes of tracked files, for which Go appends +dirty.
set -euo pipefail

clone=$(mktemp -d)
trap 'rm -rf "$clone"' EXIT

git init --quiet "$clone"
git -C "$clone" fetch --quiet --no-tags --depth=1 "$PWD" HEAD
git -C "$clone" checkout --quiet --detach FETCH_HEAD
git -C "$clone" update-ref "refs/tags/$1" HEAD
git diff-index --patch --binary HEAD | git -C "$clone" apply --allow-empty --whitespace=nowarn
cd "$clone"
"${@:2}"
