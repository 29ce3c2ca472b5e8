# Builds all release artifacts into dist/release without network access, and then publishes them. See docs/releasing.md.

RELEASE_PLUGINS ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64
# The base image, or `distroless` for that of the Dockerfile. A tag is resolved once, and its digest is recorded.
# If it is empty, a base image with the host's CA bundle is built.
RELEASE_BASE ?=
# The signing key, which is generated if it is missing, or `keyless` to sign with the identity of the running workflow.
RELEASE_KEY ?= dist/test-key/cosign.key
# The port of the registry on 127.0.0.1 to which a rehearsal publishes.
REHEARSAL_PORT ?= 5001

# The GitHub repository that publishes the release, as OWNER/NAME. Only a release takes it from the workflow: the tests of a fork
# use the names in the sources.
ifneq ($(filter release release-%,$(MAKECMDGOALS)),)
export REPOSITORY ?= $(or $(GITHUB_REPOSITORY),quorate/quorate)
else
REPOSITORY ?= quorate/quorate
endif
# The registry and path of the images and the charts. Image names allow no upper case, but GitHub's owners do.
REGISTRY ?= ghcr.io/$(release_owner)

release_owner = $(shell tr '[:upper:]' '[:lower:]' <<<'$(firstword $(subst /, ,$(REPOSITORY)))')
release_source = https://github.com/$(REPOSITORY)
release_base = $(if $(filter distroless,$(RELEASE_BASE)),$(shell awk '$$1 == "FROM" && $$4 == "base" { print $$2 }' Dockerfile),$(RELEASE_BASE))

# Prints files of the sources with the version, the registry and the repository of the release.
release_rename = sed -e 's|$(shell awk '/quorate.dev\/release:/ { print $$2 }' config/crd/kustomization.yaml)|$(VERSION)|g' \
	-e 's|ghcr\.io/quorate|$(REGISTRY)|g' -e 's|https://github\.com/quorate/quorate|$(release_source)|g'

# These flags reach only the main package and the linker, so a release shares all other compiled packages with ordinary builds.
release_flags = -buildvcs=auto -ldflags "$(images_ldflags) \
	$(foreach setting,Repository=$(REPOSITORY) Registry=$(REGISTRY),-X github.com/quorate/quorate/internal/lib/version.$(setting))"

release_dir := dist/release
release_programs := dist/release-programs
release_tools := bin/.release/bin
release_cosign := COSIGN_PASSWORD= $(release_tools)/cosign

# Signing with a key needs neither a certificate nor a transparency log. Two local files configure that; otherwise cosign would download them.
ifeq ($(RELEASE_KEY),keyless)
release_sign := --yes
release_verify := --certificate-oidc-issuer=https://token.actions.githubusercontent.com \
	--certificate-identity=$(release_source)/.github/workflows/release.yml@refs/tags/$(VERSION)
else
release_sign := --yes --key=$(RELEASE_KEY) --signing-config=$(dir $(RELEASE_KEY))services.json --trusted-root=$(dir $(RELEASE_KEY))root.json
release_verify := --key=$(RELEASE_KEY:.key=.pub) --insecure-ignore-tlog=true
endif

.PHONY: release
release: release-build ## Build, sign and verify all release artifacts in dist/release: VERSION=v0.2.0
	@$(MAKE) release-sign release-verify
	@ls -sh $(release_dir)

# The registry and the key are fixed here, so that no setting makes a rehearsal publish anywhere else.
.PHONY: release-rehearsal
release-rehearsal: settings = REGISTRY=127.0.0.1:$(REHEARSAL_PORT)/$(release_owner) RELEASE_KEY=dist/test-key/cosign.key
release-rehearsal: $(release_tools)/crane ## Build a release for all platforms, and publish it to a registry on this machine
	@$(MAKE) release $(settings)
	@CRANE=$(release_tools)/crane hack/tools/release/with-registry.sh 127.0.0.1:$(REHEARSAL_PORT) $(MAKE) release-publish $(settings)

