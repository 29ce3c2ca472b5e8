// Package docker tests Quorate on kind and minikube, with images that Docker builds from the Dockerfile.
// It runs `make demo` and the commands of the documentation. Use `make test-kind` or `make test-minikube`.
package docker
