// Package version holds the version of this build. It is set with -ldflags "-X", or taken from the module version
// after `go install PACKAGE@VERSION`.
package version

import "runtime/debug"

const devVersion = "v0.0.0-dev"

// Version is this release of Quorate, such as "v0.1.0".
var Version = devVersion

func init() {
	// Only a downloaded module has a checksum, so local builds keep devVersion.
	if info, ok := debug.ReadBuildInfo(); ok && Version == devVersion && info.Main.Sum != "" {
		Version = info.Main.Version
	}
}