.PHONY: release-registry
release-registry: $(release_tools)/crane ## Serve the registry of a rehearsal until it is interrupted, to install from it
	@$< registry serve --address 127.0.0.1:$(REHEARSAL_PORT)

# The workflow builds in one job, and signs and publishes in another.
.PHONY: release-build
release-build: release-settings
	@rm -rf $(release_dir) $(release_programs) && mkdir -p $(release_dir)
	@$(MAKE) release-programs release-plugin release-files

.PHONY: release-settings
release-settings:
	@[[ "$(VERSION)" =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-rc\.[1-9][0-9]*)?$$ ]] || \
		{ echo "VERSION=$(VERSION) is no release; want one such as v0.2.0 or v0.2.0-rc.1" >&2; exit 1; }
	@[[ "$(REPOSITORY)" =~ ^[[:alnum:]_-]+/[[:alnum:]._-]+$$ ]] || \
		{ echo "REPOSITORY=$(REPOSITORY) is no repository on GitHub; want OWNER/NAME" >&2; exit 1; }
	@[[ "$(REGISTRY)" =~ ^[[:lower:]0-9.-]+(:[0-9]+)?(/[[:lower:]0-9._-]+)*$$ ]] || \
		{ echo "REGISTRY=$(REGISTRY) cannot begin the name of an image; want one in lower case, such as registry.example.com/team" >&2; exit 1; }

.PHONY: release-programs
release-programs: images-etcd-version
	@hack/tools/release/in-tagged-clone.sh $(VERSION) $(MAKE) release-compile release_programs="$(call absolute,$(release_programs))"

.PHONY: release-compile
release-compile:
	@for platform in amd64 arm64; do \
		to="$(release_programs)/linux-$$platform"; mkdir -p "$$to"; export GOOS=linux GOARCH=$$platform; \
		go build $(release_flags) -o "$$to/" ./cmd/operator ./cmd/backup ./cmd/explorer; \
		for etcd in $(etcd_releases); do hack/etcd/build.sh $$etcd "$$to/member-$$etcd" $(release_flags); done; \
	done

