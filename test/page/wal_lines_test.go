//go:build page && lines

package page

func init() { walLines = append(walLines, "3.6", "3.5") }
