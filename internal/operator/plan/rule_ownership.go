package plan

import "fmt"

// ownership lets one operator act on a cluster: the first that recorded itself, until one that the
// annotation names has. A name of no operator leaves no cluster alone.
func ownership(w *world) *Decision {
	if w.Desired.Operator != "" && w.Desired.Operator != w.Self && w.Record.Operator != w.Self {
		return wait(ReasonOtherOperator, fmt.Sprintf("The annotation etcd.quorate.dev/operator assigns this cluster to operator %s. This operator, %s, changes nothing.", w.Desired.Operator, w.Self))
	}
	switch w.Record.Operator {
	case w.Self:
		return nil
	case "":
		return act(AcquireOwnership{}, ReasonAcquiringOwnership, fmt.Sprintf("Operator %s now manages this cluster.", w.Self))
	}
	if w.Desired.Operator == w.Self {
		return act(AcquireOwnership{}, ReasonAcquiringOwnership, fmt.Sprintf("Operator %s now manages this cluster instead of %s, as the annotation asks.", w.Self, w.Record.Operator))
	}
	return wait(ReasonOtherOperator, fmt.Sprintf("Operator %s manages this cluster. To let this operator manage it, annotate the EtcdCluster with etcd.quorate.dev/operator=%s.", w.Record.Operator, w.Self))
}

// OwnedByOther reports whether another operator acts on the cluster, or the
// user wants another one to. Such a cluster is neither read nor written.
func OwnedByOther(d Desired, o Observation) bool {
	w := &world{Desired: d, Observation: o}
	decision := ownership(w)
	return decision != nil && decision.Reason == ReasonOtherOperator
}
