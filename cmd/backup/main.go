// Command backup runs in the Jobs that save, verify, restore, list and delete backups. See internal/backup/job.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	code := run(ctx, os.Args[1:], os.Stderr)
	stop()
	os.Exit(code)
}

// commands maps the name of each subcommand to its implementation.
var commands = map[string]func(context.Context, *options, *backupformat.Result) error{
	"save": runSave, "fetch": runFetch, "delete": runDelete, "list": runList, "send": runSend, "read": runRead, "archive": runArchive,
	"find": runFind, "catalog": runCatalog, "serve": runServe, "query": runQuery, "check": runCheck, "relay": runRelay,
}

// run executes one subcommand, and writes its result as the termination message and as one log line. It returns the
// exit code: 0 for success, 2 for a usage error, backupformat.ExitRefused if a retry would fail in the same way, and 1
// for any other failure.
func run(ctx context.Context, args []string, stderr io.Writer) int {
	if len(args) == 0 || commands[args[0]] == nil {
		fmt.Fprintln(stderr, "usage: backup save|archive|read|fetch|send|serve|query|delete|find|catalog|list|check|relay [flags]")
		return 2
	}
	o, err := parseFlags(args[0], args[1:], stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(stderr, "backup:", err)
		return 2
	}
	// The S3 SDK copies server responses verbatim to the standard logger.
	log.SetOutput(io.Discard)
	o.log = slog.New(slog.NewJSONHandler(stderr, nil))
	if o.timeout != 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.timeout)
		defer cancel()
	}
	result := backupformat.Result{Command: args[0]}
	if err = backupformat.CheckFence(os.Getenv, time.Now()); err == nil {
		err = commands[args[0]](ctx, o, &result)
	}
	result.PeakBytes = peakMemoryBytes()
	if err != nil {
		result.Reason, result.Message = job.ReasonOf(err), err.Error()
	}
	if o.resultPath != "" {
		// Write in place instead of renaming, because the kubelet has mounted the file itself.
		if err := os.WriteFile(o.resultPath, result.Encode(), 0o600); err != nil {
			o.log.Error("cannot write the result", "error", err.Error())
			return 1
		}
	}
	if err != nil {
		o.log.Error(args[0]+" failed", "reason", result.Reason, "error", err.Error())
		if result.Reason.IsPermanent() || args[0] != "save" && result.Reason.IsPermanentForRestore() {
			return backupformat.ExitRefused
		}
		return 1
	}
	o.log.Info(args[0]+" is done", "location", result.Location, "existing", result.Existing, "peakBytes", result.PeakBytes)
	return 0
}
