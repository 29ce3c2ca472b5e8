// Package e2e tests Quorate's promises on whole clusters. Each test begins with tier.Declare, and runs on the embedded Kubernetes
// unless it declares tier.Kubelets. `make test-embedded RUN=TestName` runs one there, and `make e2e RUN=TestName` on real kubelets.
//
// Each test has its own namespace and connects to etcd as a user does: with the Secret <name>-client-tls, either
// through a forwarded port or from a pod through the client Service. Tests that stop nodes or change shared resources
// are not parallel: go test runs them first, one by one, and the parallel tests afterwards.
//
// The suite uses E2E_KUBECONFIG or the kubeconfig of this checkout's local cluster, never the user's own kubeconfig.
package e2e
