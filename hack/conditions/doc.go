// Command conditions generates docs/conditions.md from the comments of the constants for condition types and reasons,
// and from the catalog of package advice. Each comment of a constant has the form "Name: meaning."
package main
