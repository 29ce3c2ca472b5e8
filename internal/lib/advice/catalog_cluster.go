package advice

// The cluster as a whole.
var (
	ShowStatus = define("ShowStatus", "The status of the cluster says why, and what to do", plugin("status {cluster}"))
	Resume     = define("Resume", "To let Quorate continue, set {fields}", patchCluster(`spec.paused=false`))
	Wake       = define("Wake", "To start the members, set {fields}", patchCluster(`spec.hibernated=false`))

	RaiseResourceQuota = define("RaiseResourceQuota", "Raise the namespace's ResourceQuota, or free some of it. The command shows what is used",
		kubectl("describe resourcequota"))
	AllowRequest = define("AllowRequest", "Allow the request, in the policy or the RBAC rule that the error names")
	ExemptObject = define("ExemptObject", "Exempt the object from that policy or controller")
	InspectPod   = define("InspectPod", "The Events and the last state of pod {pod} may say more", kubectl("describe pod {pod}"))

	ShowEvents       = define("ShowEvents", "The latest warnings in the namespace may say more", kubectl("events --types=Warning"))
	CorrectSpec      = define("CorrectSpec", "Correct {field}", kubectl("edit "+thisCluster))
	RevertSpecChange = define("RevertSpecChange", "If your last change of the spec is the cause, correct or revert it", kubectl("edit "+thisCluster))
	TakeOverCluster  = define("TakeOverCluster", "To let this operator manage it, set the annotation etcd.quorate.dev/operator",
		annotateCluster("operator={operator}"))
	RenameCluster = define("RenameCluster", "Apply the EtcdCluster under another name, and remove this one")
	FreeName      = define("FreeName", "Only if nobody needs {kind} {name}, delete it", kubectl("delete {kind} {name}"), deletes("that {kind}"))
)

// The operator's memory.
var (
	RaiseOperatorMemory = define("RaiseOperatorMemory", "Raise resources.limits.memory of the operator's Deployment, and GOMEMLIMIT if it is set",
		see("docs/fleet.md#memory"))
	ShrinkNamespace = define("ShrinkNamespace", "To keep the limit, delete what is not needed, and make unusually large objects smaller. "+
		"If an object is then still named here, add any annotation to it or restart the operator, so that Quorate reads it again")
)

// Rollouts and versions.
var (
	ApproveRestart = define("ApproveRestart", "To approve this restart, set the annotation etcd.quorate.dev/approve", annotateCluster("approve={approval}"))
	RestartMembers = define("RestartMembers", "Restart the members, one at a time. In git, set spec.update.restartAfter to the current time",
		plugin("restart {cluster}"))
	RaiseRolloutLimit = define("RaiseRolloutLimit", "To let more clusters restart at once, raise the operator's flag --max-concurrent-rollouts")
	CheckMemberImage  = define("CheckMemberImage",
		"Check the operator's flag --member-image, and that no admission policy or mirror replaces that image. Then restart the members")

	KeepVersion   = define("KeepVersion", "To keep the current version, set {fields}", patchCluster(`spec.version="{version}"`))
	ChangeVersion = define("ChangeVersion", "To use a version that works here, set {fields}", patchCluster(`spec.version="{version}"`))
	UpgradeEtcd   = define("UpgradeEtcd", "To get the fixes, set {fields}. The members restart one at a time", patchCluster(`spec.version="{version}"`))
	ConvertData   = define("ConvertData", "Use a backup of etcd {oldest} to {newest}, or a release of Quorate that supports its version")
	RemoveV2Data  = define("RemoveV2Data", "If the member has data of the v2 API, move it to the v3 API, as etcd's guide for 3.5 describes, or delete it")
)

// A full database or volume.
var (
	RaiseQuota          = define("RaiseQuota", "To get a larger quota, set {fields}. Running members restart one at a time", patchCluster(quotaFields...))
	MoveToLargerVolumes = define("MoveToLargerVolumes",
		"The volumes cannot be expanded. To move the members to larger ones of another StorageClass, one at a time, set {fields}",
		patchCluster(append(quotaFields, `spec.storage.storageClassName="{storageClass}"`)...))
	EnableCompaction = define("EnableCompaction", "To delete old revisions and keep the current value of every key, set {fields}",
		patchCluster(`spec.maintenance.compaction.policy="WhenNeeded"`))
	ShowWriters = define("ShowWriters", "Find the user and the pod that fill the database", plugin("top {cluster} --sort written"))
	ShowUsage   = define("ShowUsage", "To stay within the quota, first see which keys fill the database", plugin("usage {cluster}"))
	DeleteKeys  = define("DeleteKeys", "If no application needs the keys with some prefix, delete them",
		plugin("etcdctl {cluster} -- del --prefix {prefix}"), deletes("those keys"))

	RaiseMaxPause          = define("RaiseMaxPause", "To accept such pauses, set {fields}", patchCluster(`spec.maintenance.defragmentation.maxPause="{pause}"`))
	DefragmentOnlyWhenFull = define("DefragmentOnlyWhenFull", "To defragment only on request or when the database is full, set {fields}",
		patchCluster(`spec.maintenance.defragmentation.policy="WhenFull"`))

	ExpandVolumes  = define("ExpandVolumes", "To get larger volumes, set {fields}", patchCluster(`spec.storage.size="{size}"`))
	FreeNodeDisk   = define("FreeNodeDisk", "If the volume is a directory on the node's disk, as on kind and minikube, free space on that disk")
	KeepVolumeSize = define("KeepVolumeSize", "To keep the size that the volumes have, set {fields}", patchCluster(`spec.storage.size="{size}"`))
	AllowExpansion = define("AllowExpansion", "Only if the driver of StorageClass {class} can expand volumes, set its field {fields}",
		shell("kubectl patch storageclass.storage.k8s.io {class} --type merge -p", `allowVolumeExpansion=true`))
)

var quotaFields = []string{`spec.storage.size="{size}"`, `spec.etcd.quotaBackend="{quota}"`, `spec.podTemplate.resources.limits.memory="{memory}"`}
