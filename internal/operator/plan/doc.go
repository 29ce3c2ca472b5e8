// Package plan decides what is to be done for one EtcdCluster. Next is a pure
// function from what is desired and what was observed to one Decision: it
// knows no client, no clock, no logger and no error. rules.go is the ordered
// list of its rules, and testdata tells their stories.
//
// Files named rule_* choose what to do, observation* say what was seen, and
// facts* what follows from it. A concern has the same name here and in observe,
// act and status: bootstrap, restore_in_place, survivor, rollout.
//
// It imports internal/lib/etcd, the types of internal/member/memberapi and the standard
// library.
package plan
