// Command program is a stub for Quorate's binaries in the release test. It depends on one module, whose license the
// release must include.
package main

import "golang.org/x/mod/semver"

func main() { println(semver.Max("v0.1.0", "v0.2.0")) }
