#!/bin/sh
# Limits Go's compiler to one CPU, because go build already runs one compiler per CPU, and disables its garbage collection below 1 GiB.
# The built binaries, and the processes that tests start, are not affected.
case $1 in
*/compile)
  for argument; do
    shift
    case $argument in -c=*) ;; *) set -- "$@" "$argument" ;; esac # -c=N is how many functions it compiles at once
  done
  GOGC=off GOMEMLIMIT=1GiB GOMAXPROCS=1 exec "$@"
  ;;
*) exec "$@" ;;
esac
