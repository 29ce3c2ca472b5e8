// Command release makes the images of a release out of programs that are built. Everything else of a release is made by
// tools: hack/make/release.mk. It writes
//
//	image-*.tar      an OCI archive for each program, with an image for each platform
//	sbom-*.json      what each image is made of
//	images.txt       names and digests of the images
//	digests.yaml     the same, as values of the chart
//	provenance.json  the predicate of SLSA's provenance, for cosign to sign
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
)

// release is what all images of one have in common.
type release struct {
	version  string
	registry string
	// base is the reference of the image below the programs; a local stand-in if empty.
	base     string
	revision string
	// programs has a folder for each platform, such as linux-arm64, with one file for each image.
	programs string
	out      string
	syft     string
	// plugin is a program whose licenses are packed, and nothing else is done.
	plugin string
}

func main() {
	var r release
	flag.StringVar(&r.version, "version", "", "version of the release, such as v0.2.0")
	flag.StringVar(&r.registry, "registry", "ghcr.io/quorate", "registry and path that the images are named with")
	flag.StringVar(&r.base, "base", "", "base image; empty for one with this machine's certificate authorities")
	flag.StringVar(&r.revision, "revision", "", "commit that the programs were built from")
	flag.StringVar(&r.programs, "programs", "", "folder with the programs, as OS-ARCHITECTURE/NAME")
	flag.StringVar(&r.out, "out", "", "folder to write to")
	flag.StringVar(&r.syft, "syft", "syft", "the program syft")
	flag.StringVar(&r.plugin, "plugin", "", "write only licenses.tar.gz, of what this program is made of")
	flag.Parse()
	do := func() error { return errors.Join(r.images(), r.provenance()) }
	if r.plugin != "" {
		do = r.pluginLicenses
	}
	if err := do(); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}
