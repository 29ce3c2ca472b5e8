//go:build prometheus

package monitoring

import "slices"

// series is a Prometheus time series. Its value is start at first, and increases by step each minute.
type series struct {
	name        string
	start, step float64
	// isTimestamp means that start is an offset in seconds from the current time.
	isTimestamp bool
}

const (
	minute        = 60.0
	day           = 24 * 60 * minute
	clusterLabels = `{namespace="apps", name="demo"}`
	memberLabels  = `{namespace="apps", name="demo", member="demo-0"}`
	operatorUp    = `up{job="quorate-operator-metrics", namespace="quorate-system"}`
	// operatorLabels lets TestAlertsFire keep the series of its cases apart.
	operatorLabels = `{namespace="apps"}`
)

// healthySeries describe a healthy operator and cluster, for which no alert fires.
var healthySeries = []series{
	{name: operatorUp, start: 1},
	{name: `up{job="quorate-operator-metrics", namespace="second-installation"}`, start: 1},
	{name: `quorate_operator_forbidden_lists_total{namespace="apps"}`, start: 1},
	{name: "quorate_oldest_observation_age_seconds" + operatorLabels, start: 5 * minute},
	{name: "quorate_operator_memory_budget_used_ratio" + operatorLabels},
	{name: "quorate_cluster_ready" + clusterLabels, start: 1},
	{name: "quorate_cluster_rollout_queued" + clusterLabels},
	{name: `quorate_cluster_ready{namespace="apps", name="queued"}`},
	{name: `quorate_cluster_rollout_queued{namespace="apps", name="queued"}`, start: 1},
	{name: `quorate_cluster_outdated_members{namespace="apps", name="queued"}`, start: 3},
	{name: "quorate_cluster_outdated_members" + clusterLabels},
	{name: "quorate_cluster_stalled" + clusterLabels},
	{name: "quorate_cluster_quorum_margin" + clusterLabels, start: 1},
	{name: `quorate_cluster_members{namespace="apps", name="demo", role="Voter", healthy="true"}`, start: 3},
	{name: "quorate_cluster_database_size_bytes" + memberLabels, start: 50},
	{name: "quorate_cluster_database_quota_bytes" + memberLabels, start: 100},
	{name: "quorate_cluster_database_in_use_bytes" + memberLabels, start: 40},
	{name: "quorate_cluster_volume_available_bytes" + memberLabels, start: 450 << 20},
	{name: "quorate_cluster_backup_healthy" + clusterLabels, start: 1},
	{name: "quorate_cluster_last_verified_backup_timestamp_seconds" + clusterLabels, start: -day, isTimestamp: true},
	{name: "quorate_schedule_last_drill_success" + clusterLabels, start: 1},
	{name: "quorate_schedule_archive_lag_seconds" + clusterLabels, start: 65},
	{name: "quorate_schedule_archive_gaps" + clusterLabels, start: 3},
	{name: "quorate_cluster_certificate_expiry_timestamp_seconds" + clusterLabels, start: 60 * day, isTimestamp: true},
	{name: bucketName("etcd_disk_wal_fsync_duration_seconds", "0.128"), step: 100},
	{name: bucketName("etcd_disk_wal_fsync_duration_seconds", "1.024"), step: 100},
	{name: bucketName("etcd_disk_wal_fsync_duration_seconds", "+Inf"), step: 100},
	{name: bucketName("etcd_network_peer_round_trip_time_seconds", "0.0512"), step: 100},
	{name: bucketName("etcd_network_peer_round_trip_time_seconds", "0.4096"), step: 100},
	{name: bucketName("etcd_network_peer_round_trip_time_seconds", "+Inf"), step: 100},
	{name: bucketName("quorate_member_request_duration_seconds", "0.128"), step: 570}, // A few large lists are no fault.
	{name: bucketName("quorate_member_request_duration_seconds", "1.024"), step: 600},
	{name: bucketName("quorate_member_request_duration_seconds", "+Inf"), step: 600},
	{name: "etcd_server_leader_changes_seen_total" + memberLabels, start: 1},
}

