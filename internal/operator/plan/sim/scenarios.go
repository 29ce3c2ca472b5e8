package sim

// Scenario is a named configuration of the model.
type Scenario struct {
	Name string
	Options
}

// StandardScenarios returns the exhaustive explorations that every change of the rules must pass. Most have one or
// three members. They take tens of seconds.
func StandardScenarios() []Scenario {
	return []Scenario{
		{"one member, and any four faults", Options{Members: 1, Faults: 4}},
		{"one member, any size asked for, one fault", Options{Members: 1, MaxReplicas: 3, Faults: 1, Changes: 1}},
		{"one member, two changes of the spec", Options{Members: 1, MaxReplicas: 3, Changes: 2, Configs: 3}},
		{"one member, any size asked for, nobody writes", Options{Members: 1, MaxReplicas: 3, Faults: 1, Changes: 1, Idle: true}},
		{"three members, and any two faults", Options{Members: 3, Faults: 2}},
		{"three members, and two faults that may cost the quorum", Options{Members: 3, Faults: 2, QuorumLoss: true}},
		{"three members, one change of the spec, one fault", Options{Members: 3, Faults: 1, Changes: 1, Configs: 2}},
		{"three members whose databases are given back, one fault", Options{Members: 3, Faults: 1, Changes: 1, Fragmentation: true}},
		{"three members, two changes of the spec", Options{Members: 3, Changes: 2, Configs: 3}},
		{"three members whose authorities are replaced, one fault", Options{Members: 3, Faults: 1, Changes: 1, CARotation: true}},
		{"three members whose volumes and template must not change, one fault", Options{Members: 3, Faults: 1, Changes: 1, Configs: 2, APIRejections: true}},
		{"three members, an apply without effect, one change, one fault", Options{Members: 3, Faults: 1, Changes: 1, Configs: 2, IneffectiveApply: true}},
		{"three members, and a claim that gets another's volume or loses its annotations", Options{Members: 3, Faults: 2, ForeignVolumes: true}},
		{"three members, one of which says what is not so", Options{Members: 3, Faults: 2, FalseReports: true}},
		{"three members, and an API server that is restored from its backup", Options{Members: 3, Faults: 1, Changes: 1, APIServerRestore: true}},
		{"together: deleted claims, wrong keys and a change of the spec, in the first steps",
			Options{Members: 3, Faults: 2, Changes: 1, Configs: 2, PVCDeletions: true, ByteFlips: true, Depth: 3}},
		{"together: drained nodes and wrong keys, in the first steps", Options{Members: 3, Faults: 2, Drains: true, ByteFlips: true, Depth: 6}},
		{"a member joins, and two nodes are drained or the operator fails", Options{Members: 3, Faults: 2, Drains: true, JoinOnly: true}},
		{"together: deleted claims and a restore of a backup", Options{Members: 3, Faults: 1, Changes: 1, PVCDeletions: true, RestoreOnly: true}},
		{"together: deleted claims and a survivor of five", Options{Members: 5, Faults: 3, PVCDeletions: true, SurvivorOnly: true}},
		{"three members that were just applied, one fault", Options{Members: 3, Faults: 1, Unformed: true}},
		{"three members that were just applied, one change of the spec", Options{Members: 3, Changes: 1, Unformed: true}},
		{"three members whose data a backup replaces, and it is taken back", Options{Members: 3, Changes: 2, RestoreOnly: true}},
		{"one member forms a cluster, and any four faults", Options{Members: 1, Faults: 4, BootstrapOnly: true}},
		{"three members form a cluster, and any three faults", Options{Members: 3, Faults: 3, BootstrapOnly: true}},
		{"three members, one of which is to survive, and any five faults", Options{Members: 3, Faults: 5, SurvivorOnly: true}},
		{"three members, one of which is to survive, whose logs may become corrupt, and any five faults",
			Options{Members: 3, Faults: 5, SurvivorOnly: true, LogCorruption: true}},
		{"five members, two of which are lost, one is to survive, and any four faults", Options{Members: 5, Faults: 4, SurvivorOnly: true}},
		{"forks: one member from a backup, and any four faults", Options{Members: 1, Faults: 4, BootstrapOnly: true, FromBackup: true}},
		{"forks: three members from a backup, and any two faults", Options{Members: 3, Faults: 2, BootstrapOnly: true, FromBackup: true}},
		{"moves: one member, and any three faults", Options{Members: 1, Faults: 3, BootstrapOnly: true, Move: true}},
		{"moves: three members, and any two faults", Options{Members: 3, Faults: 2, BootstrapOnly: true, Move: true}},
		{"forks: an in-place restore that loses its status", Options{Members: 3, Faults: 1, Changes: 1, RestoreOnly: true, StatusLoss: true}},
		{"forks: a survivor of three that loses its status", Options{Members: 3, Faults: 4, SurvivorOnly: true, StatusLoss: true}},
		{"forks: a survivor of five that loses its status", Options{Members: 5, Faults: 3, SurvivorOnly: true, StatusLoss: true}},
		{"restored volumes: one member with a store, two writes, three faults", Options{Members: 1, Faults: 3, Changes: 2, RestoredVolumes: true, Store: true}},
		{"migration: one member, two writes, three faults", Options{Members: 1, Faults: 3, Changes: 2, RestoredVolumes: true, Migration: true}},
		{"migration: three members, one write, one fault", Options{Members: 3, Faults: 1, Changes: 1, RestoredVolumes: true, Migration: true}},
		{"restored volumes: three members with a store, one write, one fault", Options{Members: 3, Faults: 1, Changes: 1, RestoredVolumes: true, Store: true}},
		{"restored volumes: three members, one write, two faults, in the first steps", Options{Members: 3, Faults: 2, Changes: 1, RestoredVolumes: true, Depth: 8}},
	}
}

