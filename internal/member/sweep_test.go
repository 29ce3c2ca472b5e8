package member

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// Killing an operation before each of its file changes takes hundreds of runs. make test runs a random sample of them;
// make soak sets sweepEnv to run all.
const (
	sweepEnv     = "QUORATE_MEMBER_SWEEP" // "all", or a number that selects the first change
	sweepWorkers = 4                      // parallel workers; -short runs only the share of one
)

// sweepByNumber calls killAt for every stride-th file change, until killAt reports that the operation was already complete.
func sweepByNumber(t *testing.T, stride int, killAt func(t *testing.T, n int) (interrupted bool)) {
	t.Helper()
	workers := sweepWorkers
	if testing.Short() {
		workers, stride = 1, stride*sweepWorkers
	}
	first := 1 + rand.IntN(stride)
	switch value := os.Getenv(sweepEnv); value {
	case "":
	case "all":
		first, stride = 1, 1
	default:
		number, err := strconv.ParseUint(value, 10, 31)
		must(t, err)
		first = 1 + (int(number)+stride-1)%stride
	}
	t.Logf("every %dth change, beginning with %d: %s=%d does the same again", stride, first, sweepEnv, first)
	t.Run("killed", func(t *testing.T) {
		for worker := range workers {
			t.Run("", func(t *testing.T) {
				t.Parallel()
				for n, interrupted := first+worker*stride, true; interrupted; n += workers * stride {
					interrupted = false
					t.Run(fmt.Sprintf("before change %d", n), func(t *testing.T) { interrupted = killAt(t, n) })
				}
			})
		}
	})
}

// sweepByName calls killAt for named file changes that sweepByNumber may miss.
func sweepByName(t *testing.T, steps []string, killAt func(t *testing.T, i int, step string)) {
	t.Helper()
	for i, step := range steps {
		if testing.Short() && i%sweepWorkers != 0 {
			continue
		}
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			killAt(t, i, step)
		})
	}
}
