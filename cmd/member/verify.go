package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/handoff"
	"github.com/quorate/quorate/internal/member"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
)

// Exit codes of "member prove". Any other exit is no evidence about the snapshot.
const (
	exitVerified     = 0 // all possible comparisons passed; the result names the last one
	exitUsage        = 2 // a flag is missing or wrong
	exitCannotRun    = 3 // the file or the directory is not accessible, so there is no result
	exitVerifyFailed = 1 // the snapshot is damaged or has different data, or etcd does not start on it
)

// verifyOptions holds the flags of "member prove".
type verifyOptions struct {
	restore.Verifier
	draftFile, resultFile string
}

// verifySnapshot implements "member prove". It writes a restore.VerifyResult as one line of JSON to out, and to the
// --result file if that is set.
func verifySnapshot(args []string, out, errOut io.Writer) int {
	config, err := parseVerifyFlags(args, errOut)
	if err != nil {
		_, _ = fmt.Fprintln(errOut, "member:", err)
		return exitUsage
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	return runVerification(ctx, config, out, errOut)
}

func runVerification(ctx context.Context, config verifyOptions, out, errOut io.Writer) int {
	var result restore.VerifyResult
	err := config.loadDraft(ctx)
	if err == nil {
		result, err = config.Run(ctx, member.NewLogger(errOut, zap.NewAtomicLevel()))
	}
	if ctx.Err() != nil { // The operator must be able to tell this from the failure for which it stopped the pod.
		result, err = restore.VerifyResult{Reason: memberapi.Reason(backupformat.Interrupted), Message: "the verification was interrupted"}, nil
	}
	if err != nil {
		_, _ = fmt.Fprintln(errOut, "member: cannot run the snapshot verification:", err)
		return exitCannotRun
	}
	line, err := json.Marshal(result)
	if err == nil && config.resultFile != "" {
		err = os.WriteFile(config.resultFile, append(line, '\n'), 0o644) //nolint:gosec // the kubelet reads a termination message
	}
	if err != nil {
		_, _ = fmt.Fprintln(errOut, "member: write the result:", err)
		return exitCannotRun
	}
	_, _ = fmt.Fprintln(out, string(line))
	// If a hash is expected, only a matching hash verifies the backup. A backup whose hash could not be compared is
	// taken again.
	if !result.Verified || config.Expected.Revision > 0 && result.Reason == memberapi.ReasonNotComparable {
		return exitVerifyFailed
	}
	if config.draftFile != "" {
		if err := handoff.Approve(config.draftFile); err != nil {
			_, _ = fmt.Fprintln(errOut, "member: approve the draft manifest:", err)
			return exitCannotRun
		}
	}
	return exitVerified
}

func parseVerifyFlags(args []string, usage io.Writer) (config verifyOptions, err error) {
	flags := flag.NewFlagSet("member prove", flag.ContinueOnError)
	flags.SetOutput(usage)
	flags.StringVar(&config.Snapshot, "snapshot", "", "plain file as etcdctl snapshot save writes it")
	flags.StringVar(&config.draftFile, "draft", "",
		"draft manifest of backup save to wait for and to approve, instead of --sha256, --hash, --hash-revision and --compact-revision")
	flags.StringVar(&config.SHA256, "sha256", "", "SHA-256 of the whole file, in lower-case hexadecimal digits")
	flags.Int64Var(&config.Expected.Revision, "hash-revision", 0, "revision at which HashKV was called before the snapshot; 0 if it was not called")
	flags.Int64Var(&config.Expected.CompactRevision, "compact-revision", 0, "compact revision that HashKV returned")
	hash := flags.Uint64("hash", 0, "hash that HashKV returned")
	flags.StringVar(&config.Dir, "dir", "", "directory with space for the database; files created in it are deleted afterwards")
	flags.DurationVar(&config.StartTimeout, "patience", 0, "how long etcd may take to start; 0 means two minutes")
	flags.StringVar(&config.resultFile, "result", "", "file to also write the result to, such as a termination message")
	if err := flags.Parse(args); err != nil {
		return config, err
	}
	config.Expected.Hash = uint32(*hash)
	switch {
	case flags.NArg() > 0:
		return config, fmt.Errorf("unexpected arguments: %s", strings.Join(flags.Args(), " "))
	case config.Snapshot == "" || config.SHA256 == "" && config.draftFile == "" || config.Dir == "":
		return config, fmt.Errorf("--snapshot, --dir, and --sha256 or --draft must be set")
	case uint64(config.Expected.Hash) != *hash || config.Expected.Revision < 0:
		return config, fmt.Errorf("--hash must fit in 32 bits, and --hash-revision must not be negative")
	}
	return config, nil
}

// loadDraft waits for the draft manifest, if one is configured, and sets the expected checksum and hash from it.
func (config *verifyOptions) loadDraft(ctx context.Context) error {
	path := config.draftFile
	if path == "" {
		return nil
	}
	if err := handoff.WaitForDraft(ctx, path); err != nil {
		return fmt.Errorf("wait for the manifest: %w", err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read the manifest: %w", err)
	}
	// The backup image may be of another release than the image that the cluster keeps, and write another format.
	var m struct {
		Plain  backupformat.Content `json:"plain"`
		HashKV backupformat.HashKV  `json:"hashKV"`
	}
	if err := json.Unmarshal(text, &m); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if m.Plain.SHA256 == "" || m.HashKV.Revision < 1 {
		return fmt.Errorf("%s lacks plain.sha256 or hashKV.revision", path)
	}
	config.SHA256 = m.Plain.SHA256
	config.Expected.Revision, config.Expected.CompactRevision, config.Expected.Hash = m.HashKV.Revision, m.HashKV.CompactRevision, m.HashKV.Hash
	return nil
}
