// Command install-kubernetes installs the binaries of a Kubernetes control plane, and kubectl, into a directory. Run
// it in the root of the repository:
//
//	install-kubernetes default|oldest DIR
//
// $KUBEBUILDER_ASSETS names a directory that already has the binaries. $KUBERNETES_RELEASE_URL names a mirror of the
// official binaries.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/hack/cluster/internal/binaries"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "cluster:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 2 || binaries.Releases[args[0]] == (binaries.Release{}) {
		return errors.New("usage: install-kubernetes default|oldest DIR")
	}
	dir, err := filepath.Abs(args[1])
	if err != nil {
		return err
	}
	return binaries.Installer{
		Release: binaries.Releases[args[0]], Dir: dir, BuildScript: "hack/cluster/build.sh", Out: os.Stdout,
		Assets: os.Getenv("KUBEBUILDER_ASSETS"), ReleaseURL: cmp.Or(os.Getenv("KUBERNETES_RELEASE_URL"), binaries.OfficialURL),
	}.Install(context.Background())
}
