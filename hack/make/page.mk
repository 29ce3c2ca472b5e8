# The explorer's page: sources in TypeScript, and the bundle that is committed, so that nobody else needs npm.

page := internal/explorer/page
page_modules := $(page)/node_modules/.package-lock.json

.PHONY: page page-check page-types page-units test-page

page: page-types ## Bundle the explorer's page anew from internal/explorer/page/src
	@GOWORK=off go -C hack/page run . $(CURDIR)/$(page)/src $(CURDIR)/$(page)/dist

page-check: page-types
	@rm -rf dist/page
	@GOWORK=off go -C hack/page run . $(CURDIR)/$(page)/src $(CURDIR)/dist/page
	@diff -rq $(page)/dist dist/page >&2 || { echo "the explorer's page is not the one of its sources; run: make page" >&2; exit 1; }

page-types: $(page_modules)
	@cd $(page) && node_modules/.bin/tsc -p .

$(page_modules): $(page)/package.json $(page)/package-lock.json
	@GOWORK=off go -C hack/cluster run ./cmd/machine -node
	@cd $(page) && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null
	@touch $@

page-units: $(page_modules)
	@mkdir -p dist/page-units && echo '{"type": "module"}' > dist/page-units/package.json
	@GOWORK=off go -C hack/page run . -test $(CURDIR)/$(page)/src/units.test.ts $(CURDIR)/dist/page-units
	@node dist/page-units/units.test.js

# Screenshots of each screen are in dist/explorer afterwards; those of the documentation, with PICTURES=1, in docs.
test-page: bin/gotest $(page_modules) page-units chromium ## Test the explorer's page in Chromium, on a real etcd
	@PAGE_PICTURES="$(PICTURES)" $(GOTEST) -tags page -count=1 -timeout 15m ./test/page
