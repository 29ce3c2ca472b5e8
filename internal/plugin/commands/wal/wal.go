package wal

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/explorer/kubevalue"
	"github.com/quorate/quorate/internal/explorer/walclient"
	"github.com/quorate/quorate/internal/lib/raftlog"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// walOptions holds the flags of the wal command.
type walOptions struct {
	dir    string
	query  raftlog.Query
	reveal bool
	format output.Format
}

// NewCommand returns the command `kubectl quorate wal`.
func NewCommand(sess *session.Session) *cobra.Command {
	var options walOptions
	cmd := &cobra.Command{
		Use:   "wal [NAME [MEMBER]]",
		Short: "Show the latest entries of a member's write-ahead log",
		Long: `Show the latest entries of a member's write-ahead log: index, term, whether the entry is committed, and the request.
Without MEMBER, it reads the leader's log. You need read access to the Secret NAME-wal-tls.

With --dir, it reads a copied data directory of any etcd, without Kubernetes, and changes nothing in it.

Login tokens and password hashes are never shown. Values are shown only with --index.`,
		Example: `  kubectl quorate wal demo
  kubectl quorate wal demo demo-1 --prefix /config/
  kubectl quorate wal --dir ./etcd-copy --index 4711`,
		Args:              session.MaxArgs(2),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterThenMemberNames),
		RunE:              func(cmd *cobra.Command, args []string) error { return runWAL(cmd.Context(), sess, args, options) },
	}
	flags := cmd.Flags()
	flags.StringVar(&options.dir, "dir", "", "read this data directory instead of a member")
	flags.Uint64Var(&options.query.Limit, "limit", 20, fmt.Sprintf("number of entries, at most %d", raftlog.MaxEntries))
	flags.Uint64Var(&options.query.Before, "before", 0, "show entries below this index")
	flags.StringVar(&options.query.Prefix, "prefix", "", "show only requests for keys with this prefix")
	flags.Uint64Var(&options.query.Index, "index", 0, "show this entry with its values")
	flags.BoolVar(&options.reveal, "reveal-secrets", false, "with --index: do not mask the values of Kubernetes Secrets")
	options.format.AddFlag(cmd)
	return cmd
}

func (o walOptions) validate(args []string) error {
	switch q := o.query; {
	case o.dir != "" && len(args) > 0:
		return exit.UsageErrorf("--dir cannot be combined with NAME")
	case q.Limit == 0 || q.Limit > raftlog.MaxEntries:
		return exit.UsageErrorf("--limit must be between 1 and %d. Use --before for older entries", raftlog.MaxEntries)
	case q.Index != 0 && (q.Before != 0 || q.Prefix != ""):
		return exit.UsageErrorf("--index cannot be combined with --before or --prefix")
	case o.reveal && q.Index == 0:
		return exit.UsageErrorf("--reveal-secrets requires --index")
	}
	return nil
}

func runWAL(ctx context.Context, sess *session.Session, args []string, options walOptions) error {
	err := options.validate(args)
	if err != nil {
		return err
	}
	var page raftlog.Page
	source := options.dir
	if source != "" {
		page, err = readDirectory(ctx, source, options.query)
	} else {
		source, page, err = readMember(ctx, sess, args, options.query)
	}
	if err != nil {
		return err
	}
	if page.Torn != "" {
		defer output.PrintParagraph(sess.ErrOut, "Warning:", page.Torn)
	}
	if options.query.Index != 0 && len(page.Entries) == 0 && page.Corruption == "" {
		return fmt.Errorf("the log of %s has no entry %d. It ends at %d, and etcd deletes old entries", source, options.query.Index, page.LastIndex)
	}
	if r := newReport(source, page, options.query.Index != 0, kubevalue.SecretVisibility(options.reveal)); options.format.IsStructured() {
		err = options.format.Print(sess.Out, r)
	} else {
		err = r.printText(sess.Out)
	}
	if err == nil && page.Corruption != "" {
		return fmt.Errorf("%s Nothing was changed", page.Corruption)
	}
	return err
}

func readMember(ctx context.Context, sess *session.Session, args []string, query raftlog.Query) (member string, page raftlog.Page, err error) {
	if err := sess.LoadConfig(); err != nil {
		return "", page, err
	}
	cluster, err := sess.GetCluster(ctx, args)
	if err != nil {
		return "", page, err
	}
	logs := walclient.New(sess, cluster, etcdconn.NewPodDialer(sess, cluster.Namespace))
	if member, err = selectMember(ctx, logs, args); err == nil {
		page, err = logs.Read(ctx, member, query, io.Discard)
	}
	return member, page, err
}

func selectMember(ctx context.Context, logs *walclient.Client, args []string) (string, error) {
	if len(args) == 2 {
		return session.Pods.ParseName(args[1])
	}
	members, err := logs.ListMembers(ctx)
	if err != nil {
		return "", err
	}
	return members[0], nil
}
