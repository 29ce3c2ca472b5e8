package catalog

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestListPredictsEmptyStart verifies that the command announces an empty start only if the manifest would lead to one.
func TestListPredictsEmptyStart(t *testing.T) {
	const manifests = `{kind: EtcdCluster, metadata: {name: demo}, spec: {storeName: main, bootstrap: {ifNoBackup: %s, restore: {}}}}`
	for _, test := range []struct{ policy, lookAlike, want string }{
		{"StartEmpty", "", "would find no backup, and start empty."},
		{"StartEmpty", "lost", "would wait for a choice, because the store has backups with this name whose cluster does not exist: " +
			"lost/demo (last backup 2026-11-28T03:00:02Z). To continue with the data of lost/demo, set spec.bootstrap.restore.clusterNamespace to lost."},
		{"StartEmpty", "running", "and start empty. The backups with this name in other namespaces have other keys, or their cluster exists."},
		{"StartEmpty", "closed", "may wait for a choice."},
		{"StartEmptyWithoutAsking", "lost", "would find no backup, and start empty."},
		{"Fail", "running", "would find no backup, and ask whether to start empty."},
		{"Fail", "lost", "would wait for a choice, because the store has backups with this name whose cluster does not exist: lost/demo"},
	} {
		result := backupformat.Result{}
		if test.lookAlike != "" {
			result.Fetch.LookAlikes.Accepted = []backupformat.LookAlike{{Namespace: test.lookAlike, Cluster: "demo", LastBackup: entries[0].CreatedAt}}
		}
		sess, catalogs := newSession(t, result, plugintest.NewStore("main"))
		catalogs.Entries["main"], sess.In = nil, strings.NewReader("# A manifest.\n"+fmt.Sprintf(manifests, test.policy))

		running := plugintest.NewCluster("")
		running.Namespace = "running"
		plugintest.Must(t, sess.Create(t.Context(), running))
		sess.Client = interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
			Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
				if key.Namespace == "closed" {
					return apierrors.NewForbidden(schema.GroupResource{}, key.Name, errors.New("denied"))
				}
				return c.Get(ctx, key, o, options...)
			},
		})

		plugintest.Must(t, run(t.Context(), sess, options{files: []string{"-"}, timeout: time.Minute}))
		plugintest.RequireOutput(t, sess, "A recovery of demo ", test.want)
	}
}
