package status

import (
	"os"
	"reflect"
	"testing"
	"time"

	lua "github.com/yuin/gopher-lua"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// toolHealth is the health of an object in Argo CD, and in kstatus, which Flux and Helm use.
type toolHealth struct {
	argo    string
	kstatus kstatus.Status
}

func assessHealth(t *testing.T, object runtime.Object) toolHealth {
	t.Helper()
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		t.Fatal(err)
	}
	result, err := kstatus.Compute(&unstructured.Unstructured{Object: fields})
	if err != nil {
		t.Fatal(err)
	}
	return toolHealth{runArgoCheck(t, reflect.TypeOf(object).Elem().Name(), fields), result.Status}
}

// runArgoCheck runs the shipped script for a kind. It has only Lua's base library, which is less than Argo CD
// provides without useOpenLibs.
func runArgoCheck(t *testing.T, kind string, object map[string]any) string {
	t.Helper()
	return runArgoScript(t, "health.yaml", v1alpha1.GroupName+"_"+kind, object)
}

func runArgoScript(t *testing.T, file, kind string, object map[string]any) string {
	t.Helper()
	text, err := os.ReadFile("../../../config/argocd/" + file)
	if err != nil {
		t.Fatal(err)
	}
	var patch struct{ Data map[string]string }
	if err := yaml.UnmarshalStrict(text, &patch); err != nil {
		t.Fatal(err)
	}
	vm := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer vm.Close()
	vm.Pop(lua.OpenBase(vm))
	vm.SetGlobal("obj", toLua(vm, object))
	if err := vm.DoString(patch.Data["resource.customizations.health."+kind]); err != nil {
		t.Fatal(err)
	}
	result, ok := vm.Get(-1).(*lua.LTable)
	if !ok || result.RawGetString("message").Type() != lua.LTString {
		t.Fatalf("the script for %s returns no table with a message", kind)
	}
	return result.RawGetString("status").String()
}

func toLua(vm *lua.LState, value any) lua.LValue {
	table := vm.NewTable()
	switch v := value.(type) {
	case string:
		return lua.LString(v)
	case int64:
		return lua.LNumber(v)
	case bool:
		return lua.LBool(v)
	case []any:
		for _, item := range v {
			table.Append(toLua(vm, item))
		}
	case map[string]any:
		for key, item := range v {
			table.RawSetString(key, toLua(vm, item))
		}
	default:
		return lua.LNil
	}
	return table
}

// TestArgoCheckBeforeTheOperator verifies that a new object is Progressing, with and without the default status of its CRD.
func TestArgoCheckBeforeTheOperator(t *testing.T) {
	for _, kind := range []string{
		v1alpha1.KindEtcdCluster, v1alpha1.KindEtcdBackup, v1alpha1.KindEtcdBackupSchedule, v1alpha1.KindEtcdRestore, v1alpha1.KindEtcdUser,
		v1alpha1.KindEtcdBackupStore,
	} {
		for _, status := range []any{nil, map[string]any{"observedGeneration": int64(-1)}} {
			if got := runArgoCheck(t, kind, map[string]any{"metadata": map[string]any{"generation": int64(1)}, "status": status}); got != "Progressing" {
				t.Errorf("%s with the status %v is %s", kind, status, got)
			}
		}
	}
}

// TestArgoCheckOfStore verifies the health of a store an hour after each result. An unused store must not block a sync wave.
func TestArgoCheckOfStore(t *testing.T) {
	for ready, want := range map[metav1.Condition]string{
		{Status: metav1.ConditionUnknown, Reason: "NotUsed"}:      "Healthy",
		{Status: metav1.ConditionUnknown, Reason: "Checking"}:     "Progressing",
		{Status: metav1.ConditionTrue, Reason: "Writable"}:        "Healthy",
		{Status: metav1.ConditionFalse, Reason: "BadCredentials"}: "Degraded",
	} {
		s := &v1alpha1.EtcdBackupStore{}
		s.Generation, s.Status.ObservedGeneration, ready.Type = 1, 1, v1alpha1.ConditionReady
		s.Status.Conditions = StoreConditions(s, ready, metav1.Now())
		s.Status.Conditions = StoreConditions(s, ready, metav1.NewTime(time.Now().Add(time.Hour)))
		if got := assessHealth(t, s); got.argo != want || (got.kstatus == kstatus.CurrentStatus) != (want == "Healthy") {
			t.Errorf("%s is %v, want %s", ready.Reason, got, want)
		}
	}
}

// TestArgoPVCHealth verifies that a PVC without a volume is healthy only while nothing has asked for one.
func TestArgoPVCHealth(t *testing.T) {
	for _, c := range []struct{ phase, annotations, spec, want string }{
		{"Pending", "", "storageClassName: a", "Healthy"},
		{"Pending", "", "", "Progressing"},
		{"Pending", "", "storageClassName: a, volumeName: b", "Progressing"},
		{"Pending", "volume.kubernetes.io/selected-node: b", "storageClassName: a", "Progressing"},
		{"Pending", "volume.kubernetes.io/storage-provisioner: b", "storageClassName: a", "Progressing"},
		{"Bound", "", "volumeName: b", "Healthy"},
		{"Lost", "", "volumeName: b", "Degraded"},
	} {
		var pvc map[string]any
		text := "{metadata: {annotations: {" + c.annotations + "}}, spec: {" + c.spec + "}, status: {phase: " + c.phase + "}}"
		if err := yaml.Unmarshal([]byte(text), &pvc); err != nil {
			t.Fatal(err)
		}
		if got := runArgoScript(t, "pvc-health.yaml", "PersistentVolumeClaim", pvc); got != c.want {
			t.Errorf("%s is %s, want %s", text, got, c.want)
		}
	}
}
