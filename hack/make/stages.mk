# The stages of the three tiers of tests. `make test`, .ci/run, `make test-all` and the workflows on GitHub all take them from here.
# Each stage is a target that also runs alone. "a b | c d" runs a and then b, at the same time as c and then d.

# test-embedded mostly waits, so the API tests run at the same time.
stages_test := test-short "test-api-core | test-embedded"

stages_test-ci := lint test-slow test-api-short test-crds-oldest test-simulator-short test-fleet-short test-page test-kubernetes-storage \
	test-store-retries test-embedded-nodes e2e-promises

# The stages on the left of the | mostly wait for Kubernetes.
stages_test-all := lint test-simulator test-race test-unit test-fleet test-page test-demo test-embedded test-embedded-nodes \
	test-robustness test-move test-second-site test-applications test-power-cuts \
	"test-docs e2e-serial | test-api test-api-oldest test-manifests test-stores test-kubernetes-storage test-lines test-release" e2e-parallel

# These stages have run only on Debian with cgroup v1, and depend on both: they start kubelets, or Debian's Patroni. On GitHub's Ubuntu,
# their failure blocks neither a pull request nor a release. Remove a stage from this list once it passes there.
stages_optional := e2e-promises e2e-serial e2e-parallel test-docs test-applications

stages_as_root := e2e-promises e2e-serial e2e-parallel test-docs test-applications test-power-cuts

# $(call run_stages,TARGETS) makes each target, continues after a failure, and lists the results.
run_stages = MAKE="$(MAKE)" hack/make/stages.sh $@ $(1)

.PHONY: test
test: linux-check ## Run the short unit tests, the core API tests, and end-to-end tests on the embedded Kubernetes; needs no root
	@$(call run_stages,$(stages_$@))

.PHONY: test-ci
test-ci: ## Run CI's additional stages: linters, slow tests, API tests, simulator, the page in a browser, the promises on real kubelets; needs root
	@$(call run_stages,$(stages_$@))

.PHONY: test-all
test-all: ## Run every stage at full length; needs root
	@$(call run_stages,test-programs $(stages_$@))

TIERS ?= test-all
stages_of_tiers = $(filter-out |,$(subst ",,$(foreach tier,$(TIERS),$(or $(stages_$(tier)),$(error $(tier) is no tier; want test, test-ci or test-all)))))
stage_is = $(if $(filter $(1),$(stages_$(2))),true,false)

# Prints the matrix of .github/workflows/test.yml as JSON, with one job for each stage of TIERS.
.PHONY: stages-matrix
stages-matrix:
	@printf '{"stage":"%s","root":%s,"optional":%s}\n' \
		$(foreach stage,$(stages_of_tiers),$(stage) $(call stage_is,$(stage),as_root) $(call stage_is,$(stage),optional)) | paste -sd, - | sed 's/.*/[&]/'
