#!/usr/bin/env bash
# Runs `go test` with the given arguments through gotestsum. If only tests of test/flaky.txt fail, each is retried once, and printed
# as FLAKY. A broken promise (test/promise), a data race, and a test binary that ended early are never retried.
set -euo pipefail

flaky_tests=${QUORATE_FLAKY_TESTS:-$(dirname "$0")/../../test/flaky.txt}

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

run_tests() {
  QUORATE_TEST_RUN=$scratch "$GOTESTSUM" --format-hide-empty-pkg --hide-summary skipped --jsonfile "$scratch/events" --raw-command -- go test -json "$@"
}
run_tests "$@" && exit

# Each line is a package below the module's root, and a top-level test.
sed -nE 's|.*"Action":"fail","Package":"github.com/quorate/quorate/([^"]*)","Test":"([^"/]*)".*|\1 \2|p' "$scratch/events" | sort -u >"$scratch/failed"
[[ -s $scratch/failed ]] || exit 1
while read -r package test; do
  grep -qE "^$package +$test +[^ ]" "$flaky_tests" || exit 1
done <"$scratch/failed"

refuse_retry() { echo "no retry: $1" >&2; exit 1; }
count_events() { grep -cE "$1" "$scratch/events" || true; }
(($(count_events '"Key":"broken-promise"') == 0)) || refuse_retry "a promise is broken"
(($(count_events 'WARNING: DATA RACE') == 0)) || refuse_retry "there is a data race"
# A failed test binary prints FAIL only if it has run all of its tests.
(($(count_events '"Action":"fail","Package":"[^"]*","Elapsed"') <= $(count_events '"Package":"[^"]*","Output":"FAIL\\n"'))) ||
  refuse_retry "a test binary ended early"

flags=()
for argument; do
  case $argument in . | ./* | github.com/*) ;; *) flags+=("$argument") ;; esac
done
while read -r package test; do
  run_tests "${flags[@]}" -run "^$test\$" "github.com/quorate/quorate/$package" </dev/null
  echo "FLAKY $(grep -E "^$package +$test " "$flaky_tests")"
done <"$scratch/failed"
