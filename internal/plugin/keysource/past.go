package keysource

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// PastOptions holds the flags that select a past state of a running etcd.
type PastOptions struct {
	Etcd   Options
	Moment storejob.Moment
	Prefix string
	// store names the EtcdBackupStore of a former archive, or is empty.
	store string
}

// AddFlags registers all flags but --prefix, and the argument NAME.
func (o *PastOptions) AddFlags(cmd *cobra.Command, sess *session.Session) {
	cmd.Args, cmd.ValidArgsFunction = session.MaxArgs(1), sess.CompleteWith(sess.ClusterNames)
	o.Moment.AddFlags(cmd)
	cmd.Flags().StringVar(&o.store, "store", "", "EtcdBackupStore of an archive that was moved or turned off")
	cmd.Flags().StringVar(&o.Etcd.Image, "image", "", "image of the temporary Job; defaults to the operator's")
	o.Etcd.AddFlags(cmd.Flags())
}

// Past is a connection to a cluster, with the revisions that it has.
type Past struct {
	*keyspace.Client
	keyspace.Revisions
	Target  explorer.ResolvedTarget
	Session *session.Session
	Jobs    *storejob.Jobs
	closers []func()
	// Arguments selects the same cluster, user and prefix in a suggested command. It ends with a space.
	Arguments string
}

// Connect returns the source, which the caller must close.
func (o PastOptions) Connect(ctx context.Context, sess *session.Session, args []string) (*Past, error) {
	if err := cmp.Or(o.Moment.Validate(), o.Etcd.Validate(sess, args, false)); err != nil {
		return nil, err
	}
	target, err := o.Etcd.ResolveOne(ctx, sess, args)
	if err != nil {
		return nil, err
	}
	source := &Past{Session: sess, Jobs: &storejob.Jobs{Session: sess, Image: o.Etcd.Image}, Arguments: o.formatArguments(sess, target)}
	if source.Client, err = ConnectWithRetries(ctx, sess, target.Connect); err != nil {
		return nil, err
	}
	targets := []explorer.ResolvedTarget{target}
	source.closers = []func(){source.Client.Close, AttachArchives(ctx, source.Jobs, o.store, targets), source.Jobs.Close}
	source.Target = targets[0]
	if source.Revisions, err = source.FindRevisions(ctx, o.Prefix); err != nil {
		source.Close()
		return nil, ExplainEtcdError(err)
	}
	return source, nil
}

// Close closes the connection, and deletes the Job and the downloads, if any.
func (s *Past) Close() {
	for _, closeOne := range s.closers {
		closeOne()
	}
}

func (o PastOptions) formatArguments(sess *session.Session, target explorer.ResolvedTarget) string {
	e, flag := o.Etcd, output.FormatFlag
	arguments := target.ID + " "
	if len(e.endpoints) > 0 {
		arguments = flag("--endpoints", strings.Join(e.endpoints, ",")) + flag("--cacert", e.cacert) + flag("--cert", e.cert) + flag("--key", e.key)
	}
	arguments += flag("--etcd-user", sess.EtcdUser) + flag("--etcd-password-file", sess.EtcdPasswordFile) + flag("--image", o.Etcd.Image)
	arguments += flag("--store", o.store)
	if o.Prefix == "" {
		return arguments + "--prefix '' "
	}
	return arguments + flag("--prefix", o.Prefix)
}

// ExplainEtcdError adds the next step to an error of a request for keys.
func ExplainEtcdError(err error) error {
	switch {
	case errors.Is(err, rpctypes.ErrPermissionDenied), errors.Is(err, rpctypes.ErrUserEmpty):
		return fmt.Errorf("%w. The etcd user needs permission for the whole prefix. Choose a longer --prefix, or another user with --etcd-user", err)
	case errors.Is(err, keyspace.ErrCompacted):
		return fmt.Errorf("etcd has just compacted the revision, so nothing was done. With an archive, run this command again. Otherwise open a backup: %s",
			output.DocsURL("open-backup.md"))
	case status.Code(err) == codes.Unavailable:
		return fmt.Errorf("etcd did not answer: %s. Check that it has a quorum, and run this command again", keyspace.DescribeConnectionError(err))
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, rpctypes.ErrNoLeader), errors.Is(err, rpctypes.ErrTimeout):
		return fmt.Errorf("etcd did not answer: %w. Check that it has a quorum, and run this command again", err)
	}
	return err
}
