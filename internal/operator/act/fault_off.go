//go:build !faults

package act

// injectFault does nothing in a release build. See fault_on.go.
func injectFault(_, _ string) {}
