# The images of operator, member, backup and explorer: with Docker, or without.

VERSION ?= v0.1.0
ETCD_VERSION ?= 3.7.3
OPERATOR_IMAGE ?= ghcr.io/quorate/operator:$(VERSION)
MEMBER_IMAGE ?= ghcr.io/quorate/member:$(VERSION)-etcd$(ETCD_VERSION)
BACKUP_IMAGE ?= ghcr.io/quorate/backup:$(VERSION)
EXPLORER_IMAGE ?= ghcr.io/quorate/explorer:$(VERSION)

images_dir := .images
images_tars := $(images_dir)/operator.tar $(images_dir)/member.tar $(images_dir)/backup.tar $(images_dir)/explorer.tar
images_user := 65532:65532
images_ldflags = -s -w -X github.com/quorate/quorate/internal/version.Version=$(VERSION)
images_etcd = $$(go list -m -f '{{.Version}}' go.etcd.io/etcd/server/v3)

# Stages run side by side, and may build the same file: each make has its own name for the new one.
images_make := $(shell echo $$PPID)
images_new = $@.new-$(images_make)

# Keep the old file when the new one is the same: what depends on it then stays.
images_replace = if cmp -s $(images_new) $@; then rm $(images_new); else mv $(images_new) $@; fi

# $(call images_build,PACKAGE,FLAGS,MODULE) builds a program for an image. go build decides what is to be compiled; the same
# source gives the same file, so that no image is made or loaded again. It links nothing if it finds its output up to date.
define images_build
	@mkdir -p $(@D) && { test ! -f $@ || cp $@ $(images_new); }
	@cd $(or $(3),.) && $(if $(3),GOWORK=off )GOOS=linux go build $(2) -ldflags "$(images_ldflags)" -o $(CURDIR)/$(images_new) $(1)
	@$(images_replace)
endef

.PHONY: images images-load docker-images images-tool images-etcd-version FORCE
FORCE:

images: $(images_tars) ## Build the four images into .images/, without Docker

images-load: images ## Load the four images into the local cluster
	@$(QUORATE_CLUSTER) load $(images_tars)

docker-images: ## Build the four images with Docker: ETCD_VERSION=3.6.16
	docker build --target operator --build-arg VERSION=$(VERSION) --tag $(OPERATOR_IMAGE) .
	docker build --target member --build-arg VERSION=$(VERSION) --build-arg ETCD_VERSION=$(ETCD_VERSION) --tag $(MEMBER_IMAGE) .
	docker build --target backup --build-arg VERSION=$(VERSION) --tag $(BACKUP_IMAGE) .
	docker build --target explorer --build-arg VERSION=$(VERSION) --tag $(EXPLORER_IMAGE) .

# The member's tag promises an etcd release: refuse to build another one under it.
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

# Of the local Kubernetes only the tool is needed here.
images-tool:
	@hack/cluster/build.sh $(CLUSTER_STATE)/bin tool

# The tool is order-only: a new build of it makes no new image.
$(images_dir)/%.tar: $(images_dir)/bin/% $(images_dir)/%.ref | images-tool
	@$(QUORATE_CLUSTER) image --name "$$(cat $(images_dir)/$*.ref)" --binary $(images_dir)/bin/$*:/$* \
		--entrypoint /$* --user $(images_user) --out $@
