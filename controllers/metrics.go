package controllers

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/archive"
)

// Per-cluster metrics. Every series has the labels namespace and name.
var (
	metricReady        = newClusterDesc("ready", "1 if the cluster's Ready condition is True for the current generation, otherwise 0.")
	metricStalled      = newClusterDesc("stalled", "1 if the cluster needs manual intervention, otherwise 0. The Stalled condition has the details.")
	metricMembers      = newClusterDesc("members", "Number of members by role and health.", "role", "healthy")
	metricQuorumMargin = newClusterDesc("quorum_margin",
		"Number of healthy voters that can fail without loss of quorum. Negative if quorum is lost, absent if unknown.")
	metricRolloutQueued = newClusterDesc("rollout_queued",
		"1 if the cluster is healthy, and its rollout waits because of --max-concurrent-rollouts, otherwise 0.")
	metricOutdatedMembers = newClusterDesc("outdated_members",
		"Number of members whose image or agent is not the operator's. The MembersUpToDate condition has the details.")
	metricDBSize = newClusterDesc("database_size_bytes", "Size of a member's database.", "member")
	metricDBUsed = newClusterDesc("database_in_use_bytes",
		"Bytes in use in a member's database. Defragmentation reclaims the rest.", "member")
	metricQuota           = newClusterDesc("database_quota_bytes", "Quota of a member's database. etcd rejects writes when it is reached.", "member")
	metricVolumeSize      = newClusterDesc("volume_size_bytes", "Size of the file system that holds a member's volume.", "member")
	metricVolumeAvailable = newClusterDesc("volume_available_bytes", "Free space on a member's volume. Large writes need 192 MiB.", "member")
	metricCertExpiry      = newClusterDesc("certificate_expiry_timestamp_seconds", "Earliest expiry time of the cluster's certificates.")
	metricExpiringClient  = newClusterDesc("expiring_client_certificate_timestamp_seconds",
		"Expiry time of a certificate that a client still presents after its renewal. Absent for all other clients.", "user", "address")
	metricOldNamesBroken = newClusterDesc("old_names_broken",
		"1 if the condition OldNamesBroken is true. Absent unless the StatefulSet that the cluster has replaced still exists.", "statefulset")
	metricRotationDeadline = newClusterDesc("ca_rotation_deadline_timestamp_seconds",
		"Time by which clients must read their Secret again, because the CAs are being rotated. Absent at other times.")
	metricLastVerifiedBackup = newClusterDesc("last_verified_backup_timestamp_seconds",
		"Snapshot time of the newest verified backup. Later writes are lost if all volumes are lost. Absent if there is no verified backup.")
	metricBackupHealthy = newClusterDesc("backup_healthy",
		"1 if the last backup is verified and recent, 0 if backups fail, cannot start or are overdue, "+
			"or if recovery or the archive is broken or unchecked. Absent if unknown.")
	metricActions        = newClusterDesc("actions_total", "Number of actions that the operator has performed, by action.", "action")
	metricObservationAge = newClusterDesc("observation_age_seconds",
		"Time since the operator last checked the cluster, or since it became the leader if it has not done so yet.")
)

// Metrics of all clusters of this operator.
var (
	metricClusters = prometheus.NewDesc("quorate_clusters",
		"Number of this operator's clusters by state: NoQuorum, NoMargin, Unknown, Stalled, NotReady, Ready or Hibernated.", []string{"state"}, nil)
	metricOldestObservation = prometheus.NewDesc("quorate_oldest_observation_age_seconds",
		"Highest observation age of this operator's clusters. 0 if it has none.", nil, nil)
	metricBudgetUsage = prometheus.NewDesc("quorate_operator_memory_budget_used_ratio",
		"Used part of the memory budget for cached objects. From 1 on, namespaces can become NamespaceTooLarge.", nil, nil)
)

// collectedMetrics lists the metrics of fleetCollector.
var collectedMetrics = []*prometheus.Desc{
	metricReady, metricStalled, metricMembers, metricQuorumMargin, metricDBSize, metricDBUsed, metricQuota, metricVolumeSize, metricVolumeAvailable,
	metricCertExpiry, metricLastVerifiedBackup, metricBackupHealthy, metricActions, metricObservationAge, metricRolloutQueued, metricOutdatedMembers,
	metricExpiringClient, metricOldNamesBroken, metricRotationDeadline, metricClusters, metricOldestObservation, metricBudgetUsage,
}

