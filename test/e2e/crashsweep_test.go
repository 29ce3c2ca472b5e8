//go:build e2e

package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/test/tier"
)

// These constants control which runs the sweep selects.
const (
	// sweepEnvVar holds "all", the number of runs to sample, or a regular expression for the names of runs.
	sweepEnvVar        = "QUORATE_SWEEP"
	seedEnvVar         = "QUORATE_SWEEP_SEED"
	defaultSampledRuns = 6
	// sampledScenarios is the number of scenarios that runs are sampled from. Each scenario costs one baseline run.
	sampledScenarios = 3
)

// faultCase is a scenario with a fault injected into one write.
type faultCase struct {
	scenario scenario
	write    string
	mode     string
}

func (fc faultCase) String() string { return fc.scenario.name + "/" + fc.mode + " " + fc.write }

// faultModes maps each fault mode to its suffix in the write log. With "fail" the write is not sent, with "lose" its
// response is lost, and with "die" the operator crashes right after it. See internal/lib/fault.
var faultModes = map[string]string{"fail": "not sent", "lose": ", lost", "die": ", died"}

// TestCrashSweep verifies that any write of the operator to Kubernetes, etcd or an agent can fail, lose its response,
// or be followed by a crash. The cluster must reach the same state as in a baseline run without faults, with the same
// numbers of creations, deletions and membership changes.
func TestCrashSweep(t *testing.T) {
	tier.Declare(t, 890*tier.Seconds, tier.Kubelets, tier.FaultyOperator, tier.OlderLines)
	t.Parallel()
	sweep := &sweep{baselines: map[string]outcome{}, seed: sweepSeed(t), selection: cmp.Or(os.Getenv(sweepEnvVar), strconv.Itoa(defaultSampledRuns))}
	sweep.random = rand.New(rand.NewPCG(sweep.seed, 0))
	sweep.selectScenarios()
	t.Run("baseline", func(t *testing.T) {
		for _, s := range sweep.scenarios {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				sweep.recordBaseline(s, s.run(t, "", nil))
			})
		}
	})
	if t.Failed() {
		t.FailNow()
	}
	cases := sweep.selectCases(t)
	t.Run("faults", func(t *testing.T) {
		for _, fc := range cases {
			t.Run(fc.String(), func(t *testing.T) {
				t.Parallel()
				t.Cleanup(func() { sweep.recordRun(t.Failed()) })
				sweep.runCase(t, fc)
			})
		}
	})
	sweep.report(t)
}

// sweep holds the configuration and the results of TestCrashSweep.
type sweep struct {
	sync.Mutex
	selection    string // see sweepEnvVar
	seed         uint64
	random       *rand.Rand
	scenarios    []scenario
	baselines    map[string]outcome
	totalWrites  int
	runs         int
	failures     int
	missedFaults []string
}

// recordBaseline stores the outcome of a scenario without faults.
func (s *sweep) recordBaseline(sc scenario, o outcome) {
	s.Lock()
	defer s.Unlock()
	s.baselines[sc.name] = o
}

// runCase runs one fault case and compares its outcome with the baseline.
func (s *sweep) runCase(t *testing.T, fc faultCase) {
	want := s.baselines[fc.scenario.name]
	got := fc.scenario.run(t, fc.write+":"+fc.mode, &want)
	if !got.writes.hasFault(fc) {
		s.recordMiss(fc)
		t.Logf("there was no such write this time")
	}
}

func (s *sweep) recordMiss(fc faultCase) {
	s.Lock()
	defer s.Unlock()
	s.missedFaults = append(s.missedFaults, fc.String())
}

func (s *sweep) recordRun(failed bool) {
	s.Lock()
	defer s.Unlock()
	s.runs++
	if failed {
		s.failures++
	}
}

