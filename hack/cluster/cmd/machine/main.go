// Command machine checks the prerequisites for building and running the local Kubernetes, and installs missing Debian
// packages. It runs before any other build and has few imports, so that it reports problems within seconds.
//
//	machine STATE        check the host for a cluster in this state directory
//	machine -browser     only install Chromium, for the tests of the explorer's page
//	machine -prometheus  only install Prometheus, for the tests of the alerts and the dashboard
//	machine -patroni     only install PostgreSQL, Patroni and a Python client of etcd, for the client tests
//	machine -filesystems only install the tools for XFS and ext4, for the tests of power cuts
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/quorate/quorate/hack/cluster/internal/host"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, arg string) error {
	switch arg {
	case "-browser":
		return host.InstallBrowser(ctx, os.Stdout)
	case "-prometheus":
		return host.InstallPrometheus(ctx, os.Stdout)
	case "-patroni":
		return host.InstallPatroni(ctx, os.Stdout)
	case "-filesystems":
		return host.InstallFileSystemTools(ctx, os.Stdout)
	}
	if err := host.Check(); err != nil {
		return err
	}
	if err := host.CheckResources(arg); err != nil {
		return err
	}
	return host.InstallRequiredPackages(ctx, os.Stdout)
}
