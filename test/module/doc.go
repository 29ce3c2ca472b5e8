// Package module tests that other projects can install Quorate's commands with `go install PACKAGE@VERSION` and import
// its API module. The tests build a release from the working tree and serve it from a file-based module proxy.
package module
