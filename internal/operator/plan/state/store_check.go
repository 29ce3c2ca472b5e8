package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// StoreQuestion asks a cluster's store whether it has newer data than the members.
type StoreQuestion struct {
	Timeline etcd.ClusterID
	// ID distinguishes cold starts. An answer to one says nothing about the next.
	ID string
	// BeforeUnixMilli is zero while no client is served. Otherwise the store must ignore what the timeline has written since then.
	BeforeUnixMilli int64
}

// StoreAnswer is what a store has of a timeline. It counts only readable objects with the signature that the store demands.
type StoreAnswer struct {
	// Revision is the highest revision in the timeline's archive and backups, or zero if there is none.
	Revision int64
	// Successor is the newest timeline that has taken its place and is not excluded. It is zero if there is none.
	Successor memberapi.Successor
	// SuccessorWrites counts the revisions that the store has of Successor.
	SuccessorWrites int64
	// Unproven is a successor that only unsigned objects in another cluster's directory show, or zero. It stops nothing.
	Unproven memberapi.Successor
}

// StoreCheck is the state of the Job that answers Cluster.StoreQuestion.
type StoreCheck struct {
	// Answer is nil until the store has answered the current question.
	Answer *StoreAnswer
	// Problem explains why there is no answer. It is nil while the first attempt runs.
	Problem *Problem
	// IsDenied is true if the Problem is the store's own answer that the credentials are wrong, or do not allow the question.
	IsDenied bool
	// HasJob is true if a Job exists, for this question or another, and is not being deleted.
	HasJob bool
	// IsDue is true if the question needs a new Job now: it has none, or it is time to retry one that has failed.
	IsDue bool
}
