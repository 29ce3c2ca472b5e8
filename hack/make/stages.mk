# The stages of each tier of tests. `make test`, .ci/run, `make test-all` and the workflows on GitHub all take them from here.
# Each stage is a target that also runs alone. "a b | c d" runs a and then b, at the same time as c and then d.
# The stages after a & only compute, and have no deadline. They get the processor time in which the others wait.

# test-embedded mostly waits, so the API tests run at the same time.
stages_test := test-short "test-api-core | test-embedded"

stages_test-ci := "& test-simulator-short lint" test-slow test-api-short test-crds-oldest test-fleet-short test-page test-kubernetes-storage \
	test-store-retries test-embedded-nodes e2e-operations e2e-promises

# The stages on the left of the | mostly wait for Kubernetes. test-stores and test-lines cannot run beside them: their mount namespaces
# would keep the volumes of a stopped node in use.
stages_test-all := "& test-simulator lint" test-programs test-race test-unit test-fleet test-page test-demo test-embedded-nodes \
	e2e-embedded-serial e2e-embedded test-applications test-power-cuts test-stores test-lines \
	"test-docs e2e-serial | test-api test-api-oldest test-manifests test-kubernetes-storage test-release" e2e-parallel

stages_soak := cluster-test check-etcd-patches soak-race soak-explore soak-fuzz soak-restore soak-e2e soak-forced soak-sweep soak-ipv6

stages_test-docker := test-kind test-minikube

# These stages have run only on Debian with cgroup v1, and depend on both: they start kubelets, or Debian's Patroni. On GitHub's Ubuntu,
# their failure blocks neither a pull request nor a release. Remove a stage from this list once it passes there.
stages_optional := e2e-promises e2e-serial e2e-parallel test-docs test-applications cluster-test soak-e2e soak-forced soak-sweep soak-ipv6

stages_as_root := $(stages_optional) test-power-cuts

# $(call run_stages,TARGETS) makes each target, continues after a failure, and lists the results.
run_stages = MAKE="$(MAKE)" hack/make/stages.sh $@ $(1)

.PHONY: test
test: linux-check ## Run the short unit tests, the core API tests, and end-to-end tests on the embedded Kubernetes; needs no root
	@$(call run_stages,$(stages_$@))

# In these tiers, a test fails instead of being skipped if the machine lacks what it needs.
test-ci test-all soak: export QUORATE_TEST_STRICT := 1

# Concurrent stages would otherwise install these twice.
test-ci test-all: $(gotestsum) $(page_modules)

.PHONY: test-ci
test-ci: ## Run CI's additional stages: linters, slow tests, API tests, simulator, the page in a browser, every operation end to end; needs root
	@$(call run_stages,$(stages_$@))

.PHONY: test-all
test-all: ## Run every stage at full length, except those that have passed for these very files; needs root; AGAIN=1 repeats them
	@$(if $(AGAIN),rm -rf dist/passed;) REMEMBER_IN=dist/passed $(call run_stages,$(stages_$@))

.PHONY: soak
soak: ## Run for hours: repeated end-to-end tests in random order, a fault at every write, IPv6; needs root; SOAK_ROUNDS=5
	@$(call run_stages,$(stages_$@))

.PHONY: test-docker
test-docker: ## Test the Dockerfile, the demo and the README's commands on kind and on minikube
	@$(call run_stages,$(stages_$@))

# On GitHub, each stage is a job that builds what it needs, so none runs test-programs.
TIERS ?= test-all
stages_of_tiers = $(filter-out | & test-programs,$(subst ",,$(foreach tier,$(TIERS),$(or $(stages_$(tier)),$(error $(tier) is no tier; want test, test-ci, test-all, soak or test-docker)))))
stage_is = $(if $(filter $(1),$(stages_$(2))),true,false)

# Prints the matrix of .github/workflows/test.yml as JSON, with one job for each stage of TIERS.
.PHONY: stages-matrix
stages-matrix:
	@printf '{"stage":"%s","root":%s,"optional":%s}\n' \
		$(foreach stage,$(stages_of_tiers),$(stage) $(call stage_is,$(stage),as_root) $(call stage_is,$(stage),optional)) | paste -sd, - | sed 's/.*/[&]/'
