package advice

// deletePVCs first overrides the admission policy that protects each PVC with data. It does not wait for the
// PVCs, because they stay until their pods are gone.
func deletePVCs(e *entry) {
	kubectl("annotate --overwrite pvc {pvcs...} " + group + "/allow-deletion=true")(e)
	kubectl("delete pvc {pvcs...} --wait=false")(e)
}

// deleteVolumes deletes PVCs and their pods.
func deleteVolumes(e *entry) {
	deletePVCs(e)
	kubectl("delete pod {pods...}")(e)
}

// Members and their volumes.
var (
	ShowMemberLog = define("ShowMemberLog", "The log of {pod} may say more", kubectl("logs {pod}"))
	RestartPod    = define("RestartPod", "If this continues, restart {pod}. It keeps its data", kubectl("delete pod {pod}"))
	CheckDisk     = define("CheckDisk", "Check the volume of {pod}, and the disks of its node")
	UnlockVolume  = define("UnlockVolume", "If this lasts, end that process on its node, or restart the node")
	ReturnVolume  = define("ReturnVolume", "If the members' own volumes still exist, bind them to their pods again", see("docs/volumes.md#bind-a-volume-again"))
	UseCopy       = define("UseCopy", "To use the data on that volume, make a new cluster of it", see("docs/restore.md#from-a-copied-volume"))

	ReinstallQuorate    = define("ReinstallQuorate", "Install the release of Quorate that wrote this volume, and restart the member")
	FixVolumePermission = define("FixVolumePermission", "Use a StorageClass that applies the pod's fsGroup, such as local-path on minikube with several nodes",
		see("docs/volumes.md#permission-denied"))
	SpreadMembers = define("SpreadMembers", "To survive the loss of a node, spread the members over more nodes. "+
		"An autoscaler adds a node only for a pending pod, so raise its minimum number of nodes. On a single node, one member is as safe as three",
		see("docs/volumes.md#spreading-members"))
	ProtectLocalVolume = define("ProtectLocalVolume", "Move the member before you retire that node", see("docs/volumes.md#one-member-on-a-local-volume"))

	CheckOperatorNetwork = define("CheckOperatorNetwork", "If this lasts, check the network between the operator and the pods (ports 2379 and 2382)")
	CheckPeerNetwork     = define("CheckPeerNetwork", "If this lasts, check DNS, NetworkPolicies and any proxy between the members (port 2380)")
	AllowEgress          = define("AllowEgress", "If the namespace denies egress by default, set {fields}", patchCluster(`spec.networkPolicy.egress="Restricted"`))

	ReplaceLostMember = define("ReplaceLostMember", "Only if {pod} will never come back with its data, replace it. In git, set the annotation "+replaceAnnotation,
		replaceMember, deletes("the volume of {pod}. The new member copies the data from the others"))
	ReplaceDamagedMember = define("ReplaceDamagedMember", "To give {pod} a new copy of the data, replace it. In git, set the annotation "+replaceAnnotation,
		replaceMember, deletes("the volume of {pod}. The new member copies the data from the others"))
	ReplaceWrongMember = define("ReplaceWrongMember", "Only if the data of {pod} is not needed, replace it. In git, set the annotation "+replaceAnnotation,
		replaceMember, deletes("the volume of {pod}, with the writes that only it has"))
	CancelReplacement = define("CancelReplacement", "To replace no member, remove the annotation etcd.quorate.dev/replace", annotateCluster("replace-"))
	KeepEvictedMember = define("KeepEvictedMember", "To let members wait for their nodes instead, set {fields}",
		patchCluster(`spec.maintenance.nodeDrain.policy="Wait"`))
	MoveMemberByHand = define("MoveMemberByHand", "To retire the node, uncordon it until the cluster is Ready, or move the member by hand",
		see("docs/upgrade-nodes.md#move-a-member-manually"))

	MoveNewMember = define("MoveNewMember", "To let {pods...} start on another node, delete the PVC and the pod", deleteVolumes,
		deletes("PVC {pvcs...}, which has no data that the cluster needs"))
	DiscardVolume = define("DiscardVolume", "Only if nobody needs the data of PVC {pvcs...}, or its PersistentVolume has the reclaim policy Retain, "+
		"give {pods...} a new volume", deleteVolumes, deletes("PVC {pvcs...}"))
	DeleteUnusedPVCs = define("DeleteUnusedPVCs", "Only if nobody needs the data of PVC {pvcs...}, or its volume is gone, delete it",
		deletePVCs, deletes("all data on those volumes"))
	ReleaseDeletedPVCs = define("ReleaseDeletedPVCs", "To let the deletion of the PVCs finish, delete the pods of {pods...}", kubectl("delete pod {pods...}"),
		deletes("the data on those volumes"))

	CorrectPeerURL = define("CorrectPeerURL", "Do not remove the member. Set its peer URL to {url}",
		plugin("etcdctl {cluster} -- member update {id} --peer-urls={url}"))
	RemoveUnknownMember = define("RemoveUnknownMember", "If you are not adding that member on purpose, remove it",
		plugin("etcdctl {cluster} -- member remove {id}"), givesUp)
	CompareMembers = define("CompareMembers", "To see what one member serves, read its keys from its client URL",
		plugin("etcdctl {cluster} -- get '' --prefix --consistency=s --endpoints={clientURL}"))
	DisarmCorruptAlarms = define("DisarmCorruptAlarms", "Set {fields}, so that no member is replaced, and disarm the alarms. Then compare the members",
		patchCluster(`spec.paused=true`), plugin("etcdctl {cluster} -- alarm disarm"), see("docs/troubleshooting.md#etcd-reports-corruption"))
)

