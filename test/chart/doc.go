// Package chart tests what Helm renders of charts/quorate. It needs bin/helm and no Kubernetes. TestHelm of test/e2e installs it.
package chart