// sweepSeed returns the seed from the environment, or derives one from the clock.
func sweepSeed(t *testing.T) uint64 {
	t.Helper()
	value := os.Getenv(seedEnvVar)
	if value == "" {
		return uint64(time.Now().UnixNano()) % 1_000_000
	}
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		t.Fatalf("%s: %v", seedEnvVar, err)
	}
	return n
}

// selectScenarios selects a random sample of scenarios if the selection is a number, the named scenarios if it is a
// pattern that names any, and otherwise all.
func (s *sweep) selectScenarios() {
	s.scenarios = slices.Clone(scenarios)
	if _, err := strconv.Atoi(s.selection); err == nil {
		s.random.Shuffle(len(s.scenarios), func(i, j int) { s.scenarios[i], s.scenarios[j] = s.scenarios[j], s.scenarios[i] })
		s.scenarios = s.scenarios[:sampledScenarios]
		return
	}
	matches := slices.DeleteFunc(slices.Clone(scenarios), func(sc scenario) bool { return !strings.Contains(s.selection, sc.name+"/") })
	if len(matches) > 0 {
		s.scenarios = matches
	}
}

// selectCases returns the selected fault cases, in a random order that the seed determines.
func (s *sweep) selectCases(t *testing.T) []faultCase {
	t.Helper()
	var cases []faultCase
	for _, sc := range s.scenarios {
		for _, write := range s.baselines[sc.name].writes.committedNames() {
			s.totalWrites++
			for _, mode := range slices.Sorted(maps.Keys(faultModes)) {
				cases = append(cases, faultCase{sc, write, mode})
			}
		}
	}
	s.random.Shuffle(len(cases), func(i, j int) { cases[i], cases[j] = cases[j], cases[i] })
	if s.selection == "all" {
		return cases
	}
	if n, err := strconv.Atoi(s.selection); err == nil {
		return sampleCases(cases, n)
	}
	pattern, err := regexp.Compile(s.selection)
	if err != nil {
		t.Fatalf("%s=%s: %v", sweepEnvVar, s.selection, err)
	}
	var matches []faultCase
	for _, fc := range cases {
		if pattern.MatchString(fc.String()) {
			matches = append(matches, fc)
		}
	}
	return matches
}

// sampleCases returns up to n cases from the start of the list. Status-only writes are about half of all writes, so
// they are limited to a quarter of the sample.
func sampleCases(cases []faultCase, n int) []faultCase {
	var actionCases, statusCases []faultCase
	for _, fc := range cases {
		if strings.Contains(fc.write, "quorate-status") {
			statusCases = append(statusCases, fc)
		} else {
			actionCases = append(actionCases, fc)
		}
	}
	statusCount := min(n/4, len(statusCases))
	return slices.Concat(actionCases[:min(n-statusCount, len(actionCases))], statusCases[:statusCount])
}

// report logs the results and writes them to .images/crashsweep.json for make.
func (s *sweep) report(t *testing.T) {
	t.Helper()
	for _, m := range s.missedFaults {
		t.Logf("fault not triggered: %s", m)
	}
	text := fmt.Sprintf("crashsweep.writes=%d crashsweep.runs=%d crashsweep.missed=%d crashsweep.failures=%d crashsweep.seed=%d",
		s.totalWrites, s.runs, len(s.missedFaults), s.failures, s.seed)
	t.Log(text)
	if len(s.missedFaults) >= s.runs {
		t.Errorf("none of %d runs triggered its fault", s.runs)
	}
	results, err := json.Marshal(map[string]any{
		"crashsweep.writes": s.totalWrites, "crashsweep.runs": s.runs, "crashsweep.missed": len(s.missedFaults),
		"crashsweep.failures": s.failures, "crashsweep.seed": s.seed,
	})
	if err == nil {
		err = os.WriteFile(testEnv.repoPath(filepath.Join(".images", "crashsweep.json")), results, 0o644)
	}
	if err != nil {
		t.Errorf("write the results: %v", err)
	}
}
