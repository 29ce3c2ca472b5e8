// Package podsettings applies a user's settings to the pods and objects that the operator and the plugin build. The settings
// of every pod are a v1alpha1.PodTemplate: that of the cluster for members, and the result of ForJob for all Jobs.
// See docs/decisions/0060-pod-and-object-settings.md.
package podsettings
