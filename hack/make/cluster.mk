# The Kubernetes of the demo and the tests, run by hack/cluster. It is either embedded (pods are processes; no root) or local (real kubelets).

# This is not `?=`, so that an environment variable cannot point the demo at a cluster that the demo did not create.
CLUSTER = embedded
NODES ?= 3
FAMILY ?= ipv4
CLUSTER_DOMAIN ?= cluster.local
CONTROL_PLANE ?=

CLUSTER_STATE ?= .cluster
EMBEDDED_STATE ?= .embedded
QUORATE_CLUSTER := $(CLUSTER_STATE)/bin/quorate-cluster --state $(CLUSTER_STATE)

selected_state = $(if $(filter local,$(CLUSTER)),$(CLUSTER_STATE),$(if $(filter embedded,$(CLUSTER)),$(EMBEDDED_STATE)))
selected_kubeconfig = $(if $(selected_state),$(selected_state)/kubeconfig,$(patsubst %,dist/%-kubeconfig,$(filter kind minikube,$(CLUSTER))))
up_flags = --nodes $(NODES) --family $(FAMILY) --cluster-domain $(CLUSTER_DOMAIN) $(if $(CONTROL_PLANE),--control-plane)

# The image of test/load, an etcd client that the demo and the benchmark run in pods.
LOAD_IMAGE ?= ghcr.io/quorate/load:$(VERSION)

.PHONY: demo
demo: ## Start Kubernetes, install Quorate, and repair and roll a cluster under load: CLUSTER=embedded|local|kind|minikube|current
	@mkdir -p bin && GOWORK=off go build -o bin/demo ./hack/demo
	@LOAD_IMAGE="$(LOAD_IMAGE)" OPERATOR_IMAGE="$(OPERATOR_IMAGE)" MEMBER_IMAGE="$(MEMBER_IMAGE)" BACKUP_IMAGE="$(BACKUP_IMAGE)" \
		EXPLORER_IMAGE="$(EXPLORER_IMAGE)" bin/demo --cluster "$(CLUSTER)" --state "$(selected_state)"

.PHONY: cluster-up
cluster-up: ## Start or repair a Kubernetes without installing Quorate: CLUSTER=embedded|local NODES=3
	@: $(if $(filter embedded local,$(CLUSTER)),,$(error cluster-up starts only CLUSTER=embedded or CLUSTER=local. For others, run make demo))
	@$(MAKE) $(CLUSTER)-up $(if $(filter embedded,$(CLUSTER)),embedded-images)
	@echo 'Use it with: eval "$$(make env CLUSTER=$(CLUSTER))"'

# A cluster is stopped by the tool that started it, so this needs neither a build nor the network.
.PHONY: cluster-down
cluster-down: ## Stop the embedded and the local Kubernetes, or only that of CLUSTER, and delete their data
ifeq ($(CLUSTER),kind)
	kind delete cluster --name quorate --kubeconfig $(selected_kubeconfig)
else ifeq ($(CLUSTER),minikube)
	KUBECONFIG=$(selected_kubeconfig) minikube delete --profile quorate
else
	@: $(if $(selected_state),,$(error make did not start CLUSTER=$(CLUSTER). To remove Quorate from it, see docs/uninstall.md))
	@status=0; for state in $(if $(filter file,$(origin CLUSTER)),$(EMBEDDED_STATE) $(wildcard dist/cluster-*) $(CLUSTER_STATE),$(selected_state)); do \
		test ! -d $$state/daemons || $$state/bin/quorate-cluster --state $$state down || status=1; \
	done; exit $$status
endif

.PHONY: cluster-status
cluster-status: ## Show which parts of the Kubernetes are running: CLUSTER=embedded|local
	@: $(if $(selected_state),,$(error cluster-status knows only CLUSTER=embedded and CLUSTER=local. For others, run kubectl get nodes))
	@: $(if $(wildcard $(selected_state)/cluster.json),,$(error There is no $(CLUSTER) Kubernetes. Start one with make demo CLUSTER=$(CLUSTER)))
	@$(selected_state)/bin/quorate-cluster --state $(selected_state) status

.PHONY: picture
picture: ## Record the terminal image of README.md on the Kubernetes that make demo has started
	@mkdir -p bin && go build -o bin/picture ./hack/picture
	@bin/picture --state "$(selected_state)"

# The embedded Kubernetes.

