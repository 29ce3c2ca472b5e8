package main

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/test/tier"
)

const (
	endToEndDir  = "test/e2e"
	simulatorDir = "internal/operator/plan/sim"
	// slowSeconds is the duration from which a unit test moves from `make test` to CI.
	slowSeconds = 5
)

var (
	envtest  = []string{"envtest"}
	explore  = []string{"explore"}
	apiDirs  = []string{"controllers", "test/api", "cmd/backup"}
	fleetDir = []string{"test/fleet"}

	clusterToolDirs = []string{"hack/cluster/cmd", "hack/cluster/internal"}
)

// selections has every go test command of the stages. hack/make/stages.mk arranges the stages in tiers.
var selections = slices.Concat(unitSelections, apiSelections, endToEndSelections, programSelections)

var unitSelections = []selection{
	{name: "short", stage: "test-short", includes: not(isSlow)},
	{name: "slow", stage: "test-slow", includes: isSlow},
	{name: "unit", stage: "test-unit", includes: func(t test) bool { return !isBelow(t.dir, simulatorDir) }},
	{name: "faults", stage: "test-unit", tags: []string{"faults"}, dirs: []string{"internal/lib/fault"}},
	{name: "scripts", stage: "test-unit", tags: []string{"gotestsum"}, dirs: []string{"hack/make"}},
	{name: "checker", stage: "test-unit", module: "test/linearizability"},
	{name: "cluster-short", stage: "test-slow", module: "hack/cluster", dirs: clusterToolDirs},
	{name: "cluster-unit", stage: "test-unit", module: "hack/cluster", dirs: clusterToolDirs},
	{name: "simulator", stage: "test-simulator", tags: explore, dirs: []string{simulatorDir}},
	{name: "simulator-short", stage: "test-simulator-short", tags: explore, dirs: []string{simulatorDir}, includes: not(isNamed("Mutants"))},
	{name: "race", stage: "test-race", tags: envtest, dirs: []string{"internal/member", "cmd/member", "controllers"}, includes: not(has(tier.FullSpeed))},
	{name: "race-all", stage: "soak-race", tags: envtest, dirs: []string{"internal", "controllers"}, includes: not(has(tier.FullSpeed))},
}

var apiSelections = []selection{
	{name: "api-core", stage: "test-api-core", tags: envtest, dirs: []string{"controllers"}, includes: has(tier.MainPath)},
	{name: "api-short", stage: "test-api-short", tags: envtest, dirs: apiDirs, includes: not(has(tier.MainPath))},
	{name: "api", stage: "test-api", tags: envtest, dirs: apiDirs},
	{name: "api-oldest", stage: "test-api-oldest", tags: envtest, dirs: apiDirs},
	{name: "crds-oldest", stage: "test-crds-oldest", tags: envtest, dirs: apiDirs, includes: has(tier.OldestKubernetes)},
	{name: "fleet", stage: "test-fleet", tags: envtest, dirs: fleetDir},
	{name: "fleet-short", stage: "test-fleet-short", tags: envtest, dirs: fleetDir, includes: has(tier.MainPath)},
}

var endToEndSelections = []selection{
	endToEnd("test-embedded", isEmbedded, has(tier.MainPath)),
	endToEnd("e2e-operations", isEmbedded, isForEveryChange, not(has(tier.MainPath))),
	endToEnd("e2e-promises", has(tier.Kubelets), isForEveryChange),

	endToEnd("e2e-embedded-serial", isEmbedded, not(isParallel), not(has(tier.Soak))),
	endToEnd("e2e-embedded", isEmbedded, isParallel, not(has(tier.Soak))),
	endToEnd("test-applications", has(tier.Loopback), has(tier.Root)),
	endToEnd("e2e-serial", has(tier.Kubelets), not(isParallel), not(has(tier.Soak))),
	endToEnd("e2e-parallel", has(tier.Kubelets), isParallel, not(has(tier.Soak))),

	endToEnd("soak-e2e", not(has(tier.Loopback))),
}

