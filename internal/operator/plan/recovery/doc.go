// Package recovery decides what happens to a formed cluster without a quorum.
//
// It explains why the quorum is lost and how to get it back; see [ReportQuorumLoss]. On request, it rebuilds the cluster
// from the survivor, the member with the most complete log; see [RecoverFromSurvivor].
package recovery
