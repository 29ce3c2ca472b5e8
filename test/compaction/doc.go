// Package compaction tests the planner's compactions on the measurements of a real member, without Kubernetes.
package compaction
