# Third-party tools that the tests and the linters use.

ACTIONLINT_VERSION := v1.7.12
ARGOCD_VERSION := 3.4.3
COSIGN_VERSION := v3.1.3
CRANE_VERSION := v0.21.6
GOLANGCI_LINT_VERSION := v2.16.0
GOTESTSUM_VERSION := v1.13.0
GOVULNCHECK_VERSION := v1.11.0
HELM_VERSION := v4.2.0
K9S_VERSION := v0.50.18
PROMETHEUS_VERSION := 2.34.0
REDIS_VERSION := 8.8.0
SEAWEEDFS_VERSION := 4.18
SYFT_VERSION := v1.44.0
TRAEFIK_VERSION := 3.7.1

golangci_lint := bin/golangci-lint-$(GOLANGCI_LINT_VERSION)
gotestsum := bin/gotestsum-$(GOTESTSUM_VERSION)
govulncheck := bin/govulncheck-$(GOVULNCHECK_VERSION)

# Takes the arguments of `go test`. A target that uses it depends on $(gotestsum).
GOTEST := GOTESTSUM="$(CURDIR)/$(gotestsum)" "$(CURDIR)/hack/make/gotest.sh"

# $(call tests,SELECTION) stands for the arguments with which `go test` runs a selection of hack/tiers/stages.go.
tiers = go -C "$(CURDIR)" run ./hack/tiers
tests = $$($(tiers) args $(1))

# $(call go_install,PACKAGE,VERSION) builds a binary as the target.
go_install = echo "building $(notdir $(1)) $(2)" && GOBIN="$(CURDIR)/bin/.install" go install $(1)@$(2) && mv bin/.install/$(notdir $(1)) $@

$(golangci_lint):
	@$(call go_install,github.com/golangci/golangci-lint/v2/cmd/golangci-lint,$(GOLANGCI_LINT_VERSION))

$(gotestsum):
	@$(call go_install,gotest.tools/gotestsum,$(GOTESTSUM_VERSION))

$(govulncheck):
	@$(call go_install,golang.org/x/vuln/cmd/govulncheck,$(GOVULNCHECK_VERSION))

# $(call install_tool,CONDA-PACKAGE,GO-PACKAGE,VERSION) installs exactly this version as the target. micromamba takes seconds, and Go minutes.
install_tool = mkdir -p bin/.install $(@D); \
	if command -v micromamba >/dev/null && micromamba create -y -q -p "$(CURDIR)/bin/.$(1)" -c conda-forge $(1)==$(3:v%=%) >bin/.install/$(1).log 2>&1; then \
		ln -sfr bin/.$(1)/bin/$(@F) $@; \
	else \
		$(call go_install,$(2),$(3)); \
	fi

bin/helm:
	@$(call install_tool,kubernetes-helm,helm.sh/helm/v4/cmd/helm,$(HELM_VERSION))

bin/k9s:
	@$(call install_tool,k9s,github.com/derailed/k9s,$(K9S_VERSION))

# Argo CD's one binary is also its controller and its repository server. Its CRDs are only in its Go module.
bin/.argocd/crds:
	@conda=$$(command -v micromamba || command -v mamba || command -v conda) || \
		{ echo "The tests need Argo CD and Redis from conda-forge. Install micromamba, mamba or conda." >&2; exit 1; }; \
	rm -rf $(@D) && "$$conda" create -y -q -p "$(CURDIR)/$(@D)" --override-channels -c conda-forge argocd-cli==$(ARGOCD_VERSION) redis-server==$(REDIS_VERSION)
	@module=github.com/argoproj/argo-cd/v3@v$(ARGOCD_VERSION); GOWORK=off go -C / mod download $$module && \
		cp -r --no-preserve=mode "$$(go env GOMODCACHE)/$$module/manifests/crds" $@

bin/.traefik/bin/traefik:
	@conda=$$(command -v micromamba || command -v mamba || command -v conda) || \
		{ echo "The tests need Traefik from conda-forge. Install micromamba, mamba or conda." >&2; exit 1; }; \
	"$$conda" create -y -q -p "$(CURDIR)/bin/.traefik" --override-channels -c conda-forge traefik==$(TRAEFIK_VERSION) || { rm -rf bin/.traefik; exit 1; }

bin/actionlint:
	@$(call install_tool,actionlint,github.com/rhysd/actionlint/cmd/actionlint,$(ACTIONLINT_VERSION))

.PHONY: patroni
patroni: ## Install Debian's PostgreSQL, Patroni and a Python client of etcd, if they are missing
	@GOWORK=off go -C hack/cluster run ./cmd/machine -patroni

