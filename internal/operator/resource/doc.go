// Package resource builds the Kubernetes objects for clusters, backups and restores. Its functions are pure: they use
// no client and no clock. It also reports whether a live object has drifted from the built one (FindDrift), and
// whether a pod must restart (RestartHash).
//
// It takes the names and contents of Secrets from internal/lib/pki, and describes changes with the types of
// plan/state. It never imports plan, observe or act.
//
// The builders of applied objects set kind and apiVersion, and store a hash of the built content in an annotation.
package resource
