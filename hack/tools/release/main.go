// Command release builds the images of a release from compiled binaries. hack/make/release.mk creates the other
// artifacts with standard tools. The command writes:
//
//	image-*.tar       an OCI archive for each binary, with an image for each platform
//	sbom-*.json       the software bill of materials of each image
//	images.txt        the names and digests of the images
//	digests.yaml      the digests, as values for the chart
//	provenance.json   the SLSA provenance predicate, for cosign to sign
//
// With -licenses-of, it only copies the licenses of one binary's dependencies.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
)

// release holds the settings that apply to all images of a release.
type release struct {
	version  string
	registry string
	// sourceURL is the address of the repository.
	sourceURL string
	// baseImage is the reference of the base image. If it is empty, a substitute is built locally.
	baseImage string
	// baseDigest is the digest that baseImage had when the build began.
	baseDigest string
	revision   string
	// binariesDir has a directory for each platform, such as linux-arm64, with one binary for each image.
	binariesDir string
	outDir      string
	syftPath    string
}

func main() {
	var r release
	flag.StringVar(&r.version, "version", "", "version of the release, such as v0.2.0")
	flag.StringVar(&r.registry, "registry", "", "registry and path that the images are named with")
	flag.StringVar(&r.sourceURL, "source", "", "address of the repository")
	flag.StringVar(&r.baseImage, "base", "", "base image; empty for one with this machine's certificate authorities")
	flag.StringVar(&r.revision, "revision", "", "commit that the programs were built from")
	flag.StringVar(&r.binariesDir, "programs", "", "folder with the programs, as OS-ARCHITECTURE/NAME")
	flag.StringVar(&r.outDir, "out", "", "folder to write to")
	flag.StringVar(&r.syftPath, "syft", "syft", "the program syft")
	licensed := flag.String("licenses-of", "", "only copy the licenses of this program's dependencies")
	flag.Parse()
	writeArtifacts := r.writeImagesAndProvenance
	if *licensed != "" {
		writeArtifacts = func() error { return copyLicenses(*licensed, r.outDir) }
	}
	if err := writeArtifacts(); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func (r release) writeImagesAndProvenance() (err error) {
	if r.baseDigest, err = resolveDigest(r.baseImage); err != nil {
		return fmt.Errorf("base image: %w", err)
	}
	return errors.Join(r.writeImages(), r.writeProvenance())
}
