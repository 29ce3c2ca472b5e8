// Package plan decides the next step for one EtcdCluster.
//
// [Next] is a pure function from the desired and the observed state to one [Decision]. It uses no client, clock or
// logger, and returns no error. Package observe gathers its input, package act performs the chosen action, and package
// status turns the decision into conditions. The controller then observes again, so a long operation is a series of
// single steps that can be interrupted anywhere.
//
// # Layout
//
// Start with rules.go, which lists all rules in order of priority. The first rule that returns a decision wins.
//
//   - The files rule_*.go implement the rules. Long messages are functions at the end of each file.
//   - The files restore_status*.go derive the status of an EtcdRestore, including the result of a dry run.
//   - Most other files have steps that several rules share, such as draining a member.
//   - Package state has the input types and the facts that follow from them. It also defines the terms used here.
//   - Package action has the actions, and api/reason has the reasons.
//   - The directory testdata has stories: scenarios with the expected decisions, which run on the simulator in sim.
//
// A concern has the same name here and in observe, act and status: bootstrap, restore_in_place, survivor,
// rollout. To add one, see "Adding an operation" in CONTRIBUTING.md.
//
// # Conventions
//
// A function that returns a *Decision returns nil if it does not apply, and its caller then continues. In particular,
// a function named check* returns nil if the check passes.
//
// Apart from its subpackages, the planner imports only api/reason, internal/lib/etcd, internal/member/memberapi and a
// few packages of the standard library. TestImports enforces this.
package plan
