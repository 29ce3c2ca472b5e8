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

// Per-cluster metrics. Every series has the labels namespace and name.
var (
	metricReady        = newGauge("cluster", "ready", "1 if the cluster's Ready condition is True for the current generation, otherwise 0.")
	metricStalled      = newGauge("cluster", "stalled", "1 if the cluster needs manual intervention, otherwise 0. The Stalled condition has the details.")
	metricMembers      = newGauge("cluster", "members", "Number of members by role and health.", "role", "healthy")
	metricQuorumMargin = newGauge("cluster", "quorum_margin",
		"Number of healthy voters that can fail without loss of quorum. Negative if quorum is lost, absent if unknown.")
	metricDBSize = newGauge("cluster", "database_size_bytes", "Size of a member's database.", "member")
	metricDBUsed = newGauge("cluster", "database_in_use_bytes",
		"Bytes in use in a member's database. Defragmentation reclaims the rest.", "member")
	metricQuota              = newGauge("cluster", "database_quota_bytes", "Quota of a member's database. etcd rejects writes when it is reached.", "member")
	metricVolumeSize         = newGauge("cluster", "volume_size_bytes", "Size of the file system that holds a member's volume.", "member")
	metricVolumeAvailable    = newGauge("cluster", "volume_available_bytes", "Free space on a member's volume. Large writes need 192 MiB.", "member")
	metricCertExpiry         = newGauge("cluster", "certificate_expiry_timestamp_seconds", "Earliest expiry time of the cluster's certificates.")
	metricLastVerifiedBackup = newGauge("cluster", "last_verified_backup_timestamp_seconds",
		"Snapshot time of the newest verified backup. Later writes are lost if all volumes are lost. Absent if there is no verified backup.")
	metricBackupHealthy = newGauge("cluster", "backup_healthy",
		"1 if the last backup is verified and recent, 0 if backups fail, cannot start or are overdue. Absent if unknown.")
	metricActions = prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "quorate", Subsystem: "cluster", Name: "actions_total", Help: "Number of actions that the operator has performed, by action.",
	}, []string{"namespace", "name", "action"})
	clusterGauges = []*prometheus.GaugeVec{
		metricReady, metricStalled, metricMembers, metricQuorumMargin, metricDBSize, metricDBUsed, metricQuota, metricVolumeSize, metricVolumeAvailable,
		metricCertExpiry, metricLastVerifiedBackup, metricBackupHealthy,
	}
)

var metricForbiddenLists = prometheus.NewCounterVec(prometheus.CounterOpts{
	Namespace: "quorate", Subsystem: "operator", Name: "forbidden_lists_total",
	Help: "Number of list requests in a watched namespace that failed because the operator lacked permission.",
}, []string{"namespace"})

func newGauge(subsystem, name, help string, extraLabels ...string) *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "quorate", Subsystem: subsystem, Name: name, Help: help},
		append([]string{"namespace", "name"}, extraLabels...))
}

func init() { metrics.Registry.MustRegister(Metrics()...) }

// Metrics returns the collectors of all metrics that this package defines. docs/metrics.md is generated from them.
func Metrics() []prometheus.Collector {
	collectors := []prometheus.Collector{metricActions, metricForbiddenLists}
	for _, g := range slices.Concat(clusterGauges, drillGauges) {
		collectors = append(collectors, g)
	}
	return collectors
}

// setClusterMetrics updates a cluster's metrics from the latest observation, decision and status.
func setClusterMetrics(c *v1alpha1.EtcdCluster, observed *observe.Result, d plan.Decision, s v1alpha1.EtcdClusterStatus) {
	labelValues := []string{c.Namespace, c.Name}
	if c.Spec.Hibernated {
		metricReady.DeleteLabelValues(labelValues...)
	} else {
		metricReady.WithLabelValues(labelValues...).Set(conditionGaugeValue(s.Conditions, v1alpha1.ConditionReady))
	}
	metricStalled.WithLabelValues(labelValues...).Set(conditionGaugeValue(s.Conditions, v1alpha1.ConditionStalled))
	clusterLabels := prometheus.Labels{"namespace": c.Namespace, "name": c.Name}
	metricMembers.DeletePartialMatch(clusterLabels)
	healthyVoters := 0
	for _, m := range s.Members {
		ready := "false"
		if m.Ready {
			ready = "true"
			if m.Role == v1alpha1.RoleLeader || m.Role == v1alpha1.RoleVoter {
				healthyVoters++
			}
		}
		metricMembers.WithLabelValues(c.Namespace, c.Name, string(m.Role), ready).Inc()
	}
	voters := max(len(observed.Observation.Etcd.Members.Voters()), 1)
	quorum := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionQuorumAvailable)
	hasAgentReport := slices.ContainsFunc(observed.Observation.Members, func(m state.Member) bool { return m.Agent != nil })
	if observed.Observation.Record.ClusterID != 0 && !c.Spec.Hibernated && (hasAgentReport || quorum != nil && quorum.Status != metav1.ConditionUnknown) {
		metricQuorumMargin.WithLabelValues(labelValues...).Set(float64(healthyVoters - etcd.Quorum(voters)))
	} else {
		metricQuorumMargin.DeleteLabelValues(labelValues...) // The cluster is not bootstrapped, is hibernated, or its quorum is unknown.
	}
	recordStorageMetrics(c, observed.Observation.Members)
	if expiry, err := time.Parse(time.RFC3339, observed.Observation.Certificates.EarliestExpiry); err == nil {
		metricCertExpiry.WithLabelValues(c.Namespace, c.Name).Set(float64(expiry.Unix()))
	}
	setBackupMetrics(types.NamespacedName{Namespace: c.Namespace, Name: c.Name}, observed.Backups)
	if d.Outcome == plan.OutcomeAct {
		metricActions.WithLabelValues(c.Namespace, c.Name, action.Describe(d.Action).Name).Inc()
	}
}

