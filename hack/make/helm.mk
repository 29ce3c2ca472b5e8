# The chart: charts/quorate. Its manifests come from config.

HELM_VERSION := v4.3.1
# Tests that run side by side each name a file of their own.
INSTALL_YAML ?= dist/install.yaml

.PHONY: chart install-yaml

chart: bin/helm ## Pack the Helm chart of VERSION into dist/
	@mkdir -p dist && bin/helm lint --quiet charts/quorate
	@bin/helm package charts/quorate --version $(VERSION:v%=%) --app-version $(VERSION) --destination dist

install-yaml: ## Write all that config/default installs, with the images of VERSION, into dist/install.yaml
	@mkdir -p $(dir $(INSTALL_YAML)) && go run ./hack/chart -folder default -out $(dir $(INSTALL_YAML))
	@sed "s/$$(awk '/quorate.dev\/release:/ { print $$2 }' config/crd/kustomization.yaml)/$(VERSION)/g" $(dir $(INSTALL_YAML))default.yaml >$(INSTALL_YAML)
	@rm $(dir $(INSTALL_YAML))default.yaml

# A minute less where micromamba can bring it.
bin/helm:
	@mkdir -p bin/.install
	@if command -v micromamba >/dev/null && micromamba create -y -q -p $(CURDIR)/bin/.helm -c conda-forge kubernetes-helm=4 >bin/.install/helm.log 2>&1; then \
		ln -sf .helm/bin/helm $@; \
	else \
		echo "building Helm $(HELM_VERSION)" && GOBIN=$(CURDIR)/bin/.install go install helm.sh/helm/v4/cmd/helm@$(HELM_VERSION) && mv bin/.install/helm $@; \
	fi
