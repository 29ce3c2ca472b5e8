// Package health judges whether the backups of a cluster, or of one schedule, would bring its data back.
// It is pure: it uses no client, no clock and no Kubernetes types. Its stories are in ../testdata.
package health
