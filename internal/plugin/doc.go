// Package plugin is `kubectl quorate`: what people do with etcd clusters, in one word each.
//
// It acts with the rights of whoever types, through the API server alone: it reads objects, writes the same
// fields and annotations that a person would, and reaches etcd through port-forwards. The operator decides and acts as
// ever, so nothing here is needed for anything. It imports nothing that the operator runs.
//
// Each verb has its file. What all of them share: kube.go (the API server), cluster.go and conditions.go (the EtcdCluster),
// etcd.go and tunnel.go (its members), waiting.go (what the operator says while one waits), create.go, ask.go, exit.go.
package plugin