// alertCauses maps each alert to the series that trigger it when they replace their healthy versions. They may trigger
// other alerts too.
var alertCauses = map[string][]series{
	"QuorateOperatorAbsent":     {{name: operatorUp}},
	"QuorateNamespaceForbidden": {{name: `quorate_operator_forbidden_lists_total{namespace="apps"}`, step: 1}},
	"QuorateClusterNotReady":    {{name: "quorate_cluster_ready" + clusterLabels}},
	"QuorateClusterStalled":     {{name: "quorate_cluster_stalled" + clusterLabels, start: 1}},
	"QuorateQuorumLost":         {{name: "quorate_cluster_quorum_margin" + clusterLabels, start: -1}},
	"QuorateNoFaultTolerance":   {{name: "quorate_cluster_quorum_margin" + clusterLabels}},
	"QuorateDatabaseNearQuota":  {{name: "quorate_cluster_database_size_bytes" + memberLabels, start: 90}},
	"QuorateVolumeNearlyFull":   {{name: "quorate_cluster_volume_available_bytes" + memberLabels, start: 300 << 20}},
	"QuorateBackupUnhealthy":    {{name: "quorate_cluster_backup_healthy" + clusterLabels}},
	"QuorateBackupOld":          {{name: "quorate_cluster_last_verified_backup_timestamp_seconds" + clusterLabels, start: -9 * day, isTimestamp: true}},
	"QuorateDrillFailed":        {{name: "quorate_schedule_last_drill_success" + clusterLabels}},
	"QuorateArchiveBehind":      {{name: "quorate_schedule_archive_lag_seconds" + clusterLabels, start: 4 * minute}},
	"QuorateArchiveGaps":        {{name: "quorate_schedule_archive_gaps" + clusterLabels, step: 1}},
	"QuorateMembersOutdated":    {{name: "quorate_cluster_outdated_members" + clusterLabels, start: 1}},
	"QuorateCertificateExpires": {
		{name: "quorate_cluster_certificate_expiry_timestamp_seconds" + clusterLabels, start: 6 * day, isTimestamp: true},
	},
	"QuorateClientCertificateExpires": {{
		name:  `quorate_cluster_expiring_client_certificate_timestamp_seconds{namespace="apps", name="demo", user="traefik", address="10.0.0.5"}`,
		start: 29 * day, isTimestamp: true,
	}},
	"QuorateOldNamesBroken": {{name: `quorate_cluster_old_names_broken{namespace="apps", name="demo", statefulset="old"}`, start: 1}},
	"QuorateCARotation":     {{name: "quorate_cluster_ca_rotation_deadline_timestamp_seconds" + clusterLabels, start: day, isTimestamp: true}},
	"QuorateRequestsSlow":   {{name: bucketName("quorate_member_request_duration_seconds", "0.128"), step: 300}},
	"QuorateDiskSlow":       {{name: bucketName("etcd_disk_wal_fsync_duration_seconds", "0.128"), step: 50}},
	"QuorateNetworkSlow":    {{name: bucketName("etcd_network_peer_round_trip_time_seconds", "0.0512"), step: 50}},
	"QuorateLeaderChanges":  {{name: "etcd_server_leader_changes_seen_total" + memberLabels, step: 1}},

	"QuorateObservationsOld":        {{name: "quorate_oldest_observation_age_seconds" + operatorLabels, start: 11 * minute}},
	"QuorateMemoryBudgetNearlyUsed": {{name: "quorate_operator_memory_budget_used_ratio" + operatorLabels, start: 1}},
}

func bucketName(metric, le string) string {
	return metric + `_bucket{namespace="apps", name="demo", member="demo-0", le="` + le + `"}`
}

// withOverrides returns a copy of healthySeries with the overrides, which replace any series of the same name.
func withOverrides(overrides []series) []series {
	result := append([]series{}, healthySeries...)
	for _, override := range overrides {
		result = append(slices.DeleteFunc(result, func(s series) bool { return s.name == override.name }), override)
	}
	return result
}
