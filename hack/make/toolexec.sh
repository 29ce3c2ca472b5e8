#!/bin/sh
# Runs Go's compiler on one processor, for go build runs one for each processor already, and lets it collect garbage only when it
# has much. What is built, and what the tests start, is not touched.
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
