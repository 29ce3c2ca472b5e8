package kubevalue

import "testing"

// FuzzRead: whatever a tenant puts into etcd is read without harm, and what can be edited comes back.
func FuzzRead(f *testing.F) {
	for _, stored := range kubernetesOwn(f, "HEAD") {
		f.Add(stored)
	}
	f.Add([]byte(`{"apiVersion":"a/v1","kind":"B","metadata":{"name":"c"},"spec":{"n":1e3,"m":[1.0,null]}}`))
	f.Add([]byte("\xd9\xd9\xf7\xa2japiVersionbv1dkindaA"))
	f.Fuzz(func(t *testing.T, stored []byte) {
		Read(stored, Masked)
		v := Read(stored, Revealed)
		if v.ReadOnly != "" {
			return
		}
		again, err := Edit(stored, v.YAML)
		if err != nil {
			t.Fatalf("it can be edited, and is refused as it is: %v\n%s", err, v.YAML)
		}
		if back := Read(again, Revealed); back != v {
			t.Fatalf("it comes back as\n%+v\nand was\n%+v", back, v)
		}
	})
}
