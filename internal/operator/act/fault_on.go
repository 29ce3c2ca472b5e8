//go:build faults

package act

import (
	"os"
	"strconv"
	"strings"
	"sync/atomic"
)

var faultPointHits atomic.Int64

// injectFault exits the operator at a point that a test chooses. QUORATE_DIE is "before:Action" or "after:Action",
// optionally followed by ":n" to exit the nth time.
func injectFault(point, action string) {
	parts := strings.SplitN(os.Getenv("QUORATE_DIE"), ":", 3)
	if len(parts) < 2 || parts[0] != point || parts[1] != action {
		return
	}
	nth := int64(1)
	if len(parts) == 3 {
		if n, err := strconv.ParseInt(parts[2], 10, 64); err == nil {
			nth = n
		}
	}
	if faultPointHits.Add(1) == nth {
		os.Exit(137)
	}
}
