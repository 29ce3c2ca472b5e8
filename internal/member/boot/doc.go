// Package boot decides how a member starts. It is pure: it takes the facts found on the volume and returns an action
// with a reason and the next step.
package boot
