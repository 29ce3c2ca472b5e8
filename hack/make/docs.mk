# The documentation site. VitePress builds it from docs/, with the configuration in hack/docs.

# The URL path under which the site is served, such as /quorate/. If it is empty, make docs takes /, and make site the path of GitHub Pages.
DOCS_BASE ?=
DOCS_PORT ?= 4173

docs_modules := hack/docs/node_modules/.package-lock.json
vitepress = cd hack/docs && DOCS_BASE="$(or $(DOCS_BASE),/)" REPOSITORY="$(REPOSITORY)" node_modules/.bin/vitepress

.PHONY: docs
docs: $(docs_modules) ## Build the documentation site into dist/docs, and check its links and anchors
	@$(vitepress) build

# GitHub serves OWNER/NAME below /NAME/, but the repository OWNER/OWNER.github.io at the root.
pages_base = $(if $(filter %.github.io,$(REPOSITORY)),/,/$(notdir $(REPOSITORY))/)

.PHONY: site
site: ## Build the documentation site into dist/docs for GitHub Pages: REPOSITORY=OWNER/NAME
	@$(MAKE) docs DOCS_BASE="$(or $(DOCS_BASE),$(pages_base))"

.PHONY: docs-serve
docs-serve: docs ## Build the documentation site and preview it; DOCS_PORT=4173
	@$(vitepress) preview --port $(DOCS_PORT)

$(docs_modules): hack/docs/package.json hack/docs/package-lock.json | require-node
	@cd hack/docs && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null
	@touch $@
