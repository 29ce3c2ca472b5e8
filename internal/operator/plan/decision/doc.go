// Package decision has the planner's output, and the ways in which rules of every subject wait or give up.
//
// A rule returns [Act], [Wait] or [Blocked]. The Await functions choose between the last two from what is known about a
// member or a problem, so that the same cause has the same outcome in every rule. This package has no rule of its own.
//
// It also has what both a restore and a recovery need: the start of a new timeline ([ForkTimeline]), and the [RestoreStatus].
package decision
