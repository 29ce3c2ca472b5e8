# Builds all release artifacts into dist/release without network access, and then publishes them. See docs/releasing.md.

RELEASE_PLUGINS ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64
# The base image. A tag is resolved once, and its digest is recorded. If it is empty, a base image with the host's CA bundle is built.
RELEASE_BASE ?=
# The signing key, which is generated if it is missing, or `keyless` to sign with the identity of the running workflow.
RELEASE_KEY ?= dist/test-key/cosign.key
REGISTRY ?= ghcr.io/quorate

release_dir := dist/release
release_programs := dist/release-programs
release_tools := bin/.release/bin
release_cosign := COSIGN_PASSWORD= $(release_tools)/cosign

# Signing with a key needs neither a certificate nor a transparency log. Two local files configure that; otherwise cosign would download them.
ifeq ($(RELEASE_KEY),keyless)
release_sign := --yes
release_verify := --certificate-oidc-issuer=https://token.actions.githubusercontent.com \
	--certificate-identity=https://github.com/quorate/quorate/.github/workflows/release.yml@refs/tags/$(VERSION)
else
release_sign := --yes --key=$(RELEASE_KEY) --signing-config=$(dir $(RELEASE_KEY))services.json --trusted-root=$(dir $(RELEASE_KEY))root.json
release_verify := --key=$(RELEASE_KEY:.key=.pub) --insecure-ignore-tlog=true
endif

.PHONY: release
release: release-build ## Build, sign and verify all release artifacts in dist/release: VERSION=v0.2.0
	@$(MAKE) release-sign release-verify
	@ls -sh $(release_dir)

# The workflow builds in one job, and signs and publishes in another.
.PHONY: release-build
release-build:
	@[[ "$(VERSION)" =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9a-z.]+)?$$ ]] || { echo "VERSION=$(VERSION) is no release; want one such as v0.2.0" >&2; exit 1; }
	@rm -rf $(release_dir) $(release_programs) && mkdir -p $(release_dir)
	@$(MAKE) release-programs release-plugin release-files

.PHONY: release-programs
release-programs: images-etcd-version
	@for platform in amd64 arm64; do \
		to=$(release_programs)/linux-$$platform; mkdir -p $$to; export GOOS=linux GOARCH=$$platform; \
		go build -ldflags "$(images_ldflags)" -o $$to/ ./cmd/operator ./cmd/backup ./cmd/explorer; \
		for etcd in $(etcd_releases); do hack/etcd/build.sh $$etcd $$to/member-$$etcd -ldflags "$(images_ldflags)"; done; \
	done

