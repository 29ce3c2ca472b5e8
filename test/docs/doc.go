// Package docs parses the documentation for tests. Its own tests verify that the paths, make targets, tests, metrics
// and alerts mentioned there exist. Package run executes the code blocks marked "sh run".
package docs
