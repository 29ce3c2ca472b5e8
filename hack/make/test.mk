# The stages of tests. stages.mk arranges them in tiers.

api_packages := ./controllers/... ./test/api/... ./cmd/backup
race_packages := ./internal/member/... ./cmd/member ./controllers/...
envtest_assets = KUBEBUILDER_ASSETS="$(CURDIR)/.embedded/bin"

# envtest's default of 20 seconds is too short while a compiler is running.
export KUBEBUILDER_CONTROLPLANE_START_TIMEOUT ?= 2m

# The start offset of the member's crash sweeps. It changes only daily, so that a failure is reproducible and test results stay cached.
export QUORATE_MEMBER_SWEEP ?= $(shell date +%-j)

# A prefix for commands that start busy servers. It sets a timer slack of 2 ms, like `quorate-cluster tune throughput`, and makes
# garbage collection less frequent.
throughput := { echo 2000000 >/proc/self/timerslack_ns; } 2>/dev/null || true; $(fewer_collections)

# Binaries that concurrent stages would otherwise build or install twice.
.PHONY: test-programs
test-programs: local-machine $(gotestsum) bin/helm prometheus chromium patroni local-binaries store-servers images

# test-short omits these tests and packages, and test-slow runs them. A name selects the tests of that name in all packages.
# The main path of each promise in docs/promises.md keeps a test in `make test`, so only the slow half of TestHonestWorkloads is here.
slow_tests := RestoreKilledAtEachChange|SurviveKilledAtEachChange|SurviveInPlaceKilledAtEachChange|JoinKilledAtAnyTime
slow_tests := $(slow_tests)|JoinByALargeDatabase|JoinByALargeDatabaseThatLoadsQuickly|EveryMethodIsBounded|OldWatch|TimeShare
slow_tests := $(slow_tests)|UndoAtEveryStep|KillUndo|Failures|BackupYields|ArchiveReloadsSecrets|UnresponsiveServer
slow_tests := $(slow_tests)|EveryKindRoundTrips|UnknownFieldIsNeverLost
slow_pattern = ^Test($(slow_tests))$$|^TestHonestWorkloads$$/^aged$$
slow_packages := ./test/answers ./test/bench

# The longest packages start first. They often wait, so there are two more packages at a time than there are processors.
longest_packages := ./internal/member ./internal/backup/archiver ./internal/plugin/commands/importer ./internal/operator/plan
short_packages = $$(go list $(longest_packages) ./... ./api/... | grep -vxF "$$(go list $(slow_packages))")
short_gotest = $(throughput) $(GOTEST) -short -timeout 20m -p $$(($$(nproc) + 2))

.PHONY: test-short
test-short: $(gotestsum) ## Run the unit tests with -short, except the slow ones
	@$(short_gotest) -skip '$(slow_pattern)' $(short_packages)

.PHONY: test-slow
test-slow: $(gotestsum) ## Run the unit tests that test-short omits, with -short, and then the demo
	@$(short_gotest) -run '$(slow_pattern)' $(short_packages)
	@$(short_gotest) $(slow_packages)
	@cd hack/cluster && GOWORK=off $(GOTEST) -short ./internal/...
	@$(MAKE) test-demo

.PHONY: test-unit
test-unit: $(gotestsum) ## Run the unit tests at full length
	@$(GOTEST) -timeout 20m $$(go list ./... ./api/... | grep -v /internal/operator/plan/sim)
	@$(GOTEST) -tags faults ./internal/lib/fault
	@$(GOTEST) -tags gotestsum -count=1 ./hack/make
	@cd hack/cluster && GOWORK=off $(GOTEST) ./cmd/... ./internal/...
	@cd test/linearizability && GOWORK=off $(GOTEST) .

# The main path through each controller. This is a list, so that new tests do not slow `make test`.
core_api_tests := SettledClusterCausesNoWrites|DriftIsRepaired|NameTaken|OneOperatorActs|StaleIntentConflicts|CrashAtEveryWrite|CAIsNeverRecreated
core_api_tests := $(core_api_tests)|AddLearner|Join|PromoteAndMoveLeader|RemoveMember|RolloutChoosesImage|Backup|BackupFails|ScheduleRuns
core_api_tests := $(core_api_tests)|ScheduleRetention|BootstrapFromStore|RestoreStatus|SurvivorSteps|UserLifecycle|LastUserIsRevoked

.PHONY: test-api-core
test-api-core: $(gotestsum) kubernetes-programs ## Test the main path through each controller, against a real kube-apiserver
	@$(throughput) $(envtest_assets) $(GOTEST) -short -tags $(base_tags),envtest -run '^Test($(core_api_tests))$$' ./controllers

