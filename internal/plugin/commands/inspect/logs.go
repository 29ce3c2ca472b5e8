package inspect

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// logOptions holds the flags of the logs command.
type logOptions struct {
	follow, previous bool
	since            time.Duration
	tail             int64
	level            string
	format           output.Format
}

// NewLogsCommand returns the command `kubectl quorate logs`.
func NewLogsCommand(sess *session.Session) *cobra.Command {
	var options logOptions
	cmd := &cobra.Command{
		Use:   "logs [NAME]",
		Short: "Show the logs of all members, sorted by time",
		Example: `  kubectl quorate logs demo -f
  kubectl quorate logs demo --since 10m --level warn
  kubectl quorate logs demo -o json | jq -r .message`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			return printLogs(ctx, sess, c, options)
		}),
	}
	flags := cmd.Flags()
	flags.BoolVarP(&options.follow, "follow", "f", false, "stream new log lines, including those of new pods")
	flags.BoolVarP(&options.previous, "previous", "p", false, "show the logs of the previous containers, for example after a crash")
	flags.DurationVar(&options.since, "since", 0, "only show lines newer than this duration, such as 10m")
	flags.Int64Var(&options.tail, "tail", -1, "number of recent lines to show for each member")
	flags.StringVar(&options.level, "level", "debug", "lowest level to show: debug, info, warn or error")
	options.format.AddFlag(cmd)
	return cmd
}

// logLine is one line of a member's log.
type logLine struct {
	timestamp    time.Time
	member, text string
}

func printLogs(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, options logOptions) error {
	if !slices.Contains(logLevels, options.level) {
		return exit.UsageErrorf("unknown level %q. Use debug, info, warn or error", options.level)
	}
	printer := newLogPrinter(sess.Out, options)
	pods, err := sess.ListMemberPods(ctx, c)
	if err != nil {
		return err
	}
	if len(pods) == 0 && !options.follow {
		return fmt.Errorf("%s has no pods. `kubectl quorate status %s` shows why", c.Name, c.Name)
	}
	var sources []*logSource
	var openErrs error
	lastPrinted, start := map[string]time.Time{}, time.Now()
	for _, p := range pods {
		stream, err := openLogStream(ctx, sess, p.Namespace, p.Name, options.podLogOptions())
		if err != nil {
			openErrs = errors.Join(openErrs, fmt.Errorf("%s: %w", p.Name, err))
			continue
		}
		defer func() { _ = stream.Close() }()
		sources = append(sources, &logSource{member: p.Name, reader: bufio.NewReader(stream)})
	}
	mergeLogs(sources, func(l logLine) {
		lastPrinted[l.member] = l.timestamp
		printer.print(l)
	})
	if openErrs != nil {
		fmt.Fprintf(sess.ErrOut, "Could not read the logs of some members: %s.\n", strings.ReplaceAll(openErrs.Error(), "\n", "; "))
	}
	if options.follow {
		return followLogs(ctx, sess, c, printer, lastPrinted, start)
	}
	if len(sources) == 0 {
		return errors.New("could not read the logs of any member")
	}
	return nil
}

func (o logOptions) podLogOptions() *corev1.PodLogOptions {
	query := &corev1.PodLogOptions{Container: etcdcluster.MemberContainer, Timestamps: true, Previous: o.previous}
	if o.since > 0 {
		query.SinceSeconds = new(int64(o.since.Seconds()))
	}
	if o.tail >= 0 {
		query.TailLines = &o.tail
	}
	return query
}

func openLogStream(ctx context.Context, sess *session.Session, namespace, pod string, options *corev1.PodLogOptions) (io.ReadCloser, error) {
	return sess.Clientset.CoreV1().Pods(namespace).GetLogs(pod, options).Stream(ctx)
}

// logSource reads the log of one member line by line.
type logSource struct {
	member string
	reader *bufio.Reader
	line   logLine
	eof    bool
}

