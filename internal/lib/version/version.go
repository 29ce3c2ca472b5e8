// Package version holds the version of this build, and where it is published. A release sets both with -ldflags "-X".
// After `go install PACKAGE@VERSION`, the version is that of the module.
package version

import "runtime/debug"

const devVersion = "v0.0.0-dev"

// Version is this release of Quorate, such as "v0.1.0".
var Version = devVersion

// Repository is the GitHub repository of this release, as OWNER/NAME.
var Repository = "quorate/quorate"

// Registry is the registry and path that hold the images of this release.
var Registry = "ghcr.io/quorate"

// Image returns the reference of an image of this release, such as "backup".
func Image(name string) string { return Registry + "/" + name + ":" + Version }

// FileURL returns the address of a path in the repository, such as "docs/restore.md#from-a-store".
func FileURL(path string) string { return "https://github.com/" + Repository + "/blob/main/" + path }

func init() {
	// Only a downloaded module has a checksum, so local builds keep devVersion.
	if info, ok := debug.ReadBuildInfo(); ok && Version == devVersion && info.Main.Sum != "" {
		Version = info.Main.Version
	}
}
