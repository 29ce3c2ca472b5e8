package undo

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// describeValues returns the lines that follow each listed key that the plan writes: its value now, and after the revert.
func describeValues(ctx context.Context, etcd *keyspace.Client, plan *explorer.RevertPlan, listAll bool) (map[string]string, error) {
	var listed []string
	for _, effect := range []explorer.RevertEffect{explorer.RevertCreate, explorer.RevertUpdate, explorer.RevertDelete} {
		keys := plan.Keys[effect]
		if !listAll {
			keys = keys[:min(len(keys), maxListedKeys)]
		}
		listed = append(listed, keys...)
	}
	writes, lines := map[string]keyspace.Write{}, map[string]string{}
	for _, w := range plan.Writes {
		writes[w.Key] = w
	}
	return lines, etcd.GetEach(ctx, listed, func(current keyspace.KeyValue) error {
		w := writes[current.Key]
		now, after := decodeValue(current.Value), decodeValue(w.Value)
		common := countCommonBytes(now.text, after.text)
		if current.Modified != 0 {
			lines[w.Key] = fmt.Sprintf("    now:   %s\n", now.formatExcerpt(common))
		}
		if !w.Delete {
			lines[w.Key] += fmt.Sprintf("    after: %s\n", after.formatExcerpt(common))
		}
		return nil
	})
}

// shownValue is the readable form of a value. text is empty if the value has Secret data.
type shownValue struct {
	text       string
	bytes      int
	hasSecrets bool
}

func decodeValue(stored string) shownValue {
	if kubevalue.HasSecrets([]byte(stored)) {
		return shownValue{bytes: len(stored), hasSecrets: true}
	}
	return shownValue{text: cmp.Or(kubevalue.Read([]byte(stored), kubevalue.Masked).YAML, stored), bytes: len(stored)}
}

// formatExcerpt returns one quoted line. Of a long value, it shows the part around the offset.
func (v shownValue) formatExcerpt(offset int) string {
	const maxBytes, leadingBytes = 80, 20
	switch {
	case v.hasSecrets:
		return fmt.Sprintf("Secret data is not shown (%d bytes)", v.bytes)
	case len(v.text) <= maxBytes:
		return strconv.Quote(v.text)
	}
	start, before, after := max(0, offset-leadingBytes), "", ""
	for start > 0 && start > offset-leadingBytes-utf8.UTFMax && !utf8.RuneStart(v.text[start]) {
		start--
	}
	if start > 0 {
		before = "..."
	}
	end := min(len(v.text), start+maxBytes)
	if end < len(v.text) {
		after = "..."
	}
	return fmt.Sprintf("%s%q%s (%d bytes)", before, v.text[start:end], after, v.bytes)
}
