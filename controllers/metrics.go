package controllers

import (
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Metrics of each cluster. Every series bears namespace and name.
var (
	metricReady    = gauge("cluster", "ready", "1 while the cluster's present generation is served.")
	metricStall    = gauge("cluster", "stalled", "1 while a person must act; the cluster's condition Stalled says how.")
	metricMembers  = gauge("cluster", "members", "Number of members by role and health.", "role", "healthy")
	metricMargin   = gauge("cluster", "quorum_margin", "How many more healthy voters may fail; negative without a quorum, absent where nobody knows.")
	metricDBSize   = gauge("cluster", "database_size_bytes", "Size of a member's database.", "member")
	metricDBUsed   = gauge("cluster", "database_in_use_bytes", "How much of a member's database is in use; the rest is given back by defragmentation.", "member")
	metricQuota    = gauge("cluster", "database_quota_bytes", "Quota of a member's database; at the quota etcd refuses writes.", "member")
	metricExpiry   = gauge("cluster", "certificate_expiry_timestamp_seconds", "When the first of the cluster's certificates ends.")
	metricVerified = gauge("cluster", "last_verified_backup_timestamp_seconds", "When the data of the newest verified backup was read: what was written since would be lost with all volumes. Absent while there is none.")
	metricBackups  = gauge("cluster", "backup_healthy", "1 while the last backup is verified and recent; 0 when it failed or is overdue; absent while nothing is known.")
	metricActions  = prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "quorate", Subsystem: "cluster", Name: "actions_total", Help: "Steps that the operator has taken, by action."}, []string{"namespace", "name", "action"})
	gauges         = []*prometheus.GaugeVec{metricReady, metricStall, metricMembers, metricMargin, metricDBSize, metricDBUsed, metricQuota, metricExpiry, metricVerified, metricBackups}
)

var metricForbidden = prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "quorate", Subsystem: "operator", Name: "forbidden_lists_total", Help: "How often the operator lacked the right to list a kind in a namespace that it is to watch."}, []string{"namespace"})

func gauge(subsystem, name, help string, extra ...string) *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "quorate", Subsystem: subsystem, Name: name, Help: help}, append([]string{"namespace", "name"}, extra...))
}

func init() { metrics.Registry.MustRegister(Metrics()...) }

// Metrics returns all that the operator tells of clusters and schedules: docs/metrics.md is written from them.
func Metrics() []prometheus.Collector {
	all := []prometheus.Collector{metricActions, metricForbidden}
	for _, g := range slices.Concat(gauges, drillGauges) {
		all = append(all, g)
	}
	return all
}

// setMetrics publishes what was just observed.
func setMetrics(c *v1alpha1.EtcdCluster, sight *observe.Result, d plan.Decision, s v1alpha1.EtcdClusterStatus) {
	at := []string{c.Namespace, c.Name}
	if c.Spec.Hibernated {
		metricReady.DeleteLabelValues(at...)
	} else {
		metricReady.WithLabelValues(at...).Set(truth(s.Conditions, v1alpha1.ConditionReady))
	}
	metricStall.WithLabelValues(at...).Set(truth(s.Conditions, v1alpha1.ConditionStalled))
	mine := prometheus.Labels{"namespace": c.Namespace, "name": c.Name}
	metricMembers.DeletePartialMatch(mine)
	healthy := 0
	for _, m := range s.Members {
		ready := "false"
		if m.Ready {
			ready = "true"
			if m.Role == v1alpha1.RoleLeader || m.Role == v1alpha1.RoleVoter {
				healthy++
			}
		}
		metricMembers.WithLabelValues(c.Namespace, c.Name, string(m.Role), ready).Inc()
	}
	voters := max(len(sight.Observation.Etcd.Members.Voters()), 1)
	quorum := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionQuorumAvailable)
	heard := slices.ContainsFunc(sight.Observation.Members, func(m state.Member) bool { return m.Agent != nil })
	if sight.Observation.Record.ClusterID != 0 && !c.Spec.Hibernated && (heard || quorum != nil && quorum.Status != metav1.ConditionUnknown) {
		metricMargin.WithLabelValues(at...).Set(float64(healthy - etcd.Quorum(voters)))
	} else {
		metricMargin.DeleteLabelValues(at...) // nobody is to serve, or nobody knows
	}
	for _, g := range []*prometheus.GaugeVec{metricDBSize, metricDBUsed, metricQuota} {
		g.DeletePartialMatch(mine)
	}
	for _, m := range sight.Observation.Members {
		if m.Agent != nil && m.Agent.Etcd != nil {
			metricDBSize.WithLabelValues(c.Namespace, c.Name, string(m.Name)).Set(float64(m.Agent.Etcd.DBSize))
			metricDBUsed.WithLabelValues(c.Namespace, c.Name, string(m.Name)).Set(float64(m.Agent.Etcd.DBSizeInUse))
			metricQuota.WithLabelValues(c.Namespace, c.Name, string(m.Name)).Set(float64(m.Agent.Etcd.Quota))
		}
	}
	if at, err := time.Parse(time.RFC3339, sight.Observation.Certificates.Expiry); err == nil {
		metricExpiry.WithLabelValues(c.Namespace, c.Name).Set(float64(at.Unix()))
	}
	setBackupMetrics(c, sight.Backups)
	if d.Outcome == plan.OutcomeAct {
		metricActions.WithLabelValues(c.Namespace, c.Name, action.Describe(d.Action).Name).Inc()
	}
}

