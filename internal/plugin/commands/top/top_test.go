package top

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"
	"unicode"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/pty"
)

func newCluster() *v1alpha1.EtcdCluster {
	return &v1alpha1.EtcdCluster{Namespace: "prod", Name: "demo"}
}

// newSession returns a session that may list in the namespaces for which mayList is true, or in all if it is nil.
func newSession(t *testing.T, mayList func(namespace string) bool, objects ...client.Object) *session.Session {
	scheme := runtime.NewScheme()
	plugintest.Must(t, errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	list := func(ctx context.Context, c client.WithWatch, objects client.ObjectList, options ...client.ListOption) error {
		if mayList != nil && !mayList(new(client.ListOptions).ApplyOptions(options).Namespace) {
			return apierrors.NewForbidden(corev1.Resource("pods"), "", nil)
		}
		return c.List(ctx, objects, options...)
	}

	return &session.Session{Client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).
		WithIndex(&corev1.Pod{}, "status.podIP", func(o client.Object) []string { return []string{o.(*corev1.Pod).Status.PodIP} }).
		WithInterceptorFuncs(interceptor.Funcs{List: list}).Build()}
}

type fixedAnswers []keyspace.MemberLoad

func (a fixedAnswers) ReadLoad(context.Context) []keyspace.MemberLoad { return a }

const searchUser = "quorate-search-5b1f0c0e-3f55-4c39-9d8e-0d6a3f1f7c11"

var (
	lists  = load.Figures{Seconds: 1.4, Requests: 2, ReadBytes: 20 << 20}
	writes = load.Figures{Seconds: 0.2, Requests: 150, WrittenBytes: 4 << 10, Watches: 6, Events: 75, Leases: 0.1}

	sampleReport = load.Report{
		Clients: []load.Client{
			{User: searchUser, Address: netip.MustParseAddr("10.0.0.7"), Figures: lists},
			{User: "orders", Address: netip.MustParseAddr("10.0.0.8"), Figures: writes},
		},
		Prefixes: []load.Prefix{{Prefix: []byte("/search/documents/by-customer/2026/"), Figures: lists}, {Figures: writes}},
		Space:    []load.Space{{User: searchUser, Used: new(int64(90 << 20)), Limit: 100 << 20}, {User: "orders", Limit: 1 << 20}},
	}
	sampleObjects = []client.Object{
		&v1alpha1.EtcdUser{
			Namespace: "prod", Name: "search", Spec: v1alpha1.EtcdUserSpec{ClusterName: "demo"}, Status: v1alpha1.EtcdUserStatus{Username: searchUser},
		},
		&corev1.Pod{Namespace: "shop", Name: "indexer-7d9c6b-x2v4q", Status: corev1.PodStatus{PodIP: "10.0.0.7"}},
		&corev1.Pod{Namespace: "shop", Name: "finished", Status: corev1.PodStatus{PodIP: "10.0.0.7", Phase: corev1.PodSucceeded}},
		&corev1.Pod{Namespace: "prod", Name: "orders-0", Status: corev1.PodStatus{PodIP: "10.0.0.8"}},
	}
)

func answerOf(member string, report load.Report, err error) keyspace.MemberLoad {
	return keyspace.MemberLoad{Endpoint: "https://" + member + ".demo-peers.prod.svc:2379", Report: report, Err: err}
}

func newSampleReader(t *testing.T, mayList func(string) bool) *reader {
	answers := fixedAnswers{answerOf("demo-0", sampleReport, nil), answerOf("demo-1", sampleReport, nil)}
	return newReader(newSession(t, mayList, sampleObjects...), newCluster(), answers)
}

func printWith(t *testing.T, r *reader, sort string, l layout) string {
	l.sortBy, _ = findColumn(sort)
	l.rows = 10
	report, err := r.read(t.Context(), l.sortBy, l.rows)
	plugintest.Must(t, err)

	var out strings.Builder
	report.Time = time.Time{}
	printReport(&out, report, l)
	return out.String()
}