.PHONY: test-api-short
test-api-short: $(gotestsum) kubernetes-programs ## Run all API tests with -short
	@$(throughput) $(envtest_assets) $(GOTEST) -short -tags $(base_tags),envtest -timeout 20m $(api_packages)

.PHONY: test-api
test-api: $(gotestsum) kubernetes-programs ## Run the API tests, against a real kube-apiserver, at full length
	@$(throughput) $(envtest_assets) $(GOTEST) -tags $(base_tags),envtest -timeout 45m $(api_packages)

# Go's test cache does not see the variables that TestMain reads, and would reuse the results of test-api.
.PHONY: test-api-oldest
test-api-oldest: $(gotestsum) kubernetes-oldest ## Run the API tests on the oldest supported release of Kubernetes
	@$(throughput) KUBEBUILDER_ASSETS="$(CURDIR)/bin/kubernetes-oldest" $(GOTEST) -tags $(base_tags),envtest -count=1 -timeout 45m $(api_packages)

# Older API servers estimate higher costs for validation rules, and may reject a CRD that newer ones accept.
.PHONY: test-crds-oldest
test-crds-oldest: $(gotestsum) kubernetes-oldest ## Install the CRDs on the oldest supported release of Kubernetes, apply the samples, and print the use of its limits
	@mkdir -p dist && rm -f dist/crd-limits.txt
	@KUBEBUILDER_ASSETS="$(CURDIR)/bin/kubernetes-oldest" QUORATE_CRD_REPORT="$(CURDIR)/dist/crd-limits.txt" \
		$(GOTEST) -tags $(base_tags),envtest -count=1 -run '^(TestSamples|TestCRDLimits)$$' ./test/api
	@cat dist/crd-limits.txt

.PHONY: test-fleet
test-fleet: $(gotestsum) kubernetes-programs ## Test operator processes with many simulated clusters; QUORATE_STORM_CLUSTERS=300 enlarges the storms
	@$(throughput) $(envtest_assets) $(GOTEST) -tags $(base_tags),envtest -count=1 -timeout 45m ./test/fleet

.PHONY: test-fleet-short
test-fleet-short: $(gotestsum) kubernetes-programs
	@$(throughput) $(envtest_assets) $(GOTEST) -tags $(base_tags),envtest -count=1 -timeout 15m -run '^(TestFleet|TestHandover)$$' ./test/fleet

# Only the race detector needs cgo. With -exec, the binaries that tests build reuse the packages that were compiled without it.
# etcd's package embed is not instrumented: its AddFlags resets two global timeouts, which the other members of a test process read.
# A pod runs only one member. Go's size-specialized allocations in such a package bypass the detector, which then reports reused memory as a race.
# The skipped tests depend on how long etcd takes to apply a request, which the race detector multiplies.
.PHONY: test-race
test-race: $(gotestsum) kubernetes-programs ## Run the short tests of member and controllers with the race detector; needs a C compiler
	@$(envtest_assets) CGO_ENABLED=1 GOEXPERIMENT=nosizespecializedmalloc \
		$(GOTEST) -race -exec "env -u GOEXPERIMENT CGO_ENABLED=0" -short -tags $(base_tags),envtest -timeout 30m \
		-gcflags=go.etcd.io/etcd/server/v3/embed=-race=false \
		-skip '^Test(TimeShare|OrdinaryBatches|HonestWorkloads)$$|^TestRevokedWhileWaiting$$/^for_the_share$$' $(race_packages)

.PHONY: test-simulator
test-simulator: $(gotestsum) ## Explore the histories of small simulated clusters, and run the mutation tests
	@$(fewer_collections) $(GOTEST) -timeout 30m ./internal/operator/plan/sim/...

.PHONY: test-simulator-short
test-simulator-short: $(gotestsum)
	@$(fewer_collections) $(GOTEST) -timeout 30m -skip Mutants ./internal/operator/plan/sim/...

.PHONY: test-manifests
test-manifests: $(gotestsum) bin/helm prometheus ## Test the chart with Helm, and the alerts with Prometheus
	@$(GOTEST) -tags helm,prometheus ./test/chart ./test/monitoring

.PHONY: test-stores
test-stores: $(gotestsum) store-servers ## Run the stores' tests against real servers: two for S3, Google Cloud Storage, Azure
	@$(GOTEST) -tags $(base_tags),stores -timeout 15m ./internal/backup/store ./cmd/backup ./test/storeserver

