// Package test starts dedicated clusters and verifies their behavior and their effects on the host. The tests need
// root and the built binaries. They are skipped unless $QUORATE_CLUSTER_BIN is set, as `make cluster-test` does.
package test
