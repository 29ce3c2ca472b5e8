// Package plan decides the next step for one EtcdCluster.
//
// [Next] is a pure function from the desired and the observed state to one [decision.Decision]. It uses no client, clock or
// logger, and returns no error. Package observe gathers its input, package act performs the chosen action, and package
// status turns the decision into conditions. The controller then observes again, so a long operation is a series of
// single steps that can be interrupted anywhere.
//
// # Layout
//
// Start with rules.go, which lists all rules in order of priority. The first rule that returns a decision wins.
//
// The rules are functions of a [state.Cluster], and have the names that logs and stories show. They stand in one package
// for each subject. A package imports only those above it in this list, which the linter enforces:
//
//   - list has functions on slices.
//   - state has the input types and the facts that follow from them. It also defines the terms used here.
//   - action has the actions, and decision the output.
//   - objects: ownership, pause, the Kubernetes objects, and PVCs.
//   - certificates: certificates, CAs, and the gate for etcd's users.
//   - membership: scaling, replacement, leadership, and key hashes.
//   - rollout: new specs, images and etcd versions.
//   - maintenance: compaction, defragmentation, full databases, and requests by annotation.
//   - lifecycle: bootstrap, hibernation, in-place restore, and move.
//   - coldstart: the check that members which start together have the newest data.
//   - recovery: the loss of quorum, and the recovery from a survivor.
//
// This package has what needs several of them: the order of the rules, the notes on a decision, the progress of an
// operation, and the status of an EtcdRestore. The directory testdata has stories: scenarios with the expected decisions,
// which run on the simulator in sim.
//
// The packages observe and act are not divided by subject. An action leads to its handler in act, and a field of the
// observation to its source in observe. To add a rule, see "Adding an operation" in CONTRIBUTING.md.
//
// # Conventions
//
// A function that returns a *Decision returns nil if it does not apply, and its caller then continues. In particular,
// a function named check* returns nil if the check passes.
//
// Apart from its subpackages, the planner imports only api/reason, the advice, a few types of internal/lib and memberapi, and a
// few packages of the standard library. TestImports enforces this.
package plan
