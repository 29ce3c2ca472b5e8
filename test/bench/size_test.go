package main

import (
	"encoding/xml"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestCheckRoom(t *testing.T) {
	for _, c := range []struct {
		size, free float64
		want       string
	}{
		{6, 32, "<nil>"},
		{6, 30, "needs 31.2 GiB of disk, and 30.0 GiB are free. Free some space, or end BENCH_SIZES at 5.7"},
		{5.7, 30, "<nil>"},
		{0.5, 3, "Free some space"},
		{8, 500, "quota of 8 GiB. Lower BENCH_SIZES"},
	} {
		if got := fmt.Sprint(checkRoom(c.size, 8, c.free)); !strings.HasSuffix(got, c.want) {
			t.Errorf("%g GiB with %g free: got %s, want %s", c.size, c.free, got, c.want)
		}
	}
}

// The bench has no client, so any request to Kubernetes would panic.
func TestSizeIsRefusedBeforeAnythingStarts(t *testing.T) {
	t.Chdir("../..")
	for want, o := range map[string]sizeOptions{
		"6 GiB needs":             {sizes: "6,0.5"},
		`BENCH_SIZES has "2Gi"`:   {sizes: "2Gi"},
		`BENCH_SIZES has "NaN"`:   {sizes: "NaN"},
		`BENCH_SIZES has ""`:      {},
		`OPERATIONS has "defrag"`: {sizes: "1", operations: "backup,defrag"},
	} {
		o.resultsDir = t.TempDir()
		b := &bench{options: options{kubeconfig: "/proc/kubeconfig", size: o}} // /proc has no free space
		if err := b.measureSizes(t.Context()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestRestoreIncludesItsBackup(t *testing.T) {
	got, err := sizeOptions{operations: "restore,rollout"}.selectOperations()
	if err != nil || !slices.EqualFunc(got, []string{"rollout", "backup", "restore"}, func(o sizeOperation, name string) bool { return o.name == name }) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestOutageIsReportedApartFromGaps(t *testing.T) {
	var h history
	for i, millis := range []int64{500, 3000, 9000, 9100, 9600, 9700, 10100} {
		h.Operations = append(h.Operations, attempt{Kind: "put", Write: i + 1, Call: (millis - 10) * 1e6, Return: millis * 1e6})
	}
	h.Operations[1].Error = "no leader"
	for beginsWithOutage, want := range map[bool]string{true: "8 0.5 0", false: "0 8.5 1"} {
		var r sizeResult
		r.recordWrites(h, secondsWindow(1, 10), beginsWithOutage)
		if got := fmt.Sprint(r.WritableSeconds, r.GapSeconds, r.FailedWrites); got != want {
			t.Errorf("outage %v: got %s, want %s", beginsWithOutage, got, want)
		}
	}
}

func TestEachExitCountsOnce(t *testing.T) {
	m := sizeMonitor{exits: map[string]int{}}
	killed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137}}
	completed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
	var got []int
	for _, status := range []corev1.ContainerStatus{{State: completed}, {State: killed}, {}, {RestartCount: 1}, {RestartCount: 3}} {
		m.countExits([]corev1.Pod{{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}}}})
		got = append(got, m.current.Restarts)
	}
	if want := []int{0, 1, 1, 1, 3}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

var inventedResults = sizeResults{
	{Operation: "copy", GiB: 2, Seconds: 10},
	{Operation: "survivor", GiB: 0.05, Seconds: 777},
	{Operation: "survivor", GiB: 2, Error: "an earlier run"},
	{Operation: "survivor", GiB: 2, Seconds: 40, WritableSeconds: 20},
	{Operation: "survivor", GiB: 6, Seconds: 200, WritableSeconds: 60},
	{Operation: "restore", GiB: 6, Seconds: 777, Error: "a key is missing"},
}

func Example_sizeRatios() {
	inventedResults.printRatios([]float64{2, 6})
	// Output:
	// size.survivor.2gib.copy.ratio 4 ratio
	// size.survivor.2to6.growth 5 ratio  goal <=4 miss by 1
	// size.survivor.2to6.writable.growth 3 ratio  goal <=4 pass
	// # size.restore.6gib FAILED
}

func TestChartFromSavedResults(t *testing.T) {
	o := sizeOptions{sizes: "2,6", resultsDir: t.TempDir()}
	if o.summarize() == nil {
		t.Error("a chart was drawn without results")
	}
	for _, r := range inventedResults {
		if err := o.saveResult(r); err != nil {
			t.Fatal(err)
		}
	}
	summaryErr := o.summarize()
	svg, err := os.ReadFile(filepath.Join(o.resultsDir, "size.svg"))
	if err := errors.Join(summaryErr, err, xml.Unmarshal(svg, new(struct{}))); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{">40 s, writes after 20 s<": 1, ">failed<": 1, "777": 0, `width="350.0"`: 1, `width="105.0"`: 1} {
		if got := strings.Count(string(svg), text); got != want {
			t.Errorf("the chart has %s %d times, want %d", text, got, want)
		}
	}
}
