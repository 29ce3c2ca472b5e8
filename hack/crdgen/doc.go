// Command crdgen generates the deep-copy code, the apply configurations, the CustomResourceDefinitions and the API
// reference from the API's Go types. It runs controller-gen and crd-ref-docs.
//
// It also tightens the schemas where controller-gen, or an embedded Kubernetes type, would let the API server accept a
// value that Go cannot decode. One such object would break list and watch for all clusters.
package main
