#!/usr/bin/env bash
# Makes each stage of a tier, continues after a failure, and lists the results. Logs go to dist/logs/TIER.
#
#   stages.sh TIER STAGE...     an argument "a b | c d" runs a and then b, at the same time as c and then d
set -euo pipefail

export logs=dist/logs/$1
tier=$1
shift
rm -rf "$logs" && mkdir -p "$logs"

run_stages() {
  local stage started result line
  for stage; do
    echo "== make $stage"
    started=$SECONDS result=passed
    "${MAKE:-make}" "$stage" 2>&1 </dev/null | tee "$logs/$stage.log" | while IFS= read -r line; do echo "[$stage] $line"; done ||
      result="FAILED: see $logs/$stage.log"
    printf '  %-22s %5d s  %s\n' "$stage" $((SECONDS - started)) "$result" >>"$logs/results"
  done
}
export -f run_stages

# Unlike background jobs, the children of xargs end on Ctrl-C.
for group; do
  tr '|' '\0' <<<"$group" | xargs -0 -n 1 -P 2 bash -o pipefail -c 'run_stages $0'
done

echo
cat "$logs/results"
grep '^FLAKY ' /dev/null "$logs"/*.log || true
if grep -q FAILED "$logs/results"; then
  echo "make $tier failed after $SECONDS s. To repeat the failed stages: make$(awk '/FAILED/ { printf " %s", $1 }' "$logs/results")"
  exit 1
fi
echo "make $tier passed in $SECONDS s"
