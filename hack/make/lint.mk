# Everything that is checked without running the code.

# The modules with code of our own. The others only name what to build.
lint_modules := . api hack/cluster hack/tools test/linearizability

# Side by side with the images: what they share has one version. hack/etcd/*/go.mod and hack/krew/tool are not among them:
# each keeps the versions of its release of etcd, or of Krew.
built_modules := $(filter-out hack/etcd/% hack/krew/%,$(shell git ls-files '*/go.mod'))

.PHONY: lint
lint: lint-format lint-go lint-api lint-crds lint-lines lint-modules lint-versions lint-config lint-workflows page-check docs ## Check formatting, code, modules, generated files, manifests and docs

.PHONY: lint-format
lint-format:
	@unformatted=$$(git ls-files --cached --others --exclude-standard '*.go' | xargs -r ls -d 2>/dev/null | xargs -r gofmt -l); \
	test -z "$$unformatted" || { echo "not formatted; run gofmt -w on:"; echo "$$unformatted"; exit 1; } >&2

.PHONY: lint-go
lint-go: $(golangci_lint)
	@status=0; for module in $(lint_modules); do ([[ $$module == . || $$module == api ]] || export GOWORK=off; cd $$module && $(fewer_collections) "$(CURDIR)/$(golangci_lint)" run --config "$(CURDIR)/.golangci.yml") || status=1; done; exit $$status
	@$(golangci_lint) run --build-tags faults ./internal/lib/fault ./internal/operator/act

.PHONY: lint-api
lint-api: ## Check the API types with kube-api-linter
	@GOWORK=off go -C hack/tools run ./apilint "$(CURDIR)/api/v1alpha1"

.PHONY: lint-crds
lint-crds: ## Check that the CRDs are compatible with those of the last release, or of CRD_BASE=REVISION
	@base=$(or $(CRD_BASE),$$(hack/tools/crdcompat/last-release.sh)); \
	if [ -z "$$base" ]; then echo "This clone has no tag of an earlier release, so the CRDs are not compared."; \
	else GOWORK=off go -C hack/tools run ./crdcompat "$(CURDIR)" "$$base"; fi

# `go mod tidy` and `go get` do not look at go.work, and ask the internet for the release of the api module that go.mod names.
# So they are given a copy that says where it lies.
root_mod := dist/root.mod
root_mod_back = go mod edit -dropreplace=github.com/quorate/quorate/api $(root_mod) && cp $(root_mod) go.mod && cp $(root_mod:.mod=.sum) go.sum

$(root_mod): FORCE
	@mkdir -p $(@D) && cp go.mod $@ && cp go.sum $(@:.mod=.sum)
	@go mod edit -replace=github.com/quorate/quorate/api="$(CURDIR)/api" $@

# Go's tidy looks at all files whatever their tags, and stumbles over packages that only etcd 3.5 has. So it is shown the
# root without the adapter to that line.
lint_overlay := dist/tidy-overlay.json

.PHONY: tidy
tidy: $(lint_overlay) $(root_mod) ## Tidy the root's go.mod and go.sum; plain go mod tidy cannot
	@go mod tidy -modfile=$(root_mod) -overlay=$(lint_overlay)
	@$(root_mod_back)

$(lint_overlay): FORCE
	@mkdir -p $(@D)
	@printf '{"Replace":{%s}}' "$$(find internal/member -name '*35*.go' | sort | sed 's/.*/"&":""/' | paste -sd,)" > $@

.PHONY: lint-modules
lint-modules: $(lint_overlay) $(root_mod)
	@go mod tidy -diff -modfile=$(root_mod) -overlay=$(lint_overlay) || { echo "go.mod or go.sum is not tidy; run: make tidy" >&2; exit 1; }
	@for module in $(filter-out .,$(lint_modules)); do \
		(cd $$module && go mod tidy -diff) || { echo "go.mod or go.sum is not tidy; run: (cd $$module && go mod tidy)" >&2; exit 1; }; \
	done

.PHONY: lint-versions
lint-versions:
	@go run ./hack/modules go.mod $(built_modules)

.PHONY: align
align: $(root_mod) ## Bring all go.mod files to the same versions of what they share
	@go run ./hack/modules -align $(root_mod) $(built_modules)
	@$(root_mod_back)

# Compares the generated files with their sources, which `make test` skips because it compiles the generators.
.PHONY: lint-config
lint-config: $(gotestsum)
	@$(GOTEST) -timeout 20m ./config ./hack/conditions

# Without the linters that actionlint calls where it finds them, so that it says the same everywhere.
.PHONY: lint-workflows
lint-workflows: bin/actionlint
	@$< -shellcheck= -pyflakes=

# That each line's go.mod is complete, and its adapter good. The root's own go.mod is looked at by lint-modules. The linter
# cannot be given another go.mod: it sees a copy that has it.
.PHONY: lint-lines
lint-lines: $(golangci_lint)
	@export GOWORK=off; for line in $(lines); do \
		go list $(lines_flags) -mod=readonly -deps -test $(lines_packages) >/dev/null || exit 1; \
		tree=dist/_lint/$$line; rm -rf $$tree; mkdir -p $$tree/cmd; \
		cp hack/etcd/$$line/go.* $$tree/; cp -r cmd/member $$tree/cmd/; cp -r internal $$tree/; \
		cp -r --parents test/bareetcd test/cure test/freeport test/pagecache test/promise test/realetcd test/tier test/startrace $$tree/; \
		(cd $$tree && $(fewer_collections) "$(CURDIR)/$(golangci_lint)" run --config "$(CURDIR)/.golangci.yml" --build-tags etcd$${line/./} $(lines_packages)); \
	done
