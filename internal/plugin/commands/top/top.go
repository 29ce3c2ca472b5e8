// Package top has the command that shows who causes the load of a cluster.
package top

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	refreshInterval = 2 * time.Second
	// clearScreen moves the cursor to the top left corner, and erases everything below.
	clearScreen = "\x1b[H\x1b[J"
)

// options holds the flags of the command.
type options struct {
	sort   string
	rows   int
	format output.Format
}

// NewCommand returns the command `kubectl quorate top`.
func NewCommand(sess *session.Session) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "top [NAME]",
		Short: "Show which users, pods and keys cause the load",
		Long: `Show the load of all members by user, by client and by prefix of the keys, and the space of each user with a limit.

The figures are averages per second over the last five to ten seconds. WATCHES is the present number. TIME is how
long etcd has worked for the requests, without their waits for the disk or for other requests.

A client is shown as its pod if you may list pods. An etcd user without the role root sees only its own clients, and
the prefixes that it may read. In a terminal, the command refreshes until Ctrl-C. Otherwise it prints once.`,
		Example: `  kubectl quorate top demo
  kubectl quorate top demo --sort leases
  kubectl quorate top demo -o json`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		PreRunE:           func(*cobra.Command, []string) error { return o.validate() },
		RunE: sess.RunEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			return run(ctx, sess, c, o)
		}),
	}

	cmd.Flags().StringVar(&o.sort, "sort", "time", "`column` to sort by: "+strings.Join(columnNames(), ", "))
	_ = cmd.RegisterFlagCompletionFunc("sort", cobra.FixedCompletions(columnNames(), cobra.ShellCompDirectiveNoFileComp))
	cmd.Flags().IntVar(&o.rows, "rows", 10, "number of rows in each table; -o has all rows, and the pods of this many")
	o.format.AddFlag(cmd)
	return cmd
}

func (o options) validate() error {
	if _, exists := findColumn(o.sort); !exists {
		return exit.UsageErrorf("--sort must be one of: %s", strings.Join(columnNames(), ", "))
	}
	if o.rows < 1 {
		return exit.UsageErrorf("--rows must be at least 1")
	}
	return nil
}

func run(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, o options) error {
	etcd, err := connect(ctx, sess, c)
	if err != nil {
		return err
	}
	defer etcd.Close()

	return show(ctx, sess.Out, newReader(sess, c, etcd), o)
}

func connect(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (*keyspace.Client, error) {
	login, err := etcdconn.ReadLogin(ctx, sess, c)
	if err != nil {
		return nil, err
	}
	if login, err = login.ForKeys(c); err != nil {
		return nil, err
	}

	target, err := etcdconn.ResolveTarget(ctx, sess, c, login)
	if err != nil {
		return nil, err
	}
	return keyspace.Open(ctx, target)
}

// show prints the load once, or refreshes it in a terminal until ctx is done.
func show(ctx context.Context, out io.Writer, r *reader, o options) error {
	sortBy, _ := findColumn(o.sort)
	report, err := r.read(ctx, sortBy, o.rows)

	terminal, isFile := out.(*os.File)
	switch {
	case err != nil:
		return err
	case o.format.IsStructured():
		return o.format.Print(out, report)
	case !isFile || !term.IsTerminal(int(terminal.Fd())):
		printReport(out, report, layout{sortBy: sortBy, rows: o.rows})
		return nil
	}

	for ctx.Err() == nil {
		l := layout{sortBy: sortBy, rows: o.rows}
		l.width, l.height, _ = term.GetSize(int(terminal.Fd())) // Without a size, nothing is cut.
		frame := bytes.NewBufferString(clearScreen)
		if err == nil {
			printReport(frame, report, l)
		} else { // The members may only be restarting.
			fmt.Fprintf(frame, "%s  %s\n", time.Now().Format(time.TimeOnly), output.FormatError(err))
		}
		if _, err := frame.WriteTo(terminal); err != nil {
			return err
		}

		select {
		case <-ctx.Done():
		case <-time.After(refreshInterval):
			report, err = r.read(ctx, sortBy, o.rows)
		}
	}
	return nil
}
