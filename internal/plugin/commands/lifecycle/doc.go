// Package lifecycle implements the commands that restart, replace, stop or start members: approve, restart, replace,
// hibernate and wake.
package lifecycle
