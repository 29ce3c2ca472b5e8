// Command conditions generates docs/conditions.md from the comments of the constants for condition types and reasons.
// Each comment has the form "Name: meaning. Next: advice."
package main
