package member

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// What is killed before each of its changes in turn is run hundreds of times. make test
// takes some of them, others each day; make soak, by sweepVariable, all of them.
const (
	sweepVariable = "QUORATE_MEMBER_SWEEP" // "all", or a number that decides where a sweep begins
	sweepRuns     = 4                      // at once; -short does the share of one
)

// sweep calls killed for one change of every so many, until one says that it came too late.
func sweep(t *testing.T, every int, killed func(t *testing.T, n int) (inTime bool)) {
	t.Helper()
	runs := sweepRuns
	if testing.Short() {
		runs, every = 1, every*sweepRuns
	}
	first := 1 + rand.IntN(every)
	switch asked := os.Getenv(sweepVariable); asked {
	case "":
	case "all":
		first, every = 1, 1
	default:
		number, err := strconv.ParseUint(asked, 10, 31)
		must(t, err)
		first = 1 + (int(number)+every-1)%every
	}
	t.Logf("every %dth change, beginning with %d: %s=%d does the same again", every, first, sweepVariable, first)
	t.Run("killed", func(t *testing.T) {
		for run := range runs {
			t.Run("", func(t *testing.T) {
				t.Parallel()
				for n, more := first+run*every, true; more; n += runs * every {
					more = false
					t.Run(fmt.Sprintf("before change %d", n), func(t *testing.T) { more = killed(t, n) })
				}
			})
		}
	})
}

// byName calls killed for changes that a sweep by number may miss.
func byName(t *testing.T, steps []string, killed func(t *testing.T, i int, step string)) {
	t.Helper()
	for i, step := range steps {
		if testing.Short() && i%sweepRuns != 0 {
			continue
		}
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			killed(t, i, step)
		})
	}
}
