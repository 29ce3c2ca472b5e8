# Figures, measured on the local Kubernetes beside a bare StatefulSet of plain etcd.

BENCH_ETCD_IMAGE := quorate.dev/bench-etcd:bench
BENCH_PEER_IMAGE := quorate.dev/bench-peer:bench
BENCH_RUNS ?= 5
BENCH_ROUNDS ?= 3
BENCH_ONLY ?=

bench_dir := .images

# What tests of test/e2e find out, if it is asked for.
bench_told := $(foreach test,crashsweep.json forcedelete.jsonl,$(if $(BENCH_ONLY),$(if $(findstring $(basename $(test)),$(BENCH_ONLY)),$(test)),$(test)))

.PHONY: bench bench-load

# The explorer and the gateway are measured on an etcd of this machine.
ifeq ($(filter $(BENCH_ONLY),explorer gateway),)
bench: bench-load
endif

bench: ## Measure creation, puts, silence, memory, changes of the size, backups, the explorer; BENCH_ONLY=scale,replace BENCH_RUNS=5
	@mkdir -p bin && go build -o bin/bench ./test/bench
	@bin/bench --kubeconfig "$(CLUSTER_STATE)/kubeconfig" --runs $(BENCH_RUNS) --rounds $(BENCH_ROUNDS) --only "$(BENCH_ONLY)" \
		--load-image "$(LOAD_IMAGE)" --client-image quorate.dev/e2e-client:e2e --crashsweep $(bench_dir)/crashsweep.json --forcedelete $(bench_dir)/forcedelete.jsonl \
		--etcd-image "$(BENCH_ETCD_IMAGE)" --peer-image "$(BENCH_PEER_IMAGE)" --etcd-version "$(ETCD_VERSION)"

bench-load: bin/helm e2e-install load-image-load $(bench_dir)/bench-etcd.tar $(bench_dir)/bench-peer.tar $(bench_told:%=$(bench_dir)/%)
	@$(QUORATE_CLUSTER) load $(bench_dir)/bench-etcd.tar $(bench_dir)/bench-peer.tar
	@$(QUORATE_CLUSTER) tune latency

# A sweep of this very operator, if only its short form. Where it finds
# failures, its figures say so; where it does not end, there are none.
$(bench_dir)/crashsweep.json: $(bench_dir)/bin/operator-faults | e2e-install
	@rm -f $@
	-@E2E_KUBECONFIG=$(CLUSTER_STATE)/kubeconfig go test ./test/e2e -count=1 -timeout $(E2E_TIMEOUT) -parallel $(E2E_PARALLEL) -run '^TestCrashSweep$$'

# Ten times four force deletions, a quarter of an hour.
$(bench_dir)/forcedelete.jsonl: FORCE | e2e-install
	-@$(MAKE) --no-print-directory soak-forced

# Upstream's own main, as the control plane runs it. Made each time: the same binary gives the same image.
$(bench_dir)/bench-etcd.tar: FORCE | local-binaries
	@$(QUORATE_CLUSTER) image --name $(BENCH_ETCD_IMAGE) --binary $(CLUSTER_STATE)/bin/etcd:/etcd --entrypoint /etcd --user $(images_user) --out $@

# etcdctl as the local control plane has it: one binary with etcd, which becomes what it is called.
$(bench_dir)/bench-peer.tar: $(bench_dir)/bin/bench-peer FORCE | local-binaries
	@$(QUORATE_CLUSTER) image --name $(BENCH_PEER_IMAGE) --binary $<:/peer --binary $(CLUSTER_STATE)/bin/etcd:/etcdctl \
		--entrypoint /peer --user $(images_user) --out $@

$(bench_dir)/bin/bench-peer: FORCE
	$(call images_build,./test/bench/peer)