func TestTables(t *testing.T) {
	for name, c := range map[string]struct {
		sort   string
		layout layout
		want   string
	}{
		"no terminal": {"time", layout{}, `demo at 00:00:00, per second, sorted by time

  TIME REQUESTS     READ  WRITTEN WATCHES EVENTS LEASES  USER
  2.8s        4   40 MiB        -       -      -      -  search
 400ms      300        -  8.0 KiB      12    150    0.2  orders

  TIME REQUESTS     READ  WRITTEN WATCHES EVENTS LEASES  CLIENT
  2.8s        4   40 MiB        -       -      -      -  shop/indexer-7d9c6b-x2v4q (search)
 400ms      300        -  8.0 KiB      12    150    0.2  prod/orders-0 (orders)

  TIME REQUESTS     READ  WRITTEN WATCHES EVENTS LEASES  PREFIX
  2.8s        4   40 MiB        -       -      -      -  /search/documents/by-customer/2026/
 400ms      300        -  8.0 KiB      12    150    0.2  (other keys)

    SPACE     LIMIT  USED  USER
   90 MiB   100 MiB   90%  search
measuring   1.0 MiB     -  orders
`},
		"narrow and low": {"leases", layout{width: 50, height: 16}, `demo at 00:00:00, per second, sorted by leases

  TIME REQUESTS LEASES  USER (1 of 2)
 400ms      300    0.2  orders

  TIME REQUESTS LEASES  CLIENT (1 of 2)
 400ms      300    0.2  prod/orders-0 (orders)

  TIME REQUESTS LEASES  PREFIX (1 of 2)
 400ms      300    0.2  (other keys)

    SPACE     LIMIT  USED  USER (1 of 2)
   90 MiB   100 MiB   90%  search
`},
	} {
		if got := printWith(t, newSampleReader(t, nil), c.sort, c.layout); got != c.want {
			t.Errorf("%s: got\n%s", name, got)
		}
	}

	for width := 40; width <= 100; width++ {
		for line := range strings.Lines(printWith(t, newSampleReader(t, nil), "time", layout{width: width})) {
			if len(line)-1 > width {
				t.Errorf("a line is wider than %d: %s", width, line)
			}
		}
	}
}

func TestPodsNeedPermission(t *testing.T) {
	got := printWith(t, newSampleReader(t, func(namespace string) bool { return namespace == "prod" }), "time", layout{})
	if !strings.Contains(got, "10.0.0.7 (search)") || !strings.Contains(got, "prod/orders-0 (orders)") {
		t.Errorf("with access to one namespace:\n%s", got)
	}
	if got := printWith(t, newSampleReader(t, func(string) bool { return false }), "time", layout{}); !strings.Contains(got, "10.0.0.7 ("+searchUser) {
		t.Errorf("without access:\n%s", got)
	}
}

func TestNamesStayText(t *testing.T) {
	const name = "\x1b[2J\r\n\u202e\xff日本"
	report := load.Report{
		Clients:  []load.Client{{User: name, Address: netip.MustParseAddr("fe80::1").WithZone(name), Figures: lists}},
		Prefixes: []load.Prefix{{Prefix: []byte(name), Figures: lists}}, Space: []load.Space{{User: name}},
	}
	answers := fixedAnswers{answerOf("demo-0", report, nil), answerOf("demo-1", load.Report{}, errors.New(name))}

	got := printWith(t, newReader(newSession(t, nil), newCluster(), answers), "time", layout{})
	if strings.ContainsFunc(got, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }) || strings.Count(got, `\xff日本`) != 4 {
		t.Errorf("got %q", got)
	}
}

// TestMissingMembers verifies that the figures never pass for complete, and that an error names the cure.
func TestMissingMembers(t *testing.T) {
	outdated := status.Error(codes.Unimplemented, "unknown service quorate.Load")
	c := newCluster()
	c.Status.Members = []v1alpha1.MemberStatus{{Name: "demo-0"}, {Name: "demo-1"}, {Name: "demo-2"}}
	answers := fixedAnswers{answerOf("demo-1", load.Report{}, outdated), answerOf("demo-0", sampleReport, nil)}

	got := printWith(t, newReader(newSession(t, nil), c, answers), "time", layout{})
	for _, want := range []string{"INCOMPLETE. demo-2 could not be reached", "INCOMPLETE. These members need an update", "reads: demo-1."} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in:\n%s", want, got)
		}
	}

	err := show(t.Context(), &strings.Builder{}, newReader(newSession(t, nil), c, answers[:1]), options{sort: "time", rows: 1})
	if err == nil || !strings.Contains(err.Error(), "kubectl quorate -n prod restart demo") {
		t.Errorf("without a current member: %v", err)
	}
}

func TestJSON(t *testing.T) {
	var out strings.Builder
	plugintest.Must(t, show(t.Context(), &out, newSampleReader(t, nil), options{sort: "written", rows: 1, format: output.JSON}))

	var got report
	plugintest.Must(t, json.Unmarshal([]byte(out.String()), &got))
	if len(got.Clients) != 2 || got.Clients[0].Pod != "prod/orders-0" || got.Users[0].WrittenBytes != 8<<10 || *got.Space[0].UsedBytes != 90<<20 {
		t.Errorf("got %s", out.String())
	}
}

func TestRefreshesInTerminal(t *testing.T) {
	terminal, userEnd := pty.Open(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	ended := make(chan error, 1)
	go func() { ended <- show(ctx, terminal, newSampleReader(t, nil), options{sort: "time", rows: 10}) }()

	lines := bufio.NewScanner(userEnd)
	for frames := 0; frames < 2 && lines.Scan(); {
		frames += strings.Count(lines.Text(), clearScreen+"demo at ")
	}
	interrupt()
	plugintest.Must(t, errors.Join(lines.Err(), <-ended))
}
