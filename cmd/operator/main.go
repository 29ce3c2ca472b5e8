// Command operator runs Quorate's manager: flags and wiring only.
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
	options := defaults()
	options.bind(pflag.CommandLine)
	pflag.Usage = usage
	pflag.Parse()
	ctrl.SetLogger(zap.New(zap.UseFlagOptions(&options.log)))
	if err := command(ctrl.SetupSignalHandler(), pflag.Args(), options); err != nil {
		fmt.Fprintln(os.Stderr, "operator:", err)
		os.Exit(1)
	}
}

func usage() {
	fmt.Fprint(os.Stderr, `Usage:
  operator [flags]      manage etcd clusters
  operator check        check whether an operator is managing clusters
  operator install-crds apply the CustomResourceDefinitions of this release, unless there are newer ones

Flags:
`)
	pflag.PrintDefaults()
}

func command(ctx context.Context, args []string, o *options) error {
	switch {
	case len(args) == 0:
		return run(ctx, o)
	case len(args) == 1 && args[0] == "check":
		return check(ctx, o)
	case len(args) == 1 && args[0] == "install-crds":
		return installDefinitions(ctx)
	default:
		return fmt.Errorf("unknown command %q; see operator --help", args)
	}
}
