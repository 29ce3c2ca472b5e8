package state

import "fmt"

// FormatMiB formats a size for a message, rounded to the nearest MiB.
func FormatMiB(bytes int64) string { return fmt.Sprintf("%d MiB", (bytes+1<<19)>>20) }

// FormatQuantity formats a size as a Kubernetes quantity if it is a whole number of Gi, Mi, G or M, and as "N bytes"
// otherwise.
func FormatQuantity(bytes int64) string {
	for _, unit := range []struct {
		name string
		size int64
	}{{"Gi", 1 << 30}, {"Mi", 1 << 20}, {"G", 1e9}, {"M", 1e6}} {
		if bytes%unit.size == 0 {
			return fmt.Sprintf("%d%s", bytes/unit.size, unit.name)
		}
	}
	return fmt.Sprintf("%d bytes", bytes)
}
