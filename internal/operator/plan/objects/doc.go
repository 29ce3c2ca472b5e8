// Package objects decides about the Kubernetes objects of a cluster: who may act on it, which objects to create, repair
// or adopt, and how its PVCs are retained and expanded.
//
// Its rules need no quorum, and change nothing in etcd. It also judges whether admission would let a new pod start; see
// [NewPodProblem].
package objects
