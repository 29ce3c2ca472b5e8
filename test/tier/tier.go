// Package tier lets a test declare how long it takes, what it needs, and why it must run early. hack/tiers reads these
// declarations from the source, and derives from them which stage runs the test:
//
//	func TestNodeStopped(t *testing.T) {
//		tier.Declare(t, 70*tier.Seconds, tier.Kubelets)
//
// Every end-to-end test has a declaration. Other tests need one only if they are slow, or have a Trait. What all tests of a
// file need, such as an API server or a browser, is the file's build tag.
package tier

import (
	"os"
	"testing"
)

// Duration is about how long a test takes on two cores, beside the others of its stage. It is no timeout.
type Duration int

const (
	// Seconds is the unit of Duration.
	Seconds Duration = 1
	// Unmeasured stands for the mean duration of the end-to-end tests.
	Unmeasured = 70 * Seconds
)

// Trait is a need of a test, or a reason to run it in a certain tier. Its value is the name of its constant.
type Trait string

// These traits move a test to another tier.
const (
	// MainPath is the common case of a feature. Its test runs in the first tier that has what it needs.
	MainPath Trait = "MainPath"
	// Promise is an end-to-end test of docs/promises.md that runs for every change. It must assert no latency.
	Promise Trait = "Promise"
	// Soak is a test that runs only in the soak.
	Soak Trait = "Soak"
)

// These traits are the operations. Each has an end-to-end test that runs for every change.
const (
	Create              Trait = "Create"
	Scale               Trait = "Scale"
	Replace             Trait = "Replace"
	Roll                Trait = "Roll"
	UpgradeEtcd         Trait = "UpgradeEtcd"
	UpgradeOperator     Trait = "UpgradeOperator"
	BackUp              Trait = "BackUp"
	RestoreInPlace      Trait = "RestoreInPlace"
	RestoreToTime       Trait = "RestoreToTime"
	RecoverFromSurvivor Trait = "RecoverFromSurvivor"
	RecoverFromBucket   Trait = "RecoverFromBucket"
	StartOnCopies       Trait = "StartOnCopies"
	Move                Trait = "Move"
	ManageUsers         Trait = "ManageUsers"
)

// Operations lists the traits above.
var Operations = []Trait{
	Create, Scale, Replace, Roll, UpgradeEtcd, UpgradeOperator, BackUp, RestoreInPlace, RestoreToTime, RecoverFromSurvivor, RecoverFromBucket,
	StartOnCopies, Move, ManageUsers,
}

// These traits say where a test can run.
const (
	// Kubelets is the local Kubernetes, with containers, resource limits, volumes of a real size, and nodes that can fail.
	// An end-to-end test without it runs on the embedded Kubernetes.
	Kubelets Trait = "Kubelets"
	// Loopback is the embedded Kubernetes, whose pods and Services the test's own process can reach.
	Loopback Trait = "Loopback"
	// Root is the user root.
	Root Trait = "Root"
	// FullSpeed excludes the race detector, which multiplies the time that etcd takes to apply a request.
	FullSpeed Trait = "FullSpeed"
	// OldestKubernetes is an API test that also runs on the oldest supported release for every change.
	OldestKubernetes Trait = "OldestKubernetes"
)

// These traits are programs and images. The stage of an end-to-end test prepares those that it declares.
const (
	// S3Server is the image of an S3 server.
	S3Server Trait = "S3Server"
	// FaultyOperator is the image of the operator that crashes at a defined point.
	FaultyOperator Trait = "FaultyOperator"
	// OlderPatch is the member's image with the previous patch of etcd, and OlderLines are those with its older minor versions.
	OlderPatch Trait = "OlderPatch"
	OlderLines Trait = "OlderLines"
	// Applications are Traefik, SeaweedFS, Patroni, and client libraries of other languages.
	Applications Trait = "Applications"
	Browser      Trait = "Browser"
	Helm         Trait = "Helm"
	ArgoCD       Trait = "ArgoCD"
	K9s          Trait = "K9s"
)

// strictEnv is set by the stages that must run all their tests.
const strictEnv = "QUORATE_TEST_STRICT"

// missing has the cure for each trait that this run cannot provide. It changes only before the tests start.
var missing = map[Trait]string{}

// MarkMissing makes every test fail that declares the trait. Call it from TestMain.
func MarkMissing(trait Trait, cure string) { missing[trait] = cure }

// Declare must be the first statement of a top-level test, with constant arguments. It fails the test if a need is missing.
func Declare(t *testing.T, _ Duration, traits ...Trait) {
	t.Helper()
	for _, trait := range traits {
		if cure, isMissing := missing[trait]; isMissing {
			t.Fatalf("this test needs tier.%s. %s", trait, cure)
		}
		if trait == Root && os.Geteuid() != 0 {
			t.Fatal("this test needs root")
		}
	}
}

// Lacks ends a test on a machine without a feature, such as one of the kernel. That fails CI and `make test-all`. Elsewhere the test
// is skipped, because `make test` and plain `go test` must pass with nothing but Go.
func Lacks(t testing.TB, format string, args ...any) {
	t.Helper()
	if os.Getenv(strictEnv) != "" {
		t.Fatalf(format, args...)
	}
	t.Skipf(format, args...)
}
