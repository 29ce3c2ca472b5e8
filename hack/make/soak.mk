# Longer runs: the local Kubernetes' own tests, the end-to-end tests again and again, every write disturbed, the planner and the member under the race detector, and IPv6.

SOAK_ROUNDS ?= 5
SOAK_IPV6_STATE ?= $(CURDIR)/dist/cluster-ipv6

.PHONY: soak soak-forced soak-e2e soak-restore soak-sweep soak-race soak-explore soak-fuzz soak-ipv6

soak: bin/stages ## Run for hours: end-to-end again and again in random order, every write disturbed, races, IPv6; SOAK_ROUNDS=5
	@bin/stages $(if $(WAIT),-wait) hack/make/soak.stages $(ONLY)

# Each round shuffles the tests by a seed that go test prints: -shuffle=SEED repeats it.
soak-e2e:
	@for round in $$(seq 1 $(SOAK_ROUNDS)); do \
		echo "round $$round of $(SOAK_ROUNDS)"; \
		E2E_KUBECONFIG="$(CLUSTER_STATE)/kubeconfig" \
			go test ./test/e2e -count=1 -timeout $(E2E_TIMEOUT) -parallel $(E2E_PARALLEL) -shuffle=on -run "$(RUN)"; \
	done

# Pods are deleted by force while a client writes, ten times over.
soak-forced:
	@rm -f .images/forcedelete.jsonl
	@E2E_KUBECONFIG="$(CLUSTER_STATE)/kubeconfig" go test ./test/e2e -count=10 -timeout 40m -run '^TestForceDeleted$$'

# Each change that a restore or a survivor makes to a volume is its last.
soak-restore:
	@QUORATE_MEMBER_SWEEP=all go test -count=1 -timeout 30m -run '^Test(Restore|Survive)KilledAtEachChange$$' ./internal/member

# Each write of each scenario fails, loses its reply, and is the operator's last.
soak-sweep: e2e-faults ## Disturb every write of the operator in turn: crash sweep, an hour; part of soak
	@QUORATE_SWEEP=all E2E_KUBECONFIG="$(CLUSTER_STATE)/kubeconfig" \
		go test ./test/e2e -count=1 -timeout 4h -parallel $(E2E_PARALLEL) -run '^TestCrashSweep$$'
	@$(e2e_tell_sweep)

# What runs in several goroutines, and the planner's exploration.
soak-race:
	@go test -race -count=1 -timeout 20m ./internal/...

# Deleted claims and wrong keys beside all else, in larger worlds than make test has time for.
soak-explore:
	@go run ./internal/plan/sim/explore -minutes 20 -only together

# Values as no API server would write them.
soak-fuzz:
	@go test ./internal/kubevalue -run '^$$' -fuzz '^FuzzRead$$' -fuzztime 10m

# A second Kubernetes in a state folder of its own, which knows no IPv4 at all: the demo is the test.
soak-ipv6: local-binaries
	@mkdir -p $(SOAK_IPV6_STATE) && ln -sfn $(CLUSTER_STATE)/bin $(SOAK_IPV6_STATE)/bin
	@trap '$(MAKE) --no-print-directory cluster-down CLUSTER_STATE=$(SOAK_IPV6_STATE)' EXIT; \
		$(MAKE) --no-print-directory demo CLUSTER_STATE=$(SOAK_IPV6_STATE) FAMILY=ipv6