.PHONY: release-plugin
release-plugin:
	@hack/tools/release/in-tagged-clone.sh $(VERSION) $(MAKE) krew-compile KREW_PLATFORMS="$(RELEASE_PLUGINS)" krew_dir="$(call absolute,$(krew_dir))"
	@$(MAKE) krew-pack KREW_PLATFORMS="$(RELEASE_PLUGINS)"
	@mv $(krew_dir)/*.tar.gz $(krew_dir)/quorate.yaml $(release_dir)/

bin/release: FORCE
	@cd hack/tools/release && GOWORK=off go build -o "$(CURDIR)/$@" .

.PHONY: release-files
release-files: bin/release $(release_tools)/syft bin/helm
	@bin/release -version "$(VERSION)" -revision "$$(git rev-parse HEAD)" -base "$(release_base)" -programs $(release_programs) \
		-registry "$(REGISTRY)" -source "$(release_source)" -syft $(release_tools)/syft -out $(release_dir)
	@$(MAKE) chart bundle INSTALL_YAML=$(release_dir)/install.yaml BUNDLE_IMAGES=$(release_dir)/images.txt >/dev/null
	@tar --create --gzip --file=$(release_dir)/olm-bundle.tar.gz --directory=dist/bundle --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner .
	@mv $(charts:%=dist/%-$(VERSION:v%=%).tgz) $(release_dir)/
	@hack/tools/release/notes.sh "$(VERSION)" "$(release_source)" > $(release_dir)/notes.md
	@cd $(release_dir) && rm -f checksums.txt && sha256sum * > checksums.txt

.PHONY: release-sign
release-sign: $(release_tools)/cosign $(filter-out keyless,$(RELEASE_KEY))
	@cd $(release_dir) && ls | grep -vxE 'checksums.txt|(checksums.txt|provenance).sigstore.json' | xargs -d '\n' sha256sum | sort | \
		diff <(sort checksums.txt) - || { echo "$(release_dir) has changed since it was built; run make release" >&2; exit 1; }
	@$(release_cosign) sign-blob $(release_sign) --bundle=$(release_dir)/checksums.txt.sigstore.json $(release_dir)/checksums.txt
	@$(release_cosign) attest-blob $(release_sign) --type=slsaprovenance1 --predicate=$(release_dir)/provenance.json \
		--bundle=$(release_dir)/provenance.sigstore.json $(release_dir)/checksums.txt

.PHONY: release-verify
release-verify: $(release_tools)/cosign ## Verify dist/release as its users do: checksums, signature, provenance
	@cd $(release_dir) && sha256sum --quiet --check checksums.txt
	@$(release_cosign) verify-blob $(release_verify) --bundle=$(release_dir)/checksums.txt.sigstore.json $(release_dir)/checksums.txt
	@$(release_cosign) verify-blob-attestation $(release_verify) --type=slsaprovenance1 \
		--bundle=$(release_dir)/provenance.sigstore.json $(release_dir)/checksums.txt

.PHONY: release-publish
release-publish: release-verify $(release_tools)/crane bin/helm ## Push the images and the charts of dist/release, and sign them there
	@TOOLS=$(release_tools) HELM=bin/helm SIGN="$(release_sign)" hack/tools/release/publish.sh $(release_dir) "$(REGISTRY)" "$(VERSION)"

.PHONY: release-github
release-github:
	@GH_REPO="$(REPOSITORY)" hack/tools/release/github-release.sh $(release_dir) "$(VERSION)"

.PHONY: test-release
test-release: $(gotestsum) $(release_tools)/cosign $(release_tools)/crane $(release_tools)/syft bin/helm ## Test the release process with stub binaries: build, push to a registry, verify
	@cd hack/tools && GOWORK=off $(GOTEST) -count=1 -timeout 30m $(call tests,release)

%/cosign.key: | $(release_tools)/cosign
	@mkdir -p $(@D)
	@cd $(@D) && COSIGN_PASSWORD= "$(CURDIR)/$(release_tools)/cosign" generate-key-pair 2>/dev/null
	@cd $(@D) && none="--no-default-fulcio --no-default-rekor --no-default-tsa" && \
		"$(CURDIR)/$(release_tools)/cosign" signing-config create $$none --no-default-oidc --out services.json && \
		"$(CURDIR)/$(release_tools)/cosign" trusted-root create $$none --no-default-ctfe --out root.json

# conda-forge's cosign is older than the fix of CVE-2026-39395. A new version in tools.mk replaces the installed one.
$(release_tools)/cosign: hack/make/tools.mk
	@mkdir -p $(@D) && $(call go_install,github.com/sigstore/cosign/v3/cmd/cosign,$(COSIGN_VERSION))

$(release_tools)/crane:
	@$(call install_tool,crane,github.com/google/go-containerregistry/cmd/crane,$(CRANE_VERSION))

$(release_tools)/syft:
	@$(call install_tool,syft,github.com/anchore/syft/cmd/syft,$(SYFT_VERSION))

.PHONY: etcd-release
etcd-release: $(root_mod) ## Publish a patch of etcd, in the list, the modules and the docs: ETCD_VERSION=x.y.z
	@hack/etcd/release.sh "$(ETCD_VERSION)" $(root_mod) $(built_modules) $(lines:%=hack/etcd/%/go.mod)
	@$(root_mod_back) && go work use
	@$(MAKE) tidy && $(MAKE) align && $(MAKE) tidy
	@for module in $(filter-out .,$(lint_modules)); do GOWORK=off go -C $$module mod tidy; done
	@for line in $(lines); do GOWORK=off go list $(lines_flags) -mod=mod -deps -test $(lines_packages) >/dev/null; done
	@$(MAKE) generate

# The programs keep their symbols, so that govulncheck reports only the vulnerable functions that they contain.
.PHONY: vulncheck
vulncheck: $(govulncheck) ## Look for known vulnerabilities in all programs, and in the member of each etcd line
	@rm -rf dist/vulncheck && go build -o dist/vulncheck/ ./cmd/...
	@for line in $(lines); do GOWORK=off go build $(lines_flags) -o dist/vulncheck/member-$$line ./cmd/member; done
	@status=0; for program in dist/vulncheck/*; do \
		echo "== $${program##*/}"; $(govulncheck) $(VULNCHECK_FLAGS) -mode=binary $$program || status=1; \
	done; exit $$status

