// Package sim is a small world in which the planner is explored: members,
// volumes, pods, the StatefulSet controller, etcd with its rules, and an
// operator that decides by plan.Next and may fail between any two effects.
//
// A World is a value, so that it can be a key. Its steps are what may happen
// next: what comes by itself (nature), what costs a fault, what a user does to
// the spec, and what the operator does. Explore walks through all of them up to
// a budget of faults, Walk through a random few of a larger world. After each
// step the promises are judged (judge.go, last_copy.go), and from each world on, once faults
// end, the cluster must come to rest as the spec asks (rest.go).
//
// A story is the list of steps that leads to a breach. Its lines are the names
// of the steps, so that it replays: testdata/*.txt.
//
// A world may be about one thing alone: a cluster that forms (bootstrap.go), or a restore from a
// survivor (recovery.go). It then has the faults that matter there, and leaves out what the
// planner does to a formed cluster otherwise: see scope.
//
// The planner's own stories, ../testdata/*.txt, are told in a World too: see Story, and Story.Tell
// for their words.
package sim
