#!/usr/bin/env bash
# Runs `go test` with the given arguments through gotestsum, which retries a failed test once.
# A broken promise (test/promise), a data race, and a test binary that ended early are never retried.
# Tests that needed the retry are printed as FLAKY.
set -euo pipefail

# gotestsum calls this script for each attempt: --attempt EVENTS ARGUMENT... [-test.run=PATTERN PACKAGE]
if [[ $1 == --attempt ]]; then
  events=$2
  shift 2
  [[ -s $events ]] || exec go test -json "$@"

  refuse_retry() { echo "no retry: $1" >&2; exit 2; }
  count_events() { grep -cE "$1" "$events" || true; }
  (($(count_events '"Key":"broken-promise"') == 0)) || refuse_retry "a promise is broken"
  (($(count_events 'WARNING: DATA RACE') == 0)) || refuse_retry "there is a data race"
  # A failed test binary prints FAIL only if it has run all of its tests.
  (($(count_events '"Action":"fail","Package":"[^"]*","Elapsed"') <= $(count_events '"Package":"[^"]*","Output":"FAIL\\n"'))) ||
    refuse_retry "a test binary ended early"

  flags=()
  for argument; do
    case $argument in . | ./* | github.com/*) ;; *) flags+=("$argument") ;; esac
  done
  exec go test -json "${flags[@]}" "${!#}"
fi

# envtest's servers have their own process groups, so they outlive an interrupted test. They are found by a variable that only
# this run sets. Daemons in another session, such as the nodes of the local Kubernetes, stay.
session_of() { sed 's/.*) //' "/proc/$1/stat" | cut -d' ' -f4; }
clean_up() {
  local pid
  for pid in $(grep -lzxF "QUORATE_TEST_RUN=$scratch" /proc/[0-9]*/environ | cut -d/ -f3); do
    [[ $(session_of "$pid") != "$(session_of $$)" ]] || kill -KILL "$pid" || true
  done 2>/dev/null
  rm -rf "$scratch"
}
scratch=$(mktemp -d)
trap clean_up EXIT

QUORATE_TEST_RUN=$scratch "$GOTESTSUM" --format-hide-empty-pkg --hide-summary skipped --jsonfile "$scratch/events" \
  --rerun-fails=1 --rerun-fails-run-root-test --rerun-fails-report "$scratch/retried" \
  --raw-command -- "$0" --attempt "$scratch/events" "$@"
[[ ! -f $scratch/retried ]] || sed 's/^/FLAKY /' "$scratch/retried"