.PHONY: release-plugin
release-plugin: bin/release
	@$(MAKE) krew KREW_PLATFORMS="$(RELEASE_PLUGINS)" >/dev/null
	@bin/release -plugin dist/krew/kubectl-quorate-$(firstword $(RELEASE_PLUGINS)) -out $(release_dir)
	@mv dist/krew/*.tar.gz dist/krew/quorate.yaml $(release_dir)/

bin/release: FORCE
	@cd hack/tools/release && GOWORK=off go build -o "$(CURDIR)/$@" .

.PHONY: release-files
release-files: bin/release $(release_tools)/syft bin/helm
	@bin/release -version "$(VERSION)" -revision "$$(git rev-parse HEAD)" -base "$(RELEASE_BASE)" -programs $(release_programs) \
		-syft $(release_tools)/syft -out $(release_dir)
	@$(MAKE) chart bundle INSTALL_YAML=$(release_dir)/install.yaml BUNDLE_IMAGES=$(release_dir)/images.txt >/dev/null
	@tar --create --gzip --file=$(release_dir)/olm-bundle.tar.gz --directory=dist/bundle --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner .
	@mv $(charts:%=dist/%-$(VERSION:v%=%).tgz) $(release_dir)/
	@hack/tools/release/notes.sh "$(VERSION)" > $(release_dir)/notes.md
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
release-publish: release-verify $(release_tools)/crane bin/helm ## Push the images and the charts of dist/release, and sign them there: REGISTRY=ghcr.io/quorate
	@TOOLS=$(release_tools) HELM=bin/helm SIGN="$(release_sign)" hack/tools/release/publish.sh $(release_dir) "$(REGISTRY)"

.PHONY: test-release
test-release: $(gotestsum) $(release_tools)/cosign bin/helm ## Test the release process with stub binaries: build, push to a registry, verify
	@cd hack/tools/bundle && GOWORK=off $(GOTEST) -count=1 .
	@cd hack/tools/crdcompat && GOWORK=off $(GOTEST) -count=1 .
	@cd hack/tools/release && GOWORK=off $(GOTEST) -count=1 -timeout 30m .

%/cosign.key: | $(release_tools)/cosign
	@mkdir -p $(@D)
	@cd $(@D) && COSIGN_PASSWORD= "$(CURDIR)/$(release_tools)/cosign" generate-key-pair 2>/dev/null
	@cd $(@D) && none="--no-default-fulcio --no-default-rekor --no-default-tsa" && \
		"$(CURDIR)/$(release_tools)/cosign" signing-config create $$none --no-default-oidc --out services.json && \
		"$(CURDIR)/$(release_tools)/cosign" trusted-root create $$none --no-default-ctfe --out root.json

$(release_tools)/cosign:
	@$(call install_tool,cosign,github.com/sigstore/cosign/v3/cmd/cosign,$(COSIGN_VERSION))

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

.PHONY: chart
chart: bin/helm ## Pack the Helm charts of VERSION into dist/
	@mkdir -p dist && bin/helm lint --quiet $(charts:%=charts/%)
	@bin/helm package $(charts:%=charts/%) --version $(VERSION:v%=%) --app-version $(VERSION) --destination dist

.PHONY: install-yaml
install-yaml: ## Write the manifests of config/default, with the images of VERSION, to dist/install.yaml
	@mkdir -p $(dir $(INSTALL_YAML)) && go run ./hack/chart -folder default -out $(dir $(INSTALL_YAML))
	@sed "s/$$(awk '/quorate.dev\/release:/ { print $$2 }' config/crd/kustomization.yaml)/$(VERSION)/g" $(dir $(INSTALL_YAML))default.yaml >$(INSTALL_YAML)
	@rm $(dir $(INSTALL_YAML))default.yaml

# The bundle for the Operator Lifecycle Manager (OLM), built from the output of install-yaml.

# An optional file that lists the images of a release with their digests.
BUNDLE_IMAGES ?=

.PHONY: bundle
bundle: install-yaml bin/bundle ## Write the bundle of VERSION for the Operator Lifecycle Manager into dist/bundle
	@bin/bundle -manifests $(INSTALL_YAML) -images "$(BUNDLE_IMAGES)"

bin/bundle: FORCE
	@mkdir -p bin && cd hack/tools/bundle && GOWORK=off go build -o "$(CURDIR)/$@" .

# The plugin `kubectl quorate`: docs/kubectl-quorate.md.

KREW_PLATFORMS ?= $(shell go env GOOS)-$(shell go env GOARCH)

.PHONY: krew
krew: ## Pack the plugin for Krew into dist/krew: KREW_PLATFORMS="linux-amd64 darwin-arm64"
	@rm -rf dist/krew && mkdir -p dist/krew
	@for platform in $(KREW_PLATFORMS); do \
		case $$platform in windows-*) suffix=.exe ;; *) suffix= ;; esac; \
		GOOS=$${platform%-*} GOARCH=$${platform#*-} go build -ldflags "$(images_ldflags)" -o dist/krew/kubectl-quorate-$$platform$$suffix ./cmd/kubectl-quorate; \
	done
	@go run ./hack/krew -version $(VERSION)
	@ls dist/krew/*.tar.gz dist/krew/quorate.yaml
