//go:build envtest

package controllers

import (
	"net/http"
	"os"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/operator/fair"
)

// TestPriorities follows a cluster that loses two of five members with their Nodes, and stays so.
func TestPriorities(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 5, nil)
	now := f.getPod(3).CreationTimestamp.Time // The pods that stop are too young for a diagnosis, however slow the machine is.
	f.Observer.Now = func() time.Time { return now }
	wantAtStartup := func(want int) {
		t.Helper()
		options := f.newOperatorReplica().prioritizedOptions()
		queue := options.NewQueue("", options.RateLimiter).(*fair.Queue)
		defer queue.ShutDown()
		queue.AddWithOpts(priorityqueue.AddOpts{Priority: new(fair.PriorityRoutine)}, requestFor(f.cluster))
		if _, got, _ := queue.GetWithPriority(); got != want {
			t.Errorf("a restarted operator gives priority %d, want %d", got, want)
		}
	}
	wantRequeue := func(priority int, delay time.Duration) {
		t.Helper()
		f.settle(t, f.cluster)
		result, err := f.Reconcile(t.Context(), requestFor(f.cluster))
		if err != nil {
			t.Fatal(err)
		}
		if *result.Priority != priority || result.RequeueAfter != delay {
			t.Errorf("requeued with priority %d after %s, want %d after %s", *result.Priority, result.RequeueAfter, priority, delay)
		}
	}
	stop := func(n int) {
		pod := f.getPod(n)
		pod.Status = corev1.PodStatus{Phase: corev1.PodPending, StartTime: new(metav1.Now()), QOSClass: pod.Status.QOSClass}
		updateStatus(t, pod)
		remove(t, f.getNode(n))
	}
	wantAtStartup(fair.PriorityRoutine)
	wantRequeue(fair.PriorityRoutine, steadyPollInterval)
	stop(4)
	wantAtStartup(fair.PriorityChange)
	stop(3)
	wantAtStartup(fair.PriorityFirst)
	wantRequeue(fair.PriorityUrgent, progressPollInterval)
	wantAtStartup(fair.PriorityUrgent)
	now = now.Add(4 * time.Minute)
	f.settle(t, f.cluster) // The pods are deleted, because their Nodes do not exist. That is the last progress.
	now = now.Add(4 * time.Minute)
	wantRequeue(fair.PriorityChange, 4*time.Second)

	f.queue = newQueue("", nil, nil)
	defer f.queue.ShutDown()
	for i := range maxWorkers / 2 {
		f.queue.Add(newRequest("busy", i))
		f.queue.Get()
	}
	wantRequeue(fair.PriorityChange, steadyPollInterval)
}

// TestLeaseFlowSchema verifies that the API server queues the operator's Lease apart from its other requests.
func TestLeaseFlowSchema(t *testing.T) {
	t.Parallel()
	schema := &flowcontrolv1.FlowSchema{}
	if text, err := os.ReadFile("../config/flowcontrol/flow_schema.yaml"); err != nil || yaml.UnmarshalStrict(text, schema) != nil {
		t.Fatal("the FlowSchema cannot be read:", err)
	}
	create(t, schema)
	defer remove(t, schema)
	config := rest.CopyConfig(testEnv.Config)
	config.Impersonate.UserName = "system:serviceaccount:quorate-system:quorate-operator"
	transport, err := rest.TransportFor(config)
	if err != nil {
		t.Fatal(err)
	}
	levelOf := func(path string) string {
		response, err := (&http.Client{Transport: transport}).Get(config.Host + path)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		return response.Header.Get(flowcontrolv1.ResponseHeaderMatchedPriorityLevelConfigurationUID)
	}
	for start := time.Now(); levelOf("apis/coordination.k8s.io/v1/namespaces/quorate-system/leases/quorate-operator") == levelOf("api/v1/pods"); {
		if time.Sleep(50 * time.Millisecond); time.Since(start) > 20*time.Second {
			t.Fatal("the Lease has the priority level of other requests")
		}
	}
}