embedded_bin := .embedded/bin
embedded_images := $(embedded_bin)/images
embedded_packages := ./cmd/operator ./cmd/member ./cmd/backup ./test/load
embedded_flags = -overlay hack/cluster/_overlay/overlay.json -ldflags "$(images_ldflags)"

.PHONY: linux-check
linux-check:
	@: $(if $(filter Linux,$(shell uname -s)),,$(error This target needs Linux. With Docker, run make demo CLUSTER=kind or make test-kind))

# With -j, etcd compiles while Kubernetes is downloaded.
.PHONY: kubernetes-programs kubernetes-installer kubernetes-download kubernetes-etcd
kubernetes-programs: kubernetes-download kubernetes-etcd

kubernetes-installer: linux-check
	@hack/cluster/build.sh $(embedded_bin) installer

kubernetes-download: kubernetes-installer
	@flock $(embedded_bin) $(embedded_bin)/install-kubernetes default $(embedded_bin)

kubernetes-etcd: kubernetes-installer
	@hack/cluster/build.sh $(embedded_bin) etcd

.PHONY: kubernetes-oldest
kubernetes-oldest: linux-check
	@hack/cluster/build.sh bin/$@ installer etcd
	@bin/$@/install-kubernetes oldest bin/$@

.PHONY: embedded-binaries
embedded-binaries: kubernetes-programs
	@hack/cluster/build.sh $(embedded_bin) tool

# Downloads the modules of later builds while an earlier one compiles. Errors are ignored, because those builds report them.
# GOMAXPROCS is also the number of concurrent downloads.
.PHONY: download-modules
download-modules:
	@export GOMAXPROCS=16; { GOWORK=off go -C hack/cluster list -deps ./cmd/etcd ./cmd/quorate-cluster && go list -deps ./cmd/...; } &>/dev/null || true

.PHONY: embedded-up
embedded-up: embedded-binaries
	@test -e $(EMBEDDED_STATE)/bin || { mkdir -p $(EMBEDDED_STATE) && ln -sfn "$(call absolute,$(embedded_bin))" $(EMBEDDED_STATE)/bin; }
	@$(embedded_bin)/quorate-cluster --state $(EMBEDDED_STATE) up --embedded $(up_flags)

# An image of the embedded Kubernetes is a binary whose file name is the image's name and tag.
.PHONY: embedded-images
embedded-images: images-etcd-version
	@go build $(embedded_flags) -o $(embedded_images)/ $(embedded_packages)
	@for image in $(notdir $(OPERATOR_IMAGE) $(MEMBER_IMAGE) $(BACKUP_IMAGE) $(LOAD_IMAGE)); do ln -sf $${image%%:*} $(embedded_images)/$$image; done

.PHONY: embedded-member
embedded-member: ## Build the member with another etcd release for the embedded Kubernetes: ETCD_VERSION=3.6
	@hack/etcd/build.sh $(ETCD_VERSION) $(embedded_images)/member-$(ETCD_VERSION) $(embedded_flags)
	@ln -sf member-$(ETCD_VERSION) $(embedded_images)/$(notdir $(MEMBER_IMAGE))

.PHONY: embedded-store
embedded-store: dist/versitygw
	@mkdir -p $(embedded_images) && ln -sf "$(CURDIR)/$<" $(embedded_images)/e2e-versitygw:e2e

embedded_test_state := dist/cluster-test
embedded_test_down := $(embedded_bin)/quorate-cluster --state $(embedded_test_state) down
embedded_test_kubectl := $(embedded_bin)/kubectl --kubeconfig $(embedded_test_state)/kubeconfig

# The tests use a separate Kubernetes, so that they do not disturb the user's demo.
.PHONY: test-demo
test-demo: embedded-binaries ## Run the demo on a temporary embedded Kubernetes
	@$(embedded_test_down); trap '$(embedded_test_down)' EXIT; $(MAKE) demo CLUSTER=embedded EMBEDDED_STATE=$(embedded_test_state)

# embedded-needs-TRAIT prepares what a trait of test/tier stands for. Most traits need nothing.
embedded-needs-%: ; @:
embedded-needs-S3Server: embedded-store
embedded-needs-Browser: chromium
embedded-needs-Helm: bin/helm
embedded-needs-ArgoCD: bin/helm bin/.argocd/crds
embedded-needs-K9s: bin/k9s
embedded-needs-Applications: bin/.traefik/bin/traefik dist/weed dist/etcd3/package-lock.json patroni

