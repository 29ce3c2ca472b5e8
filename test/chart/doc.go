// Package chart tests the manifests that Helm renders from the charts. It needs bin/helm, but no Kubernetes
// cluster. TestHelm in test/e2e installs the chart.
package chart
