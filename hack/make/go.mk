# How everything in Go is built, tested and linted here. A package is compiled once for each set of flags, so there is one:
# whatever adds a flag that reaches packages (-race, -gcflags, other tags' dependencies) pays for a compilation of its own.

ifneq ($(filter-out help stages-matrix docker-check docker-images,$(MAKECMDGOALS)),)
$(if $(shell command -v go),,$(error Go is missing: install Go 1.26 or newer from https://go.dev/dl))
endif

export CGO_ENABLED := 0

# go.work says where the root has the api module from. Recipes for other modules, and for other go.mod files, set GOWORK=off for
# themselves. What they run may call make again, which starts anew here.
export GOWORK :=

# This tag of Google's storage client omits xDS and Envoy's protobufs, a tenth of all lines that the demo compiles. Backups use only HTTP.
# A -tags on the command line replaces that of GOFLAGS, so a command that builds the stores repeats it.
base_tags := disable_grpc_modules

# go test would vet each package and analyse all that it imports, which `make lint` does too.
# Go splits both GOFLAGS and the value of -toolexec at spaces, so the path is quoted twice.
export GOFLAGS := -tags=$(base_tags) -vet=off -trimpath -buildvcs=false -gcflags=all=-dwarf=false -ldflags=-w "-toolexec='$(CURDIR)/hack/make/toolexec.sh'"

# Targets and variables use relative paths, because make cannot handle a space in a file name.
# A recipe that needs an absolute path quotes it: "$(call absolute,PATH)".
absolute = $(if $(filter /%,$(1)),$(1),$(CURDIR)/$(1))

# Before a command that would spend much of its time on collecting garbage.
fewer_collections := GOGC=400 GOMEMLIMIT=3GiB

.PHONY: env
env: ## Print what a shell needs to build as make does and to reach the Kubernetes of CLUSTER: eval "$(make env)"
	@printf 'export CGO_ENABLED=%q GOFLAGS=%q\n' "$$CGO_ENABLED" "$$GOFLAGS"
	@$(if $(selected_kubeconfig),printf 'export KUBECONFIG=%q\n' "$(call absolute,$(selected_kubeconfig))")
	@$(if $(selected_state),printf 'export PATH=%q:"$$PATH"\n' "$(call absolute,$(selected_state))/bin")

.PHONY: generate
generate: ## Regenerate the deep-copy code, the apply configurations, the CRDs, the manifests of the chart, and pages of docs
	go run ./hack/crdgen
	go run ./hack/chart
	go run ./hack/conditions
	go run ./hack/metrics

# The explorer's page: sources in TypeScript, and the bundle that is committed, so that nobody else needs npm.

page := internal/explorer/page
page_modules := $(page)/node_modules/.package-lock.json

.PHONY: page
page: page-types ## Format and bundle the explorer's page in internal/explorer/page/src
	@cd $(page) && node_modules/.bin/biome check --write
	@GOWORK=off go -C hack/tools/page run . "$(CURDIR)/$(page)/src" "$(CURDIR)/$(page)/dist"

.PHONY: page-check
page-check: page-types
	@cd $(page) && node_modules/.bin/biome check || { echo "fix the errors above; make page fixes the formatting" >&2; exit 1; }
	@rm -rf dist/page
	@GOWORK=off go -C hack/tools/page run . "$(CURDIR)/$(page)/src" "$(CURDIR)/dist/page"
	@diff -rq $(page)/dist dist/page >&2 || { echo "the explorer's page is not the one of its sources; run: make page" >&2; exit 1; }

.PHONY: page-types
page-types: $(page_modules)
	@cd $(page) && node_modules/.bin/tsc -p .

$(page_modules): $(page)/package.json $(page)/package-lock.json
	@GOWORK=off go -C hack/cluster run ./cmd/machine -node
	@cd $(page) && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null
	@touch $@
