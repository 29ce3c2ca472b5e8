// Package run executes the documentation's "sh run" blocks, page by page, on the local Kubernetes cluster.
package run
