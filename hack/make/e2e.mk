# End-to-end tests on the local Kubernetes: test/e2e.

RUN ?=
E2E_PARALLEL ?= 4
E2E_TIMEOUT ?= 3h

e2e_dir := .images
e2e_user := 65532:65532
e2e_kubectl = $(CLUSTER_STATE)/bin/kubectl --kubeconfig $(CLUSTER_STATE)/kubeconfig
e2e_tars := $(e2e_dir)/operator-faults.tar $(e2e_dir)/e2e-client.tar $(e2e_dir)/kube-apiserver.tar $(e2e_dir)/certmanager.tar \
	$(e2e_dir)/versitygw.tar $(e2e_dir)/e2e-etcd.tar
# The releases of etcd that tests go through beside the usual one.
e2e_releases := 3.5.35 3.6.16 3.7.2
e2e_members := $(e2e_releases:%=$(e2e_dir)/member-%.tar)
# Long tests of what others show too, or show in part: `make soak` and RUN=TestX run them.
e2e_long := OlderLines|ScaleToNine|UpgradePatch|Downgrade37to36|QuorumLossSurvivor|VolumeGrows|BackupBadStore|Retention|OperatorKilled|RestoreInterrupted|Release|UpgradeFromEarlierBuild
# These need the Kubernetes for themselves, and mostly wait: `make test` runs them beside the tests that need none.
e2e_waiting := NoDefaultStorageClass|HostileMember|InstallYAML|Cordon|NodeRemoved|UnreachableIsNotDead|QuorumLost|NodeStopped|OperatorNodeLost|NodeOutOfService|RolloutWithOneMemberAway|Spread|WakeDisplaced|UninstallWithBackups
e2e_which = $(if $(RUN),-run "$(RUN)",-skip '^Test($(e2e_long))$$')
# What TestCrashSweep found out: a test that passes prints nothing.
e2e_sweep := $(e2e_dir)/crashsweep.json
e2e_tell_sweep = test ! -f $(e2e_sweep) || { tr -d '{}"' <$(e2e_sweep) | tr ':,' '= '; echo; }

.PHONY: e2e e2e-serial e2e-parallel patroni chromium e2e-images e2e-members e2e-earlier e2e-install e2e-certmanager e2e-linearizability e2e-faults

# The seed of TestCrashSweep is drawn here, so that a second run of it disturbs the same writes.
e2e: bin/gotest bin/helm bin/kubectl-quorate bin/prometheus dist/prometheus-config patroni chromium e2e-install e2e-certmanager e2e-linearizability e2e-faults ## Run the end-to-end tests on the local Kubernetes; one of them: make e2e RUN=TestCreate
	@rm -f $(e2e_sweep)
	@$(QUORATE_CLUSTER) tune throughput
	@$(throughput) E2E_KUBECONFIG=$(CLUSTER_STATE)/kubeconfig QUORATE_SWEEP_SEED="$${QUORATE_SWEEP_SEED:-$$RANDOM}" \
		$(GOTEST) ./test/e2e -count=1 -timeout $(E2E_TIMEOUT) -parallel $(E2E_PARALLEL) $(e2e_which)
	@$(e2e_tell_sweep)

# The two stages of `make test`.
e2e-serial: e2e_which = -run '^Test($(e2e_waiting))$$'
e2e-parallel: e2e_which = -skip '^Test($(e2e_long)|$(e2e_waiting))$$'
e2e-serial e2e-parallel: e2e

patroni: ## Install Debian's PostgreSQL, Patroni and a Python client of etcd, unless they are there
	@GOWORK=off go -C hack/cluster run ./cmd/machine -patroni

chromium: ## Install Debian's Chromium, unless there is one
	@GOWORK=off go -C hack/cluster run ./cmd/machine -browser

# A module of its own: what judges the histories of e2e is itself under test first.
e2e-linearizability: bin/gotest
	@cd test/linearizability && GOWORK=off $(GOTEST) .

# So is what disturbs the operator's writes.
e2e-faults: bin/gotest
	@$(GOTEST) -tags faults ./internal/fault

# The control plane's own etcd is shown to TestExplorerControlPlane.
e2e-images: CONTROL_PLANE := 1
e2e-images: local-up images $(e2e_tars) e2e-members
	@$(QUORATE_CLUSTER) load $(images_tars) $(e2e_tars) $(e2e_members)
	@$(QUORATE_CLUSTER) load --control-plane $(images_dir)/explorer.tar

e2e-members:
	@for release in $(e2e_releases); do $(MAKE) --no-print-directory member-image ETCD_VERSION=$$release || exit 1; done

