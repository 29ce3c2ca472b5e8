package observe

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plan"
)

// TestOriginUnchecked: who restores what anybody may have put into the store is told so for good, be it
// into a new cluster or in place.
func TestOriginUnchecked(t *testing.T) {
	store := &v1alpha1.BackupStore{URL: "volume://backups"}
	for _, c := range []struct {
		name      string
		from      v1alpha1.RestoreSource
		unchecked bool
	}{
		{"an EtcdBackup, which knows the SHA-256", v1alpha1.RestoreSource{BackupName: "nightly"}, false},
		{"the newest in a store", v1alpha1.RestoreSource{Store: store}, true},
		{"an encrypted one: anybody can encrypt", v1alpha1.RestoreSource{Store: store, Encryption: &v1alpha1.BackupEncryption{SecretName: "keys"}}, true},
		{"a file", v1alpha1.RestoreSource{Store: store, File: "db"}, true},
		{"a signed one", v1alpha1.RestoreSource{Store: store, PublicKey: "key"}, false},
	} {
		began := cluster(recordFormed, func(cl *v1alpha1.EtcdCluster) {
			cl.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &c.from}
		})
		if got := desired(began, now).OriginUnchecked; got != c.unchecked {
			t.Errorf("a cluster that began with %s: unchecked is %t", c.name, got)
		}
		began.Status.Epoch = 2
		if desired(began, now).OriginUnchecked {
			t.Errorf("a cluster that began with %s says so of the data that came in its place", c.name)
		}

		r := &v1alpha1.EtcdRestore{}
		r.Namespace, r.Name, r.UID = "prod", "back", "u1"
		r.Spec.Source, r.Spec.Backup = v1alpha1.RestoreFromBackup, &c.from
		request, _, err := observer(nil).Request(t.Context(), cluster(recordFormed), r)
		if err != nil {
			t.Fatal(err)
		}
		seen := plan.Observation{Request: request, Record: plan.Record{Restore: &plan.Restoration{UID: "u1", Completed: true}}}
		said := plan.StandingOf(plan.Desired{}, seen, plan.Decision{})
		if !said.Complete || strings.Contains(said.Message, "was not checked") != c.unchecked {
			t.Errorf("restored from %s: %+v", c.name, said)
		}
	}
}

// TestBackupGoneDuringRestore: a stopped cluster makes no backup, so the restore that stopped it must not wait for one.
func TestBackupGoneDuringRestore(t *testing.T) {
	r := &v1alpha1.EtcdRestore{}
	r.Namespace, r.Name, r.UID = "prod", "back", "u1"
	r.Spec.Source, r.Spec.Backup = v1alpha1.RestoreFromBackup, &v1alpha1.RestoreSource{BackupName: "nightly"}
	again := &v1alpha1.EtcdBackup{}
	again.Namespace, again.Name = "prod", "nightly"
	account := &corev1.ServiceAccount{}
	account.Namespace, account.Name = "prod", "default"
	account.Annotations = map[string]string{"etcd.quorate.dev/backups": "true"}
	again.Spec.Store.URL = "s3://b"
	stopped := cluster(func(c *v1alpha1.EtcdCluster) { c.Status.Restore = &v1alpha1.RestoreRecord{UID: "u1"} })
	for name, c := range map[string]struct {
		observer *Observer
		cluster  *v1alpha1.EtcdCluster
		passing  bool
		says     string
	}{
		"applied again before the restore begins": {observer(nil, again, account), cluster(recordFormed), true, "once it is"},
		"applied again after it has begun":        {observer(nil, again, account), stopped, false, "was deleted after the restore had begun"},
		"deleted after it has begun":              {observer(nil), stopped, false, "was deleted after the restore had begun"},
	} {
		request, _, err := c.observer.Request(t.Context(), c.cluster, r)
		if err != nil {
			t.Fatal(err)
		}
		if m := request.Origin.Missing; m == nil || m.Passing != c.passing || !strings.Contains(m.Message, c.says) {
			t.Errorf("%s: %+v", name, m)
		}
	}
}
