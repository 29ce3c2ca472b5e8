package observe

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/snapshot/retention"
)

// wanted names the EtcdBackups that somebody is about to restore, in place or into a new cluster.
func (o *Observer) wanted(ctx context.Context, namespace string, backups map[string]*v1alpha1.EtcdBackup) ([]string, error) {
	var names []string
	restores, clusters := &v1alpha1.EtcdRestoreList{}, &v1alpha1.EtcdClusterList{}
	if err := o.Cached.List(ctx, restores, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("list EtcdRestores: %w", err)
	}
	for i := range restores.Items {
		if r := &restores.Items[i]; !ended(r) && r.Spec.Backup != nil {
			names = append(names, meant(r, r.Spec.ClusterName, r.Spec.Backup, backups)...)
		}
	}
	if err := o.Cached.List(ctx, clusters, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("list EtcdClusters: %w", err)
	}
	for i := range clusters.Items {
		c := &clusters.Items[i]
		if c.Status.ClusterID == "" && c.Spec.Bootstrap != nil && c.Spec.Bootstrap.Restore != nil {
			names = append(names, meant(c, c.Name, c.Spec.Bootstrap.Restore, backups)...)
		}
	}
	return names, nil
}

// meant names the backups that a restore into a cluster may read. From a store that is the newest until its time, or
// until it was applied. Only the manifest says when exactly a backup was read: so it is the last one that had begun by
// then, or the last one that was complete.
func meant(by client.Object, cluster string, from *v1alpha1.RestoreSource, backups map[string]*v1alpha1.EtcdBackup) []string {
	if from.Store == nil {
		return []string{from.BackupName}
	}
	if from.File != "" || cmp.Or(from.ClusterNamespace, by.GetNamespace()) != by.GetNamespace() {
		return nil
	}
	until, err := time.Parse(time.RFC3339, from.At)
	if err != nil {
		until = by.GetCreationTimestamp().Time
	}
	var begun, complete lastUntil
	for _, b := range backups {
		sameURL := strings.TrimSuffix(b.Spec.Store.URL, "/") == strings.TrimSuffix(from.Store.URL, "/")
		if sameURL && b.Spec.ClusterName == cmp.Or(from.ClusterName, cluster) && oneOf(b, until).State == retention.Complete {
			begun.consider(b.Name, b.Status.StartedAt, until)
			complete.consider(b.Name, b.Status.CompletedAt, until)
		}
	}
	return []string{begun.name, complete.name}
}

// lastUntil is the last backup until a time; of one moment, the last by name.
type lastUntil struct {
	name string
	at   time.Time
}

func (l *lastUntil) consider(name string, at *metav1.Time, until time.Time) {
	if at != nil && !at.After(until) && cmp.Or(at.Compare(l.at), cmp.Compare(name, l.name)) > 0 {
		*l = lastUntil{name, at.Time}
	}
}
