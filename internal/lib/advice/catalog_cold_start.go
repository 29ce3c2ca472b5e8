package advice

// A cold start has found that the volumes may not have the newest data.
var (
	RestoreNewest = define("RestoreNewest",
		"To make this cluster current, first hibernate any other site that serves it. Then restore the newest state from its store",
		plugin("restore {cluster}"), deletes("the writes that only these volumes have, once the old PVCs expire"), see("docs/cold-start.md#choose"))
	AcceptVolumes = define("AcceptVolumes", "To continue with these volumes, start a new timeline on them",
		plugin("restore {cluster} --survivor"), deletes("the writes that the most complete volume lacks"), see("docs/cold-start.md#choose"))
	KeepMostCompleteLog = define("KeepMostCompleteLog", "To keep all writes, start a new timeline from the member that has them",
		plugin("restore {cluster} --survivor"), deletes("only the older volumes of the other members"), see("docs/cold-start.md#choose"))
	ExcludeSuccessor = define("ExcludeSuccessor", excludeSuccessor, patchCluster(`spec.bootstrap.restore.exclude=[{exclude...}]`), givesUp)

	ExcludeSuccessorByAnnotation = define("ExcludeSuccessorByAnnotation", excludeSuccessor, annotateCluster("exclude={timelines}"), givesUp)
)

const excludeSuccessor = "If that timeline is not wanted, stop its cluster, and exclude it. This cluster keeps its ID and all its data"
