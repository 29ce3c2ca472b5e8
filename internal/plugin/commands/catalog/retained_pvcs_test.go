package catalog

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestListMentionsRetainedPVCs verifies that the command does not promise a restore that PVCs would prevent.
func TestListMentionsRetainedPVCs(t *testing.T) {
	const manifest = "# A manifest.\n{kind: EtcdCluster, metadata: {name: gone}, spec: {storeName: main, bootstrap: {restore: %s}}}"
	for selector, want := range map[string]string{
		"{}":            "would continue with that",
		"{revision: 7}": "would continue with that",
		"{revision: 5}": "would ask whether to keep that",
	} {
		sess, _ := newSession(t, backupformat.Result{}, plugintest.NewStore("main"))
		sess.In = strings.NewReader(fmt.Sprintf(manifest, selector))
		plugintest.Must(t, sess.Create(t.Context(), &corev1.PersistentVolumeClaim{
			Namespace: sess.Namespace, Name: "data-gone-0", Labels: map[string]string{v1alpha1.LabelCluster: "gone"},
			Annotations: map[string]string{v1alpha1.AnnotationFormed: "c1", v1alpha1.AnnotationBootstrapState: "{revision: 7}"},
		}))

		plugintest.Must(t, run(t.Context(), sess, options{files: []string{"-"}, timeout: time.Minute}))
		plugintest.RequireOutput(t, sess, "PVC data-gone-0 still has data of gone", want)
	}
}
