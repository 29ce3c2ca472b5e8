// Package cgroup creates and removes cgroups, and starts and kills processes in them. It supports version 1 (one
// hierarchy per controller) and version 2.
package cgroup