func setBackupMetrics(c *v1alpha1.EtcdCluster, h series.Health) {
	if h.Proven.IsZero() {
		metricVerified.DeleteLabelValues(c.Namespace, c.Name)
	} else {
		metricVerified.WithLabelValues(c.Namespace, c.Name).Set(float64(h.Proven.Unix()))
	}
	switch h.State {
	case series.HealthUnknown:
		metricBackups.DeleteLabelValues(c.Namespace, c.Name)
	case series.HealthRecent:
		metricBackups.WithLabelValues(c.Namespace, c.Name).Set(1)
	default:
		metricBackups.WithLabelValues(c.Namespace, c.Name).Set(0)
	}
}

func truth(conditions []metav1.Condition, kind string) float64 {
	if meta.IsStatusConditionTrue(conditions, kind) {
		return 1
	}
	return 0
}

// forgetMetrics drops the series of a cluster that is gone.
func forgetMetrics(name types.NamespacedName) {
	mine := prometheus.Labels{"namespace": name.Namespace, "name": name.Name}
	for _, g := range gauges {
		g.DeletePartialMatch(mine)
	}
	metricActions.DeletePartialMatch(mine)
}

// Metrics of the drills of each schedule. Every series bears namespace and name.
var (
	metricDrilled = gauge("schedule", "last_drill_timestamp_seconds", "When the last drill of a schedule ended; absent while none has.")
	metricDrillIn = gauge("schedule", "last_drill_seconds", "How long the last drill of a schedule took until its cluster served; absent where it never did.")
	metricDrillOK = gauge("schedule", "last_drill_success", "1 where the last drill of a schedule gave a cluster with the data that was backed up, 0 where it did not, absent while nothing is known.")
	drillGauges   = []*prometheus.GaugeVec{metricDrilled, metricDrillIn, metricDrillOK}
)

// setDrillMetrics follows the status: an operator that starts knows them at once.
func setDrillMetrics(of types.NamespacedName, s v1alpha1.EtcdBackupScheduleStatus) {
	forgetDrillMetrics(of)
	c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionDrillSucceeded)
	if s.LastDrill == nil || c == nil {
		return
	}
	metricDrilled.WithLabelValues(of.Namespace, of.Name).Set(float64(s.LastDrill.CompletedAt.Unix()))
	if took, err := time.ParseDuration(s.LastDrill.Duration); err == nil {
		metricDrillIn.WithLabelValues(of.Namespace, of.Name).Set(took.Seconds())
	}
	switch c.Status {
	case metav1.ConditionTrue:
		metricDrillOK.WithLabelValues(of.Namespace, of.Name).Set(1)
	case metav1.ConditionFalse:
		metricDrillOK.WithLabelValues(of.Namespace, of.Name).Set(0)
	}
}

// forgetDrillMetrics drops the series of a schedule that is gone.
func forgetDrillMetrics(of types.NamespacedName) {
	for _, g := range drillGauges {
		g.DeleteLabelValues(of.Namespace, of.Name)
	}
}
