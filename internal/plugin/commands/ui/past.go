package ui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// pastOptions holds the flags that history and revert share.
type pastOptions struct {
	uiOptions
	prefix string
	// store names the EtcdBackupStore of a former archive, or is empty.
	store string
}

func (o *pastOptions) addFlags(cmd *cobra.Command, sess *session.Session) {
	cmd.Args, cmd.ValidArgsFunction = session.MaxArgs(1), sess.CompleteWith(sess.ClusterNames)
	o.moment.AddFlags(cmd)
	cmd.Flags().StringVar(&o.store, "store", "", "EtcdBackupStore of an archive that was moved or turned off")
	cmd.Flags().StringVar(&o.image, "image", "", "image of the temporary Job; defaults to the operator's")
	o.external.addFlags(cmd.Flags())
	sess.AddEtcdUserFlag(cmd)
}

// pastSource is a connection to a cluster, with the revisions that it has.
type pastSource struct {
	*keyspace.Client
	keyspace.Revisions
	target  explorer.ResolvedTarget
	sess    *session.Session
	image   string
	closers []func()
	// arguments selects the same cluster, user and prefix in a suggested command. It ends with a space.
	arguments string
}

// connect returns the source, which the caller must close.
func (o pastOptions) connect(ctx context.Context, sess *session.Session, args []string) (*pastSource, error) {
	if err := cmp.Or(o.moment.Validate(), checkTargetFlags(sess, args, o.uiOptions)); err != nil {
		return nil, err
	}
	target, err := resolveSingleTarget(ctx, sess, args, o.uiOptions)
	if err != nil {
		return nil, err
	}
	source := &pastSource{sess: sess, image: o.image, arguments: o.formatArguments(sess, target)}
	if source.Client, err = target.Connect(ctx); err != nil {
		return nil, err
	}
	targets := []explorer.ResolvedTarget{target}
	source.closers = []func(){source.Client.Close, attachArchives(ctx, sess, o.store, o.image, targets)}
	source.target = targets[0]
	if source.Revisions, err = source.FindRevisions(ctx, o.prefix); err != nil {
		source.Close()
		return nil, explainEtcdError(err)
	}
	return source, nil
}

// Close closes the connection, and deletes the Job and the downloads, if any.
func (s *pastSource) Close() {
	for _, closeOne := range s.closers {
		closeOne()
	}
}

func (o pastOptions) formatArguments(sess *session.Session, target explorer.ResolvedTarget) string {
	e, flag := o.external, output.FormatFlag
	arguments := target.ID + " "
	if len(e.endpoints) > 0 {
		arguments = flag("--endpoints", strings.Join(e.endpoints, ",")) + flag("--cacert", e.cacert) + flag("--cert", e.cert) + flag("--key", e.key)
	}
	arguments += flag("--user", e.user) + flag("--password-file", e.passwordFile) + flag("--etcd-user", sess.EtcdUser) + flag("--image", o.image)
	arguments += flag("--store", o.store)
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
		return fmt.Errorf("etcd has just compacted the revision, so nothing was done. With an archive, run this command again. Otherwise open a backup: %s",
			output.DocsURL("open-backup.md"))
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
