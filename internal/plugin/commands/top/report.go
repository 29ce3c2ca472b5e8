package top

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/usage"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/plugin/session"
)

// report is the load of a whole cluster, and the output of -o. Its texts are safe to print.
type report struct {
	Cluster string    `json:"cluster"`
	Time    time.Time `json:"time"`
	// Members have answered. Problems has a sentence about the others.
	Members  []string    `json:"members"`
	Problems []string    `json:"problems,omitempty"`
	Users    []userRow   `json:"users"`
	Clients  []clientRow `json:"clients"`
	Prefixes []prefixRow `json:"prefixes"`
	Space    []spaceRow  `json:"space,omitempty"`
}

type userRow struct {
	// User is the name of the EtcdUser if there is one, and otherwise the name in etcd.
	User string `json:"user"`
	load.Figures
}

type clientRow struct {
	User string `json:"user"`
	// Address is absent for the sum of a user's other clients.
	Address netip.Addr `json:"address,omitzero"`
	// Pod is NAMESPACE/NAME, if it is known.
	Pod string `json:"pod,omitempty"`
	load.Figures
}

type prefixRow struct {
	// Prefix is empty for all other keys.
	Prefix string `json:"prefix"`
	load.Figures
}

type spaceRow struct {
	User string `json:"user"`
	// UsedBytes is null until a member has measured it.
	UsedBytes  *int64 `json:"usedBytes"`
	LimitBytes int64  `json:"limitBytes"`
}

// loadSource is a keyspace.Client.
type loadSource interface {
	ReadLoad(context.Context) []keyspace.MemberLoad
}

// reader builds the reports of one cluster.
type reader struct {
	cluster *v1alpha1.EtcdCluster
	etcd    loadSource
	names   *names
}

func newReader(sess *session.Session, c *v1alpha1.EtcdCluster, etcd loadSource) *reader {
	return &reader{cluster: c, etcd: etcd, names: &names{sess: sess, cluster: c}}
}

// read returns an error if no member answers. It looks up the pods of the first clients.
func (r *reader) read(ctx context.Context, sortBy column, namedClients int) (report, error) {
	answers := r.etcd.ReadLoad(ctx)
	result := report{Cluster: r.cluster.Name, Time: time.Now().Truncate(time.Second)}
	if result.Members, result.Problems = r.judgeMembers(answers); len(result.Members) == 0 {
		return report{}, errors.New(strings.Join(result.Problems, " "))
	}

	r.names.refresh(ctx)
	result.addUp(answers, r.names.ofUser)
	result.sort(sortBy)
	r.names.addPods(ctx, result.Clients[:min(len(result.Clients), namedClients)])
	return result, nil
}

// judgeMembers returns the members that have answered, and why the load of the others is missing.
func (r *reader) judgeMembers(answers []keyspace.MemberLoad) (answered, problems []string) {
	var asked, outdated []string
	for _, answer := range answers {
		name := memberName(answer.Endpoint)
		asked = append(asked, name)

		switch err := rpctypes.Error(answer.Err); {
		case err == nil:
			answered = append(answered, name)
		case status.Code(answer.Err) == codes.Unimplemented:
			outdated = append(outdated, name)
		case !errors.Is(err, rpctypes.Error(rpctypes.ErrGRPCNotSupportedForLearner)): // A learner serves no client.
			problems = append(problems, fmt.Sprintf("%s does not report its load: %s.", name, usage.EscapeKey(keyspace.DescribeConnectionError(err))))
		}
	}

	for _, member := range r.cluster.Status.Members {
		if !slices.Contains(asked, member.Name) {
			problems = append(problems, member.Name+" could not be reached when this command started.")
		}
	}
	if slices.Sort(outdated); len(outdated) > 0 {
		problems = append(problems, fmt.Sprintf("These members need an update, to report their load and to enforce limits on space and reads: %s. "+
			"Update them: kubectl quorate -n %s restart %s", strings.Join(outdated, ", "), r.cluster.Namespace, r.cluster.Name))
	}
	slices.Sort(answered)
	return answered, problems
}

// memberName returns the first label of an endpoint's host.
func memberName(endpoint string) string {
	parsed, err := url.Parse(endpoint)
	if err != nil {
		return endpoint
	}
	name, _, _ := strings.Cut(parsed.Hostname(), ".")
	return name
}

// sums adds up figures by a key.
type sums[K comparable] map[K]load.Figures

func (s sums[K]) add(key K, figures load.Figures) {
	figures.Add(s[key])
	s[key] = figures
}

// addUp fills the tables with the sum of all members. nameOf returns the printable name of an etcd user.
func (r *report) addUp(answers []keyspace.MemberLoad, nameOf func(user string) string) {
	users, clients, prefixes, space := sums[string]{}, sums[load.Client]{}, sums[string]{}, map[string]load.Space{}
	for _, answer := range answers {
		for _, c := range answer.Clients {
			users.add(c.User, c.Figures)
			clients.add(load.Client{User: c.User, Address: c.Address.WithZone("")}, c.Figures) // A zone can be any text.
		}
		for _, p := range answer.Prefixes {
			prefixes.add(string(p.Prefix), p.Figures)
		}
		for _, s := range answer.Space {
			if space[s.User].Used == nil { // All members measure the same keys.
				space[s.User] = s
			}
		}
	}

	r.Users, r.Clients, r.Prefixes = []userRow{}, []clientRow{}, []prefixRow{}
	for user, figures := range users {
		r.Users = append(r.Users, userRow{User: nameOf(user), Figures: figures})
	}
	for c, figures := range clients {
		r.Clients = append(r.Clients, clientRow{User: nameOf(c.User), Address: c.Address, Figures: figures})
	}
	for prefix, figures := range prefixes {
		r.Prefixes = append(r.Prefixes, prefixRow{Prefix: usage.EscapeKey(prefix), Figures: figures})
	}
	for user, s := range space {
		r.Space = append(r.Space, spaceRow{User: nameOf(user), UsedBytes: s.Used, LimitBytes: s.Limit})
	}
}

// sort puts the highest figures first, and the fullest users. Equal rows keep their places from one refresh to the next.
func (r *report) sort(by column) {
	compare := func(a, b load.Figures) int {
		return cmp.Or(cmp.Compare(by.value(b), by.value(a)), cmp.Compare(b.Seconds, a.Seconds), cmp.Compare(b.Requests, a.Requests))
	}

	slices.SortFunc(r.Users, func(a, b userRow) int { return cmp.Or(compare(a.Figures, b.Figures), cmp.Compare(a.User, b.User)) })
	slices.SortFunc(r.Clients, func(a, b clientRow) int {
		return cmp.Or(compare(a.Figures, b.Figures), cmp.Compare(a.User, b.User), a.Address.Compare(b.Address))
	})
	slices.SortFunc(r.Prefixes, func(a, b prefixRow) int {
		return cmp.Or(compare(a.Figures, b.Figures), cmp.Compare(a.Prefix, b.Prefix))
	})
	slices.SortFunc(r.Space, func(a, b spaceRow) int { return cmp.Or(cmp.Compare(b.share(), a.share()), cmp.Compare(a.User, b.User)) })
}

// share returns the used part of the limit, or 0 if that is unknown.
func (s spaceRow) share() float64 {
	if s.UsedBytes == nil {
		return 0
	}
	return float64(*s.UsedBytes) / float64(max(1, s.LimitBytes))
}
