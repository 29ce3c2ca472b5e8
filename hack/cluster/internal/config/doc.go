// Package config renders the configuration files and command lines of the cluster's daemons. Its functions are pure:
// the same cluster always yields the same text.
package config
