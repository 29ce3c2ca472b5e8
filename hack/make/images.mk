# Builds the images of operator, member, backup and explorer without Docker. See docker.mk for builds with Docker.

VERSION ?= v0.1.0
# The published releases of etcd, oldest first. An ETCD_VERSION such as 3.6 means the newest of that line.
etcd_releases := $(shell awk '/^[0-9.]+ published/ { print $$1 }' internal/lib/etcd/releases.txt | sort -t. -k1,1n -k2,2n -k3,3n)
ETCD_VERSION ?= $(lastword $(etcd_releases))
override ETCD_VERSION := $(lastword $(ETCD_VERSION) $(filter $(ETCD_VERSION).%,$(etcd_releases)))
older_patches = $(filter-out $(ETCD_VERSION),$(filter $(basename $(ETCD_VERSION)).%,$(etcd_releases)))
OPERATOR_IMAGE ?= ghcr.io/quorate/operator:$(VERSION)
MEMBER_IMAGE ?= ghcr.io/quorate/member:$(VERSION)-etcd$(ETCD_VERSION)
BACKUP_IMAGE ?= ghcr.io/quorate/backup:$(VERSION)
EXPLORER_IMAGE ?= ghcr.io/quorate/explorer:$(VERSION)

images_dir := .images
images_tars := $(images_dir)/operator.tar $(images_dir)/member.tar $(images_dir)/backup.tar $(images_dir)/explorer.tar
images_user := 65532:65532
images_ldflags = -s -w -X github.com/quorate/quorate/internal/lib/version.Version=$(VERSION)
images_etcd = $$(go list -m -f '{{.Version}}' go.etcd.io/etcd/server/v3)

# Concurrent stages may build the same file, so each make process uses its own temporary name.
images_make := $(shell echo $$PPID)
images_new = $@.new-$(images_make)

# Keeps the old file if the new one is identical, so that dependent targets are not rebuilt.
images_replace = if cmp -s $(images_new) $@; then rm $(images_new); else mv $(images_new) $@; fi

# $(call images_build,PACKAGE,FLAGS,MODULE) builds a binary for an image. Builds are reproducible, so an unchanged source does not
# rebuild or reload the image. The old binary is copied first, because go build skips linking if its output is up to date.
define images_build
	@mkdir -p $(@D) && { test ! -f $@ || cp $@ $(images_new); }
	@cd $(or $(3),.) && $(if $(3),GOWORK=off )GOOS=linux go build $(2) -ldflags "$(images_ldflags)" -o "$(CURDIR)/$(images_new)" $(1)
	@$(images_replace)
endef

.PHONY: FORCE
FORCE:

.PHONY: images
images: $(images_tars) ## Build the four images into .images/, without Docker

.PHONY: images-load
images-load: images ## Load the four images into the local cluster
	@$(QUORATE_CLUSTER) load $(images_tars)

# The member's image tag names an etcd version, which must match the version in go.mod.
.PHONY: images-etcd-version
images-etcd-version:
	@test "v$(ETCD_VERSION)" = "$(images_etcd)" || { \
		echo "ETCD_VERSION=$(ETCD_VERSION), but go.mod embeds etcd $(images_etcd): set ETCD_VERSION to that" >&2; exit 1; }

$(images_dir)/bin/member: images-etcd-version
$(images_dir)/bin/operator $(images_dir)/bin/member $(images_dir)/bin/backup $(images_dir)/bin/explorer: FORCE
	$(call images_build,./cmd/$(@F))

$(images_dir)/operator.ref: reference = $(OPERATOR_IMAGE)
$(images_dir)/member.ref: reference = $(MEMBER_IMAGE)
$(images_dir)/backup.ref: reference = $(BACKUP_IMAGE)
$(images_dir)/explorer.ref: reference = $(EXPLORER_IMAGE)
$(images_dir)/operator.ref $(images_dir)/member.ref $(images_dir)/backup.ref $(images_dir)/explorer.ref: FORCE
	@mkdir -p $(@D)
	@echo "$(reference)" > $(images_new)
	@$(images_replace)

# Building images needs only quorate-cluster, not the rest of the local Kubernetes.
.PHONY: images-tool
images-tool:
	@hack/cluster/build.sh $(CLUSTER_STATE)/bin tool

# images-tool is an order-only prerequisite, so that rebuilding the tool does not rebuild the images.
$(images_dir)/%.tar: $(images_dir)/bin/% $(images_dir)/%.ref | images-tool
	@$(QUORATE_CLUSTER) image --name "$$(cat $(images_dir)/$*.ref)" --binary $(images_dir)/bin/$*:/$* \
		--entrypoint /$* --user $(images_user) --out $@

# The member builds against three etcd minor versions (release lines). The root go.mod has the newest, and hack/etcd has the other two.

lines := $(sort $(patsubst hack/etcd/%/go.mod,%,$(wildcard hack/etcd/*/go.mod)))
lines_packages := ./internal/member $(addprefix ./internal/member/,boot control crosscheck dbscan etcdline filter/... restore server volume) ./cmd/member
lines_flags = -modfile=hack/etcd/$$line/go.mod -tags=etcd$${line/./}

.PHONY: member-image
member-image: $(images_dir)/member-$(ETCD_VERSION).tar ## Build the member's image with an etcd release into .images/: ETCD_VERSION=3.6

$(images_dir)/bin/member-$(ETCD_VERSION): FORCE
	@mkdir -p $(@D) && { test ! -f $@ || cp $@ $(images_new); }
	@GOOS=linux hack/etcd/build.sh $(ETCD_VERSION) $(images_new) -ldflags "$(images_ldflags)"
	@$(images_replace)

$(images_dir)/member-$(ETCD_VERSION).ref: reference = $(MEMBER_IMAGE)
$(images_dir)/member-$(ETCD_VERSION).ref: FORCE
	@mkdir -p $(@D)
	@echo "$(reference)" > $(images_new)
	@$(images_replace)

$(images_dir)/member-$(ETCD_VERSION).tar: $(images_dir)/bin/member-$(ETCD_VERSION) $(images_dir)/member-$(ETCD_VERSION).ref | images-tool
	@$(QUORATE_CLUSTER) image --name "$$(cat $(images_dir)/member-$(ETCD_VERSION).ref)" --binary $<:/member \
		--entrypoint /member --user $(images_user) --out $@

.PHONY: plugin
plugin: bin/kubectl-quorate ## Build the plugin `kubectl quorate` into bin/

bin/kubectl-quorate: FORCE
	@mkdir -p bin && go build -ldflags "$(images_ldflags)" -o $@ ./cmd/kubectl-quorate
	@ln -sf kubectl-quorate bin/kubectl_complete-quorate
