// Package cli implements the command line of quorate-cluster. It parses flags, calls package cluster, and prints errors.
package cli
