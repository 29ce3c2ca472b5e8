// Command backup runs in the Jobs that save, verify, restore, list and delete backups. Its arguments together are one
// backupformat.Request. See internal/backup/job.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/version"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	code := run(ctx, os.Args[1:], os.Stderr)
	stop()
	os.Exit(code)
}

// operation is one run of the program.
type operation struct {
	backupformat.Request
	log    *slog.Logger
	guard  *job.EncryptionGuard
	result backupformat.Result
}

// run carries out a request, and writes its result as the termination message and as one log line. It returns the exit code: 0 for
// success, 2 without a request, backupformat.ExitRefused if a retry would fail in the same way, and 1 for any other failure.
func run(ctx context.Context, args []string, stderr io.Writer) int {
	if len(args) == 0 || len(args) > 1 && !strings.HasPrefix(args[0], "{") {
		fmt.Fprintln(stderr, "usage: backup REQUEST\nThe operator and the kubectl plugin run this program in Jobs, and pass the request as JSON.")
		return 2
	}
	log.SetOutput(io.Discard) // The S3 SDK copies server responses verbatim to the standard logger.
	request, decodeErr := backupformat.DecodeRequest(strings.Join(args, ""))
	o := &operation{Request: request, log: slog.New(slog.NewJSONHandler(stderr, nil)).With("operation", request.Operation())}
	o.guard = job.NewEncryptionGuard(request)
	var err error
	if decodeErr != nil {
		err = backupformat.Advise(backupformat.BadRequest.Errorf("the backup image of Quorate %s cannot carry out a request of Quorate %.40q (%w)",
			version.Version, request.Version, decodeErr), advice.CheckBackupImage)
	} else if err = backupformat.CheckJobGuard(os.Getenv, time.Now()); err == nil {
		err = o.run(ctx)
	}
	if o.result.PeakBytes = peakMemoryBytes(); err != nil {
		o.result.Reason, o.result.Message, o.result.Advice = job.ReasonOf(err), err.Error(), backupformat.AdviceOf(err)
		o.result.Histories, o.result.Choice, o.result.LostBackup = job.HistoriesOf(err), backupformat.ChoiceOf(err), job.LostBackupOf(err)
	}
	if o.Paths.Result != "" {
		// Write in place instead of renaming, because the kubelet has mounted the file itself.
		if err := os.WriteFile(o.Paths.Result, o.result.Encode(), 0o600); err != nil {
			o.log.Error("cannot write the result", "error", err.Error())
			return 1
		}
	}
	if r := o.result; err == nil {
		o.log.Info("done", "location", r.Location, "existing", r.Save.Existing, "warning", r.Warning, "peakBytes", r.PeakBytes)
		return 0
	}
	o.log.Error("failed", "reason", o.result.Reason, "error", err.Error())
	hasGivenUp := o.Send != nil && !o.UsesStore() && ctx.Err() == nil // These repeat their attempts themselves.
	if decodeErr != nil || hasGivenUp || o.result.Reason.IsPermanent() || o.Save == nil && o.result.Reason.IsPermanentForRestore() {
		return backupformat.ExitRefused
	}
	return 1
}

func (o *operation) run(ctx context.Context) error {
	defer o.tuneGarbageCollection()()
	if o.Timeout != 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}
	switch {
	case o.Relay != nil:
		return o.relay(ctx)
	case o.Archive != nil: // It opens the store again when the credentials change.
		return o.archive(ctx)
	case o.isMove():
		return o.send(ctx, job.Reader{})
	case o.Send != nil && o.Send.KeptFor != 0:
		return o.sendKept(ctx)
	}
	st, err := o.openStore(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = st.Close() }()
	o.result.Location = st.URL(string(o.Selection.Name))
	if o.Query == nil { // It reports to the plugin instead.
		var stop func()
		ctx, stop = o.logProgress(ctx, st)
		defer stop()
	}

	switch {
	case o.Save != nil:
		return o.save(ctx, st)
	case o.Query != nil:
		return o.query(ctx, st)
	case o.Witness != nil:
		return o.witness(ctx, st)
	case o.Find != nil:
		return o.find(ctx, st)
	case !o.UsesKeys():
		return o.runWithoutKeys(ctx, st)
	}
	return o.runReader(ctx, st)
}

// runWithoutKeys carries out the operations that need only the store.
func (o *operation) runWithoutKeys(ctx context.Context, st job.Store) (err error) {
	switch name := o.Selection.Name; {
	case o.Delete != nil:
		err = job.Delete(ctx, st, job.DeleteOptions{Name: name, UID: o.Delete.OwnerUID})
	case o.Prune != nil:
		o.result.Prune, o.result.Warning, err = job.Prune(ctx, st, o.Prune.Backups)
	case o.Exempt != nil && o.Exempt.Revoke:
		err = st.Delete(ctx, name.ExemptionKey())
	case o.Exempt != nil:
		err = job.Exempt(ctx, st, name)
	case o.Confirm != nil:
		o.result.Confirm, err = job.Reader{Store: st}.Confirm(ctx, o.Confirm.Claims)
	case o.Probe != nil:
		o.result.Warning, err = job.Probe(ctx, st, o.Probe.WriteIn)
	}
	return err
}

// runReader carries out the operations that read backups with the store's keys.
func (o *operation) runReader(ctx context.Context, st job.Store) error {
	reader, keysErr := o.newReader(st, o.Selection)
	switch {
	case o.Check != nil:
		var err error
		o.result.Check, o.result.Warning, err = reader.Check(ctx, o.Request, keysErr)
		return err
	case keysErr != nil:
		return keysErr
	case o.Send != nil:
		return o.send(ctx, reader)
	}
	read := reader.Read
	if o.Read.SelectOnly {
		read = reader.Preview
	} else if o.Read.KeepFor != 0 {
		read = reader.ReadAndKeep
	}
	fetched, err := read(ctx, o.Selection)
	return o.recordFetched(st, fetched, err)
}

// openedStore is the only access that an operation has to its store, so that none can write past the job.EncryptionGuard.
type openedStore struct {
	job.Store
	io.Closer
}

func (o *operation) openStore(ctx context.Context) (openedStore, error) {
	options := store.Options{URL: o.Store.URL, Region: o.Store.Region, PathStyle: o.Store.PathStyle, Credentials: o.Paths.Credentials}
	if o.Archive != nil {
		options.Patience = archivePatience
	}
	st, err := store.Open(ctx, options)
	return openedStore{o.guard.Wrap(st), st}, err
}

// recordFetched describes the snapshot that was read in the result, unless there is an error. It returns that error.
func (o *operation) recordFetched(st job.Store, fetched job.FetchResult, err error) error {
	if err != nil {
		return err
	}

	o.result.Location = st.URL(fetched.Key)
	o.result.Fetch = backupformat.FetchResult{
		Manifest: fetched.Manifest, Key: fetched.Key, Plain: &fetched.Plain,
		Point: fetched.Point, Kept: fetched.Kept, VerifiedSegments: fetched.VerifiedSegments,
	}
	return nil
}
