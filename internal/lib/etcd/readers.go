package etcd

import (
	"slices"
	"strings"
)

// OldestReadable is the oldest release line whose data a supported release can read.
var OldestReadable = Version{Major: 3, Minor: 4}

// ReaderLines returns the supported release lines that can read data written by v, oldest first. etcd reads the data of
// its own line and of the one before.
func (v Version) ReaderLines() []string {
	next := Version{Major: v.Major, Minor: v.Minor + 1}
	return slices.DeleteFunc(SupportedLines(), func(line string) bool { return line != v.Line() && line != next.Line() })
}

// DescribeReaders returns a sentence, without its period, that names the release lines that read data written by v.
func (v Version) DescribeReaders() string {
	if lines := v.ReaderLines(); len(lines) > 0 {
		return "It needs etcd " + strings.Join(lines, " or ")
	}
	return "No etcd in this release of Quorate reads it"
}

// RestoreAdvice returns a sentence that says how to restore data written by v.
func (v Version) RestoreAdvice() string {
	switch lines := v.ReaderLines(); {
	case len(lines) > 0:
		return "Set spec.version to a release of " + strings.Join(lines, " or ") + "."
	case v.Compare(OldestReadable) < 0:
		return "Upgrade that etcd to " + OldestReadable.Line() + ", and take another snapshot."
	default:
		return "Upgrade Quorate to a release that supports etcd " + v.Line() + ", and set spec.version to that."
	}
}