.PHONY: chromium
chromium: ## Install Debian's Chromium, if it is missing
	@GOWORK=off go -C hack/cluster run ./cmd/machine -browser

.PHONY: prometheus
prometheus: ## Install Debian's Prometheus and promtool, if they are missing
	@GOWORK=off go -C hack/cluster run ./cmd/machine -prometheus

# Debian's Prometheus is built without Kubernetes service discovery. Without micromamba, this downloads the upstream release.
bin/prometheus:
	@mkdir -p bin/.install
	@if command -v micromamba >/dev/null && micromamba create -y -q -p "$(CURDIR)/bin/.prometheus" -c conda-forge prometheus=$(PROMETHEUS_VERSION) >bin/.install/prometheus.log 2>&1; then \
		ln -sf .prometheus/bin/prometheus $@; \
	else \
		release=prometheus-$(PROMETHEUS_VERSION).linux-$$(go env GOARCH) && \
		curl -fsSL https://github.com/prometheus/prometheus/releases/download/v$(PROMETHEUS_VERSION)/$$release.tar.gz | tar -xzO $$release/prometheus >bin/.install/prometheus && \
		chmod +x bin/.install/prometheus && mv bin/.install/prometheus $@; \
	fi

dist/prometheus-config: FORCE
	@mkdir -p $(@D) && cd hack/tools/prometheus && GOWORK=off go build -o "$(CURDIR)/$@" .

dist/versitygw: FORCE
	$(call images_build,github.com/versity/versitygw/cmd/versitygw,,hack/tools)

.PHONY: store-servers
store-servers: dist/versitygw dist/weed dist/fake-gcs-server dist/azurite/package-lock.json ## Build the servers that the stores' tests start, into dist/

# etcd 3.4 comes from conda-forge, unless ETCD34 names another build, such as that of Debian 12.
ETCD34 ?= bin/.etcd34/bin/etcd

bin/.etcd34/bin/etcd:
	@conda=$$(command -v micromamba || command -v mamba || command -v conda) || \
		{ echo "The tests need etcd 3.4. Install micromamba, mamba or conda, or set ETCD34 to the path of that program." >&2; exit 1; }; \
	"$$conda" create -y -q -p "$(CURDIR)/bin/.etcd34" --override-channels -c conda-forge etcd=3.4.16 || { rm -rf bin/.etcd34; exit 1; }

# SeaweedFS comes from conda-forge. Without a client for that, a weed in PATH is used, whatever its version.
seaweedfs := $(CURDIR)/dist/.seaweedfs-$(SEAWEEDFS_VERSION)

dist/weed: FORCE
	@mkdir -p $(@D); weed="$(seaweedfs)/bin/weed"; \
	if [ -x "$$weed" ]; then :; \
	elif conda=$$(command -v micromamba || command -v mamba || command -v conda); then \
		echo "installing SeaweedFS $(SEAWEEDFS_VERSION)"; \
		"$$conda" create -y -q -p "$(seaweedfs)" --override-channels -c conda-forge seaweedfs=$(SEAWEEDFS_VERSION) || { rm -rf "$(seaweedfs)"; exit 1; }; \
	elif ! weed=$$(command -v weed); then \
		echo "The stores' tests need SeaweedFS $(SEAWEEDFS_VERSION). Install micromamba, mamba or conda, or put SeaweedFS's weed into PATH." >&2; exit 1; \
	fi; \
	ln -sf "$$weed" $@

dist/fake-gcs-server: FORCE
	$(call images_build,github.com/fsouza/fake-gcs-server,,hack/tools)

NODE_VERSION := 26

.PHONY: require-node
require-node:
	@found=$$(node --version 2>/dev/null); major=$${found%%.*}; major=$${major#v}; \
	if [ "$${major:-0}" -lt $(NODE_VERSION) ] || ! command -v npm >/dev/null; then \
		echo "This needs Node.js $(NODE_VERSION) or later with npm, and PATH has $${found:-none}. Install it from https://nodejs.org." >&2; exit 1; \
	fi

# The lock file is the target, and is marked as up to date only after npm has installed the packages.
dist/azurite/package-lock.json dist/etcd3/package-lock.json dist/json2ts/package-lock.json: dist/%/package-lock.json: hack/tools/%/package.json hack/tools/%/package-lock.json | require-node
	@mkdir -p $(@D)
	@cp $^ $(@D)/
	@touch -d @0 $@
	@cd $(@D) && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
	@touch $@
