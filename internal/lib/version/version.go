// Package version holds the version of this build: what the build sets with
// -ldflags "-X", or what `go install PROGRAM@VERSION` was asked for.
package version

import "runtime/debug"

const unreleased = "v0.0.0-dev"

// Version is this release of Quorate, such as "v0.1.0".
var Version = unreleased

func init() {
	// Only a module that comes from a proxy has a sum.
	if info, ok := debug.ReadBuildInfo(); ok && Version == unreleased && info.Main.Sum != "" {
		Version = info.Main.Version
	}
}