# The charts of the operator and of one cluster. The manifests of the first, and the schema of the second, come from config.

charts := quorate etcd-cluster

# Concurrent tests set this to separate files.
INSTALL_YAML ?= dist/install.yaml

# The files get a fixed time, so that a second build of a release gives the same charts.
.PHONY: chart
chart: bin/helm ## Pack the Helm charts of VERSION into dist/
	@mkdir -p dist && bin/helm lint --quiet $(charts:%=charts/%)
	@copy=$$(mktemp -d) && trap 'rm -rf "$$copy"' EXIT && for file in $$(find $(charts:%=charts/%) -type f); do \
		mkdir -p "$$copy/$${file%/*}"; $(release_rename) $$file >"$$copy/$$file"; TZ=UTC touch -t 200001010000 "$$copy/$$file"; \
	done; bin/helm package "$$copy"/charts/* --version $(VERSION:v%=%) --app-version $(VERSION) --destination dist

.PHONY: install-yaml
install-yaml: ## Write the manifests of config/default, with the images of VERSION, to dist/install.yaml
	@mkdir -p $(dir $(INSTALL_YAML)) && go run ./hack/chart -folder default -out $(dir $(INSTALL_YAML))
	@$(release_rename) $(dir $(INSTALL_YAML))default.yaml >$(INSTALL_YAML)
	@rm $(dir $(INSTALL_YAML))default.yaml

# The bundle for the Operator Lifecycle Manager (OLM), built from the output of install-yaml.

# An optional file that lists the images of a release with their digests.
BUNDLE_IMAGES ?=

.PHONY: bundle
bundle: install-yaml bin/bundle ## Write the bundle of VERSION for the Operator Lifecycle Manager into dist/bundle
	@bin/bundle -manifests $(INSTALL_YAML) -chart <($(release_rename) charts/quorate/Chart.yaml) -images "$(BUNDLE_IMAGES)"

bin/bundle: FORCE
	@mkdir -p bin && cd hack/tools/bundle && GOWORK=off go build -o "$(CURDIR)/$@" .

# The plugin `kubectl quorate`: docs/kubectl-quorate.md.

KREW_PLATFORMS ?= $(shell go env GOOS)-$(shell go env GOARCH)

krew_dir := dist/krew
krew_package := ./cmd/kubectl-quorate

.PHONY: krew
krew: krew-compile ## Pack the plugin for Krew into dist/krew: KREW_PLATFORMS="linux-amd64 darwin-arm64"
	@$(MAKE) krew-pack
	@ls $(krew_dir)/*.tar.gz $(krew_dir)/quorate.yaml

.PHONY: krew-compile
krew-compile:
	@rm -rf "$(krew_dir)" && mkdir -p "$(krew_dir)"
	@for platform in $(KREW_PLATFORMS); do \
		GOOS=$${platform%-*} GOARCH=$${platform#*-} go build $(release_flags) -o "$(krew_dir)/kubectl-quorate-$$platform" $(krew_package); \
	done

# The dependencies differ between platforms, so each archive gets the licenses of its own binary.
.PHONY: krew-pack
krew-pack: bin/release
	@for platform in $(KREW_PLATFORMS); do bin/release -licenses-of $(krew_dir)/kubectl-quorate-$$platform -out $(krew_dir)/licenses-$$platform; done
	@go run ./hack/krew -folder $(krew_dir) -version $(VERSION) -source "$(release_source)"
