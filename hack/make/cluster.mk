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

embedded_tests := Create|PodsAskNoMetadataServer|PodDeleted|Scale|ConfigChange|ReplaceLostVolume|RestoreFromVolume
embedded_test_state := dist/cluster-test
embedded_test_down := $(embedded_bin)/quorate-cluster --state $(embedded_test_state) down
embedded_test_kubectl := $(embedded_bin)/kubectl --kubeconfig $(embedded_test_state)/kubeconfig

# The tests use a separate Kubernetes, so that they do not disturb the user's demo.
.PHONY: test-demo
test-demo: embedded-binaries ## Run the demo on a temporary embedded Kubernetes
	@$(embedded_test_down); trap '$(embedded_test_down)' EXIT; $(MAKE) demo CLUSTER=embedded EMBEDDED_STATE=$(embedded_test_state)

# The default tests use neither the plugin nor the S3 server, so those are built only with RUN.
.PHONY: test-embedded
test-embedded: $(gotestsum) embedded-binaries embedded-images $(if $(RUN),bin/kubectl-quorate embedded-store) ## Run end-to-end tests on an embedded Kubernetes; to select tests: RUN=TestHibernate
	@go build $(embedded_flags) -o $(embedded_images)/e2e-client:e2e ./test/e2e/client
	@ln -sf ../etcd $(embedded_images)/e2e-etcd:e2e
	@GOWORK=off go -C test/linearizability build -o /dev/null .
	@$(embedded_test_down); trap '$(embedded_test_down)' EXIT; \
		$(MAKE) embedded-up EMBEDDED_STATE=$(embedded_test_state); \
		$(embedded_test_kubectl) apply -k config/default >/dev/null; \
		$(embedded_test_kubectl) -n quorate-system rollout status deployment/quorate-operator --timeout 120s; \
		E2E_KUBECONFIG="$(CURDIR)/$(embedded_test_state)/kubeconfig" GOTESTSUM_FORMAT=testname \
		$(GOTEST) -tags $(base_tags),e2e ./test/e2e -short -count=1 -timeout 20m -parallel $(E2E_PARALLEL) -run '$(or $(RUN),^Test($(embedded_tests))$$)'

test-embedded: $(if $(findstring Chart,$(RUN))$(findstring Emergency,$(RUN))$(findstring Moved,$(RUN)),bin/helm) $(if $(findstring ArgoCD,$(RUN)),bin/helm bin/.argocd/crds) $(if $(findstring K9s,$(RUN)),bin/k9s)
test-embedded: $(if $(findstring Applications,$(RUN)),bin/.traefik/bin/traefik dist/weed dist/etcd3/package-lock.json patroni)
test-embedded: $(if $(findstring ClientLibraries,$(RUN)),dist/etcd3/package-lock.json patroni)

.PHONY: test-applications
test-applications: ## Run Traefik, SeaweedFS, Patroni and other clients while the operator changes the cluster, on an embedded Kubernetes; needs root
	@$(MAKE) test-embedded RUN='TestApplications|TestClientLibraries'

.PHONY: test-move
test-move: ## Move a cluster between two embedded Kubernetes that share a store, and lose each side
	@$(MAKE) test-embedded RUN=TestMoveBetweenKubernetes

.PHONY: test-second-site
test-second-site: ## Follow docs/second-site.md on two embedded Kubernetes: a switchover, the way back, a failover, and the old site's return
	@$(MAKE) test-embedded RUN=TestSecondSite

.PHONY: test-robustness
test-robustness: ## Run etcd's robustness suite while the operator changes the cluster, on an embedded Kubernetes
	@$(MAKE) test-embedded RUN=TestRobustness

.PHONY: test-embedded-nodes
test-embedded-nodes: $(gotestsum) embedded-binaries embedded-images ## Test the embedded Kubernetes itself: authentication, restarts, clean-up
	@cd hack/cluster && GOWORK=off QUORATE_CLUSTER_BIN="$(CURDIR)/$(embedded_bin)" $(GOTEST) -count=1 -run '^TestEmbedded' ./test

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
	@cd hack/cluster && GOWORK=off QUORATE_CLUSTER_BIN="$(call absolute,$(CLUSTER_STATE))/bin" go test -count=1 -timeout 20m -skip '^TestEmbedded' ./test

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
