// Command explorer runs in a pod and serves a web UI for the keys of etcd. Package internal/explorer implements the server.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	// Decoding a large value allocates many times its size. The garbage collector runs more often near this limit.
	debug.SetMemoryLimit(80 << 20)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// modes maps the first argument to a function that registers the mode's flags and returns its serve function.
var modes = map[string]func(*flag.FlagSet) func(context.Context, io.Writer, *slog.Logger) error{
	"control-plane": setUpControlPlane, "shared": setUpShared,
}

// run serves in the mode args[0] until ctx is done. It returns the exit code: 1 for a failure, 2 for a usage error.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	if len(args) == 0 || modes[args[0]] == nil {
		fmt.Fprintln(stderr, "usage: explorer control-plane|shared [flags]")
		return 2
	}
	flags := flag.NewFlagSet("explorer "+args[0], flag.ContinueOnError)
	flags.SetOutput(stderr)
	serve := modes[args[0]](flags)
	err := flags.Parse(args[1:])
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err == nil && flags.NArg() > 0 {
		err = fmt.Errorf("unexpected arguments: %s", strings.Join(flags.Args(), " "))
		fmt.Fprintln(stderr, "explorer:", err)
	}
	if err != nil {
		return 2
	}
	if err := serve(ctx, stdout, slog.New(slog.NewJSONHandler(stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))); err != nil {
		fmt.Fprintln(stderr, "explorer:", err)
		return 1
	}
	return 0
}
