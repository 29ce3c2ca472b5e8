package etcdrpc

import pb "go.etcd.io/etcd/api/v3/etcdserverpb"

// Walk visits a message. For a transaction, it also visits the comparisons and operations of all levels and branches.
func Walk(message any, visit func(part any)) {
	visit(message)
	if txn, ok := message.(*pb.TxnRequest); ok {
		for _, comparison := range txn.GetCompare() {
			visit(comparison)
		}
		WalkOperations(txn.GetSuccess(), visit)
		WalkOperations(txn.GetFailure(), visit)
	}
}

// WalkOperations visits operations, and all levels below them.
func WalkOperations(operations []*pb.RequestOp, visit func(part any)) {
	for _, op := range operations {
		switch r := op.GetRequest().(type) {
		case *pb.RequestOp_RequestRange:
			visit(r.RequestRange)
		case *pb.RequestOp_RequestPut:
			visit(r.RequestPut)
		case *pb.RequestOp_RequestDeleteRange:
			visit(r.RequestDeleteRange)
		case *pb.RequestOp_RequestTxn:
			Walk(r.RequestTxn, visit)
		}
	}
}

// WalkBranch visits the comparisons of a transaction, and all levels of one of its branches.
func WalkBranch(txn *pb.TxnRequest, branch []*pb.RequestOp, visit func(part any)) {
	for _, comparison := range txn.GetCompare() {
		visit(comparison)
	}
	WalkOperations(branch, visit)
}

// BranchesOf returns the two alternatives of a transaction.
func BranchesOf(txn *pb.TxnRequest) [2][]*pb.RequestOp {
	return [2][]*pb.RequestOp{txn.GetSuccess(), txn.GetFailure()}
}

// TakenBranch returns the operations that etcd has performed for a transaction.
func TakenBranch(txn *pb.TxnRequest, response *pb.TxnResponse) []*pb.RequestOp {
	if response.GetSucceeded() {
		return txn.GetSuccess()
	}
	return txn.GetFailure()
}