# An update of an SDK can change its retries, so this part of test-stores runs in CI.
.PHONY: test-store-retries
test-store-retries: $(gotestsum) dist/versitygw dist/fake-gcs-server dist/azurite/package-lock.json
	@$(GOTEST) -tags $(base_tags),stores -run '^TestThrottledStore$$' ./internal/backup/store

# Go's test cache does not see the member's sources, because only a binary that the test builds imports them.
.PHONY: test-kubernetes-storage
test-kubernetes-storage: $(gotestsum) ## Run the tests of Kubernetes' storage layer against real members; to select tests: RUN=user/TestWatch
	@$(GOTEST) -tags $(base_tags),kubernetes -count=1 -timeout 30m -parallel 4 -run 'TestKubernetesStorage/$(RUN)' ./test/kubernetes

# In a mount namespace of its own, even a test that is killed leaves no mount and no loop device.
.PHONY: test-power-cuts
test-power-cuts: $(gotestsum) ## Cut the power of a disk inside the operations that write files; needs root; to select tests: RUN=restore_on_xfs
	@: $(if $(filter 0,$(shell id -u)),,$(error test-power-cuts needs root, to mount loop devices))
	@GOWORK=off go -C hack/cluster run ./cmd/machine -filesystems
	@go build -o dist/power-cuts/backup ./cmd/backup
	@$(throughput) MEMBER_TEST_BACKUP="$(CURDIR)/dist/power-cuts/backup" \
		$(GOTEST) -exec 'unshare --mount --propagation slave' -tags $(base_tags),powercuts -count=1 -timeout 30m -run 'TestPowerCuts/$(RUN)' ./internal/member

# The last step takes one cluster through all etcd minor versions. Each member runs as a process of that version's test binary.
.PHONY: test-lines
test-lines: $(gotestsum) chromium $(ETCD34) ## Run the member's tests on the other etcd minor versions, and test upgrades between them
	@export GOWORK=off; for line in $(lines); do \
		echo "etcd $$line"; \
		$(GOTEST) -timeout 25m $(lines_flags) $(lines_packages); \
		go test -c -o dist/lines/$$line.test $(lines_flags) ./internal/member; \
		go build -o dist/lines/$$line.etcd $(lines_flags) ./test/realetcd/server; \
	done
	@KEYSPACE_TEST_LINES="$(CURDIR)/dist/lines" $(GOTEST) -count=1 -tags=$(base_tags),lines -run '^TestLines' ./internal/explorer/keyspace
	@$(GOTEST) -count=1 -tags=$(base_tags),page,lines -run '^TestWALView$$/3.[56]' ./test/page
	@echo "from line to line"
	@go build -o dist/lines/backup ./cmd/backup
	@line=3.5; GOWORK=off go build -o dist/lines/3.5.member $(lines_flags) ./cmd/member
	@MEMBER_TEST_LINES="$(CURDIR)/dist/lines" QUORATE_TEST_ETCD34="$(abspath $(ETCD34))" \
		$(GOTEST) -count=1 -tags=$(base_tags),lines -run '^TestLines' ./internal/member ./cmd/backup ./internal/plugin/commands/importer

.PHONY: page-units
page-units: $(page_modules)
	@mkdir -p dist/page-units && echo '{"type": "module"}' > dist/page-units/package.json
	@GOWORK=off go -C hack/tools/page run . -test "$(CURDIR)/$(page)/src/units.test.ts" "$(CURDIR)/dist/page-units"
	@node dist/page-units/units.test.js

# Writes a screenshot of each screen to dist/explorer. With PICTURES=1, it also updates the screenshots in docs.
.PHONY: test-page
test-page: $(gotestsum) $(page_modules) page-units chromium kubernetes-programs ## Test the explorer's page in Chromium, on a real etcd
	@PAGE_PICTURES="$(PICTURES)" $(GOTEST) -tags $(base_tags),page -count=1 -timeout 15m ./test/page

.PHONY: test-docs
test-docs: $(gotestsum) bin/kubectl-quorate local-up images-load load-image-load ## Run the commands of the documentation on the local Kubernetes
	@$(QUORATE_CLUSTER) tune throughput
	@CLUSTER_STATE="$(call absolute,$(CLUSTER_STATE))" $(GOTEST) -tags $(base_tags),e2e -count=1 -timeout 20m ./test/docs/run

# A longer search for histories in which the planner breaks a promise. The same seed explores the same histories.

MINUTES ?= 10
SEED ?= 0

.PHONY: explore
explore: ## Simulate the planner: all histories of small scenarios, then random ones: MINUTES=10 SEED=0 (0 uses the clock)
	@mkdir -p bin && go build -o bin/explore ./internal/operator/plan/sim/explore
	@bin/explore -minutes $(MINUTES) -seed $(SEED)
