# The local Kubernetes: built from Go modules, run by hack/cluster. `make cluster-up` is all that is needed.

CLUSTER_STATE ?= $(CURDIR)/.cluster
NODES ?= 3
FAMILY ?= ipv4
CLUSTER_DOMAIN ?= cluster.local
CONTROL_PLANE ?=

QUORATE_CLUSTER := $(CLUSTER_STATE)/bin/quorate-cluster --state $(CLUSTER_STATE)

.PHONY: local-machine cluster-modules local-binaries cluster-up cluster-down cluster-status cluster-test

local-machine:
	@GOWORK=off go -C hack/cluster run ./cmd/machine $(CLUSTER_STATE)

# Downloads what the first build needs, while Debian's packages are installed. That build reports what fails.
cluster-modules:
	@test -e $(CLUSTER_STATE)/bin/quorate-cluster || GOWORK=off go -C hack/cluster list -deps ./cmd/... &>/dev/null || true

local-binaries: ## Build the local Kubernetes (about eight minutes the first time, a second when nothing changed)
	@hack/cluster/build.sh $(CLUSTER_STATE)/bin

cluster-up local-up: local-binaries ## Start or fix the local Kubernetes: NODES=3 FAMILY=ipv4|ipv6|dual CLUSTER_DOMAIN=cluster.local CONTROL_PLANE=1
	@$(QUORATE_CLUSTER) up --nodes $(NODES) --family $(FAMILY) --cluster-domain $(CLUSTER_DOMAIN) $(if $(CONTROL_PLANE),--control-plane)

cluster-down: ## End the local Kubernetes and leave nothing of it but the built binaries
	@hack/cluster/build.sh $(CLUSTER_STATE)/bin tool
	@$(QUORATE_CLUSTER) down
	@for state in $(wildcard $(CURDIR)/dist/cluster-*); do $$state/bin/quorate-cluster --state $$state down; done

cluster-status: ## Say what of the local Kubernetes runs
	@$(QUORATE_CLUSTER) status

cluster-test: local-binaries ## Test the local Kubernetes itself, on clusters of the test's own
	@cd hack/cluster && GOWORK=off QUORATE_CLUSTER_BIN=$(CLUSTER_STATE)/bin go test -count=1 -timeout 20m ./...

# The whole way in one command. Only a word on the command line lets it touch a cluster that it did not make.

CLUSTER = local

.PHONY: demo

demo: ## Start Kubernetes, install Quorate, run an etcd cluster and use it: CLUSTER=local|kind|current
	@mkdir -p bin && go build -o bin/demo ./hack/demo
	@LOAD_IMAGE="$(LOAD_IMAGE)" OPERATOR_IMAGE="$(OPERATOR_IMAGE)" MEMBER_IMAGE="$(MEMBER_IMAGE)" BACKUP_IMAGE="$(BACKUP_IMAGE)" \
		bin/demo --cluster "$(CLUSTER)" --state "$(CLUSTER_STATE)"

# The image of test/load, an etcd client that the demo and the benchmark run in pods.

images_dir := .images
LOAD_IMAGE ?= ghcr.io/quorate/load:$(VERSION)

# What the demo shows needs no backups: their image, which has the packages of three clouds, is not built for it.
demo_tars := $(images_dir)/operator.tar $(images_dir)/member.tar $(images_dir)/load.tar

.PHONY: load-image load-image-load docker-load-image demo-programs demo-own-programs demo-images-load

# The tool has most of what the others share, so it comes first. Quorate's programs take the processor that a linker leaves idle.
demo-programs: images-tool
	@$(MAKE) --no-print-directory -j2 local-binaries demo-own-programs

demo-own-programs:
	@GOMAXPROCS=1 nice -n 19 $(MAKE) --no-print-directory $(demo_tars:$(images_dir)/%.tar=$(images_dir)/bin/%)

demo-images-load: $(demo_tars)
	@$(QUORATE_CLUSTER) load $(demo_tars)

load-image: $(images_dir)/load.tar

load-image-load: load-image
	@$(QUORATE_CLUSTER) load $(images_dir)/load.tar

$(images_dir)/bin/load: FORCE
	$(call images_build,./test/load)

$(images_dir)/load.ref: reference = $(LOAD_IMAGE)
$(images_dir)/load.ref: FORCE
	@mkdir -p $(@D)
	@echo "$(reference)" > $(images_new)
	@$(images_replace)

docker-load-image: $(images_dir)/bin/load ## Build the demo's client image with Docker
	@printf 'FROM scratch\nCOPY load /load\nUSER 65532:65532\nENTRYPOINT ["/load"]\n' \
		| docker build --quiet --tag $(LOAD_IMAGE) --file - $(images_dir)/bin

# The terminal in README.md, drawn from a real run: hack/picture.

.PHONY: picture

picture: ## Make README.md's picture anew, from a run on the local Kubernetes that make demo has left
	@mkdir -p bin && go build -o bin/picture ./hack/picture
	@bin/picture --state "$(CLUSTER_STATE)"
