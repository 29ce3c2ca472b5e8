// Package cgroup makes, fills, kills and removes cgroups, on version 1 (one hierarchy per controller) and version 2.
package cgroup
