#!/usr/bin/env bash
# Makes each stage of a tier, continues after a failure, and lists the results and the failed tests. Logs go to dist/logs/TIER.
#
#   stages.sh TIER ["& STAGE..."] STAGE...
#
# An argument "a b | c d" runs a and then b, at the same time as c and then d. The stages after the & run beside all others, at the
# lowest priority.
#
# With REMEMBER_IN=DIRECTORY, a stage runs only if it has not yet passed for the present content of all files that git does not ignore.
set -euo pipefail

export logs=dist/logs/$1
tier=$1
shift
if [[ -n ${RUN:-} ]]; then
  echo "make $tier runs all its tests, so it takes no RUN. To choose tests, make one stage, as in: make test-embedded RUN=$RUN" >&2
  exit 2
fi

in_idle_time=
if [[ $1 == '&'* ]]; then in_idle_time=${1#'&'} && shift; fi
[[ -n ${REMEMBER_IN:-} ]] || rm -rf "$logs"
mkdir -p "$logs" && : >"$logs/results"

# The stages themselves must not inherit it: they may run another tier.
export remembered=${REMEMBER_IN:-}
unset REMEMBER_IN

# Prints the file that stands for a passed stage, or nothing. A copy of the index keeps git's own unchanged.
mark_of() {
  [[ -n $remembered ]] || return 0
  local index tree
  index=$(mktemp)
  cp "$(git rev-parse --git-path index)" "$index" 2>/dev/null || rm "$index"
  tree=$(export GIT_INDEX_FILE=$index && git add --all && git write-tree) && echo "$remembered/$tree/$1"
  rm -f "$index"
}

# These patterns match the download errors of Go, apt, npm, micromamba and curl.
module_url='https?://[^ ]+/(@|lookup/|tile/|sumdb/)[^ ]+'
export download_error="(Get|read) \"$module_url\": |reading $module_url: (429|5..) "
download_error+='|E: Failed to fetch|^npm error (network|code E(5..|CONN|TIMEDOUT))|Download error \(|^curl: \('

# Prefixes each line with the stage, and prints the elapsed time while the stage is silent.
show_progress() {
  local line started=$SECONDS
  while true; do
    if IFS= read -r -t 45 line; then
      echo "[$1] $line"
    elif (($? > 128)); then
      echo "[$1] ${line:-still running after $((SECONDS - started)) s}"
    else
      exec cat # bash 3.2 also ends up here after a timeout
    fi
  done
}

run_stages() {
  local stage started log result mark
  for stage; do
    started=$SECONDS log=$logs/$stage.log mark=$(mark_of "$stage")
    if [[ -f $mark ]]; then
      printf '  %-22s %5d s  %s\n' "$stage" "$(<"$mark")" "passed in an earlier run" >>"$logs/results"
      continue
    fi

    # Go tries each download only once, and a first build has thousands. After a download error, a stage gets up to three
    # attempts, unless a test has failed or crashed.
    for result in passed "passed after a failed download" "passed after two failed downloads"; do
      echo "== make $stage"
      "${MAKE:-make}" "$stage" 2>&1 </dev/null | tee "$log" | show_progress "$stage" && break
      result="FAILED: see $log"
      if ! grep -qE "$download_error" "$log" || grep -qE '^=== FAIL: [^ ]+ Test|--- FAIL|^panic: |^FAIL\s+\S+\s+[0-9.]+s' "$log"; then break; fi
      result="FAILED: a download failed. Check the network and GOPROXY; see $log"
    done
    printf '  %-22s %5d s  %s\n' "$stage" $((SECONDS - started)) "$result" >>"$logs/results"

    # A stage proves nothing about files that have changed while it ran.
    if [[ $result == passed* && -n $mark && $mark == "$(mark_of "$stage")" ]]; then
      mkdir -p "$(dirname "$mark")" && echo $((SECONDS - started)) >"$mark"
    fi
  done
}
export -f mark_of show_progress run_stages

run_groups() {
  for group; do
    tr '|' '\0' <<<"$group" | xargs -0 -n 1 -P 2 bash -o pipefail -c 'run_stages $0'
  done
}

# Unlike background jobs, the parts of a pipeline and the children of xargs exit on Ctrl-C.
{ nice -n 19 bash -o pipefail -c 'run_stages $0' "$in_idle_time" >&3 | run_groups "$@"; } 3>&1

echo
cat "$logs/results"
grep '^FLAKY ' /dev/null "$logs"/*.log || true
if grep -q FAILED "$logs/results"; then
  awk '/FAILED/ { print $NF }' "$logs/results" | xargs grep '^=== FAIL: ' /dev/null || true
  echo "make $tier failed after $SECONDS s. To repeat the failed stages: make$(awk '/FAILED/ { printf " %s", $1 }' "$logs/results")"
  exit 1
fi
for stage in $(awk '{ print $1 }' "$logs/results"); do
  if [[ -n $remembered && ! -f $(mark_of "$stage") ]]; then
    echo "make $tier failed: files have changed while it ran, so $stage has not passed for them. Run it again."
    exit 1
  fi
done
echo "make $tier passed in $SECONDS s"
