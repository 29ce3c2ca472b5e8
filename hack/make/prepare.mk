# The steps before a tag. See docs/releasing.md.

prepare = go run ./hack/prepare -version "$(VERSION)" -repository "$(REPOSITORY)" -registry "$(REGISTRY)"
# The files of this release that all later releases must read. A release candidate makes no such promise.
release_fixture = $(if $(findstring -,$(VERSION)),,test/stored/testdata/release-$(VERSION).tar.gz)

.PHONY: release-prepare
release-prepare: release-settings ## Prepare the sources, the changelog and the guides for a tag: VERSION=v0.2.0
	@: $(if $(filter file,$(origin VERSION)),$(error VERSION is missing. Name the release: make release-prepare VERSION=vX.Y.Z))
	@$(prepare) -date "$$(date -u +%F)"
	@fixture=$(release_fixture); [[ -z $$fixture || -f $$fixture ]] || go test ./test/stored -run TestStoredFixtures -add release-$(VERSION)

.PHONY: release-prepare-check
release-prepare-check: release-settings
	@$(prepare) -check
	@fixture=$(release_fixture); [[ -z $$fixture || -f $$fixture ]] || { echo "$$fixture is missing. Run: make release-prepare VERSION=$(VERSION)" >&2; exit 1; }

.PHONY: check-etcd-patches
check-etcd-patches: ## Fail if the Go module proxy has a newer patch of a supported etcd line
	@go test -count=1 -timeout 10m $(call tests,patches)

.PHONY: upstream-defects
upstream-defects: ## List the defects of etcd and gRPC-Go that have no upstream report, with their tests
	@go run ./hack/defects
