# The stages of tests. stages.mk arranges them in tiers, and hack/tiers chooses their tests.

envtest_assets = KUBEBUILDER_ASSETS="$(CURDIR)/.embedded/bin"

# The start offset of the member's crash sweeps. It changes only daily, so that a failure is reproducible and test results stay cached.
export QUORATE_MEMBER_SWEEP ?= $(shell date +%-j)

# A prefix for commands that start busy servers. It sets a timer slack of 2 ms, like `quorate-cluster tune throughput`, and makes
# garbage collection less frequent.
throughput := { echo 2000000 >/proc/self/timerslack_ns; } 2>/dev/null || true; $(fewer_collections)

# Binaries that concurrent stages would otherwise build or install twice.
.PHONY: test-programs
test-programs: local-machine $(gotestsum) bin/helm prometheus chromium patroni local-binaries store-servers images

# The longest packages often wait, so there are two more packages at a time than there are processors.
short_gotest = $(throughput) $(GOTEST) -short -timeout 20m -p $$(($$(nproc) + 2))

.PHONY: test-short
test-short: $(gotestsum) ## Run the unit tests with -short, except the slow ones
	@$(short_gotest) $(call tests,short)

# One package runs at a time. Some of these tests keep every processor busy, and others give their clients real deadlines.
.PHONY: test-slow
test-slow: $(gotestsum) ## Run the unit tests that test-short omits, with -short, and then the demo
	@$(short_gotest) -p 1 $(call tests,slow)
	@cd hack/cluster && GOWORK=off $(GOTEST) -short $(call tests,cluster-short)
	@$(MAKE) test-demo

.PHONY: test-unit
test-unit: $(gotestsum) ## Run the unit tests at full length
	@$(GOTEST) -timeout 20m $(call tests,unit)
	@$(GOTEST) $(call tests,faults)
	@$(GOTEST) -count=1 $(call tests,scripts)
	@cd hack/cluster && GOWORK=off $(GOTEST) $(call tests,cluster-unit)
	@cd test/linearizability && GOWORK=off $(GOTEST) $(call tests,checker)

.PHONY: test-api-core
test-api-core: $(gotestsum) kubernetes-programs ## Test the main path through each controller, against a real kube-apiserver
	@$(throughput) $(envtest_assets) $(GOTEST) -short $(call tests,api-core)

.PHONY: test-api-short
test-api-short: $(gotestsum) kubernetes-programs ## Run the other API tests with -short
	@$(throughput) $(envtest_assets) $(GOTEST) -short -timeout 20m $(call tests,api-short)

.PHONY: test-api
test-api: $(gotestsum) kubernetes-programs ## Run the API tests, against a real kube-apiserver, at full length
	@$(throughput) $(envtest_assets) $(GOTEST) -timeout 45m $(call tests,api)

# Go's test cache does not see the variables that TestMain reads, and would reuse the results of test-api.
.PHONY: test-api-oldest
test-api-oldest: $(gotestsum) kubernetes-oldest ## Run the API tests on the oldest supported release of Kubernetes
	@$(throughput) KUBEBUILDER_ASSETS="$(CURDIR)/bin/kubernetes-oldest" $(GOTEST) -count=1 -timeout 45m $(call tests,api-oldest)

# Older API servers estimate higher costs for validation rules, and may reject a CRD that newer ones accept.
.PHONY: test-crds-oldest
test-crds-oldest: $(gotestsum) kubernetes-oldest ## Install the CRDs on the oldest supported release of Kubernetes, apply the samples, and print the use of its limits
	@mkdir -p dist && rm -f dist/crd-limits.txt
	@KUBEBUILDER_ASSETS="$(CURDIR)/bin/kubernetes-oldest" QUORATE_CRD_REPORT="$(CURDIR)/dist/crd-limits.txt" \
		$(GOTEST) -count=1 $(call tests,crds-oldest)
	@cat dist/crd-limits.txt

.PHONY: test-fleet
test-fleet: $(gotestsum) kubernetes-programs ## Test operator processes with many simulated clusters; QUORATE_STORM_CLUSTERS=300 enlarges the storms
	@$(throughput) $(envtest_assets) $(GOTEST) -count=1 -timeout 45m $(call tests,fleet)

.PHONY: test-fleet-short
test-fleet-short: $(gotestsum) kubernetes-programs
	@$(throughput) $(envtest_assets) $(GOTEST) -count=1 -timeout 15m $(call tests,fleet-short)

# Only the race detector needs cgo. With -exec, the binaries that tests build reuse the packages that were compiled without it.
# etcd's package embed is not instrumented: its AddFlags resets two global timeouts, which the other members of a test process read.
# A pod runs only one member. Go's size-specialized allocations in such a package bypass the detector, which then reports reused memory as a race.
# The detector makes every test compute rather than wait. If more run at once than there are processors, they miss etcd's deadlines.
race_gotest = $(envtest_assets) CGO_ENABLED=1 GOEXPERIMENT=nosizespecializedmalloc \
	$(GOTEST) -race -exec "env -u GOEXPERIMENT CGO_ENABLED=0" -gcflags=go.etcd.io/etcd/server/v3/embed=-race=false -short -parallel $$(nproc) -timeout 1h

.PHONY: test-race
test-race: $(gotestsum) kubernetes-programs ## Run the short tests of member and controllers with the race detector; needs a C compiler
	@$(race_gotest) $(call tests,race)

