package records

import (
	"bytes"
	"testing"
)

// encodeBatch returns the batch of the revisions 5 and 6, with one record for each revision and subrevision.
func encodeBatch(revisions ...[2]byte) []byte {
	b := Batch{After: 4, Last: 6}
	for _, r := range revisions {
		key := RevisionKey(int64(r[0]))
		key[len(key)-1] = r[1]
		b.Records.Add(key, []byte("\x0a\x01k"))
	}
	return b.AppendTo(nil)
}

func TestConsumeBatch(t *testing.T) {
	complete := encodeBatch([][2]byte{{5, 0}, {5, 1}, {6, 0}}...)
	if b, rest, err := ConsumeBatch(append(complete, "next"...)); err != nil || string(rest) != "next" || !bytes.Equal(b.AppendTo(nil), complete) {
		t.Errorf("got %+v before %q: %v", b, rest, err)
	}
	for length := range complete {
		if _, _, err := ConsumeBatch(complete[:length]); err == nil {
			t.Errorf("the first %d bytes are accepted", length)
		}
	}
	for _, revisions := range [][][2]byte{
		{}, {{5, 0}}, {{6, 0}}, {{6, 0}, {5, 0}}, {{5, 1}, {6, 0}}, {{5, 0}, {5, 2}, {6, 0}}, {{5, 0}, {5, 0}, {6, 0}}, {{4, 1}, {5, 0}, {6, 0}},
	} {
		if _, _, err := ConsumeBatch(encodeBatch(revisions...)); err == nil {
			t.Errorf("the records %v are accepted", revisions)
		}
	}
}
