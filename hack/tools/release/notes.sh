#!/usr/bin/env bash
# Prints the section of CHANGELOG.md for a release. If there is none, it prints the section Unreleased, as for a release candidate.
#
#   notes.sh v0.2.0 https://github.com/OWNER/NAME
set -euo pipefail

section() { awk -v "title=$1" '/^## / { found = index($0, title) > 0; next } found' "$(dirname "$0")/../../../CHANGELOG.md"; }

notes=$(section "## ${1#v} ")
[[ -n $notes ]] || notes=$(section "Unreleased")
[[ -n $notes ]] || { echo "CHANGELOG.md has neither a section \"## ${1#v} (DATE)\" nor one called Unreleased" >&2; exit 1; }
# The notes are read outside the repository, where a relative link leads nowhere.
sed -E "s|\]\(([^):]+)\)|]($2/blob/$1/\1)|g" <<<"$notes"
