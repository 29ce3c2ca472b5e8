// Command operator runs Quorate's controller manager. It parses flags and wires up the reconcilers of package controllers.
package main

import (
	"context"
	"fmt"
	"os"
	_ "time/tzdata" // schedules name time zones, and the image has none

	"github.com/spf13/pflag"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
)

func main() {
	options := defaultOptions()
	options.bindFlags(pflag.CommandLine)
	pflag.Usage = printUsage
	pflag.Parse()
	ctrl.SetLogger(zap.New(zap.UseFlagOptions(&options.log)))
	if err := runCommand(ctrl.SetupSignalHandler(), pflag.Args(), options); err != nil {
		fmt.Fprintln(os.Stderr, "operator:", err)
		os.Exit(1)
	}
}

func printUsage() {
	fmt.Fprint(os.Stderr, `Usage:
  operator [flags]      manage etcd clusters
  operator check        check whether an operator is managing clusters
  operator install-crds apply the CustomResourceDefinitions of this release, unless there are newer ones

Flags:
`)
	pflag.PrintDefaults()
}

func runCommand(ctx context.Context, args []string, o *options) error {
	switch {
	case len(args) == 0:
		return runManager(ctx, o)
	case len(args) == 1 && args[0] == "check":
		return runCheck(ctx, o)
	case len(args) == 1 && args[0] == "install-crds":
		return installCRDs(ctx)
	default:
		return fmt.Errorf("unknown command %q; see operator --help", args)
	}
}
