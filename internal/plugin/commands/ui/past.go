package ui

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// pastOptions holds the flags that history and revert share.
type pastOptions struct {
	uiOptions
	prefix string
}

func (o *pastOptions) addFlags(cmd *cobra.Command, sess *session.Session) {
	cmd.Args, cmd.ValidArgsFunction = session.MaxArgs(1), sess.CompleteWith(sess.ClusterNames)
	o.external.addFlags(cmd.Flags())
	sess.AddEtcdUserFlag(cmd)
}

// pastSource is a connection to a cluster, with the revisions that it has.
type pastSource struct {
	*keyspace.Client
	keyspace.Revisions
	target explorer.ResolvedTarget
	// arguments selects the same cluster, user and prefix in a suggested command. It ends with a space.
	arguments string
}

// connect returns the source, which the caller must close. It fails unless etcd has all given revisions, except those that are 0.
func (o pastOptions) connect(ctx context.Context, sess *session.Session, args []string, revisions ...int64) (*pastSource, error) {
	if err := checkTargetFlags(sess, args, o.uiOptions); err != nil {
		return nil, err
	}
	target, err := resolveSingleTarget(ctx, sess, args, o.uiOptions)
	if err != nil {
		return nil, err
	}
	source := &pastSource{target: target, arguments: o.formatArguments(sess, target)}
	if source.Client, err = target.Connect(ctx); err != nil {
		return nil, err
	}
	source.Revisions, err = source.FindRevisions(ctx, o.prefix)
	for _, revision := range revisions {
		if err == nil {
			err = source.checkRevision(revision)
		}
	}
	if err != nil {
		source.Close()
		return nil, explainEtcdError(err)
	}
	return source, nil
}

func (s *pastSource) checkRevision(revision int64) error {
	switch {
	case revision < 0 || revision > s.Current:
		return exit.UsageErrorf("there is no revision %d, so nothing was done. etcd has the revisions %d to %d", revision, s.Oldest, s.Current)
	case revision != 0 && revision < s.Oldest:
		return fmt.Errorf("etcd has compacted revision %d, so nothing was done. It has the revisions %d to %d. For an older state, open a backup: %s",
			revision, s.Oldest, s.Current, output.DocsURL("open-backup.md"))
	}
	return nil
}

func (o pastOptions) formatArguments(sess *session.Session, target explorer.ResolvedTarget) string {
	e, flag := o.external, output.FormatFlag
	arguments := target.ID + " "
	if len(e.endpoints) > 0 {
		arguments = flag("--endpoints", strings.Join(e.endpoints, ",")) + flag("--cacert", e.cacert) + flag("--cert", e.cert) + flag("--key", e.key)
	}
	arguments += flag("--user", e.user) + flag("--password-file", e.passwordFile) + flag("--etcd-user", sess.EtcdUser)
	if o.prefix == "" {
		return arguments + "--prefix '' "
	}
	return arguments + flag("--prefix", o.prefix)
}

// explainEtcdError adds the next step to an error of a request for keys.
func explainEtcdError(err error) error {
	switch {
	case errors.Is(err, rpctypes.ErrPermissionDenied), errors.Is(err, rpctypes.ErrUserEmpty):
		return fmt.Errorf("%w. The etcd user needs permission for the whole prefix. Choose a longer --prefix, or another user with --etcd-user or --user", err)
	case errors.Is(err, keyspace.ErrCompacted):
		return fmt.Errorf("etcd has just compacted the revision, so nothing was done. For an older state, open a backup: %s", output.DocsURL("open-backup.md"))
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, rpctypes.ErrNoLeader), errors.Is(err, rpctypes.ErrTimeout):
		return fmt.Errorf("etcd did not answer: %w. Check that it has a quorum, and run this command again", err)
	}
	return err
}

// formatKey quotes a key if it has characters that a terminal would hide or interpret.
func formatKey(key string) string {
	if quoted := strconv.Quote(key); quoted[1:len(quoted)-1] != key || strings.Contains(key, " ") {
		return quoted
	}
	return key
}

func formatKeyCount(count int) string {
	if count == 1 {
		return "1 key"
	}
	return fmt.Sprintf("%d keys", count)
}

// servePastRevision serves `ui --revision`.
func servePastRevision(ctx context.Context, sess *session.Session, args []string, options uiOptions) error {
	if options.controlPlane || options.snapshot != "" || options.backup.Backup != "" {
		return exit.UsageErrorf("--revision cannot be combined with --control-plane, --snapshot or --backup. Choose the revision in the explorer's History")
	}
	source, err := pastOptions{uiOptions: options}.connect(ctx, sess, args, options.revision)
	if err != nil {
		return err
	}
	source.Close()
	fmt.Fprintf(sess.ErrOut, "Showing revision %d from etcd's history.\n", options.revision)
	return serveExplorer(ctx, sess, options, source.target)
}
