// Package binaries installs the binaries of a Kubernetes control plane, and kubectl, from the first source that has
// them. It imports only the standard library, so that the download starts within seconds on empty build caches.
package binaries

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Names lists the binaries that Install provides.
var Names = []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl"}

// Release pins one Kubernetes version for each source.
type Release struct {
	Conda, Official string
	// AnyVersion also allows the sources whose version is chosen elsewhere: $KUBEBUILDER_ASSETS and hack/cluster/kubernetes/go.mod.
	AnyVersion bool
}

// Releases are the releases that can be installed. "oldest" is the oldest minor version that Quorate supports.
var Releases = map[string]Release{
	"default": {Conda: "1.34.3", Official: "1.37.3", AnyVersion: true},
	"oldest":  {Conda: "1.31.4", Official: "1.31.4"},
}

// Installer installs a Release.
type Installer struct {
	Release Release
	// Dir is the absolute path of the directory that gets a link to each binary.
	Dir string
	// Assets is the value of $KUBEBUILDER_ASSETS.
	Assets string
	// ReleaseURL is the base URL of the official binaries, or of a mirror.
	ReleaseURL string
	// BuildScript is the path of hack/cluster/build.sh.
	BuildScript string
	// Out receives progress messages.
	Out io.Writer
}

// source is one way to install the binaries into prefix/bin.
type source struct {
	description string
	prefix      string
	install     func(ctx context.Context, prefix string) error
}

// completeMarker is written last, so that an interrupted installation is never used.
const completeMarker = ".complete"

// Install links the binaries into Dir. An earlier installation is reused without network access. If a source fails,
// the next one is tried, except after ErrChecksum.
func (i Installer) Install(ctx context.Context) error {
	if i.Release.AnyVersion && i.Assets != "" && hasBinaries(i.Assets) {
		return i.linkBinaries(i.Assets)
	}
	sources := i.sources()
	for _, s := range sources {
		if _, err := os.Stat(filepath.Join(s.prefix, completeMarker)); err == nil && hasBinaries(filepath.Join(s.prefix, "bin")) {
			return i.linkBinaries(filepath.Join(s.prefix, "bin"))
		}
	}
	for _, s := range sources {
		err := i.installFrom(ctx, s)
		if err == nil || errors.Is(err, ErrChecksum) || ctx.Err() != nil {
			return err
		}
		fmt.Fprintf(i.Out, "%s is not available: %v\n", s.description, err)
	}
	advice := "Check the network and run the command again"
	if i.Release.AnyVersion {
		advice += ", or set KUBEBUILDER_ASSETS to a folder with " + strings.Join(Names, ", ")
	}
	return fmt.Errorf("no source of Kubernetes' programs is reachable. %s", advice)
}

func (i Installer) sources() []source {
	sources := []source{
		{"Kubernetes " + i.Release.Conda + " from conda-forge", filepath.Join(i.Dir, ".conda-"+i.Release.Conda), i.installWithMicromamba},
		{"Kubernetes " + i.Release.Official + " from " + i.ReleaseURL, filepath.Join(i.Dir, ".official-"+i.Release.Official), i.downloadRelease},
	}
	if i.Release.AnyVersion {
		sources = append(sources, source{"Kubernetes from source", filepath.Join(i.Dir, ".compiled"), i.compile})
	}
	return sources
}

func (i Installer) installFrom(ctx context.Context, s source) error {
	if err := errors.Join(os.RemoveAll(s.prefix), os.MkdirAll(i.Dir, 0o755)); err != nil {
		return err
	}
	if err := s.install(ctx, s.prefix); err != nil {
		return err
	}
	if err := i.linkBinaries(filepath.Join(s.prefix, "bin")); err != nil {
		return err
	}
	fmt.Fprintln(i.Out, "installed", s.description)
	return os.WriteFile(filepath.Join(s.prefix, completeMarker), nil, 0o644)
}

func (i Installer) installWithMicromamba(ctx context.Context, prefix string) error {
	if _, err := exec.LookPath("micromamba"); err != nil {
		return errors.New("micromamba is not installed")
	}
	out, err := exec.CommandContext(ctx, "micromamba", "create", "--yes", "--quiet", "--prefix", prefix, "--override-channels", "--channel", "conda-forge",
		"kubernetes-server="+i.Release.Conda, "kubernetes-client="+i.Release.Conda).CombinedOutput()
	if err != nil {
		log := prefix + ".log"
		return errors.Join(fmt.Errorf("micromamba failed; its output is in %s", log), os.WriteFile(log, out, 0o644))
	}
	return nil
}

func (i Installer) compile(ctx context.Context, prefix string) error {
	cmd := exec.CommandContext(ctx, i.BuildScript, filepath.Join(prefix, "bin"), "kubernetes")
	cmd.Stdout, cmd.Stderr = i.Out, i.Out
	return cmd.Run()
}

func hasBinaries(dir string) bool {
	return !slices.ContainsFunc(Names, func(name string) bool {
		stat, err := os.Stat(filepath.Join(dir, name))
		return err != nil || stat.Mode()&0o111 == 0
	})
}

// linkBinaries points the links in Dir at the binaries in sourceDir, which may be Dir itself.
func (i Installer) linkBinaries(sourceDir string) error {
	sourceDir, err := filepath.Abs(sourceDir)
	if err != nil {
		return err
	}
	for _, name := range Names {
		binary, link := filepath.Join(sourceDir, name), filepath.Join(i.Dir, name)
		want, err := os.Stat(binary)
		if err != nil {
			return err
		}
		if current, err := os.Stat(link); err == nil && os.SameFile(current, want) {
			continue
		}
		if err := errors.Join(os.MkdirAll(i.Dir, 0o755), os.RemoveAll(link), os.Symlink(binary, link)); err != nil {
			return err
		}
	}
	return nil
}
