// Package e2e tests Quorate's promises on a real Kubernetes cluster. `make e2e` starts the cluster and runs the suite;
// `make e2e RUN=TestName` runs one test.
//
// Each test has its own namespace and connects to etcd as a user does: with the Secret <name>-client-tls, either
// through a forwarded port or from a pod through the client Service. Tests that stop nodes or change shared resources
// are not parallel: go test runs them first, one by one, and the parallel tests afterwards.
//
// The suite uses E2E_KUBECONFIG or the kubeconfig of this checkout's local cluster, never the user's own kubeconfig.
package e2e
