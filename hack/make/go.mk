# How everything in Go is built, tested and linted here. A package is compiled once for each set of flags, so there is one:
# whatever adds a flag that reaches packages (-race, -gcflags, other tags' dependencies) pays for a compilation of its own.

ifneq ($(MAKECMDGOALS),)
$(if $(shell command -v go),,$(error Go is missing: install Go 1.26 or newer from https://go.dev/dl))
endif

export CGO_ENABLED := 0

# go.work says where the root has the api module from. Recipes for other modules, and for other go.mod files, set GOWORK=off for
# themselves. What they run may call make again, which starts anew here.
export GOWORK :=

# go test would vet each package and analyse all that it imports, which `make lint` does too.
export GOFLAGS := -vet=off -trimpath -buildvcs=false -gcflags=all=-dwarf=false -ldflags=-w -toolexec=$(CURDIR)/hack/make/toolexec.sh

# Before a command that would spend much of its time on collecting garbage.
fewer_collections := GOGC=400 GOMEMLIMIT=3GiB

.PHONY: env

env: ## Print what a shell needs to build as make does and to reach the local Kubernetes: eval "$(make env)"
	@echo "export CGO_ENABLED='$(CGO_ENABLED)' GOFLAGS='$(GOFLAGS)'"
	@echo "export KUBECONFIG='$(CLUSTER_STATE)/kubeconfig' PATH='$(CLUSTER_STATE)/bin':\"\$$PATH\""
