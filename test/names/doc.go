// Package names has the test that keeps the names which docs/compatibility.md promises. promised.txt lists them.
package names