var metricForbiddenLists = prometheus.NewCounterVec(prometheus.CounterOpts{
	Namespace: "quorate", Subsystem: "operator", Name: "forbidden_lists_total",
	Help: "Number of list requests in a watched namespace that failed because the operator lacked permission.",
}, []string{"namespace"})

func newClusterDesc(name, help string, extraLabels ...string) *prometheus.Desc {
	return prometheus.NewDesc("quorate_cluster_"+name, help, append([]string{"namespace", "name"}, extraLabels...), nil)
}

func newScheduleGauge(name, help string) *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "quorate", Subsystem: "schedule", Name: name, Help: help}, []string{"namespace", "name"})
}

func init() { metrics.Registry.MustRegister(globalMetrics()...) }

// globalMetrics returns the collectors that every replica registers.
func globalMetrics() []prometheus.Collector {
	return []prometheus.Collector{metricForbiddenLists, metricDrillTimestamp, metricDrillDuration, metricDrillSuccess, metricArchiveLag, metricArchiveGaps}
}

// Metrics returns collectors that describe all metrics of this package, but must not be scraped. docs/metrics.md is
// generated from them.
func Metrics() []prometheus.Collector { return append(globalMetrics(), fleetCollector{}) }

// Per-schedule drill metrics. Every series has the labels namespace and name.
var (
	metricDrillTimestamp = newScheduleGauge("last_drill_timestamp_seconds",
		"Completion time of the schedule's last drill. Absent if no drill has finished.")
	metricDrillDuration = newScheduleGauge("last_drill_seconds",
		"Time that the cluster of the schedule's last drill took to become ready. Absent if it never became ready.")
	metricDrillSuccess = newScheduleGauge("last_drill_success",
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
	metricDrillTimestamp.WithLabelValues(schedule.Namespace, schedule.Name).Set(float64(s.LastDrill.CompletionTime.Unix()))
	if duration := s.LastDrill.Duration; duration != nil {
		metricDrillDuration.WithLabelValues(schedule.Namespace, schedule.Name).Set(duration.Seconds())
	}
	switch c.Status {
	case metav1.ConditionTrue:
		metricDrillSuccess.WithLabelValues(schedule.Namespace, schedule.Name).Set(1)
	case metav1.ConditionFalse:
		metricDrillSuccess.WithLabelValues(schedule.Namespace, schedule.Name).Set(0)
	}
}

// deleteDrillMetrics deletes the drill series of a schedule.
func deleteDrillMetrics(schedule types.NamespacedName) {
	for _, g := range drillGauges {
		g.DeleteLabelValues(schedule.Namespace, schedule.Name)
	}
}

// Per-schedule archive metrics. Every series has the labels namespace and name.
var (
	metricArchiveLag = newScheduleGauge("archive_lag_seconds",
		"Age of the archive's end at the operator's last check. Up to a minute for a cluster without writes. Absent if no archiver should run.")
	metricArchiveGaps = newScheduleGauge("archive_gaps", "Number of times that etcd has compacted writes before they were archived.")
)

func setArchiveMetrics(schedule types.NamespacedName, d archive.Decision, now time.Time) {
	if d.StoredUntil.IsZero() {
		deleteArchiveMetrics(schedule)
		return
	}
	metricArchiveLag.WithLabelValues(schedule.Namespace, schedule.Name).Set(max(now.Sub(d.StoredUntil).Seconds(), 0))
	metricArchiveGaps.WithLabelValues(schedule.Namespace, schedule.Name).Set(float64(d.Status.Gaps))
}

func deleteArchiveMetrics(schedule types.NamespacedName) {
	metricArchiveLag.DeleteLabelValues(schedule.Namespace, schedule.Name)
	metricArchiveGaps.DeleteLabelValues(schedule.Namespace, schedule.Name)
}

// deleteScheduleMetrics deletes all series of a schedule.
func deleteScheduleMetrics(schedule types.NamespacedName) {
	deleteDrillMetrics(schedule)
	deleteArchiveMetrics(schedule)
}
