// Package moveplan decides the next step of `kubectl quorate import`. It has no client and no clock.
//
// A move copies a running etcd (the source) into a new EtcdCluster (the target). Its progress is stored in two annotations: the
// target's Record and the source's Claim. A command may be killed at any point, and two may run at once, so each step is
// recorded before it is taken, and each write of an annotation fails if that has changed since it was observed.
//
// A command repeats these calls until a step is End:
//
//	step := Next(state, goal)
//	state = state.After(step, act(step))
//	state = state.Observe(observe())
//
// To read the package, start with the table in phase.go. The stories in testdata show whole runs, and TestExploreMoves tries every
// interruption. docs/decisions/0041-import-command.md has the reasons.
package moveplan
