# End-to-end tests on the local Kubernetes: test/e2e. cluster.mk has the stages on the embedded one.

RUN ?=
E2E_PARALLEL ?= 4
E2E_TIMEOUT ?= 90m

e2e_env = E2E_KUBECONFIG="$(call absolute,$(CLUSTER_STATE))/kubeconfig"
e2e_gotest = GOTESTSUM_FORMAT=testname $(GOTEST) -count=1 -parallel $(E2E_PARALLEL) -timeout $(E2E_TIMEOUT)
e2e_named = $(if $(RUN),-tags $(base_tags)$(comma)e2e -run '$(RUN)' ./test/e2e)
comma := ,
e2e_kubectl = $(CLUSTER_STATE)/bin/kubectl --kubeconfig $(CLUSTER_STATE)/kubeconfig
e2e_tars := $(images_dir)/operator-faults.tar $(images_dir)/e2e-client.tar $(images_dir)/kube-apiserver.tar $(images_dir)/certmanager.tar \
	$(images_dir)/versitygw.tar $(images_dir)/e2e-etcd.tar $(images_dir)/e2e-etcd-3.6.tar
other_etcd_releases := $(filter-out $(ETCD_VERSION),$(etcd_releases))
e2e_members := $(other_etcd_releases:%=$(images_dir)/member-%.tar)
# TestCrashSweep writes its results to this file, because the output of a passing test is not shown.
e2e_sweep := $(images_dir)/crashsweep.json
e2e_tell_sweep = test ! -f $(e2e_sweep) || { tr -d '{}"' <$(e2e_sweep) | tr ':,' '= '; echo; }

.PHONY: e2e-prepare
e2e-prepare: bin/helm bin/k9s bin/.argocd/crds bin/kubectl-quorate bin/prometheus dist/prometheus-config patroni chromium e2e-install e2e-certmanager

# e2e-serial has the tests that need the Kubernetes for themselves, and e2e-parallel the others.
.PHONY: e2e e2e-serial e2e-parallel
e2e: ## Run the end-to-end tests that need real kubelets, on the local Kubernetes; any test: make e2e RUN=TestCreate
	@$(MAKE) e2e-serial $(if $(RUN),,e2e-parallel)

e2e-serial e2e-parallel: $(gotestsum) e2e-prepare
	@rm -f $(e2e_sweep)
	@$(QUORATE_CLUSTER) tune throughput
	@$(throughput) $(e2e_env) $(e2e_gotest) $(or $(e2e_named),$(call tests,$@))
	@$(e2e_tell_sweep)

# local-needs-TRAIT prepares what a trait of test/tier stands for, so that CI builds only that. The other stages prepare everything.
local-needs-%: ; @:
local-needs-S3Server: e2e-stores
local-needs-Helm: bin/helm
$(patsubst %,local-needs-%,FaultyOperator OlderPatch OlderLines Applications Browser ArgoCD K9s): e2e-prepare ; @:

e2e_base_tars := $(patsubst %,$(images_dir)/%.tar,operator member backup e2e-client)

.PHONY: e2e-promises
e2e-promises: $(gotestsum) local-up $(e2e_base_tars) bin/kubectl-quorate ## Run the tests of operations and of the main promises that need real kubelets
	@$(QUORATE_CLUSTER) load $(e2e_base_tars)
	@needs=$$($(tiers) needs $@); $(MAKE) $$(printf 'local-needs-%s ' $$needs) e2e-operator
	@$(QUORATE_CLUSTER) tune throughput
	@$(throughput) $(e2e_env) $(e2e_gotest) $(call tests,$@)

# TestExplorerControlPlane needs the control-plane node, which exposes the control plane's etcd.
.PHONY: e2e-images
e2e-images: CONTROL_PLANE := 1
e2e-images: local-up images $(e2e_tars) e2e-members
	@$(QUORATE_CLUSTER) load $(images_tars) $(e2e_tars) $(e2e_members)
	@$(QUORATE_CLUSTER) load --control-plane $(images_dir)/explorer.tar

.PHONY: e2e-members
e2e-members:
	@for release in $(other_etcd_releases); do $(MAKE) member-image ETCD_VERSION=$$release || exit 1; done