// programSelections need other programs than an API server.
var programSelections = []selection{
	{name: "manifests", stage: "test-manifests", tags: []string{"helm", "prometheus"}, dirs: []string{"test/chart", "test/monitoring"}},
	{name: "stores", stage: "test-stores", tags: []string{"stores"}, dirs: []string{"internal/backup/store", "cmd/backup", "test/storeserver"}},
	{name: "store-retries", stage: "test-store-retries", tags: []string{"stores"}, dirs: []string{"internal/backup/store"}, includes: has(tier.MainPath)},
	{name: "kubernetes-storage", stage: "test-kubernetes-storage", tags: []string{"kubernetes"}, dirs: []string{"test/kubernetes"}},
	{name: "power-cuts", stage: "test-power-cuts", tags: []string{"powercuts"}, includes: needsTag},
	{name: "page", stage: "test-page", tags: []string{"page"}, dirs: []string{"test/page"}},
	{name: "docs", stage: "test-docs", tags: []string{"e2e"}, dirs: []string{"test/docs/run"}},
	{name: "release", stage: "test-release", module: "hack/tools"},
	{name: "patches", stage: "check-etcd-patches", tags: []string{"goproxy"}, includes: needsTag},

	{name: "etcd3.5", stage: "test-lines", tags: []string{"etcd35"}, includes: isOfMember},
	{name: "etcd3.6", stage: "test-lines", tags: []string{"etcd36"}, includes: isOfMember},
	{name: "lines", stage: "test-lines", tags: []string{"lines"}, includes: needsTag},
	{name: "lines-page", stage: "test-lines", tags: []string{"lines", "page"}, dirs: []string{"test/page"}, includes: isNamed("WALView")},

	{name: "embedded-nodes", stage: "test-embedded-nodes", module: "hack/cluster", dirs: []string{"hack/cluster/test"}, includes: isNamed("Embedded")},
	{name: "local-nodes", stage: "cluster-test", module: "hack/cluster", dirs: []string{"hack/cluster/test"}, includes: not(isNamed("Embedded"))},
	{name: "kind", stage: "test-kind", tags: []string{"docker"}, dirs: []string{"test/docker"}, includes: not(isNamed("Minikube"))},
	{name: "minikube", stage: "test-minikube", tags: []string{"docker"}, dirs: []string{"test/docker"}, includes: isNamed("Minikube")},
}

// endToEnd returns the selection of a stage with the end-to-end tests that meet all conditions.
func endToEnd(stage string, conditions ...func(test) bool) selection {
	return selection{name: stage, stage: stage, tags: []string{"e2e"}, dirs: []string{endToEndDir}, includes: func(t test) bool {
		return t.isEndToEnd() && !slices.ContainsFunc(conditions, func(holds func(test) bool) bool { return !holds(t) })
	}}
}

func (t test) isEndToEnd() bool { return t.dir == endToEndDir }

func isSlow(t test) bool { return t.seconds >= slowSeconds && !t.has(tier.MainPath) }

func isParallel(t test) bool { return t.isParallel }

// isEmbedded reports whether an end-to-end test runs on the embedded Kubernetes, as any user.
func isEmbedded(t test) bool { return !t.has(tier.Kubelets) && !t.has(tier.Root) }

func isForEveryChange(t test) bool {
	return t.has(tier.MainPath) || t.has(tier.Promise) || slices.ContainsFunc(tier.Operations, t.has)
}

// needsTag reports whether a test exists only with a build tag.
func needsTag(t test) bool { return !t.isBuiltWith(nil) }

// isOfMember reports whether a test is in a package that is built with each minor version of etcd. The agent's client is not:
// it belongs to the operator.
func isOfMember(t test) bool {
	isClient := isBelow(t.dir, "internal/member/memberclient")
	return (isBelow(t.dir, "internal/member") || t.dir == "cmd/member") && !isClient
}

func has(trait tier.Trait) func(test) bool { return func(t test) bool { return t.has(trait) } }

// isNamed is for suites whose tests differ by their subject, and not by a need.
func isNamed(part string) func(test) bool {
	return func(t test) bool { return strings.Contains(t.name, part) }
}

func not(holds func(test) bool) func(test) bool { return func(t test) bool { return !holds(t) } }
