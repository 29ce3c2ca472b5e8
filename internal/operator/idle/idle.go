// Package idle checks cheaply that a steady cluster is still steady. It asks only the agents, and keeps no connection.
// It never changes a cluster or its status: any difference is a reason for a full reconcile, which observes everything again.
package idle

import (
	"context"
	"reflect"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/status"
)

// Baseline is the last observation of a steady cluster. It is immutable, and refers to no Kubernetes object.
type Baseline struct {
	Observation state.Observation
	History     state.History
	desired     state.Desired
	// agents is indexed like Observation.Members. A member without a pod has no address.
	agents []memberclient.Agent
	// credentials are the operator's control certificate, its key and the CA bundle. They are smaller as PEM than parsed.
	credentials pki.Content
}

// NewBaseline returns nil if polls are not enough: during a restore, if the keys of the members differ, if an agent is silent,
// or if the database fills quickly.
func NewBaseline(observed *observe.Result, history state.History) *Baseline {
	if observed.Restore != nil || observed.Observation.KeysDiffer() {
		return nil
	}
	b := &Baseline{Observation: observed.Observation, History: history, desired: observed.Desired, credentials: pki.Content{}}
	for _, key := range []string{"control-ca.crt", "control.crt", "control.key"} {
		b.credentials[key] = observed.Secrets[pki.OperatorTLS][key]
	}
	for _, m := range b.Observation.Members {
		if m.Pod != state.PodAbsent && m.Agent == nil || fillsQuickly(m.Agent) {
			return nil
		}
		agent := observed.Agents[m.Name]
		b.agents = append(b.agents, memberclient.Agent{Address: agent.Address, ServerName: agent.ServerName})
	}
	return b
}

// Poll asks each agent on a new connection. It returns the baseline with the new reports, and whether the cluster needs
// a full reconcile.
func (b *Baseline) Poll(ctx context.Context) (next *Baseline, changed bool) {
	config, err := pki.ControlTLS(b.credentials)
	if err != nil {
		return b, true
	}
	reports := make([]*memberapi.Report, len(b.agents))
	var wg sync.WaitGroup
	for i, agent := range b.agents {
		if agent.TLS = config; agent.Address == "" {
			continue
		}
		wg.Go(func() {
			// A missing report is a difference. The full reconcile finds and reports the cause.
			if report, err := agent.ReportOnce(ctx, observe.ExtendedTimeout); err == nil && report.Member == b.Observation.Members[i].Name {
				reports[i] = report
			}
		})
	}
	wg.Wait()
	return b.withReports(reports)
}

func (b *Baseline) withReports(reports []*memberapi.Report) (next *Baseline, changed bool) {
	next = new(*b)
	next.Observation.Members = slices.Clone(b.Observation.Members)
	for i, report := range reports {
		m := &next.Observation.Members[i]
		changed = changed || fillsQuickly(report) || !reflect.DeepEqual(withoutMeasurements(m.Agent), withoutMeasurements(report))
		m.Agent = report
	}
	next.History = b.History.With(&next.Observation)
	next.History.AddTo(&next.Observation)
	return next, changed || !leadsToSameResult(b, next)
}

// minSecondsUntilFull is the time of several polls.
const minSecondsUntilFull = 300

// fillsQuickly reports whether a database may need a compaction sooner than polls would notice.
func fillsQuickly(report *memberapi.Report) bool {
	if report == nil || report.Etcd == nil || report.Etcd.Usage == nil {
		return false
	}
	u := state.DatabaseUsage{Usage: *report.Etcd.Usage, Quota: report.Etcd.Quota}
	return u.BytesPerSecond > u.FreeBytes()/minSecondsUntilFull
}

// leadsToSameResult reports whether two baselines give the same decision and status. The planner thus applies its own
// thresholds to the measurements. Its decision is only compared, and never carried out.
func leadsToSameResult(a, b *Baseline) bool {
	before, after := a.buildView(), b.buildView()
	now := metav1.Unix(1, 0) // any time but zero
	return reflect.DeepEqual(before.Decision, after.Decision) && reflect.DeepEqual(status.ForCluster(before, nil, now), status.ForCluster(after, nil, now))
}

func (b *Baseline) buildView() status.View {
	return status.View{Desired: b.desired, Observation: b.Observation, Decision: plan.Next(b.desired, b.Observation)}
}

// withoutMeasurements returns a report without the fields that change while clients use a healthy cluster.
func withoutMeasurements(report *memberapi.Report) *memberapi.Report {
	if report == nil {
		return nil
	}
	r := *report
	r.Archive = nil // The schedule's controller polls it.
	if r.Etcd == nil {
		return &r
	}
	e := *r.Etcd
	e.Index, e.AppliedIndex, e.Revision, e.Position = 0, 0, 0, nil
	e.DBSize, e.DBSizeInUse, e.VolumeSize, e.VolumeAvailable, e.SyncLatency = 0, 0, 0, 0, nil
	e.Compacted, e.Hashes, e.Comparing, e.Usage, e.Sending = 0, nil, nil, nil, nil
	e.Clients.Plaintext, e.Clients.Certificates = nil, nil
	r.Etcd = &e
	return &r
}
