//go:build prometheus

package monitoring

// series is one that a Prometheus collects: its value begins at start and grows by step each minute.
type series struct {
	name        string
	start, step float64
	// time says that start is from now on, and not a value of its own.
	time bool
}

const (
	minute  = 60.0
	day     = 24 * 60 * minute
	of      = `{namespace="apps", name="demo"}`
	member  = `{namespace="apps", name="demo", member="demo-0"}`
	running = `up{job="quorate-operator-metrics", namespace="quorate-system"}`
)

// healthy are those of an operator and a cluster in order: no alert fires.
var healthy = []series{
	{name: running, start: 1},
	{name: `up{job="quorate-operator-metrics", namespace="second-installation"}`, start: 1},
	{name: `quorate_operator_forbidden_lists_total{namespace="apps"}`, start: 1},
	{name: "quorate_cluster_ready" + of, start: 1},
	{name: "quorate_cluster_stalled" + of},
	{name: "quorate_cluster_quorum_margin" + of, start: 1},
	{name: `quorate_cluster_members{namespace="apps", name="demo", role="Voter", healthy="true"}`, start: 3},
	{name: "quorate_cluster_database_size_bytes" + member, start: 50},
	{name: "quorate_cluster_database_quota_bytes" + member, start: 100},
	{name: "quorate_cluster_backup_healthy" + of, start: 1},
	{name: "quorate_cluster_last_verified_backup_timestamp_seconds" + of, start: -day, time: true},
	{name: "quorate_schedule_last_drill_success" + of, start: 1},
	{name: "quorate_cluster_certificate_expiry_timestamp_seconds" + of, start: 60 * day, time: true},
	{name: bucket("etcd_disk_wal_fsync_duration_seconds", "0.128"), step: 100},
	{name: bucket("etcd_disk_wal_fsync_duration_seconds", "1.024"), step: 100},
	{name: bucket("etcd_disk_wal_fsync_duration_seconds", "+Inf"), step: 100},
	{name: bucket("etcd_network_peer_round_trip_time_seconds", "0.0512"), step: 100},
	{name: bucket("etcd_network_peer_round_trip_time_seconds", "0.4096"), step: 100},
	{name: bucket("etcd_network_peer_round_trip_time_seconds", "+Inf"), step: 100},
	{name: "etcd_server_leader_changes_seen_total" + member, start: 1},
}

// causes are the series that differ where an alert fires, and others with them.
var causes = map[string][]series{
	"QuorateOperatorAbsent":     {{name: running}},
	"QuorateNamespaceForbidden": {{name: `quorate_operator_forbidden_lists_total{namespace="apps"}`, step: 1}},
	"QuorateClusterNotReady":    {{name: "quorate_cluster_ready" + of}},
	"QuorateClusterStalled":     {{name: "quorate_cluster_stalled" + of, start: 1}},
	"QuorateQuorumLost":         {{name: "quorate_cluster_quorum_margin" + of, start: -1}},
	"QuorateNoFaultTolerance":   {{name: "quorate_cluster_quorum_margin" + of}},
	"QuorateDatabaseNearQuota":  {{name: "quorate_cluster_database_size_bytes" + member, start: 90}},
	"QuorateBackupUnhealthy":    {{name: "quorate_cluster_backup_healthy" + of}},
	"QuorateBackupOld":          {{name: "quorate_cluster_last_verified_backup_timestamp_seconds" + of, start: -9 * day, time: true}},
	"QuorateDrillFailed":        {{name: "quorate_schedule_last_drill_success" + of}},
	"QuorateCertificateExpires": {
		{name: "quorate_cluster_certificate_expiry_timestamp_seconds" + of, start: 6 * day, time: true},
	},
	"QuorateDiskSlow":      {{name: bucket("etcd_disk_wal_fsync_duration_seconds", "0.128"), step: 50}},
	"QuorateNetworkSlow":   {{name: bucket("etcd_network_peer_round_trip_time_seconds", "0.0512"), step: 50}},
	"QuorateLeaderChanges": {{name: "etcd_server_leader_changes_seen_total" + member, step: 1}},
}

func bucket(of, le string) string {
	return of + `_bucket{namespace="apps", name="demo", member="demo-0", le="` + le + `"}`
}

// with returns the healthy series, but for those that differ.
func with(cause []series) []series {
	all := append([]series{}, healthy...)
	for _, c := range cause {
		for i := range all {
			if all[i].name == c.name {
				all[i] = c
			}
		}
	}
	return all
}