// LongScenarios returns exhaustive explorations that take minutes each.
func LongScenarios() []Scenario {
	return []Scenario{
		{"three members, and any three faults", Options{Members: 3, Faults: 3}},
		{"one member, one change of the spec, two faults", Options{Members: 1, MaxReplicas: 3, Faults: 2, Changes: 1, Configs: 2}},
		{"one member, two changes of the spec, one fault", Options{Members: 1, MaxReplicas: 3, Faults: 1, Changes: 2, Configs: 3}},
		{"together: deleted claims, a restore of a backup, and another fault", Options{Members: 3, Faults: 2, Changes: 1, PVCDeletions: true, RestoreOnly: true}},
		{"together: deleted claims, a survivor of five, and corrupt logs",
			Options{Members: 5, Faults: 4, PVCDeletions: true, SurvivorOnly: true, LogCorruption: true}},
		{"together: deleted claims and a change of the spec", Options{Members: 3, Faults: 1, Changes: 1, Configs: 2, PVCDeletions: true}},
		{"together: wrong keys and a change of the spec", Options{Members: 3, Faults: 1, Changes: 1, Configs: 2, ByteFlips: true}},
		{"together: deleted claims, wrong keys and two changes, in the first steps",
			Options{Members: 3, Faults: 2, Changes: 2, Configs: 2, PVCDeletions: true, ByteFlips: true, Depth: 6}},
		{"three members, one change of the spec, two faults", Options{Members: 3, Faults: 2, Changes: 1, Configs: 3}},
		{"three members, two changes of the spec, one fault", Options{Members: 3, Faults: 1, Changes: 2, Configs: 3}},
		{"three members whose databases are given back, two changes, one fault", Options{Members: 3, Faults: 1, Changes: 2, Configs: 2, Fragmentation: true}},
		{"three members whose data a backup replaces, two changes, one fault", Options{Members: 3, Faults: 1, Changes: 2, RestoreOnly: true}},
		{"three members, three changes of the spec", Options{Members: 3, Changes: 3, Configs: 3}},
		{"restored volumes: three members with a store, two writes, one fault", Options{Members: 3, Faults: 1, Changes: 2, RestoredVolumes: true, Store: true}},
		{"restored volumes: three members, one write, two faults", Options{Members: 3, Faults: 2, Changes: 1, RestoredVolumes: true, Depth: 13}},
	}
}

// WalkScenarios returns models for Walk, which are too large for an exhaustive search.
func WalkScenarios() []Scenario {
	return []Scenario{
		{"up to five members", Options{Members: 3, MaxReplicas: 5, Faults: 30, Changes: 12, Configs: 2, CARotation: true}},
		{"five members", Options{Members: 5, MaxReplicas: 5, Faults: 40, Changes: 6, Configs: 3, Fragmentation: true}},
		{"five members that may lose their quorum", Options{Members: 5, MaxReplicas: 5, Faults: 12, Changes: 4, Configs: 2, QuorumLoss: true}},
		{"three members whose data backups replace again and again", Options{Members: 3, Faults: 4, Changes: 12, RestoreOnly: true}},
		{"together: deleted claims, wrong keys and changes of the spec", Options{Members: 3, Faults: 3, Changes: 3, Configs: 2, PVCDeletions: true, ByteFlips: true}},
		{"up to three members", Options{Members: 1, MaxReplicas: 3, Faults: 20, Changes: 20, Configs: 3, Idle: true}},
		{"a migration, and restored volumes", Options{Members: 3, Faults: 4, Changes: 3, RestoredVolumes: true, Store: true, Migration: true}},
		{"restored volumes, again and again", Options{Members: 3, Faults: 4, Changes: 4, RestoredVolumes: true, Store: true}},
	}
}
