package movedto_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/movedto"
)

func TestRead(t *testing.T) {
	const (
		annotation = `{"fence":"71756f72cc0fc44b","server":"https://[::1]:6443","namespace":"b","name":"demo","revision":7,"open":true}`
		short      = "EtcdCluster b/demo"
		full       = short + " at https://[::1]:6443"
	)
	type cluster = v1alpha1.EtcdCluster
	replace := func(old, text string) func(*cluster) {
		return func(c *cluster) {
			c.Annotations[v1alpha1.AnnotationMovedTo] = strings.Replace(annotation, old, text, 1)
		}
	}

	for name, test := range map[string]struct {
		change func(*cluster)
		want   string
	}{
		"hibernated":       {func(c *cluster) { c.Status.Hibernation = &v1alpha1.HibernationStatus{Revision: 7} }, full},
		"woken and fenced": {func(c *cluster) { c.Spec.Hibernated, c.Status.Record.Fence = false, "71756f72cc0fc44b" }, full},
		"accepts writes":   {func(c *cluster) { c.Spec.Hibernated = false }, ""},
		"later writes":     {func(c *cluster) { c.Status.Hibernation = &v1alpha1.HibernationStatus{Revision: 8} }, ""},
		"target given up":  {func(c *cluster) { c.Annotations[v1alpha1.AnnotationTargetStopped] = "71756f72cc0fc44b" }, ""},
		"no annotation":    {func(c *cluster) { c.Annotations = nil }, ""},

		"no JSON":              {replace("{", ""), ""},
		"no fence":             {replace("fence", "other"), ""},
		"command in the name":  {replace("demo", "demo; true"), ""},
		"long name":            {replace("demo", strings.Repeat("d", 64)), ""},
		"flag as namespace":    {replace(`"b"`, `"--all"`), ""},
		"password in the URL":  {replace("//", "//root:secret@"), short},
		"escape code in a URL": {replace("6443", `\u001b[2J`), short},
		"long URL":             {replace("6443", strings.Repeat("6", 300)), short},
	} {
		c := &cluster{Spec: v1alpha1.EtcdClusterSpec{Hibernated: true}}
		c.Annotations = map[string]string{v1alpha1.AnnotationMovedTo: annotation}
		test.change(c)

		got, ok := movedto.Read(c)
		if ok != (test.want != "") || ok && (got.String() != test.want || !got.Open) {
			t.Errorf("%s: got %+v, %t, want %q", name, got, ok, test.want)
		}
	}
}
