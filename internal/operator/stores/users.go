package stores

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/objectcache"
)

// User is an object whose Jobs access a store.
type User struct {
	// Description is the kind and the quoted name.
	Description string
	// Cluster is nil for an external etcd.
	Cluster *v1alpha1.EtcdCluster
	Job     v1alpha1.JobTemplate
}

// ListDependents returns the clusters that name a store, and the schedules that write to it, each sorted by name. cache must have
// the indexes of objectcache. The objects are shared with it, and must not be changed.
func ListDependents(ctx context.Context, cache client.Reader, store client.ObjectKey) ([]v1alpha1.EtcdCluster, []v1alpha1.EtcdBackupSchedule, error) {
	clusters, schedules := &v1alpha1.EtcdClusterList{}, &v1alpha1.EtcdBackupScheduleList{}
	if err := listShared(ctx, cache, store.Namespace, objectcache.NamingStore(store.Name), clusters, schedules); err != nil {
		return nil, nil, err
	}
	for i := range clusters.Items {
		c, ofCluster := &clusters.Items[i], &v1alpha1.EtcdBackupScheduleList{}
		if err := listShared(ctx, cache, store.Namespace, objectcache.OfCluster(c.Name), ofCluster); err != nil {
			return nil, nil, err
		}
		for _, s := range ofCluster.Items {
			if s.Spec.StoreName == "" && c.Spec.StoreName == store.Name {
				schedules.Items = append(schedules.Items, s)
			}
		}
	}
	slices.SortFunc(clusters.Items, func(a, b v1alpha1.EtcdCluster) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(schedules.Items, func(a, b v1alpha1.EtcdBackupSchedule) int { return strings.Compare(a.Name, b.Name) })
	return clusters.Items, schedules.Items, nil
}

func listShared(ctx context.Context, cache client.Reader, namespace string, selector client.ListOption, lists ...client.ObjectList) error {
	for _, list := range lists {
		if err := cache.List(ctx, list, client.InNamespace(namespace), selector, client.UnsafeDisableDeepCopy); err != nil {
			return fmt.Errorf("list the users of a store: %w", err)
		}
	}
	return nil
}

// candidate is a user whose cluster has not been read yet. cluster is empty for an external etcd.
type candidate struct {
	kind, name, cluster string
	job                 v1alpha1.JobTemplate
}

// findUser returns the user whose settings the check takes, or nil: a schedule, a cluster, a restore or a backup, in this order. One
// is enough, because each schedule also checks the store with its own settings.
func findUser(ctx context.Context, cache client.Reader, store client.ObjectKey) (*User, error) {
	for _, list := range []func(context.Context, client.Reader, client.ObjectKey) ([]candidate, error){listLastingUsers, listOneTimeUsers} {
		candidates, err := list(ctx, cache, store)
		if err != nil {
			return nil, err
		}
		for _, c := range candidates {
			user := &User{Description: fmt.Sprintf("%s %q", c.kind, c.name), Job: *c.job.DeepCopy()}
			if c.cluster == "" {
				return user, nil
			}
			user.Cluster = &v1alpha1.EtcdCluster{}
			if err := cache.Get(ctx, client.ObjectKey{Namespace: store.Namespace, Name: c.cluster}, user.Cluster); !apierrors.IsNotFound(err) {
				return user, err
			}
		}
	}
	return nil, nil
}

func listLastingUsers(ctx context.Context, cache client.Reader, store client.ObjectKey) (found []candidate, _ error) {
	clusters, schedules, err := ListDependents(ctx, cache, store)
	for _, s := range schedules {
		found = append(found, candidate{v1alpha1.KindEtcdBackupSchedule, s.Name, s.Spec.ClusterName, s.Spec.Template.Job})
	}
	for _, c := range clusters {
		user := candidate{kind: v1alpha1.KindEtcdCluster, name: c.Name, cluster: c.Name}
		if storeref.OfBootstrap(&c) == store.Name {
			user.job = ptr.Deref(c.Spec.Bootstrap.Job, user.job)
		}
		found = append(found, user)
	}
	return found, err
}

// listOneTimeUsers returns the unfinished restores, and then the backups that have not failed, the newest first.
func listOneTimeUsers(ctx context.Context, cache client.Reader, store client.ObjectKey) (found []candidate, _ error) {
	restores, backups := &v1alpha1.EtcdRestoreList{}, &v1alpha1.EtcdBackupList{}
	err := listShared(ctx, cache, store.Namespace, objectcache.NamingStore(store.Name), restores, backups)
	slices.SortFunc(restores.Items, func(a, b v1alpha1.EtcdRestore) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(backups.Items, func(a, b v1alpha1.EtcdBackup) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), strings.Compare(a.Name, b.Name))
	})
	for _, r := range restores.Items {
		if !r.IsFinished() {
			found = append(found, candidate{v1alpha1.KindEtcdRestore, r.Name, r.Spec.ClusterName, ptr.Deref(r.Spec.Job, v1alpha1.JobTemplate{})})
		}
	}
	for _, b := range backups.Items {
		if !meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionFailed) {
			found = append(found, candidate{v1alpha1.KindEtcdBackup, b.Name, b.Spec.ClusterName, b.Spec.Job})
		}
	}
	return found, err
}