embedded-needs-FaultyOperator:
	@go build $(embedded_flags) -tags $(base_tags),faults -o $(embedded_images)/$(notdir $(OPERATOR_IMAGE))-faults ./cmd/operator

embedded-needs-OlderPatch:
	@for release in $(older_patches); do $(MAKE) embedded-member ETCD_VERSION=$$release; done

embedded-needs-OlderLines:
	@for line in $(lines); do $(MAKE) embedded-member ETCD_VERSION=$$line; done

# These stages differ only in their tests. With -short, a test asserts no latency.
embedded_stages := test-embedded e2e-operations e2e-embedded-serial e2e-embedded test-applications
.PHONY: $(embedded_stages)
test-embedded: ## Run the main end-to-end tests on an embedded Kubernetes; any others: RUN=TestHibernate
e2e-operations: ## Run the end-to-end tests of the other operations, and of the main promises, on an embedded Kubernetes
test-applications: ## Run Traefik, SeaweedFS, Patroni and other clients while the operator changes the cluster, on an embedded Kubernetes; needs root
test-embedded e2e-operations: e2e_flags := -short

$(embedded_stages): $(gotestsum) embedded-binaries embedded-images bin/kubectl-quorate
	@needs=$$($(tiers) needs $(if $(RUN),-run '$(RUN)',$@)); $(MAKE) $$(printf 'embedded-needs-%s ' $${needs:-nothing})
	@go build $(embedded_flags) -o $(embedded_images)/e2e-client:e2e ./test/e2e/client
	@ln -sf ../etcd $(embedded_images)/e2e-etcd:e2e
	@GOWORK=off go -C test/linearizability build -o /dev/null .
	@$(embedded_test_down); trap '$(embedded_test_down)' EXIT; \
		$(MAKE) embedded-up EMBEDDED_STATE=$(embedded_test_state); \
		$(embedded_test_kubectl) apply -k config/default >/dev/null; \
		$(embedded_test_kubectl) -n quorate-system rollout status deployment/quorate-operator --timeout 120s; \
		E2E_KUBECONFIG="$(CURDIR)/$(embedded_test_state)/kubeconfig" $(e2e_gotest) $(e2e_flags) $(or $(e2e_named),$(call tests,$@))

.PHONY: test-embedded-nodes
test-embedded-nodes: $(gotestsum) embedded-binaries embedded-images ## Test the embedded Kubernetes itself: authentication, restarts, clean-up
	@cd hack/cluster && GOWORK=off QUORATE_CLUSTER_BIN="$(CURDIR)/$(embedded_bin)" $(GOTEST) -count=1 $(call tests,embedded-nodes)

# The local Kubernetes.

.PHONY: local-machine
local-machine: linux-check
	@GOWORK=off go -C hack/cluster run ./cmd/machine "$(call absolute,$(CLUSTER_STATE))"

.PHONY: local-binaries
local-binaries:
	@hack/cluster/build.sh $(CLUSTER_STATE)/bin

.PHONY: local-up
local-up: local-machine local-binaries
	@$(QUORATE_CLUSTER) up $(up_flags)

.PHONY: cluster-test
cluster-test: local-binaries ## Test the local Kubernetes itself, on temporary clusters
	@cd hack/cluster && GOWORK=off QUORATE_CLUSTER_BIN="$(call absolute,$(CLUSTER_STATE))/bin" go test -count=1 -timeout 20m $(call tests,local-nodes)

.PHONY: load-image
load-image: $(images_dir)/load.tar

.PHONY: load-image-load
load-image-load: load-image
	@$(QUORATE_CLUSTER) load $(images_dir)/load.tar

$(images_dir)/bin/load: FORCE
	$(call images_build,./test/load)

$(images_dir)/load.ref: FORCE
	@mkdir -p $(@D)
	@echo "$(LOAD_IMAGE)" > $(images_new)
	@$(images_replace)

.PHONY: docker-load-image
docker-load-image: docker-check $(images_dir)/bin/load ## Build the demo's client image with Docker
	@printf 'FROM scratch\nCOPY load /load\nUSER 65532:65532\nENTRYPOINT ["/load"]\n' \
		| docker buildx build --load --quiet --tag $(LOAD_IMAGE) --file - $(images_dir)/bin
