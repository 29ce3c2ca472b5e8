// Package exit defines the exit codes of the plugin, and errors that carry them.
package exit
