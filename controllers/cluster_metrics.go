package controllers

import (
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/status"
)

// clusterMetrics holds the values that a scrape reports for one cluster. It is safe for concurrent use.
type clusterMetrics struct {
	mu         sync.Mutex
	gauges     gaugeValues
	actions    map[string]int
	observedAt time.Time
	// certExpiry is the last known expiry, so that its alert still fires while the certificates cannot be assessed.
	certExpiry time.Time
}

// update replaces the gauges by those of the latest observation and status, and counts the action.
func (m *clusterMetrics) update(observed *observe.Result, d decision.Decision, s v1alpha1.EtcdClusterStatus) {
	gauges := slices.Concat(healthGauges(observed, s), storageGauges(observed.Observation.Members), backupGauges(observed.Backups),
		clientGauges(&observed.Observation))
	gauges.add(metricRolloutQueued, oneIf(d.Reason == reason.RolloutQueued))
	gauges.add(metricOutdatedMembers, float64(len(status.OutdatedMembers(&observed.Observation))))
	if old := observed.OldNames; old.StatefulSet != "" {
		gauges.add(metricOldNamesBroken, oneIf(!old.Problem.IsEmpty()), old.StatefulSet)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.gauges = gauges
	if expiry, err := time.Parse(time.RFC3339, observed.Observation.Certificates.EarliestExpiry); err == nil {
		m.certExpiry = expiry
	}
	if d.Outcome == decision.OutcomeAct {
		if m.actions == nil {
			m.actions = map[string]int{}
		}
		m.actions[action.Describe(d.Action).Name]++
	}
}

// markUnmanaged reports the cluster as stalled and not ready, and drops the gauges that would become stale.
func (m *clusterMetrics) markUnmanaged() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.gauges = gaugeValues{{desc: metricReady, value: 0}, {desc: metricStalled, value: 1}}
}

// markObserved records that a reconcile or an idle poll has checked the members.
func (m *clusterMetrics) markObserved(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.observedAt = now
}

// lastObservation returns the zero time if this process has not observed the cluster.
func (m *clusterMetrics) lastObservation() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.observedAt
}

// snapshot returns all series of the cluster.
func (m *clusterMetrics) snapshot(name types.NamespacedName) []prometheus.Metric {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := m.gauges.withName(name)
	if !m.certExpiry.IsZero() {
		all = append(all, constGauge(metricCertExpiry, float64(m.certExpiry.Unix()), name.Namespace, name.Name))
	}
	for action, count := range m.actions {
		all = append(all, prometheus.MustNewConstMetric(metricActions, prometheus.CounterValue, float64(count), name.Namespace, name.Name, action))
	}
	return all
}

type gaugeValue struct {
	desc        *prometheus.Desc
	value       float64
	extraLabels []string
}

// gaugeValues holds the gauges of one cluster, without the labels namespace and name.
type gaugeValues []gaugeValue

// add adds value to a series, which starts at zero.
func (g *gaugeValues) add(desc *prometheus.Desc, value float64, extraLabels ...string) {
	if i := slices.IndexFunc(*g, func(v gaugeValue) bool { return v.desc == desc && slices.Equal(v.extraLabels, extraLabels) }); i >= 0 {
		(*g)[i].value += value
		return
	}
	*g = append(*g, gaugeValue{desc, value, extraLabels})
}

func (g gaugeValues) withName(name types.NamespacedName) []prometheus.Metric {
	all := make([]prometheus.Metric, len(g))
	for i, v := range g {
		all[i] = constGauge(v.desc, v.value, append([]string{name.Namespace, name.Name}, v.extraLabels...)...)
	}
	return all
}

func healthGauges(observed *observe.Result, s v1alpha1.EtcdClusterStatus) (g gaugeValues) {
	o, hibernated := &observed.Observation, observed.Desired.Hibernated
	if !hibernated {
		g.add(metricReady, oneIf(meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady)))
	}
	g.add(metricStalled, oneIf(meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionStalled)))
	healthyVoters := 0
	for _, m := range s.Members {
		if m.Ready && (m.Role == v1alpha1.RoleLeader || m.Role == v1alpha1.RoleVoter) {
			healthyVoters++
		}
		g.add(metricMembers, 1, string(m.Role), strconv.FormatBool(m.Ready))
	}
	quorum := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionQuorumAvailable)
	hasAgentReport := slices.ContainsFunc(o.Members, func(m state.Member) bool { return m.Agent != nil })
	if o.Record.ClusterID != 0 && !hibernated && (hasAgentReport || quorum != nil && quorum.Status != metav1.ConditionUnknown) {
		g.add(metricQuorumMargin, float64(healthyVoters-etcd.Quorum(max(len(o.Etcd.Members.Voters()), 1))))
	}
	return g
}

// storageGauges returns the sizes of the database and the volume of each running member.
func storageGauges(members []state.Member) (g gaugeValues) {
	for _, m := range members {
		if m.Agent == nil || m.Agent.Etcd == nil {
			continue
		}
		e, member := m.Agent.Etcd, string(m.Name)
		g.add(metricDBSize, float64(e.DBSize), member)
		g.add(metricDBUsed, float64(e.DBSizeInUse), member)
		g.add(metricQuota, float64(e.Quota), member)
		if e.VolumeSize > 0 {
			g.add(metricVolumeSize, float64(e.VolumeSize), member)
			g.add(metricVolumeAvailable, float64(e.VolumeAvailable), member)
		}
	}
	return g
}

// clientGauges returns the deadlines after which clients cannot reconnect.
func clientGauges(o *state.Observation) (g gaugeValues) {
	for _, c := range o.ExpiringClients {
		g.add(metricExpiringClient, float64(c.NotAfter), c.User, c.Address)
	}
	if rotation := o.Certificates.Rotation; rotation != nil {
		if deadline, err := time.Parse(time.RFC3339, rotation.GracePeriodEnd); err == nil {
			g.add(metricRotationDeadline, float64(deadline.Unix()))
		}
	}
	return g
}

func backupGauges(h health.Health) (g gaugeValues) {
	if !h.LastVerifiedTime.IsZero() {
		g.add(metricLastVerifiedBackup, float64(h.LastVerifiedTime.Unix()))
	}
	if h.State != health.Unknown {
		g.add(metricBackupHealthy, oneIf(h.State == health.Recent))
	}
	return g
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
