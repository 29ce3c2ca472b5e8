// Package action declares the steps that the planner can decide on. An action is plain data: a rule chooses
// it, and package act performs it.
//
// Each action is a type with a describe method. See "Adding an operation" in CONTRIBUTING.md.
package action
