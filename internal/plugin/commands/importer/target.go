package importer

import (
	"context"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
)

const annotationRecord = v1alpha1.GroupName + "/move"

// record is annotationRecord of the target. While a canceled move is cleaned up, the move's Secret has it.
type record struct {
	// Source is source.Etcd.Name. It is empty if there is no record.
	Source    string         `json:"source"`
	ClusterID etcd.ClusterID `json:"clusterID"`
	moveplan.Record

	// RecreatedAs is the UID of a target that was created on the volumes of the first one, whose fence it has.
	RecreatedAs types.UID `json:"recreatedAs,omitempty"`
	// Bootstrap and WhenDeleted are those of the user's manifest. The target gets them once it is open.
	Bootstrap   *v1alpha1.Bootstrap      `json:"bootstrap,omitempty"`
	WhenDeleted v1alpha1.RetentionPolicy `json:"whenDeleted,omitempty"`
	// FileHash identifies the EtcdCluster of -f, as the user wrote it.
	FileHash uint32 `json:"fileHash,omitempty"`
	// NewCAs names the CA Secrets that did not exist before the target.
	NewCAs []string `json:"newCAs,omitempty"`

	// FencedAt stands for IsFenced, and is set together with ExpectedPause.
	FencedAt      time.Time     `json:"fencedAt,omitzero"`
	ExpectedPause time.Duration `json:"expectedPause,omitempty"`
	// PVCs are set together with Canceled.
	PVCs []types.UID `json:"pvcs,omitempty"`
}

func decodeRecord(o client.Object) record {
	r := annotation.Read[record](o, annotationRecord)
	r.IsFenced = !r.FencedAt.IsZero()
	return r
}

// target reads and writes the new cluster.
type target struct {
	*source.Destination
	sourceName string
	// fileHash is zero without -f.
	fileHash uint32

	// object is the cluster with the target's name at the last observation, or nil. It may belong to another move, or to none.
	object *v1alpha1.EtcdCluster
	// claim is zero unless the source has one for that name.
	claim moveplan.Claim
	// record has the details of moveplan.Run.Record.
	record record
	// deletedAt is when this run deleted the target, or zero.
	deletedAt time.Time
}

func (t *target) reload(ctx context.Context) error {
	if t.Manifest.Name == "" {
		return nil
	}

	c := &v1alpha1.EtcdCluster{}
	switch err := t.Session.Get(ctx, client.ObjectKeyFromObject(t.Manifest), c); {
	case apierrors.IsNotFound(err):
		t.object = nil
	case err != nil:
		return err
	default:
		t.object = c
	}
	return nil
}

func (t *target) setClaim(observed moveplan.Source) {
	if t.claim = (moveplan.Claim{}); observed.ClaimNamesTarget {
		t.claim = observed.Claim
	}
}

// describe returns what the plan knows of a cluster, which may be nil.
func (t *target) describe(c *v1alpha1.EtcdCluster) moveplan.Target {
	if c == nil {
		return moveplan.Target{}
	}
	r, status := t.readRecord(c), ptr.Deref(c.Status.Move, v1alpha1.MoveStatus{})

	isStalledBy := func(cause reason.Reason) bool {
		stalled := etcdcluster.FindTrueCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && stalled.Reason == string(cause)
	}
	hasOtherFile := t.fileHash != 0 && t.fileHash != r.FileHash
	// A recreated target has no spec.bootstrap.from, so its last phase is not reported.
	isRecreatedAndOpen := r.RecreatedAs == c.UID && status.Phase == "" && meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)

	return moveplan.Target{
		ID: fenceOf(c), Record: r.Record, IsOpening: isOpening(c), IsOpen: status.Phase == v1alpha1.MoveOpen || isRecreatedAndOpen,
		HasOperator: c.Status.ObservedGeneration > 0 || c.Status.Move != nil, AwaitsMove: c.Status.Move != nil && status.Phase != v1alpha1.MoveOpen,
		IsRehearsed: status.Phase == v1alpha1.MoveRehearsed, HasUselessRehearsal: isStalledBy(reason.MoveFailed) || hasOtherFile,
		HasUnusableCA: isStalledBy(reason.CertificateAuthorityUnusable), HasStarted: c.Status.ClusterID != "", Revision: status.Revision,
	}
}

