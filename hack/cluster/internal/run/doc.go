// Package run runs short-lived commands. If a command fails, the error includes its output.
package run
