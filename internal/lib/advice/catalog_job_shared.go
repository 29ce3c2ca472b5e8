package advice

// A Job needs another spec of its cluster.
var (
	AllowEgress   = define("AllowEgress", "If the namespace denies egress by default, set {fields}", patchCluster(`spec.networkPolicy.egress="Restricted"`))
	ChangeVersion = define("ChangeVersion", "To use a version that works here, set {fields}", patchCluster(`spec.version="{version}"`))
	ExpandVolumes = define("ExpandVolumes", "To get larger volumes, set {fields}", patchCluster(`spec.storage.size="{size}"`))
)
