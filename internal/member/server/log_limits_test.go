package server

import (
	"math"
	"testing"
)

func TestLogLimits(t *testing.T) {
	configured := logLimits{10000, 5000}
	for _, c := range []struct {
		entryBytes, memoryLimit int64
		want                    logLimits
	}{
		{1 << 10, 256 << 20, configured},
		{1 << 20, 256 << 20, logLimits{32, 32}},
		{1 << 20, math.MaxInt64, logLimits{32, 256}},
		{64 << 20, 256 << 20, logLimits{1, 1}},
	} {
		if got := configured.lowerFor(c.entryBytes, c.memoryLimit); got != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
