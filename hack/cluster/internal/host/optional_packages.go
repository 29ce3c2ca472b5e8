package host

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// InstallBrowser installs Chromium if no browser is found. The tests of the explorer's page need it.
func InstallBrowser(ctx context.Context, out io.Writer) error {
	for _, name := range []string{os.Getenv("CHROMIUM"), "chromium", "chromium-browser", "google-chrome"} {
		if _, err := exec.LookPath(name); name != "" && err == nil {
			return nil
		}
	}
	return installPackages(ctx, out, []string{"chromium"})
}

// InstallPrometheus installs Prometheus and promtool if they are missing. The tests of the alerts and the dashboard
// need them.
func InstallPrometheus(ctx context.Context, out io.Writer) error {
	for _, name := range []string{"prometheus", "promtool"} {
		if _, err := exec.LookPath(name); err != nil {
			return installPackages(ctx, out, []string{"prometheus"})
		}
	}
	return nil
}

// InstallFileSystemTools installs the programs that format XFS and ext4 if they are missing. The tests of power cuts need them.
func InstallFileSystemTools(ctx context.Context, out io.Writer) error {
	for _, name := range []string{"mkfs.xfs", "mkfs.ext4"} {
		if _, err := exec.LookPath(name); err != nil {
			return installPackages(ctx, out, []string{"xfsprogs", "e2fsprogs"})
		}
	}
	return nil
}

// InstallPatroni installs PostgreSQL, Patroni and a Python client of etcd if they are missing. The client tests need them.
func InstallPatroni(ctx context.Context, out io.Writer) error {
	var missing []string
	for _, p := range []struct{ file, pkg string }{
		{"/usr/lib/postgresql/*/bin/postgres", "postgresql"}, // not on PATH
		{"/usr/bin/patroni", "patroni"},
		{"/usr/lib/python3/dist-packages/etcd3gw", "python3-etcd3gw"},
	} {
		if matches, err := filepath.Glob(p.file); err != nil || len(matches) == 0 {
			missing = append(missing, p.pkg)
		}
	}
	return installPackages(ctx, out, missing)
}
