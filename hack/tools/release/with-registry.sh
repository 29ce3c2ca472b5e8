#!/usr/bin/env bash
# Runs a command while a registry listens at an address. If none does yet, it starts one in memory, and stops it afterwards.
#
#   CRANE=bin/.release/bin/crane with-registry.sh 127.0.0.1:5001 COMMAND [ARGUMENT...]
set -euo pipefail

address=$1
answers() { timeout 10 "$CRANE" catalog "$address" &>/dev/null; }

if ! answers; then
  log=$(mktemp)
  "$CRANE" registry serve --address "$address" &>"$log" &
  registry=$!
  trap 'kill $registry 2>/dev/null || true; rm "$log"' EXIT
  until answers; do
    kill -0 $registry 2>/dev/null || { echo "No registry starts at $address: $(<"$log"). Choose another REHEARSAL_PORT." >&2; exit 1; }
    sleep 0.2
  done
fi
"${@:2}"
