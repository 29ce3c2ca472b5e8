package storejob

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

const minimalStore = `
  apiVersion: etcd.quorate.dev/v1alpha1
  kind: EtcdBackupStore
  metadata: {name: %s}
  spec: {url: %q, secretName: store-credentials}
`

// AddStoreFlag registers --store and its shell completion.
func AddStoreFlag(cmd *cobra.Command, sess *session.Session, name *string) {
	cmd.Flags().StringVar(name, "store", "", "name of the EtcdBackupStore; defaults to the cluster's store")
	_ = cmd.RegisterFlagCompletionFunc("store", sess.CompleteWith(func(ctx context.Context, _ []string) (names []string, err error) {
		list := &v1alpha1.EtcdBackupStoreList{}
		err = sess.List(ctx, list, client.InNamespace(sess.Namespace))
		for _, s := range list.Items {
			names = append(names, s.Name)
		}
		return names, err
	}))
}

// Store returns the named store, or an error that shows the alternatives.
func (inv *Inventory) Store(name string) (*v1alpha1.EtcdBackupStore, error) {
	if s := findFirst(inv.Stores, func(s v1alpha1.EtcdBackupStore) bool { return s.Name == name }); s != nil {
		return s, nil
	}
	if strings.Contains(name, "://") {
		return nil, exit.UsageErrorf("--store takes the name of an EtcdBackupStore, not a URL. %s", adviseStore(inv.Stores, "", name))
	}
	return nil, exit.Errorf(exit.Stalled, "there is no EtcdBackupStore %s in the namespace %s. %s", name, inv.Namespace, adviseStore(inv.Stores, name, ""))
}

// adviseStore lists the stores. Without any, it shows a manifest with the name and the URL, which may be empty.
func adviseStore(stores []v1alpha1.EtcdBackupStore, name, url string) string {
	if len(stores) == 0 {
		return fmt.Sprintf("Apply one like this:\n"+minimalStore+"\nTo write to a bucket, add encryption: {secretName: KEYS}, or else unencrypted: true.\n"+
			"See %s for credentials and keys", cmp.Or(name, "backups"), cmp.Or(url, "s3://BUCKET/PREFIX"), output.DocsURL("backup-stores.md"))
	}
	var choices strings.Builder
	for _, s := range stores {
		fmt.Fprintf(&choices, "  --store %s   # %s\n", s.Name, s.Spec.URL)
	}
	return "Choose a store:\n" + choices.String() + "To create one, see " + output.DocsURL("backup.md")
}

// listOwnStores returns the store of a source's cluster, then those of its schedules, then those of its complete backups, newest first.
func (inv *Inventory) listOwnStores(source string) []string {
	names := appendNew(nil, storeref.Name("", inv.Cluster(source)))
	for _, s := range inv.Schedules {
		if s.Spec.SourceName() == source {
			names = appendNew(names, s.Spec.StoreName)
		}
	}
	for _, b := range inv.Backups {
		if s := storeref.Holding(&b, inv.Stores); s != nil && b.Spec.SourceName() == source && IsComplete(&b) {
			names = appendNew(names, s.Name)
		}
	}
	return names
}

// ArchiveStore returns the name of the store in which a source is archived, or "". Of several schedules, the oldest archives.
func (inv *Inventory) ArchiveStore(source string) string {
	schedules := slices.DeleteFunc(slices.Clone(inv.Schedules), func(s v1alpha1.EtcdBackupSchedule) bool {
		return s.EffectiveArchive() == nil || s.Spec.SourceName() != source
	})
	if len(schedules) == 0 {
		return ""
	}
	oldest := slices.MinFunc(schedules, func(a, b v1alpha1.EtcdBackupSchedule) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return storeref.Name(oldest.Spec.StoreName, inv.Cluster(source))
}

// StoreToWrite returns the store for a new backup of a source. The value of --store takes precedence.
func (inv *Inventory) StoreToWrite(source, flag string) (*v1alpha1.EtcdBackupStore, error) {
	writable := slices.DeleteFunc(slices.Clone(inv.Stores), func(s v1alpha1.EtcdBackupStore) bool { return s.Spec.ReadOnly })
	store, err := inv.chooseStore(source, cmp.Or(flag, cmp.Or(inv.listOwnStores(source)...)), writable)
	if err == nil && store.Spec.ReadOnly {
		return nil, exit.Errorf(exit.Stalled, "EtcdBackupStore %s has spec.readOnly, so this needs another store. %s", store.Name, adviseStore(writable, "", ""))
	}
	return store, err
}

// StoresToRead returns the names of the stores that a source uses, the default first. That is the store of a recovery,
// which a copy does not have.
func (inv *Inventory) StoresToRead(source string) []string {
	c := inv.Cluster(source)
	return appendNew(nil, slices.Concat([]string{storeref.OfRecovery(c)}, inv.listOwnStores(source), []string{storeref.OfBootstrap(c)})...)
}

// PrintOtherStores names the stores of a source that a command has not read, so that the user does not take its answer for complete.
func (inv *Inventory) PrintOtherStores(sess *session.Session, source string, read ...string) {
	for _, name := range inv.StoresToRead(source) {
		if !slices.Contains(read, name) {
			sess.PrintLinef(sess.ErrOut, "%s also uses EtcdBackupStore %s, which this command does not read. To list it: kubectl quorate backups %[1]s --store %s",
				source, name)
		}
	}
}

// StoreToRead returns the store in which to look for the backups of a source, which may be empty. The value of --store takes precedence.
func (inv *Inventory) StoreToRead(source, flag string) (*v1alpha1.EtcdBackupStore, error) {
	return inv.chooseStore(source, cmp.Or(flag, cmp.Or(inv.StoresToRead(source)...)), inv.Stores)
}

func (inv *Inventory) chooseStore(source, name string, candidates []v1alpha1.EtcdBackupStore) (*v1alpha1.EtcdBackupStore, error) {
	switch {
	case name != "":
		return inv.Store(name)
	case len(candidates) == 1:
		return &candidates[0], nil
	}
	return nil, exit.UsageErrorf("%s names no EtcdBackupStore. %s", cmp.Or(source, "the command"), adviseStore(candidates, "", ""))
}

// BootstrapReads reports whether the bootstrap of a source's cluster selects a backup or a file in a store.
func (inv *Inventory) BootstrapReads(source string, store *v1alpha1.EtcdBackupStore) bool {
	return storeref.OfBootstrap(inv.Cluster(source)) == store.Name
}

// Directories returns the directories of a store that concern a source, that of its bootstrap first. An empty source stands
// for the whole namespace. Each directory ends with a slash.
func (inv *Inventory) Directories(source string, store *v1alpha1.EtcdBackupStore) (dirs []string) {
	own := path.Join(inv.Namespace, source) + "/"
	for _, c := range inv.Clusters {
		if (source == "" || source == c.Name) && inv.BootstrapReads(c.Name, store) {
			s := backuppod.SelectForBootstrap(&c)
			if dir := path.Join(s.Namespace, s.Cluster) + "/"; !strings.HasPrefix(dir, own) {
				dirs = appendNew(dirs, dir)
			}
		}
	}
	return append(dirs, own)
}

// appendNew appends the values that are neither empty nor in the list.
func appendNew(list []string, values ...string) []string {
	for _, v := range values {
		if v != "" && !slices.Contains(list, v) {
			list = append(list, v)
		}
	}
	return list
}
