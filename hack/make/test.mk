# Every test. test.stages has the order, and what each stage is for.

# Runs `go test`, and what failed once more: hack/gotest. With UNCACHED=1 no stage and no test counts as passed from before.
GOTEST := $(CURDIR)/bin/gotest $(if $(UNCACHED),-count=1)

ONLY ?=
WAIT ?=
SERIAL ?=

# These packages need a Kubernetes: test-api, e2e and test-docs run them. lint runs ./config.
# What hack/cluster tests by making clusters of its own takes minutes, and runs in `make soak`.
api_packages := ./controllers/... ./test/api/...
unit_packages = $$(go list ./... ./api/... | grep -v -E 'quorate/(config$$|controllers|internal/plan/sim|test/(api|e2e|docs/run))(/|$$)')

# Where the member's sweeps begin: the same all day, so that a failed one repeats what it did, and results stay cached.
export QUORATE_MEMBER_SWEEP ?= $(shell date +%-j)

# A stage that gets only spare processor time may wait for most of the run.
spare_timeout := -timeout 90m

# Before a command that starts busy servers: its timers may be 2 ms late, as after `quorate-cluster tune throughput`, and it
# collects less garbage.
throughput := { echo 2000000 >/proc/self/timerslack_ns; } 2>/dev/null || true; $(fewer_collections)

.PHONY: test test-programs test-installed test-built test-unit test-simulator test-api test-docs

test: bin/stages ## Run every test, on a real Kubernetes that it starts; one stage: ONLY=test-api, some: ONLY="lint test-unit"
	@$(if $(UNCACHED),rm -f dist/test/passed.json &&) bin/stages $(if $(WAIT),-wait) $(if $(SERIAL),-serial) hack/make/test.stages $(patsubst e2e,e2e-serial e2e-parallel,$(ONLY))

bin/stages bin/gotest: FORCE
	@mkdir -p bin && go build -o $@ ./hack/$(@F)

# What more than one stage installs or builds. Side by side they would get in each other's way, or do it twice.
# Installers wait for the network and the disk, so one runs beside the compilers.
test-programs:
	@$(MAKE) --no-print-directory -j2 test-installed test-built

test-installed:
	@MAKEFLAGS= $(MAKE) --no-print-directory bin/helm bin/.actionlint/bin/actionlint prometheus chromium patroni $(page_modules) \
		dist/azurite/package-lock.json

test-built:
	@MAKEFLAGS= $(MAKE) --no-print-directory bin/gotest local-binaries dist/versitygw dist/fake-gcs-server images load-image
	@go build ./...

test-simulator: bin/gotest ## Explore the histories of small simulated clusters, and catch planted bugs
	@$(fewer_collections) $(GOTEST) $(spare_timeout) ./internal/plan/sim/...

test-unit: bin/gotest bin/helm dist/versitygw prometheus ## Run the tests that need no Kubernetes
	@$(GOTEST) $(unit_packages)
	@cd hack/cluster && export GOWORK=off && $(GOTEST) $$(go list ./... | grep -v '/test$$')

test-api: bin/gotest local-binaries ## Run the tests against a real kube-apiserver
	@$(throughput) KUBEBUILDER_ASSETS="$(CURDIR)/.cluster/bin" $(GOTEST) -timeout 25m $(api_packages)

test-docs: bin/gotest local-up images-load load-image-load ## Run the commands of the documentation on the local Kubernetes
	@$(QUORATE_CLUSTER) tune throughput
	@CLUSTER_STATE="$(CLUSTER_STATE)" $(GOTEST) -count=1 -timeout 20m ./test/docs/run