const replaceAnnotation = "etcd.quorate.dev/replace={id}"

var replaceMember = plugin("replace {cluster} {pod}")

// A lost quorum.
var (
	BringMembersBack = define("BringMembersBack", "Bring the members back if you can",
		see("docs/lost-quorum.md#bring-the-members-back"))
	RecoverFromSurvivor = define("RecoverFromSurvivor", "If the lost data cannot be brought back, recover from the member with the most complete log. "+
		"In git, add an EtcdRestore with spec.source: Survivor", plugin("restore {cluster} --survivor"),
		deletes(otherVolumes), see("docs/lost-quorum.md#recover-from-a-surviving-member"))
	RecoverWithoutMembers = define("RecoverWithoutMembers", onlyIfLost+", recover without them. In git, add an EtcdRestore with spec.source: Survivor and "+
		"spec.lostMembers: [{ids...}]", plugin("restore {cluster} --survivor --lost-member={ids...}"), deletes(lostMembersData), see(lostMembersGuide))
	DeclareMembersLost = define("DeclareMembersLost", onlyIfLost+", set {fields} in EtcdRestore {restore}",
		patch(thatRestore, `spec.lostMembers=[{ids...}]`), deletes(lostMembersData), see(lostMembersGuide))
	RecoverSuspectData = define("RecoverSuspectData", "To recover with this data all the same, set {fields}, and recover from the survivor",
		patchCluster(`spec.quorumLoss.policy="Manual"`), plugin("restore {cluster} --survivor"), deletes(otherVolumes))
	AcceptLossOfWrites = define("AcceptLossOfWrites", "Only if you accept the loss of these writes, delete the PVC and the pod of {pods...}", deleteVolumes,
		deletes("acknowledged writes that no other member has"))
	StartUnreadPods = define("StartUnreadPods", "To let a pod read that PVC, scale the StatefulSet to {replicas}",
		kubectl("scale statefulset.apps {cluster} --replicas={replicas}"))
	RestoreFromDatabase = define("RestoreFromDatabase", "The database of {pod} can be read, up to revision {revision}. To restore it, create an EtcdRestore",
		shell(`echo '{"apiVersion":"etcd.quorate.dev/v1alpha1","kind":"EtcdRestore","metadata":{"generateName":"from-volume-"},"spec":{"clusterName":"{cluster}",`+
			`"replacesClusterID":"{id}","source":"Backup","backup":{"claimName":"{pvc}","file":"data/member/snap/db"}}}' | kubectl -n {namespace} create -f -`),
		deletes("all later writes"), see("docs/lost-quorum.md#corrupt-log-with-an-intact-database"))
)

const (
	onlyIfLost       = "Only if the members with the IDs {ids...} will never run again, anywhere"
	lostMembersData  = "their PVCs, with the writes that only they have. If one still runs somewhere, there will be two clusters"
	otherVolumes     = "the volumes of all other members, and the writes that only the lost members had"
	lostMembersGuide = "docs/lost-quorum.md#declaring-members-lost"
)