func setBackupMetrics(c types.NamespacedName, h series.Health) {
	if h.LastVerifiedTime.IsZero() {
		metricLastVerifiedBackup.DeleteLabelValues(c.Namespace, c.Name)
	} else {
		metricLastVerifiedBackup.WithLabelValues(c.Namespace, c.Name).Set(float64(h.LastVerifiedTime.Unix()))
	}
	switch h.State {
	case series.HealthUnknown:
		metricBackupHealthy.DeleteLabelValues(c.Namespace, c.Name)
	case series.HealthRecent:
		metricBackupHealthy.WithLabelValues(c.Namespace, c.Name).Set(1)
	default:
		metricBackupHealthy.WithLabelValues(c.Namespace, c.Name).Set(0)
	}
}

func conditionGaugeValue(conditions []metav1.Condition, conditionType string) float64 {
	if meta.IsStatusConditionTrue(conditions, conditionType) {
		return 1
	}
	return 0
}

// deleteClusterMetrics deletes all series of a cluster.
func deleteClusterMetrics(name types.NamespacedName) {
	clusterLabels := prometheus.Labels{"namespace": name.Namespace, "name": name.Name}
	for _, g := range clusterGauges {
		g.DeletePartialMatch(clusterLabels)
	}
	metricActions.DeletePartialMatch(clusterLabels)
}

// Per-schedule drill metrics. Every series has the labels namespace and name.
var (
	metricDrillTimestamp = newGauge("schedule", "last_drill_timestamp_seconds",
		"Completion time of the schedule's last drill. Absent if no drill has finished.")
	metricDrillDuration = newGauge("schedule", "last_drill_seconds",
		"Time that the cluster of the schedule's last drill took to become ready. Absent if it never became ready.")
	metricDrillSuccess = newGauge("schedule", "last_drill_success",
		"1 if the schedule's last drill restored a cluster with the data that was backed up, 0 if it did not. Absent if unknown.")
	drillGauges = []*prometheus.GaugeVec{metricDrillTimestamp, metricDrillDuration, metricDrillSuccess}
)

// setDrillMetrics derives the drill metrics from the status, so that they are available right after an operator restart.
func setDrillMetrics(schedule types.NamespacedName, s v1alpha1.EtcdBackupScheduleStatus) {
	deleteDrillMetrics(schedule)
	c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionDrillSucceeded)
	if s.LastDrill == nil || c == nil {
		return
	}
	metricDrillTimestamp.WithLabelValues(schedule.Namespace, schedule.Name).Set(float64(s.LastDrill.CompletedAt.Unix()))
	if duration, err := time.ParseDuration(s.LastDrill.Duration); err == nil {
		metricDrillDuration.WithLabelValues(schedule.Namespace, schedule.Name).Set(duration.Seconds())
	}
	switch c.Status {
	case metav1.ConditionTrue:
		metricDrillSuccess.WithLabelValues(schedule.Namespace, schedule.Name).Set(1)
	case metav1.ConditionFalse:
		metricDrillSuccess.WithLabelValues(schedule.Namespace, schedule.Name).Set(0)
	}
}

// deleteDrillMetrics deletes all series of a schedule.
func deleteDrillMetrics(schedule types.NamespacedName) {
	for _, g := range drillGauges {
		g.DeleteLabelValues(schedule.Namespace, schedule.Name)
	}
}

// recordStorageMetrics exports the sizes of the database and the volume of each running member.
func recordStorageMetrics(c *v1alpha1.EtcdCluster, members []state.Member) {
	for _, g := range []*prometheus.GaugeVec{metricDBSize, metricDBUsed, metricQuota, metricVolumeSize, metricVolumeAvailable} {
		g.DeletePartialMatch(prometheus.Labels{"namespace": c.Namespace, "name": c.Name})
	}
	for _, m := range members {
		if m.Agent == nil || m.Agent.Etcd == nil {
			continue
		}
		e, labelValues := m.Agent.Etcd, []string{c.Namespace, c.Name, string(m.Name)}
		metricDBSize.WithLabelValues(labelValues...).Set(float64(e.DBSize))
		metricDBUsed.WithLabelValues(labelValues...).Set(float64(e.DBSizeInUse))
		metricQuota.WithLabelValues(labelValues...).Set(float64(e.Quota))
		if e.VolumeSize > 0 {
			metricVolumeSize.WithLabelValues(labelValues...).Set(float64(e.VolumeSize))
			metricVolumeAvailable.WithLabelValues(labelValues...).Set(float64(e.VolumeAvailable))
		}
	}
}
