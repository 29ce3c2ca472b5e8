# The bundle for the Operator Lifecycle Manager (OLM), made of what install-yaml writes.

# The images of a release with their digests, where they are known.
BUNDLE_IMAGES ?=

.PHONY: bundle

bundle: install-yaml bin/bundle ## Write the bundle of VERSION for the Operator Lifecycle Manager into dist/bundle
	@bin/bundle -manifests $(INSTALL_YAML) -images "$(BUNDLE_IMAGES)"

bin/bundle: FORCE
	@mkdir -p bin && cd hack/bundle && GOWORK=off go build -o $(CURDIR)/$@ .
