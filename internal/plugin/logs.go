package plugin

import (
	"bufio"
	"cmp"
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
)

// logOptions is which lines a person wants.
type logOptions struct {
	follow, previous bool
	since            time.Duration
	tail             int64
}

func (k *kube) logsCommand() *cobra.Command {
	var options logOptions
	cmd := &cobra.Command{
		Use:   "logs [NAME]",
		Short: "Show the logs of all members, sorted by time",
		Example: `  kubectl quorate logs demo -f
  kubectl quorate logs demo --since 10m | grep -v '"level":"info"'`,
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: k.onCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			return k.logs(ctx, c, options)
		}),
	}
	flags := cmd.Flags()
	flags.BoolVarP(&options.follow, "follow", "f", false, "stream new log lines, including those of new pods")
	flags.BoolVarP(&options.previous, "previous", "p", false, "show the logs of the previous containers, for example after a crash")
	flags.DurationVar(&options.since, "since", 0, "only show lines newer than this duration, such as 10m")
	flags.Int64Var(&options.tail, "tail", -1, "number of recent lines to show for each member")
	return cmd
}

// logLine is a line of one member.
type logLine struct {
	at           time.Time
	member, text string
}

func (l logLine) print(out io.Writer) { fmt.Fprintf(out, "%s  %s\n", l.member, l.text) }

func (k *kube) logs(ctx context.Context, c *v1alpha1.EtcdCluster, options logOptions) error {
	pods, err := k.memberPods(ctx, c)
	if err != nil {
		return err
	}
	if len(pods) == 0 && !options.follow {
		return fmt.Errorf("%s has no pods. `kubectl quorate status %s` shows why", c.Name, c.Name)
	}
	var sources []*logSource
	var silent error
	last, began := map[string]time.Time{}, time.Now()
	for _, p := range pods {
		stream, err := k.logStream(ctx, p.Namespace, p.Name, options.query())
		if err != nil {
			silent = errors.Join(silent, fmt.Errorf("%s: %w", p.Name, err))
			continue
		}
		defer func() { _ = stream.Close() }()
		sources = append(sources, &logSource{member: p.Name, from: bufio.NewReader(stream)})
	}
	merge(sources, func(l logLine) {
		last[l.member] = l.at
		l.print(k.Out)
	})
	if silent != nil {
		fmt.Fprintf(k.ErrOut, "Could not read the logs of some members: %s.\n", strings.ReplaceAll(silent.Error(), "\n", "; "))
	}
	if options.follow {
		return k.followLogs(ctx, c, last, began)
	}
	if len(sources) == 0 {
		return errors.New("could not read the logs of any member")
	}
	return nil
}

func (o logOptions) query() *corev1.PodLogOptions {
	query := &corev1.PodLogOptions{Container: memberContainer, Timestamps: true, Previous: o.previous}
	if o.since > 0 {
		query.SinceSeconds = new(int64(o.since.Seconds()))
	}
	if o.tail >= 0 {
		query.TailLines = &o.tail
	}
	return query
}

// podLog reads the log that people want, whatever was injected beside that container: the API server does not choose.
func (k *kube) podLog(ctx context.Context, pod *corev1.Pod, options corev1.PodLogOptions) ([]byte, error) {
	options.Container = cmp.Or(pod.Annotations["kubectl.kubernetes.io/default-container"], pod.Spec.Containers[0].Name)
	return k.clientset.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, &options).DoRaw(ctx)
}

func (k *kube) logStream(ctx context.Context, namespace, pod string, options *corev1.PodLogOptions) (io.ReadCloser, error) {
	return k.clientset.CoreV1().Pods(namespace).GetLogs(pod, options).Stream(ctx)
}

// logSource is the log of one member, line by line.
type logSource struct {
	member string
	from   *bufio.Reader
	line   logLine
	ended  bool
}

func (s *logSource) next() {
	text, err := s.from.ReadString('\n')
	s.ended = err != nil && text == ""
	at, rest, _ := strings.Cut(strings.TrimSuffix(text, "\n"), " ")
	when, err := time.Parse(time.RFC3339Nano, at)
	if err != nil {
		when, rest = s.line.at, strings.TrimSuffix(text, "\n") // it belongs to the line before
	}
	s.line = logLine{when, s.member, rest}
}

// merge gives the lines of all in the order of time. No more than one line of each is in memory.
func merge(sources []*logSource, show func(logLine)) {
	for _, s := range sources {
		s.next()
	}
	for {
		sources = slices.DeleteFunc(sources, func(s *logSource) bool { return s.ended })
		if len(sources) == 0 {
			return
		}
		first := slices.MinFunc(sources, func(a, b *logSource) int { return a.line.at.Compare(b.line.at) })
		show(first.line)
		first.next()
	}
}

// together is how long lines are held back, so that those of several members come in order.
const together = 300 * time.Millisecond

// followLogs goes on after the last line of each member, for as long as the person looks.
func (k *kube) followLogs(ctx context.Context, c *v1alpha1.EtcdCluster, last map[string]time.Time, began time.Time) error {
	lines := make(chan logLine)
	followed := map[string]bool{}
	followNew := func() {
		pods, _ := k.memberPods(ctx, c) // the next look may succeed
		for _, p := range pods {
			if !followed[p.Name] {
				followed[p.Name] = true
				go k.followPod(ctx, c.Namespace, p.Name, last[p.Name], began, lines)
			}
		}
	}
	look, flush := time.NewTicker(3*time.Second), time.NewTicker(together)
	defer look.Stop()
	defer flush.Stop()
	var held []logLine
	followNew()
	for {
		select {
		case l := <-lines:
			held = append(held, l)
		case <-flush.C:
			slices.SortStableFunc(held, func(a, b logLine) int { return a.at.Compare(b.at) })
			for _, l := range held {
				l.print(k.Out)
			}
			held = held[:0]
		case <-look.C:
			followNew()
		case <-ctx.Done():
			return nil // that is how one leaves
		}
	}
}

// logsFrom asks for what follows the last line that was shown. Where none was, it asks for what was written since the
// command began, by the node's own clock, and a moment before: earlier lines were not wanted.
func logsFrom(after time.Time, running time.Duration) *corev1.PodLogOptions {
	options := &corev1.PodLogOptions{Container: memberContainer, Timestamps: true, Follow: true}
	if after.IsZero() {
		options.SinceSeconds = new(int64(running.Seconds()) + 2)
	} else {
		options.SinceTime = &metav1.Time{Time: after} // to the second: what was shown comes again
	}
	return options
}

// followPod reads a member's log, and that of the pods that come after it.
func (k *kube) followPod(ctx context.Context, namespace, pod string, after, began time.Time, lines chan<- logLine) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		stream, err := k.logStream(ctx, namespace, pod, logsFrom(after, time.Since(began)))
		if err != nil {
			return
		}
		defer func() { _ = stream.Close() }()
		source := &logSource{member: pod, from: bufio.NewReader(stream)}
		for source.next(); !source.ended; source.next() {
			if !source.line.at.After(after) {
				continue
			}
			after = source.line.at
			select {
			case lines <- source.line:
			case <-ctx.Done():
			}
		}
	}, time.Second)
}
