package state

import "fmt"

// FormatMiB writes a size for people.
func FormatMiB(n int64) string { return fmt.Sprintf("%d MiB", (n+1<<19)>>20) }

// FormatQuantity writes a size as a spec would, where it is a whole number of Gi, Mi, G or M.
func FormatQuantity(n int64) string {
	for _, unit := range []struct {
		name string
		size int64
	}{{"Gi", 1 << 30}, {"Mi", 1 << 20}, {"G", 1e9}, {"M", 1e6}} {
		if n%unit.size == 0 {
			return fmt.Sprintf("%d%s", n/unit.size, unit.name)
		}
	}
	return fmt.Sprintf("%d bytes", n)
}
