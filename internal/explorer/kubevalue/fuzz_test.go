package kubevalue

import "testing"

// FuzzRead verifies that Read is safe on arbitrary input, and that every editable value survives a round trip.
func FuzzRead(f *testing.F) {
	for _, stored := range loadAPIFixtures(f, "HEAD") {
		f.Add(stored)
	}
	f.Add([]byte(`{"apiVersion":"a/v1","kind":"B","metadata":{"name":"c"},"spec":{"n":1e3,"m":[1.0,null]}}`))
	f.Add([]byte("\xd9\xd9\xf7\xa2japiVersionbv1dkindaA"))
	f.Fuzz(func(t *testing.T, stored []byte) {
		if masked, summary := Read(stored, Masked), Summarize(stored); masked.HasSecrets && summary.Text != "" {
			t.Fatalf("a value with Secret data has the summary %+v", summary)
		}
		v := Read(stored, Revealed)
		if v.ReadOnly != "" {
			return
		}
		reencoded, err := Edit(stored, v.YAML)
		if err != nil {
			t.Fatalf("Edit rejects the unchanged YAML of an editable value: %v\n%s", err, v.YAML)
		}
		if got := Read(reencoded, Revealed); got != v {
			t.Fatalf("the round trip returns\n%+v\nwant\n%+v", got, v)
		}
	})
}
