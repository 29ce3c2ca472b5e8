package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeDrillCluster returns the progress of a drill cluster. The cluster named finishedName is not queried, because
// its drill has finished.
func observeDrillCluster(ctx context.Context, o *observe.Observer, c *v1alpha1.EtcdCluster, finishedName string) (*TempCluster, error) {
	progress := &TempCluster{
		Run: Run{
			Name: c.Name, Backup: c.Annotations[resource.AnnotationDrillBackup], Started: c.CreationTimestamp.Time,
			Inputs:  Inputs{InputHashes: resource.InputsOf(c), Bootstrap: c.Annotations[resource.AnnotationDrillBootstrap]},
			Request: readRequest(c, resource.AnnotationDrillRequest),
		},
		Deleting: c.DeletionTimestamp != nil,
	}
	if progress.Deleting || c.Name == finishedName {
		return progress, nil
	}
	progress.WaitMessage, progress.IsStalled = clusterWaitMessage(c), meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionStalled)
	if c.Status.ClusterID == "" {
		return progress, observeDrillFailure(ctx, o, c, progress)
	}
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.Status != metav1.ConditionTrue || ready.ObservedGeneration != c.Generation {
		return progress, nil
	}
	progress.ServingSince = ready.LastTransitionTime.Time
	restored, waitMessage, err := observeDrillData(ctx, o, c, progress.Backup)
	progress.Comparison, progress.WaitMessage = restored, cmp.Or(waitMessage, progress.WaitMessage)
	return progress, err
}

// clusterWaitMessage returns the cause in the Stalled condition if that is true, and otherwise in the Ready condition. Their advice
// is of no use, because the cluster is deleted when the drill ends.
func clusterWaitMessage(c *v1alpha1.EtcdCluster) string {
	conditionType := v1alpha1.ConditionReady
	if meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionStalled) {
		conditionType = v1alpha1.ConditionStalled
	}
	return diagnosis.Read(c.Status.Conditions, c.Status.Diagnoses, conditionType).Explanation()
}

// observeDrillFailure sets the failure if the drill cluster can never form: its Job has failed permanently, or its
// backup is missing or unreadable. All other problems may still resolve.
func observeDrillFailure(ctx context.Context, o *observe.Observer, c *v1alpha1.EtcdCluster, progress *TempCluster) error {
	_, job, err := o.ObserveJob(ctx, c, resource.SendJobName(c))
	if err != nil {
		return err
	}
	if cause := backupformat.Reason(job.Failure.Reason); job.State == state.JobFailed || cause.IsPermanentForRestore() {
		progress.FailureMessage = message.New("The Job reports: "+message.Clause(job.Failure.Text), job.Advice...)
		progress.NeedsNewBackup = cause == backupformat.Damaged || cause == backupformat.BrokenManifest || cause == backupformat.NotArchived
		return nil
	}
	if !progress.IsStalled {
		return nil
	}

	switch reason.Reason(meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled).Reason) {
	case reason.BackupMissing, reason.IncompatibleVersion:
		progress.FailureMessage = message.New(progress.WaitMessage)
	}
	return nil
}

// observeDrillData returns the key hashes of a serving drill cluster, and the values that its backup expects. If the
// members cannot be queried, waitMessage gives the reason, and a later reconcile retries.
func observeDrillData(
	ctx context.Context, o *observe.Observer, c *v1alpha1.EtcdCluster, backupName string,
) (restored *Comparison, waitMessage string, err error) {
	restored = &Comparison{MemberHashes: map[string]Hash{}}
	if bootstrap := c.Status.Record.Bootstrap; bootstrap != nil && bootstrap.Restore != nil {
		restored.RestoredSHA256, restored.VerifiedSegments = bootstrap.Restore.SHA256, bootstrap.Restore.VerifiedSegments
	}
	b := &v1alpha1.EtcdBackup{}
	if _, err := observe.GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackup, c.Namespace, backupName, b); err != nil {
		return nil, "", err
	}
	if restored.Selected = storeref.OfBootstrap(c) != ""; restored.Selected && b.Status.SHA256 != restored.RestoredSHA256 {
		if b, err = findLaterBackup(ctx, o, b, restored.RestoredSHA256); err != nil {
			return nil, "", err
		}
	}
	restored.BackupSHA256 = b.Status.SHA256
	expectedHash := b.Status.HashKV
	if expectedHash == nil { // This includes a deleted EtcdBackup.
		return restored, "", nil
	}
	restored.ExpectedHash = &Hash{Revision: expectedHash.Revision, CompactRevision: expectedHash.CompactRevision, Hash: uint32(expectedHash.Hash)}
	target, err := buildDrillTarget(ctx, o, c)
	if err != nil {
		return nil, "", err
	}
	hashes, err := fetchKeyHashes(ctx, o, c, target, expectedHash.Revision, b.Status.SizeBytes)
	switch {
	case errors.Is(err, etcdclient.ErrFutureRevision):
		restored.Behind = true
	case errors.Is(err, etcdclient.ErrCompacted):
		restored.Compacted = true
	case err != nil:
		return nil, fmt.Sprintf("EtcdCluster %q serves, and its members cannot be asked for their hashes: %s.", c.Name, observe.DescribeError(err)), nil
	case len(hashes) < int(c.Spec.Replicas):
		return nil, fmt.Sprintf("EtcdCluster %q serves, and only %d of its %d members can be asked for their hashes.", c.Name, len(hashes), c.Spec.Replicas), nil
	}
	for endpoint, h := range hashes {
		restored.MemberHashes[endpoint] = Hash{Revision: h.Revision, CompactRevision: h.CompactRevision, Hash: h.Hash}
	}
	return restored, "", nil
}