// readRecord returns the zero value unless a cluster belongs to an unfinished move from this source. It also recognizes a cluster that
// was created on the volumes of a deleted target, by the fence in its data.
func (t *target) readRecord(c *v1alpha1.EtcdCluster) record {
	hasFence := func(fence etcd.Fence) bool { return fence != 0 && c.Status.Record.Move.Fence == fence.String() }

	r := decodeRecord(c)
	if r.Source == "" && !isOpening(c) && hasFence(t.claim.Fence) {
		r = record{Source: t.sourceName, Record: t.claim.Record(), FencedAt: time.Now()}
	}
	if hasFence(r.Fence) && r.Fence != fenceOf(c) {
		r.RecreatedAs = c.UID
	} else if r.RecreatedAs != c.UID {
		r.Fence = fenceOf(c)
	}

	// Without bootstrap.from, a cluster with a record may have other data.
	isMoving := c.Spec.Bootstrap != nil && c.Spec.Bootstrap.From != nil || c.Status.Move != nil || isOpening(c)
	if !isMoving || r.Source != t.sourceName {
		return record{}
	}
	return r
}

// writeRecord stores the progress that the plan has decided. change adds the details.
func (t *target) writeRecord(ctx context.Context, progress moveplan.Record, change func(*record, *v1alpha1.EtcdCluster)) error {
	observed, r := t.describe(t.object), t.record
	isUnchanged := func(current *v1alpha1.EtcdCluster) bool { return observed.Permits(t.describe(current)) }

	written, err := annotation.Swap(ctx, t.Session, t.object, isUnchanged, func(c *v1alpha1.EtcdCluster) {
		r.Record = progress
		change(&r, c)
		annotation.Write(c, annotationRecord, r)
	})
	if err == nil {
		t.object, t.record = written, r
	}
	return err
}

// patch changes the cluster of the last observation, which must exist.
func (t *target) patch(ctx context.Context, change func(*v1alpha1.EtcdCluster)) error {
	c := t.object.DeepCopy()
	return t.Session.PatchCluster(ctx, c, func() { change(c) })
}

func (t *target) status() v1alpha1.MoveStatus {
	return ptr.Deref(t.object.Status.Move, v1alpha1.MoveStatus{})
}

func (t *target) listClusters(ctx context.Context) ([]v1alpha1.EtcdCluster, error) {
	clusters := &v1alpha1.EtcdClusterList{}
	err := t.Session.List(ctx, clusters, client.InNamespace(t.Session.Namespace))
	return clusters.Items, err
}

// findName returns the target of the move from this source that has come furthest, or "".
func (t *target) findName(ctx context.Context) (name string, _ error) {
	clusters, err := t.listClusters(ctx)
	for _, c := range clusters {
		if r := t.readRecord(&c); r.IsFenced {
			return c.Name, nil
		} else if r.Fence != 0 {
			name = c.Name
		}
	}
	return name, err
}

// findFenceOwner returns a cluster of this namespace that one of the fences belongs to.
func (t *target) findFenceOwner(ctx context.Context, fences []etcd.Fence) (_ moveplan.FenceOwner, name string, _ error) {
	clusters, err := t.listClusters(ctx)
	for _, c := range clusters {
		switch {
		case !slices.Contains(fences, fenceOf(&c)):
		case t.readRecord(&c).Fence != 0:
			return moveplan.OwnerIsMoving, c.Name, nil
		default:
			return moveplan.OwnerIsOpen, c.Name, nil
		}
	}
	return 0, "", err
}

// isOpening reports whether a target may have accepted writes.
func isOpening(c *v1alpha1.EtcdCluster) bool {
	return c.Annotations[v1alpha1.AnnotationSourceStopped] != "" || c.Status.Move != nil && c.Status.Move.Phase == v1alpha1.MoveOpen
}

// fenceOf returns the fence of a move to a cluster.
func fenceOf(c *v1alpha1.EtcdCluster) etcd.Fence { return etcd.FenceOf(string(c.UID)) }
