package advice

// selectInStore sets the fields that name a cluster in a store, and removes those that select one of its earlier states.
func selectInStore(namespace, cluster string) func(*entry) {
	const restore = "spec.bootstrap.restore."
	return patchCluster(restore+"clusterNamespace="+namespace, restore+"clusterName="+cluster,
		restore+"at=null", restore+"revision=null", restore+"storedName=null", restore+"file=null", restore+"allowUnprotected=null")
}

const excludedWrites = "the writes that only the excluded data has. They stay in the store"

// The user must choose what a restore takes from a store.
var (
	ExcludeFromRestore = define("ExcludeFromRestore",
		"To give up the excluded data, add {entries} to exclude, in spec.bootstrap.restore or a new EtcdRestore", deletes(excludedWrites))
	ExcludeAtBootstrap = define("ExcludeAtBootstrap", "To give up the excluded data, add {entries} to spec.bootstrap.restore.exclude",
		patchCluster(`spec.bootstrap.restore.exclude=[{exclude...}]`), deletes(excludedWrites))

	SelectOwnNewest = define("SelectOwnNewest", "To select the cluster's own newest state, remove the fields of spec.bootstrap.restore that select another",
		selectInStore("null", "null"))
	SelectOwnInstead = define("SelectOwnInstead", "To select the cluster's own newest state instead, remove the fields of spec.bootstrap.restore "+
		"that select another", selectInStore("null", "null"), deletes("the writes that only the other state has. They stay in the store"))

	UseMovedCluster = define("UseMovedCluster", "If {newNamespace}/{newCluster} still runs, use that cluster, and remove this one from your manifests",
		see("docs/move.md#after-the-move"))
	SelectMovedCluster = define("SelectMovedCluster", "To take the data of the moved cluster, set clusterNamespace to {newNamespace} and clusterName "+
		"to {newCluster}, in spec.bootstrap.restore or a new EtcdRestore. On the command line, add --from {newNamespace}/{newCluster}")
	RecoverMovedCluster = define("RecoverMovedCluster", "If {newNamespace}/{newCluster} is lost, or this is a copy, name that cluster in spec.bootstrap.restore",
		selectInStore(`"{newNamespace}"`, `"{newCluster}"`))
)
