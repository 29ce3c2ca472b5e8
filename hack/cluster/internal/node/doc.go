// Package node boots a node, simulates a power failure on it, and removes it with its volumes.
package node