# For TestUpgradeFromEarlierBuild: COMMIT is unpacked into the folder CHECKOUT, and becomes a release that is older than any other.
e2e-earlier: earlier = v0.0.0-g$(shell git rev-parse --short '$(COMMIT)')
e2e-earlier: tars = $(filter-out %/explorer.tar,$(images_tars))
e2e-earlier:
	@git archive '$(COMMIT)' | tar -x -C '$(CHECKOUT)'
	@cd '$(CHECKOUT)' && was=$$(sed -n 's/^VERSION ?= //p' hack/make/images.mk) && \
		grep -rlF --include='*.yaml' "$$was" . | xargs sed -i "s/$$was/$(earlier)/g"
	@$(MAKE) -C '$(CHECKOUT)' --old-file=images-tool VERSION=$(earlier) CLUSTER_STATE=$(CLUSTER_STATE) $(tars)
	@cd '$(CHECKOUT)' && $(QUORATE_CLUSTER) load $(tars)

# The tag stays the same while the code changes: the annotation makes the pod
# anew when the binary is another one.
e2e-install: e2e-images
	@$(e2e_kubectl) apply --server-side --force-conflicts -k config/default >/dev/null
	@sum=$$(sha256sum <$(e2e_dir)/bin/operator | cut -c1-16); \
		$(e2e_kubectl) -n quorate-system patch deployment quorate-operator --type merge --patch \
		"{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"e2e.quorate.dev/binary\":\"$$sum\"}}}}}" >/dev/null
	@$(e2e_kubectl) -n quorate-system rollout status deployment/quorate-operator --timeout 120s

# cert-manager's own controllers, and its CRDs from the module that they are built from.
e2e-certmanager: e2e-images
	@crds=$$(cd hack/certmanager && export GOWORK=off && go mod download && go list -m -f '{{.Dir}}/deploy/crds' github.com/cert-manager/cert-manager); \
		for crd in $$crds/*.yaml; do $(e2e_kubectl) apply --server-side --force-conflicts -f $$crd >/dev/null; done
	@$(e2e_kubectl) apply --server-side --force-conflicts -f hack/certmanager/deploy.yaml >/dev/null
	@sum=$$(sha256sum <$(e2e_dir)/bin/certmanager | cut -c1-16); \
		$(e2e_kubectl) -n cert-manager patch deployment cert-manager --type merge --patch \
		"{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"e2e.quorate.dev/binary\":\"$$sum\"}}}}}" >/dev/null
	@$(e2e_kubectl) -n cert-manager rollout status deployment/cert-manager --timeout 120s

$(e2e_dir)/bin/certmanager: FORCE
	$(call images_build,.,,hack/certmanager)

$(e2e_dir)/certmanager.tar: $(e2e_dir)/bin/certmanager | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-certmanager:e2e --binary $<:/certmanager --entrypoint /certmanager --user $(e2e_user) --out $@

# The operator as it is, but for the points at which tests let it die, and the writes that they disturb.
$(e2e_dir)/bin/operator-faults: FORCE
	$(call images_build,./cmd/operator,-tags faults)

$(e2e_dir)/bin/e2e-client: FORCE
	$(call images_build,./test/e2e/client)

$(e2e_dir)/operator-faults.tar: $(e2e_dir)/bin/operator-faults | images-tool
	@$(QUORATE_CLUSTER) image --name $(OPERATOR_IMAGE)-faults --binary $<:/operator --entrypoint /operator --user $(e2e_user) --out $@

$(e2e_dir)/e2e-client.tar: $(e2e_dir)/bin/e2e-client | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-client:e2e --binary $<:/client --entrypoint /client --user $(e2e_user) --out $@

# For TestMoveFromBitnami: etcd and etcdctl, as the local control plane has them, where images of etcd have them. One binary is
# either, by the name that it is called.
$(e2e_dir)/e2e-etcd.tar: $(CLUSTER_STATE)/bin/etcd | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-etcd:e2e --binary $<:/usr/local/bin/etcd --binary $<:/usr/local/bin/etcdctl \
		--entrypoint /usr/local/bin/etcd --user $(e2e_user) --out $@

# For TestRealAPIServer: the binary becomes what it is called.
$(e2e_dir)/kube-apiserver.tar: $(CLUSTER_STATE)/bin/kubernetes | images-tool
	@$(QUORATE_CLUSTER) image --name quorate.dev/e2e-kube-apiserver:e2e --binary $<:/kube-apiserver --entrypoint /kube-apiserver --user $(e2e_user) --out $@

$(CLUSTER_STATE)/bin/kubernetes $(CLUSTER_STATE)/bin/etcd: | local-binaries