# For TestUpgradeFromEarlierBuild: unpacks COMMIT into the directory CHECKOUT, and builds its images with a version below any release.
# It adds a member image for the etcd release DROPPED.
.PHONY: e2e-earlier
e2e-earlier: earlier = v0.0.0-g$(shell git rev-parse --short '$(COMMIT)')
e2e-earlier: tars = $(filter-out %/explorer.tar,$(images_tars))
e2e-earlier:
	@git archive '$(COMMIT)' | tar -x -C '$(CHECKOUT)'
	@cd '$(CHECKOUT)' && was=$$(sed -n 's/^VERSION ?= //p' hack/make/images.mk) && \
		grep -rlF --include='*.yaml' "$$was" . | xargs sed -i "s/$$was/$(earlier)/g"
	@mkdir -p '$(CHECKOUT)/.cluster' && ln -sfn "$(call absolute,$(CLUSTER_STATE))/bin" '$(CHECKOUT)/.cluster/bin'
	@$(MAKE) -C '$(CHECKOUT)' --old-file=images-tool VERSION=$(earlier) CLUSTER_STATE=.cluster $(tars)
	@$(MAKE) -C '$(CHECKOUT)' --old-file=images-tool VERSION=$(earlier) CLUSTER_STATE=.cluster member-image ETCD_VERSION=$(DROPPED)
	@$(QUORATE_CLUSTER) load $(foreach tar,$(tars) $(images_dir)/member-$(DROPPED).tar,'$(CHECKOUT)/$(tar)')

.PHONY: e2e-install
e2e-install: e2e-images
	@$(MAKE) e2e-operator

# The image's tag stays the same while the code changes, so an annotation replaces the pod when the binary differs.
.PHONY: e2e-operator
e2e-operator:
	@$(e2e_kubectl) apply --server-side --force-conflicts -k config/default >/dev/null
	@sum=$$(sha256sum <$(images_dir)/bin/operator | cut -c1-16); \
		$(e2e_kubectl) -n quorate-system patch deployment quorate-operator --type merge --patch \
		"{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"e2e.quorate.dev/binary\":\"$$sum\"}}}}}" >/dev/null
	@$(e2e_kubectl) -n quorate-system rollout status deployment/quorate-operator --timeout 120s

