// Command kubernetes is a multi-call binary with all Kubernetes components. The name by which it is invoked selects
// the component.
//
// Linking one binary instead of six saves about five minutes and half a gigabyte. The directory is a separate module
// because k8s.io/kubernetes requires a replace directive for every staging repository, which must not affect the rest
// of Quorate.
package main
