// Command program stands in for a program of Quorate's in the test of a release. It needs one module, whose license must
// come with it.
package main

import "golang.org/x/mod/semver"

func main() { println(semver.Max("v0.1.0", "v0.2.0")) }