# Installs cert-manager's controllers, and the CRDs from the same Go module.
.PHONY: e2e-certmanager
e2e-certmanager: e2e-images
	@crds=$$(cd hack/tools/certmanager && export GOWORK=off && go mod download github.com/cert-manager/cert-manager && go list -m -f '{{.Dir}}/deploy/crds' github.com/cert-manager/cert-manager); \
		for crd in "$$crds"/*.yaml; do $(e2e_kubectl) apply --server-side --force-conflicts -f "$$crd" >/dev/null; done
	@$(e2e_kubectl) apply --server-side --force-conflicts -f hack/tools/certmanager/deploy.yaml >/dev/null
	@sum=$$(sha256sum <$(images_dir)/bin/certmanager | cut -c1-16); \
		$(e2e_kubectl) -n cert-manager patch deployment cert-manager --type merge --patch \
		"{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"e2e.quorate.dev/binary\":\"$$sum\"}}}}}" >/dev/null
	@$(e2e_kubectl) -n cert-manager rollout status deployment/cert-manager --timeout 120s

$(images_dir)/bin/certmanager: FORCE
	$(call images_build,.,,hack/tools/certmanager)

$(images_dir)/certmanager.tar: $(images_dir)/bin/certmanager | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-certmanager:e2e --binary $<:/certmanager --entrypoint /certmanager --user $(images_user) --out $@

# The operator with fault injection, which lets tests crash it at defined points and make its writes fail.
$(images_dir)/bin/operator-faults: FORCE
	$(call images_build,./cmd/operator,-tags faults)

$(images_dir)/bin/e2e-client: FORCE
	$(call images_build,./test/e2e/client)

$(images_dir)/operator-faults.tar: $(images_dir)/bin/operator-faults | images-tool
	@$(QUORATE_CLUSTER) image --name $(OPERATOR_IMAGE)-faults --binary $<:/operator --entrypoint /operator --user $(images_user) --out $@

$(images_dir)/e2e-client.tar: $(images_dir)/bin/e2e-client | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-client:e2e --binary $<:/client --entrypoint /client --user $(images_user) --out $@

# For the sources of moves: the local control plane's etcd and etcdctl, at the paths that etcd images use. Both are one multi-call binary.
$(images_dir)/e2e-etcd.tar: $(CLUSTER_STATE)/bin/etcd | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-etcd:e2e --binary $<:/usr/local/bin/etcd --binary $<:/usr/local/bin/etcdctl \
		--entrypoint /usr/local/bin/etcd --user $(images_user) --out $@

# For the stand-in of Bitnami's chart, which ships etcd 3.6.
$(images_dir)/bin/etcd-3.6: FORCE
	$(call images_build,go.etcd.io/etcd/server/v3,-modfile=hack/etcd/3.6/go.mod,.)

$(images_dir)/e2e-etcd-3.6.tar: $(images_dir)/bin/etcd-3.6 $(CLUSTER_STATE)/bin/etcd | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-etcd:3.6 --binary $<:/usr/local/bin/etcd --binary $(CLUSTER_STATE)/bin/etcd:/usr/local/bin/etcdctl \
		--entrypoint /usr/local/bin/etcd --user $(images_user) --out $@

# For TestRealAPIServer. The multi-call binary runs as the API server because of its name in the image.
$(images_dir)/kube-apiserver.tar: $(CLUSTER_STATE)/bin/kubernetes | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-kube-apiserver:e2e --binary $<:/kube-apiserver --entrypoint /kube-apiserver --user $(images_user) --out $@

$(CLUSTER_STATE)/bin/kubernetes $(CLUSTER_STATE)/bin/etcd: | local-binaries

.PHONY: e2e-stores
e2e-stores: local-up $(images_dir)/versitygw.tar ## Build the S3 server of the tests and load it into the local Kubernetes
	@$(QUORATE_CLUSTER) load $(images_dir)/versitygw.tar

$(images_dir)/versitygw.tar: dist/versitygw | images-tool
	@mkdir -p $(@D)
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-versitygw:e2e --binary $<:/versitygw --entrypoint /versitygw --user $(images_user) --out $@

# Soak tests: the local Kubernetes' own tests, repeated end-to-end tests, a fault at every write, and IPv6.

SOAK_ROUNDS ?= 5
SOAK_IPV6_STATE ?= dist/cluster-ipv6

.PHONY: soak-race
soak-race: $(gotestsum) kubernetes-programs
	@$(race_gotest) $(call tests,race-all)

# Runs every test that can run on real kubelets. Each round shuffles them by a seed that go test prints: -shuffle=SEED repeats it.
.PHONY: soak-e2e
soak-e2e: e2e-prepare
	@for round in $$(seq 1 $(SOAK_ROUNDS)); do \
		echo "round $$round of $(SOAK_ROUNDS)"; \
		$(e2e_env) go test -count=1 -timeout 5h -parallel $(E2E_PARALLEL) -shuffle=on $(or $(e2e_named),$(call tests,$@)); \
	done

# Force-deletes pods while a client writes, ten times.
.PHONY: soak-forced
soak-forced: e2e-prepare
	@rm -f .images/forcedelete.jsonl
	@$(e2e_env) go test -tags $(base_tags),e2e ./test/e2e -count=10 -timeout 40m -run '^TestForceDeleted$$'

# Kills the member before each change that a restore, or a recovery from a survivor, makes to the volume.
.PHONY: soak-restore
soak-restore:
	@QUORATE_MEMBER_SWEEP=all go test -count=1 -timeout 30m -run '^Test(Restore|Survive|SurviveInPlace)KilledAtEachChange$$' ./internal/member

# Injects three faults at each write of each scenario: the write fails, its response is lost, or the operator crashes after it.
.PHONY: soak-sweep
soak-sweep: e2e-prepare ## Inject faults at every write of the operator (crash sweep); takes an hour; part of soak
	@QUORATE_SWEEP=all $(e2e_env) \
		go test -tags $(base_tags),e2e ./test/e2e -count=1 -timeout 4h -parallel $(E2E_PARALLEL) -run '^TestCrashSweep$$'
	@$(e2e_tell_sweep)

# Simulates deleted PVCs and diverged keys together with other faults, in larger scenarios than make test-all has time for.
# Then does the same for two imports at once.
.PHONY: soak-explore
soak-explore:
	@go run ./internal/operator/plan/sim/explore -minutes 20 -only together
	@go test ./internal/plugin/commands/importer/moveplan -count=1 -timeout 3h -run TestExploreMoves -soak

# Fuzzes the decoders of Kubernetes values, of raft entries and of cron expressions, and each release line of etcd through the request filter.
.PHONY: soak-fuzz
soak-fuzz:
	@go test ./internal/explorer/kubevalue -run '^$$' -fuzz '^FuzzRead$$' -fuzztime 10m
	@go test ./internal/lib/raftlog -run '^$$' -fuzz '^FuzzDecodeEntry$$' -fuzztime 2m
	@go test ./internal/operator/backups/timetable -run '^$$' -fuzz '^FuzzParse$$' -fuzztime 2m
	@go test ./internal/member/filter -run '^$$' -fuzz '^FuzzRequests$$' -fuzztime 10m -fuzzminimizetime 0
	@export GOWORK=off; for line in $(lines); do \
		go test $(lines_flags) ./internal/member/filter -run '^$$' -fuzz '^FuzzRequests$$' -fuzztime 10m -fuzzminimizetime 0; \
	done

# Runs the demo as a test on a second, IPv6-only Kubernetes with its own state directory.
.PHONY: soak-ipv6
soak-ipv6: local-binaries
	@mkdir -p $(SOAK_IPV6_STATE) && ln -sfn "$(call absolute,$(CLUSTER_STATE))/bin" $(SOAK_IPV6_STATE)/bin
	@trap '$(SOAK_IPV6_STATE)/bin/quorate-cluster --state $(SOAK_IPV6_STATE) down' EXIT; \
		$(MAKE) demo CLUSTER=local CLUSTER_STATE=$(SOAK_IPV6_STATE) FAMILY=ipv6

# Benchmarks on the local Kubernetes. The baseline is upstream etcd in a plain StatefulSet.

BENCH_ETCD_IMAGE := quorate.dev/bench-etcd:bench
BENCH_PEER_IMAGE := quorate.dev/bench-peer:bench
BENCH_RUNS ?= 5
BENCH_ROUNDS ?= 3
BENCH_ONLY ?=
# For BENCH_ONLY=size: the sizes in GiB, the operations (empty means all), and the directory for results, chart and logs.
BENCH_SIZES ?= 0.5,2,6
BENCH_OPERATIONS ?=
BENCH_RESULTS ?= dist/bench
# The size of the database for BENCH_ONLY=backup,writes.
BENCH_DATABASE_MIB ?= 1024
# The size of the database for BENCH_ONLY=move.
BENCH_MOVE_MIB ?= 100

# The result files of end-to-end tests that the selected benchmarks need.
bench_told := $(foreach test,crashsweep.json forcedelete.jsonl applications.json,$(if $(BENCH_ONLY),$(if $(findstring $(basename $(test)),$(BENCH_ONLY)),$(test)),$(test)))

# The fleet grows through the sizes in CLUSTERS. FLEET_BASELINE is another operator binary to measure on the same fleet.
CLUSTERS ?= 1000
FLEET_REST ?= 10m
FLEET_SHORT_REST ?= 1m
FLEET_BACKUPS ?= 10
FLEET_BASELINE ?=
fleet_flags = --fleet-operator $(images_dir)/bin/operator --fleet-baseline "$(FLEET_BASELINE)" --fleet-clusters "$(CLUSTERS)" \
	--fleet-rest $(FLEET_REST) --fleet-short-rest $(FLEET_SHORT_REST) --fleet-backups $(FLEET_BACKUPS)

.PHONY: fleet fleet-programs
fleet: fleet-programs ## Measure the operator with many simulated clusters; needs no root: CLUSTERS=10,100,1000 FLEET_REST=10m
	@mkdir -p bin && go build -o bin/bench ./test/bench
	@bin/bench --only fleet $(fleet_flags)

fleet-programs: kubernetes-programs $(images_dir)/bin/operator

bench: $(if $(findstring fleet,$(or $(BENCH_ONLY),fleet)),fleet-programs)

# The benchmarks of the archive, the explorer, the gateway, the neighbour, reads, requests, revert and the fleet run their servers on the host, and need no images.
ifeq ($(filter $(BENCH_ONLY),archive explorer gateway neighbour reads requests revert fleet size-chart),)
.PHONY: bench
bench: bench-load
endif

bench: bin/kubectl-quorate ## Measure creation, puts, steady-state writes, memory, scaling, backups, the explorer; BENCH_ONLY=scale,replace BENCH_RUNS=5
	@mkdir -p bin && go build -o bin/bench ./test/bench && go build -o bin/bench-backup ./cmd/backup && go build -o bin/bench-etcdctl go.etcd.io/etcd/etcdctl/v3
	@bin/bench --kubeconfig "$(CLUSTER_STATE)/kubeconfig" --runs $(BENCH_RUNS) --rounds $(BENCH_ROUNDS) --only "$(BENCH_ONLY)" \
		--sizes "$(BENCH_SIZES)" --operations "$(BENCH_OPERATIONS)" --results "$(BENCH_RESULTS)" --database $(BENCH_DATABASE_MIB) --move-database $(BENCH_MOVE_MIB) \
		--load-image "$(LOAD_IMAGE)" --client-image quorate.dev/e2e-client:e2e --crashsweep $(images_dir)/crashsweep.json --forcedelete $(images_dir)/forcedelete.jsonl \
		--applications $(images_dir)/applications.json --etcd-image "$(BENCH_ETCD_IMAGE)" --peer-image "$(BENCH_PEER_IMAGE)" --etcd-version "$(ETCD_VERSION)" $(fleet_flags)

.PHONY: bench-load
bench-load: bin/helm e2e-install load-image-load $(images_dir)/bench-etcd.tar $(images_dir)/bench-peer.tar $(bench_told:%=$(images_dir)/%)
	@$(QUORATE_CLUSTER) load $(images_dir)/bench-etcd.tar $(images_dir)/bench-peer.tar
	@$(QUORATE_CLUSTER) tune latency

# Runs the short crash sweep on the current operator build. Failures are counted in the result file. If the sweep does not finish,
# there is no result file.
$(images_dir)/crashsweep.json: $(images_dir)/bin/operator-faults | e2e-install
	@rm -f $@
	-@$(e2e_env) go test -tags $(base_tags),e2e ./test/e2e -count=1 -timeout $(E2E_TIMEOUT) -parallel $(E2E_PARALLEL) -run '^TestCrashSweep$$'

# Runs four force deletions ten times, which takes about 15 minutes.
$(images_dir)/forcedelete.jsonl: FORCE | e2e-install
	-@$(MAKE) soak-forced

$(images_dir)/applications.json: FORCE
	@rm -f $@
	-@$(MAKE) test-applications

# Upstream etcd, as the control plane runs it. The image is always rebuilt, which is harmless because the build is reproducible.
$(images_dir)/bench-etcd.tar: FORCE | local-binaries
	@$(QUORATE_CLUSTER) image --name $(BENCH_ETCD_IMAGE) --binary $(CLUSTER_STATE)/bin/etcd:/etcd --entrypoint /etcd --user $(images_user) --out $@

# The image's etcdctl is the local control plane's multi-call etcd binary.
$(images_dir)/bench-peer.tar: $(images_dir)/bin/bench-peer FORCE | local-binaries
	@$(QUORATE_CLUSTER) image --name $(BENCH_PEER_IMAGE) --binary $<:/peer --binary $(CLUSTER_STATE)/bin/etcd:/etcdctl \
		--entrypoint /peer --user $(images_user) --out $@

$(images_dir)/bin/bench-peer: FORCE
	$(call images_build,./test/bench/peer)