# In a tier, the simulator gets only idle processor time, so it may take as long as all other stages.
simulator_gotest = $(fewer_collections) $(GOTEST) -timeout 5h

.PHONY: test-simulator
test-simulator: $(gotestsum) ## Explore the histories of small simulated clusters, and run the mutation tests
	@$(simulator_gotest) $(call tests,simulator)

.PHONY: test-simulator-short
test-simulator-short: $(gotestsum)
	@$(simulator_gotest) $(call tests,simulator-short)

.PHONY: test-manifests
test-manifests: $(gotestsum) bin/helm prometheus ## Test the chart with Helm, and the alerts with Prometheus
	@$(GOTEST) $(call tests,manifests)

.PHONY: test-stores
test-stores: $(gotestsum) store-servers ## Run the stores' tests against real servers: two for S3, Google Cloud Storage, Azure
	@$(GOTEST) -timeout 15m $(call tests,stores)

# An update of an SDK can change its retries, so this part of test-stores runs in CI.
.PHONY: test-store-retries
test-store-retries: $(gotestsum) dist/versitygw dist/fake-gcs-server dist/azurite/package-lock.json
	@$(GOTEST) $(call tests,store-retries)

# Go's test cache does not see the member's sources, because only a binary that the test builds imports them.
.PHONY: test-kubernetes-storage
test-kubernetes-storage: $(gotestsum) ## Run the tests of Kubernetes' storage layer against real members; to select tests: RUN=user/TestWatch
	@$(GOTEST) -count=1 -timeout 30m -parallel 4 $(call tests,kubernetes-storage) $(if $(RUN),-run 'TestKubernetesStorage/$(RUN)')

# In a mount namespace of its own, even a test that is killed leaves no mount and no loop device.
.PHONY: test-power-cuts
test-power-cuts: $(gotestsum) ## Cut the power of a disk inside the operations that write files; needs root; to select tests: RUN=restore_on_xfs
	@: $(if $(filter 0,$(shell id -u)),,$(error test-power-cuts needs root, to mount loop devices))
	@GOWORK=off go -C hack/cluster run ./cmd/machine -filesystems
	@go build -o dist/power-cuts/backup ./cmd/backup
	@$(throughput) MEMBER_TEST_BACKUP="$(CURDIR)/dist/power-cuts/backup" \
		$(GOTEST) -exec 'unshare --mount --propagation slave' -count=1 -timeout 30m $(call tests,power-cuts) $(if $(RUN),-run 'TestPowerCuts/$(RUN)')

# The last step takes one cluster through all etcd minor versions. Each member runs as a process of that version's test binary.
.PHONY: test-lines
test-lines: $(gotestsum) $(page_modules) chromium $(ETCD34) ## Run the member's tests on the other etcd minor versions, and test upgrades between them
	@export GOWORK=off; for line in $(lines); do \
		echo "etcd $$line"; \
		$(GOTEST) -timeout 25m -modfile=hack/etcd/$$line/go.mod $(call tests,etcd$$line); \
		go test -c -o dist/lines/$$line.test $(lines_flags) ./internal/member; \
		go build -o dist/lines/$$line.etcd $(lines_flags) ./test/realetcd/server; \
	done
	@$(GOTEST) -count=1 $(call tests,lines-page)
	@echo "from line to line"
	@go build -o dist/lines/backup ./cmd/backup
	@line=3.5; GOWORK=off go build -o dist/lines/3.5.member $(lines_flags) ./cmd/member
	@KEYSPACE_TEST_LINES="$(CURDIR)/dist/lines" MEMBER_TEST_LINES="$(CURDIR)/dist/lines" QUORATE_TEST_ETCD34="$(abspath $(ETCD34))" \
		$(GOTEST) -count=1 $(call tests,lines)

.PHONY: page-units
page-units: $(page_modules)
	@mkdir -p dist/page-units && echo '{"type": "module"}' > dist/page-units/package.json
	@GOWORK=off go -C hack/tools/page run . -test "$(CURDIR)/$(page)/src/units.test.ts" "$(CURDIR)/dist/page-units"
	@node dist/page-units/units.test.js

# Writes a screenshot of each screen to dist/explorer. With PICTURES=1, it also updates the screenshots in docs.
.PHONY: test-page
test-page: $(gotestsum) $(page_modules) page-units chromium kubernetes-programs ## Test the explorer's page in Chromium, on a real etcd
	@PAGE_PICTURES="$(PICTURES)" $(GOTEST) -count=1 -timeout 15m $(call tests,page)

.PHONY: test-docs
test-docs: $(gotestsum) bin/kubectl-quorate local-up images-load load-image-load ## Run the commands of the documentation on the local Kubernetes
	@$(QUORATE_CLUSTER) tune throughput
	@CLUSTER_STATE="$(call absolute,$(CLUSTER_STATE))" $(GOTEST) -count=1 -timeout 20m $(call tests,docs)

# A longer search for histories in which the planner breaks a promise. The same seed explores the same histories.

MINUTES ?= 10
SEED ?= 0

.PHONY: explore
explore: ## Simulate the planner: all histories of small scenarios, then random ones: MINUTES=10 SEED=0 (0 uses the clock)
	@mkdir -p bin && go build -o bin/explore ./internal/operator/plan/sim/explore
	@bin/explore -minutes $(MINUTES) -seed $(SEED)
