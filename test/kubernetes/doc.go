// Package kubernetes runs the tests of Kubernetes' storage layer, k8s.io/apiserver/pkg/storage/etcd3, against real members.
//
//	make test-kubernetes-storage
//	make test-kubernetes-storage RUN=user/TestWatch
//
// The tests are read from the module that go.mod selects. Their server is replaced, and two timeouts are longer.
// The replacement is in testdata, so that go.mod need not require k8s.io/apiserver.
//
// To see whether a failure also occurs with Kubernetes' own embedded etcd:
//
//	go test -count=1 -tags kubernetes ./test/kubernetes -run TestKubernetesStorage/root/TestWatch -plain-etcd
package kubernetes
