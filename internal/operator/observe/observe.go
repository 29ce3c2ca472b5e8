package observe

import (
	"context"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Observer reads everything that a decision about one cluster depends on.
type Observer struct {
	// Cached reads from the informer cache, which is restricted by label. Live reads from the API server.
	Cached, Live client.Reader
	Secrets      *SecretCache
	Agents       *memberclient.Pool
	Etcd         *etcdclient.Pool
	// DryRun receives only dry-run requests. If it is nil, admission is not checked.
	DryRun client.Writer
	// Certificates caches which cert-manager Certificates are Ready. If it is nil, they are read on every observation.
	Certificates *CertificateCache
	// JobLogs reads the progress of Jobs. If it is nil, none is shown.
	JobLogs *JobLogs
	// Renderer builds the desired objects of a cluster.
	Renderer resource.Renderer
	// Domains are the cluster DNS domains that certificates must cover.
	Domains []string
	// CordonedNodes reads the cordoned nodes, and may return other nodes too. It is nil if the operator may not watch
	// nodes.
	CordonedNodes client.Reader
	// Nodes caches the node list. If it is nil, the number and size of nodes are treated as unknown.
	Nodes *NodeCache
	// Volumes caches the locations of PersistentVolumes. If it is nil, local volumes are not detected.
	Volumes *cache.Expiring
	// Placements caches whether a node can take an evicted member, and the nodes for advice. If it is nil, every observation reads them.
	Placements *cache.Expiring
	// Self identifies this operator as "namespace/name".
	Self string
	// Version is this operator's release of Quorate.
	Version string
	// StartTime is when this process started. Only Jobs that were created since are known to have its images.
	StartTime time.Time
	Now       func() time.Time
	// KeyComparisonInterval is how often the key hashes of all members are compared. If it is zero, they are compared
	// only when etcd is compacted.
	KeyComparisonInterval time.Duration
	// originalCache is the informer cache of a confirming observer, whose Cached field reads from the API server. It
	// is nil in other observers.
	originalCache client.Reader
	// assessments belongs to the one cluster that this observer reads, or is nil.
	assessments *AssessmentCache
	// readTimeout replaces the timeouts for reads from agents and etcd, unless it is zero.
	readTimeout time.Duration
	// poolSuffix separates the connections of this observer from those of others.
	poolSuffix string
}

// WithLiveReads returns a confirming observer: a copy that bypasses the cache for all inputs of a membership decision.
// These are the spec, the record, pods, PVCs, endpoints, the members' certificates and the StatefulSet.
//
// Objects that are only checked for drift still come from the cache. A stale Service can only lead to a different
// decision, or to none.
func (o *Observer) WithLiveReads() *Observer {
	confirming := *o
	confirming.Cached, confirming.originalCache = o.Live, o.Cached
	return &confirming
}

func (o *Observer) isConfirming() bool { return o.originalCache != nil }

// Result is the observation of one cluster, with the objects and clients needed to act on it.
type Result struct {
	Desired     state.Desired
	Observation state.Observation
	// Agents has the address and TLS settings of each member's agent.
	Agents map[etcd.MemberName]memberclient.Agent
	// Pods and PVCs are the live objects of each member.
	Pods map[etcd.MemberName]*corev1.Pod
	PVCs map[etcd.MemberName]*corev1.PersistentVolumeClaim
	// DesiredObjects are the objects that the cluster should have.
	DesiredObjects []client.Object
	// NextStatefulSet is the StatefulSet that matches the spec. It is nil if the live one already matches.
	NextStatefulSet *appsv1.StatefulSet
	// NewImageStatefulSet matches the spec and has the operator's member image. It is nil unless the cluster keeps another.
	NewImageStatefulSet *appsv1.StatefulSet
	// ImageRecord is the member image to record in the status, or nil.
	ImageRecord *v1alpha1.MemberImageRecord
	// RestartRecord is status.record.restart with the observed requests added, or nil.
	RestartRecord *v1alpha1.RestartRecord
	// RestoreFrom is the location of the backup to restore. It is nil if there is none, or it cannot be resolved.
	RestoreFrom *resource.RestoreFrom
	// BackupSightings are the findings of the Job that bootstraps the cluster from a backup.
	BackupSightings []BackupSighting
	// Restore is the EtcdRestore behind Observation.RestoreRequest, or nil.
	Restore *v1alpha1.EtcdRestore
	// Secrets is the content of the cluster's Secrets. PKI describes the certificates that they should contain.
	Secrets map[pki.Kind]pki.Content
	PKI     pki.Plan
	// Etcd is a client for the cluster. It is nil if no member was running.
	Etcd etcdclient.Changer
	// Backups is the health of the cluster's backups. The caller gets it from package backups.
	Backups health.Health
	// OldNames is the state of what the cluster has replaced in a move. The caller gets it from CheckOldNames.
	OldNames OldNames
	// WitnessJob is the Job that asks the store at a cold start, and NextWitness the one that would replace it. Each may be nil.
	// The caller gets them from ObserveStoreCheck.
	WitnessJob  *batchv1.Job
	NextWitness *resource.WitnessRequest
	// nextWitnessAt is when a failed WitnessJob is retried, or zero.
	nextWitnessAt time.Time
	// ownStore is the store that a cold start asks. It is zero unless Desired.HasStore is true.
	ownStore storeref.Use
	// archived is true if a schedule that is not suspended archives the cluster.
	archived bool
	// observeStatefulSet is the StatefulSet with the cluster's name, regardless of its owner, or nil.
	statefulSet *appsv1.StatefulSet
	// VolumeSize is the size for a new member's volume.
	VolumeSize quantity.Quantity
	// leftoverPods are the pods of an earlier StatefulSet that still exist, by name.
	leftoverPods map[string]*corev1.Pod
	// NextPVCExpiry is the earliest time at which the retention of a PVC from another epoch ends. It is zero if none
	// is retained.
	NextPVCExpiry time.Time
	// NextCheck is when the certificates must be assessed again. Zero means never.
	NextCheck time.Time
	// agentTimedOut is indexed by ordinal. etcdTimedOut is about the read of the member list.
	agentTimedOut []bool
	etcdTimedOut  bool
}

// Observe reads one cluster. An error means that Kubernetes could not be read;
// members that cannot be reached are part of the observation.
func (o *Observer) Observe(ctx context.Context, cluster *v1alpha1.EtcdCluster) (*Result, error) {
	res := &Result{
		Desired: buildDesired(cluster, o.Now()),
		Observation: state.Observation{
			Deleting:        cluster.DeletionTimestamp != nil,
			ThisOperator:    o.Self,
			OperatorVersion: o.Version,
			Record:          readRecord(cluster),
		},
	}
	res.Desired.CompareIntervalSeconds = o.KeyComparisonInterval.Seconds()
	if res.Observation.Deleting || res.Observation.IsOwnedByOther(res.Desired.AssignedOperator) {
		return res, nil // This operator does not act on the cluster, so nothing more is read.
	}
	// Each step stores its findings in res, and may use those of earlier steps.
	for _, step := range []func(context.Context, *v1alpha1.EtcdCluster, *Result) error{
		o.observeArchiving, o.observeStatefulSet, o.observeMembers, o.observeCertificates, o.observeAgents, o.observeClientRouting, o.observePVCs,
		o.observeObjects, o.observeIssuerCertificate, o.observeRestores, o.observeUnlabelledEpochs, o.observeBootstrapSource, o.observeOwnStore,
	} {
		if err := step(ctx, cluster, res); err != nil {
			return nil, err
		}
	}
	o.observeLocalVolume(ctx, res)
	res.observeTrust()
	res.observeClientCertificates(o.Now())
	res.observeAuth(cluster)
	res.observeRequest(cluster, o.Now())
	res.observeUnusedPVCs(cluster)
	res.observeQuorumLossTimeout(cluster, o.Now())
	res.observeWaking(cluster, o.Now())
	if err := o.observePodProblems(ctx, cluster, res); err != nil {
		return nil, err
	}
	if err := o.observeCordons(ctx, res); err != nil {
		return nil, err
	}
	if err := o.observeLossEvidence(ctx, res); err != nil {
		return nil, err
	}
	if err := o.observeEvictions(ctx, cluster, res); err != nil {
		return nil, err
	}
	return res, o.observeAdmission(ctx, cluster, res)
}

// buildDesired extracts the planner's inputs from the spec and the annotations. observeVersion adds the version.
func buildDesired(c *v1alpha1.EtcdCluster, now time.Time) state.Desired {
	d := state.Desired{
		Defragmentation:   desiredDefragmentation(c, now),
		CompactWhenNeeded: c.Spec.Maintenance.Compaction.Policy != v1alpha1.CompactNever,
		AutoRecover:       c.Spec.QuorumLoss.Policy == v1alpha1.QuorumLossSurvivor,

		Replicas:         int(c.Spec.Replicas),
		FromBackup:       resource.UsesSendJob(c),
		EmptyStart:       desiredEmptyStart(c),
		NamedState:       desiredNamedState(c),
		KeepRevisions:    resource.DrillScheduleName(c) != "",
		Move:             desiredMove(c),
		Paused:           c.Spec.Paused,
		AssignedOperator: c.Annotations[v1alpha1.AnnotationOperator],
		Supervised:       c.Spec.Update.Mode == v1alpha1.UpdateSupervised,
		ApprovedRestart:  strings.TrimSpace(c.Annotations[v1alpha1.AnnotationApprove]),
		Hibernated:       c.Spec.Hibernated,
		MemberToReplace:  parseMemberID(c.Annotations[v1alpha1.AnnotationReplace]),
		StorageClass:     ptr.Deref(c.Spec.Storage.StorageClassName, ""),
		ClasslessVolumes: ptr.Equal(c.Spec.Storage.StorageClassName, new("")),
	}
	d.NewHibernationID, d.MigratedAfter = newHibernationID(c), strings.TrimSpace(c.Annotations[v1alpha1.AnnotationVolumesMigrated])
	d.AdmittedStart = strings.TrimSpace(c.Annotations[v1alpha1.AnnotationAdmitClients])
	d.OptionalClientCerts = c.Spec.TLS.ClientCertificates == v1alpha1.ClientCertificatesOptional
	if c.Spec.TLS.Plaintext != v1alpha1.PlaintextNever {
		d.Plaintext = memberapi.Plaintext(c.Spec.TLS.Plaintext)
	}
	d.KeepEvictedMembers = c.Spec.Maintenance.NodeDrain.Policy == v1alpha1.NodeDrainWait
	d.SizeWarning = resource.DescribeOversizedSettings(c.Spec.Etcd)
	d.IneffectiveSelectors = resource.DescribeIneffectiveSelectors(c)
	if d.MemberToReplace == 0 {
		d.InvalidReplaceValue = bounds.Truncate(c.Annotations[v1alpha1.AnnotationReplace], 40)
	}
	d.StorageSize, d.NewVolumeQuota = c.Spec.Storage.Size.Value(), resource.QuotaBackendBytes(c.Spec)
	d.QuotaFollowsVolume = c.Spec.Etcd.QuotaBackend == nil
	if b := c.Status.Record.Bootstrap; b != nil && b.Restore != nil {
		d.OriginUnchecked = b.Restore.OriginUnchecked
	}
	return d
}

// parseMemberID parses a member ID from an annotation or a status field. It returns 0 if the text is not a valid ID.
func parseMemberID(s string) etcd.MemberID {
	var id etcd.MemberID
	if err := id.UnmarshalText([]byte(strings.TrimSpace(s))); err != nil {
		return 0
	}
	return id
}

// parseClusterID parses a cluster ID, and returns 0 for "". For malformed text it returns an ID that matches no
// volume, so that the cluster still counts as formed.
func parseClusterID(s string) etcd.ClusterID {
	if s == "" {
		return 0
	}
	var id etcd.ClusterID
	if err := id.UnmarshalText([]byte(s)); err != nil || id == 0 {
		return ^etcd.ClusterID(0)
	}
	return id
}

// observeStatefulSet reads the StatefulSet with the cluster's name into res.observeStatefulSet. It is read only once, so that
// all steps see the same state while it is being recreated.
func (o *Observer) observeStatefulSet(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	sts := &appsv1.StatefulSet{}
	found, err := o.getCachedOrLive(ctx, client.ObjectKeyFromObject(c), sts)
	if found {
		res.statefulSet = sts
	}
	return err
}

// ownedStatefulSet returns the StatefulSet if the cluster controls it, and nil otherwise. observeObjects reports one
// that has a different owner.
func (res *Result) ownedStatefulSet(c *v1alpha1.EtcdCluster) *appsv1.StatefulSet {
	if res.statefulSet == nil || !metav1.IsControlledBy(res.statefulSet, c) {
		return nil
	}
	return res.statefulSet
}

// getCachedOrLive reads an object into obj and reports whether it exists. On a cache miss it asks the API server,
// because the cache is restricted by label and may be stale. A confirming observer asks only the API server.
func (o *Observer) getCachedOrLive(ctx context.Context, key client.ObjectKey, obj client.Object) (bool, error) {
	return o.getWithFallback(ctx, o.Cached, !o.isConfirming(), key, obj)
}

// getWithFallback reads an object into obj and reports whether it exists. If reader misses and retryLive is set, it
// asks the API server.
func (o *Observer) getWithFallback(ctx context.Context, reader client.Reader, retryLive bool, key client.ObjectKey, obj client.Object) (bool, error) {
	err := reader.Get(ctx, key, obj)
	if apierrors.IsNotFound(err) && retryLive {
		err = o.Live.Get(ctx, key, obj)
	}
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read %s %s: %w", resource.KindOf(obj), key, err)
	}
	return err == nil, nil
}

// GetIfExists reads an object into obj and reports whether it exists. kind is used only in the error message.
func GetIfExists(ctx context.Context, reader client.Reader, kind, namespace, name string, obj client.Object) (bool, error) {
	err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, obj)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read %s %q: %w", kind, name, err)
	}
	return err == nil, nil
}
