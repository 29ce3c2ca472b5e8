#!/usr/bin/env bash
# Prints the tag of the last release before the checkout in the current directory, or nothing. Pre-releases do not count.
set -euo pipefail

filter=(--merged HEAD)
# The release workflow runs on the new tag, which must not be compared with itself.
if git diff --quiet HEAD -- config/crd/bases; then
  filter+=(--no-contains HEAD)
fi
git tag --list --sort=version:refname "${filter[@]}" | sed -nE '/^v[0-9]+\.[0-9]+\.[0-9]+$/p' | tail -n 1
