// Package sim is a model checker for the planner. The model contains members, volumes, pods, the StatefulSet
// controller, etcd, and an operator that decides with plan.Next and can crash between any two effects of an action.
//
// A State is a comparable value. Its transitions are progress of the environment (environment.go), faults (faults.go),
// spec changes (spec.go) and steps of the operator (operator.go). Explore visits every state that is reachable within
// a budget of faults. Walk follows random traces through larger models.
//
// Safety invariants are checked on every transition (invariants.go, last_copy.go), and the status after every
// decision (status.go). Liveness is checked from every state: once faults stop, a fair run must reach a quiescent
// state, in which neither the environment nor the operator has work left, and that state must match the spec (liveness.go).
//
// A trace is a list of transition labels, and a counterexample is a trace that leads to a violation. The files in
// testdata replay traces as regression tests.
//
// A scope restricts an exploration to a bootstrap (bootstrap.go), a restore from a survivor (survivor_recovery.go) or
// an in-place restore (restore_in_place.go), with the faults that matter there. The first two scopes omit the
// planner's other changes to a formed cluster. A move (move.go) is a bootstrap with a source that still runs.
//
// In the scope of cold starts, volumes go back to a snapshot, as copies or in place (restored_volumes.go). The agents then
// have their gate (cold_start.go), and logs count their writes (revisions.go). cold_start_invariants.go says that no revision
// is served twice, and under which assumptions. migration.go adds the copies that are made during a hibernation.
//
// The planner's stories, ../testdata/*.txt, run on the same model. See Story, and Story.ApplyLine for their syntax.
package sim