func (s *logSource) readLine() {
	text, err := s.reader.ReadString('\n')
	s.eof = err != nil && text == ""
	prefix, rest, _ := strings.Cut(strings.TrimSuffix(text, "\n"), " ")
	timestamp, err := time.Parse(time.RFC3339Nano, prefix)
	if err != nil {
		timestamp, rest = s.line.timestamp, strings.TrimSuffix(text, "\n") // A line without a timestamp continues the previous line.
	}
	s.line = logLine{timestamp, s.member, rest}
}

// mergeLogs calls emit for the lines of all sources in timestamp order. It keeps only one line per source in memory.
func mergeLogs(sources []*logSource, emit func(logLine)) {
	for _, s := range sources {
		s.readLine()
	}
	for {
		sources = slices.DeleteFunc(sources, func(s *logSource) bool { return s.eof })
		if len(sources) == 0 {
			return
		}
		oldest := slices.MinFunc(sources, func(a, b *logSource) int { return a.line.timestamp.Compare(b.line.timestamp) })
		emit(oldest.line)
		oldest.readLine()
	}
}

// logFlushInterval is how long streamed lines are buffered, so that the lines of different members can be sorted.
const logFlushInterval = 300 * time.Millisecond

// followLogs streams the lines after the last printed line of each member, until ctx is canceled.
func followLogs(
	ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, printer logPrinter, lastPrinted map[string]time.Time, start time.Time,
) error {
	lines := make(chan logLine)
	followed := map[string]bool{}
	followNewPods := func() {
		pods, _ := sess.ListMemberPods(ctx, c) // The next tick retries.
		for _, p := range pods {
			if !followed[p.Name] {
				followed[p.Name] = true
				go followPod(ctx, sess, c.Namespace, p.Name, lastPrinted[p.Name], start, lines)
			}
		}
	}
	listTicker, flushTicker := time.NewTicker(3*time.Second), time.NewTicker(logFlushInterval)
	defer listTicker.Stop()
	defer flushTicker.Stop()
	var buffered []logLine
	followNewPods()
	for {
		select {
		case l := <-lines:
			buffered = append(buffered, l)
		case <-flushTicker.C:
			slices.SortStableFunc(buffered, func(a, b logLine) int { return a.timestamp.Compare(b.timestamp) })
			for _, l := range buffered {
				printer.print(l)
			}
			buffered = buffered[:0]
		case <-listTicker.C:
			followNewPods()
		case <-ctx.Done():
			return nil // Ctrl-C is the normal way to stop following.
		}
	}
}

// resumeLogOptions requests the lines after lastPrinted. If lastPrinted is zero, it requests the lines since shortly
// before the command started. That start is given as a duration, so that only the node's clock matters.
func resumeLogOptions(lastPrinted time.Time, elapsed time.Duration) *corev1.PodLogOptions {
	options := &corev1.PodLogOptions{Container: etcdcluster.MemberContainer, Timestamps: true, Follow: true}
	if lastPrinted.IsZero() {
		options.SinceSeconds = new(int64(elapsed.Seconds()) + 2)
	} else {
		options.SinceTime = &metav1.Time{Time: lastPrinted} // SinceTime is truncated to seconds, so some lines are sent again.
	}
	return options
}

// followPod streams a member's log to lines, and reconnects when the pod is restarted or replaced.
func followPod(ctx context.Context, sess *session.Session, namespace, pod string, lastPrinted, start time.Time, lines chan<- logLine) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		stream, err := openLogStream(ctx, sess, namespace, pod, resumeLogOptions(lastPrinted, time.Since(start)))
		if err != nil {
			return
		}
		defer func() { _ = stream.Close() }()
		source := &logSource{member: pod, reader: bufio.NewReader(stream)}
		for source.readLine(); !source.eof; source.readLine() {
			if !source.line.timestamp.After(lastPrinted) {
				continue
			}
			lastPrinted = source.line.timestamp
			select {
			case lines <- source.line:
			case <-ctx.Done():
			}
		}
	}, time.Second)
}
