# The local Kubernetes: built from Go modules, run by hack/cluster. `make cluster-up` is all that is needed.

CLUSTER_STATE ?= $(CURDIR)/.cluster
NODES ?= 3
FAMILY ?= ipv4
CLUSTER_DOMAIN ?= cluster.local
CONTROL_PLANE ?=

QUORATE_CLUSTER := $(CLUSTER_STATE)/bin/quorate-cluster --state $(CLUSTER_STATE)

.PHONY: cluster-machine cluster-modules cluster-binaries cluster-up cluster-down cluster-status cluster-test

cluster-machine:
	@GOWORK=off go -C hack/cluster run ./cmd/machine $(CLUSTER_STATE)

# Downloads what the first build needs, while Debian's packages are installed. That build reports what fails.
cluster-modules:
	@test -e $(CLUSTER_STATE)/bin/quorate-cluster || GOWORK=off go -C hack/cluster list -deps ./cmd/... &>/dev/null || true

cluster-binaries: ## Build the local Kubernetes (about eight minutes the first time, a second when nothing changed)
	@hack/cluster/build.sh $(CLUSTER_STATE)/bin

cluster-up: cluster-binaries ## Start or fix the local Kubernetes: NODES=3 FAMILY=ipv4|ipv6|dual CLUSTER_DOMAIN=cluster.local CONTROL_PLANE=1
	@$(QUORATE_CLUSTER) up --nodes $(NODES) --family $(FAMILY) --cluster-domain $(CLUSTER_DOMAIN) $(if $(CONTROL_PLANE),--control-plane)

cluster-down: ## End the local Kubernetes and leave nothing of it but the built binaries
	@hack/cluster/build.sh $(CLUSTER_STATE)/bin tool
	@$(QUORATE_CLUSTER) down
	@for state in $(wildcard $(CURDIR)/dist/cluster-*); do $$state/bin/quorate-cluster --state $$state down; done

cluster-status: ## Say what of the local Kubernetes runs
	@$(QUORATE_CLUSTER) status

cluster-test: cluster-binaries ## Test the local Kubernetes itself, on clusters of the test's own
	@cd hack/cluster && GOWORK=off QUORATE_CLUSTER_BIN=$(CLUSTER_STATE)/bin go test -count=1 -timeout 20m ./...
