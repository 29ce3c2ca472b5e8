package advice

// A cold start has found that the volumes may not have the newest data.
var (
	RestoreMissingWrites = define("RestoreMissingWrites", "To get the missing writes back, restore the newest state from the store",
		plugin("restore {cluster}"), see("docs/cold-start.md#choose"))
	RestoreNewest = define("RestoreNewest",
		"To make this cluster current, first hibernate any other site that serves it. Then restore the newest state from its store",
		plugin("restore {cluster}"), deletes(writesOfVolumes), see("docs/cold-start.md#choose"))
	RestoreSuccessor = define("RestoreSuccessor", "To continue with the data of {successor} here, first hibernate that cluster. Then restore its newest state",
		plugin("restore {cluster} --from {successor}"), deletes(writesOfVolumes), see("docs/cold-start.md#choose"))
	AcceptVolumes = define("AcceptVolumes", "To continue with these volumes, start a new timeline on them",
		plugin("restore {cluster} --survivor"), deletes("the writes that the most complete volume lacks"), see("docs/cold-start.md#choose"))
	KeepMostCompleteLog = define("KeepMostCompleteLog", "To keep all writes, start a new timeline from the member that has them",
		plugin("restore {cluster} --survivor"), deletes("only the older volumes of the other members"), see("docs/cold-start.md#choose"))
	ExcludeSuccessor = define("ExcludeSuccessor", excludeSuccessor+", and set {fields}. This cluster keeps its ID and its data",
		patchCluster(`spec.bootstrap.restore.exclude=[{exclude...}]`), deletes(writesOfSuccessor))
	ExcludeSuccessorByAnnotation = define("ExcludeSuccessorByAnnotation", excludeSuccessor+", and exclude it. This cluster keeps its ID and its data",
		annotateCluster("exclude={timelines...}"), deletes(writesOfSuccessor))

	DeclareMigration = define("DeclareMigration",
		"If you made the copies after the hibernation, declare that. The cluster keeps its ID, its revisions and these PVCs",
		annotateCluster("volumes-migrated={hibernation}"), see("docs/hibernate.md#migrate-the-volumes"))
	RepeatMigration = define("RepeatMigration", "To keep the cluster's ID, hibernate it again. Give all members volumes with the data from the "+
		"hibernation, and wake it with --volumes-migrated", plugin("hibernate {cluster}"), see("docs/hibernate.md#migrate-the-volumes"))
	ReplaceCopy = define("ReplaceCopy", "If the copy may be older, replace {member}, which then gets the data from the others",
		plugin("replace {cluster} {member}"), deletes("the volume of {member}"))
	AdmitClients = define("AdmitClients", "To end the wait now, admit the clients without the check. If another site has taken over, or the volumes "+
		"were reverted, they then read old data, and their writes can be lost", annotateCluster("admit-clients={start}"),
		see("docs/cold-start.md#if-a-witness-does-not-answer"))

	ApplyFormerSchedule = define("ApplyFormerSchedule", "Apply the EtcdBackupStore and the EtcdBackupSchedule that the cluster had",
		see("docs/cold-start.md#restore-a-namespace-from-volume-snapshots"))
)

const (
	excludeSuccessor  = "If that timeline is not wanted, delete its cluster with the PVCs"
	writesOfVolumes   = "the writes that only these volumes have, once the old PVCs expire"
	writesOfSuccessor = "the writes that only that timeline has"
)