// findLaterBackup returns the backup with this checksum if it follows b on the same timeline, and otherwise b. A drill
// selects such a backup if it is completed just after the drill has begun.
func findLaterBackup(ctx context.Context, o *observe.Observer, b *v1alpha1.EtcdBackup, sha256 string) (*v1alpha1.EtcdBackup, error) {
	if b.Name == "" {
		return b, nil
	}
	list := &v1alpha1.EtcdBackupList{}
	if err := o.Cached.List(ctx, list, client.InNamespace(b.Namespace), objectcache.OfSource(b.Spec.SourceName()), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list EtcdBackups: %w", err)
	}
	for i := range list.Items {
		if s := &list.Items[i].Status; s.SHA256 == sha256 && s.ClusterID == b.Status.ClusterID && s.Revision >= b.Status.Revision {
			return &list.Items[i], nil
		}
	}
	return b, nil
}

// drillHashTimeout returns the time for all members to hash their keys, one after the other. A member may have to read its
// database from the disk twice, and pauses for half of the time. The upper limit bounds the effect of a false size.
func drillHashTimeout(members int, databaseBytes int64) time.Duration {
	const slowBytesPerSecond = 24 << 20
	seconds := bounds.HashKeysTimeout.Seconds() + float64(members)*float64(max(0, databaseBytes)/slowBytesPerSecond)
	return time.Duration(min(seconds, time.Hour.Seconds())) * time.Second
}

// fetchKeyHashes returns each member's key hash at the revision. It opens and closes its own connections, because a
// drill cluster is queried only once and the pooled connections belong to the EtcdCluster controller.
func fetchKeyHashes(
	ctx context.Context, o *observe.Observer, c *v1alpha1.EtcdCluster, target etcdclient.Target, revision, databaseBytes int64,
) (map[string]etcdclient.HashKV, error) {
	ctx, cancel := context.WithTimeout(ctx, drillHashTimeout(len(target.Endpoints), databaseBytes))
	defer cancel()
	poolKey := string(c.UID) + "/drill"
	defer o.Etcd.Drop(poolKey)
	etcdClient, err := o.Etcd.Get(poolKey, target, "")
	if err != nil {
		return nil, err
	}
	return etcdClient.HashKVs(ctx, revision)
}

// buildDrillTarget returns the endpoints and TLS settings for all members of a drill cluster that have an IP address.
func buildDrillTarget(ctx context.Context, o *observe.Observer, c *v1alpha1.EtcdCluster) (etcdclient.Target, error) {
	target := etcdclient.Target{ServerName: names.ClientHost(c)}
	secret, err := o.Secrets.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: pki.OperatorTLS.SecretName(c.Name)})
	if err != nil || secret == nil {
		return target, err
	}
	if target.TLS, err = pki.EtcdTLS(pki.Content(secret.Data)); err != nil {
		return target, fmt.Errorf("read the operator's client certificate of %s: %w", c.Name, err)
	}
	pods := &corev1.PodList{}
	if err := o.Cached.List(ctx, pods, client.InNamespace(c.Namespace), client.MatchingLabels(resource.Selector(c.Name))); err != nil {
		return target, fmt.Errorf("list the pods of %s: %w", c.Name, err)
	}
	for i := range pods.Items {
		if pod := &pods.Items[i]; pod.Status.PodIP != "" && !observe.IsPodFinished(pod) {
			target.Endpoints = append(target.Endpoints, "https://"+names.ClientAddress(pod.Status.PodIP))
		}
	}
	return target, nil
}
