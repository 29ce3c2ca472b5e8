// Command picture generates the terminal image in README.md: docs/quorate.svg, and a narrow variant for phones. It
// runs real commands on the embedded or local Kubernetes, and records their output and start times. `make picture` runs it.
package main
