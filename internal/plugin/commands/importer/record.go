package importer

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	annotationRecord = v1alpha1.GroupName + "/move"
	annotationClaim  = v1alpha1.GroupName + "/moved-to"
	fieldOwner       = client.FieldOwner(v1alpha1.CreatedByPlugin)
)

// conflictBackoff outlasts a series of status updates by the operator.
var conflictBackoff = wait.Backoff{Steps: 50, Duration: 10 * time.Millisecond, Jitter: 1}

// record is the state of a move, in annotationRecord of the target. While a canceled move is cleaned up, the move's Secret has it.
type record struct {
	// Source is oldEtcd.name. It is empty if there is no record.
	Source    string         `json:"source"`
	ClusterID etcd.ClusterID `json:"clusterID"`
	Fence     etcd.Fence     `json:"fence,omitempty"`
	// RecreatedAs is the UID of a target that was created on the volumes of the first one, whose fence it has.
	RecreatedAs types.UID `json:"recreatedAs,omitempty"`
	// Bootstrap and WhenDeleted are those of the user's manifest. The target gets them once it is open.
	Bootstrap   *v1alpha1.Bootstrap      `json:"bootstrap,omitempty"`
	WhenDeleted v1alpha1.RetentionPolicy `json:"whenDeleted,omitempty"`
	// FileHash identifies the EtcdCluster of -f, as the user wrote it.
	FileHash uint32 `json:"fileHash,omitempty"`
	// NewCAs names the CA Secrets that did not exist before the target.
	NewCAs []string `json:"newCAs,omitempty"`

	// FencedAt is set before the fence is raised, together with Auth, ExpectedPause and MinRevision.
	FencedAt      time.Time        `json:"fencedAt,omitzero"`
	Auth          etcd.AuthVersion `json:"auth,omitzero"`
	ExpectedPause time.Duration    `json:"expectedPause,omitempty"`
	// MinRevision is one that the source has had. A source with a lower one has lost its data.
	MinRevision int64 `json:"minRevision,omitempty"`
	// Revision is the last one of the source. It is set once the target is known to have all data, before any client is led to it.
	Revision int64 `json:"revision,omitempty"`
	// Canceled is set before the target is deleted, together with its PVCs. It excludes AnnotationSourceStopped.
	Canceled bool        `json:"canceled,omitempty"`
	PVCs     []types.UID `json:"pvcs,omitempty"`
	// KeepsVolumes is set with Canceled if the target has a complete copy, and the source has not shown the fence.
	KeepsVolumes bool `json:"keepsVolumes,omitempty"`
}

func (r record) isFenced() bool { return !r.FencedAt.IsZero() }

func (r record) isSwitching() bool { return r.Revision != 0 }

// claim is annotationClaim of a source's StatefulSet or EtcdCluster. It keeps other imports away, and has all that is needed to
// restore the source, even without the target. It is in the object that a stop changes, so stopping, opening and undoing exclude each other.
type claim struct {
	// Fence is zero if there is no claim.
	Fence etcd.Fence `json:"fence"`
	// Server, Namespace and Name locate the target.
	Server    string `json:"server"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`

	Replicas int32          `json:"replicas,omitempty"`
	Services []savedService `json:"services,omitempty"`
	// Revision and Auth are those of the record. They are set when the source is stopped.
	Revision int64            `json:"revision,omitempty"`
	Auth     etcd.AuthVersion `json:"auth,omitzero"`
	// Undoing is set while the source is started again. A repeated command clears it, unless the undo has become final with Canceled.
	Undoing  bool `json:"undoing,omitempty"`
	Canceled bool `json:"canceled,omitempty"`
	// Open is set before the target may accept writes.
	Open bool `json:"open,omitempty"`
}

// checkActive returns errCanceled unless the move with this fence may still stop the source.
func (c claim) checkActive(fence etcd.Fence) error {
	if c.Fence != fence || c.Undoing {
		return errCanceled
	}
	return nil
}

// ownClaim returns the zero value unless the source has a claim of this move.
func (m *move) ownClaim() claim {
	if m.workload == nil || m.workload.claim.Fence != m.record.Fence {
		return claim{}
	}
	return m.workload.claim
}

// recordFromClaim replaces the record of a deleted target. It is zero unless the source has a claim for the name in the manifest.
func (m *move) recordFromClaim() record {
	if m.workload == nil || !m.workload.claim.isFor(m.sess, m.manifest.Name) {
		return record{}
	}
	c := m.workload.claim
	return record{Source: m.old.name, Fence: c.Fence, FencedAt: time.Now(), Auth: c.Auth, Revision: c.Revision}
}

// hasUnopenedClaim reports whether the source has a claim for the name in the manifest, whose target has accepted no write.
func (m *move) hasUnopenedClaim() bool {
	return m.recordFromClaim().Source != "" && !m.workload.claim.Open
}

// readRecord also recognizes a cluster that was created on the volumes of a deleted target, by the fence in its data.
func (m *move) readRecord(c *v1alpha1.EtcdCluster) record {
	r := readAnnotation[record](c, annotationRecord)
	hasFence := func(r record) bool {
		return r.Fence != 0 && c.Status.Record.Move.Fence == r.Fence.String()
	}
	if fromClaim := m.recordFromClaim(); r.Source == "" && !isOpening(c) && hasFence(fromClaim) {
		r = fromClaim
	}
	if hasFence(r) && r.Fence != fenceOf(c) {
		r.RecreatedAs = c.UID
	} else if r.RecreatedAs != c.UID {
		r.Fence = fenceOf(c)
	}
	return r
}

func (m *move) hasRecreatedTarget() bool {
	return m.target != nil && fenceOf(m.target) != m.record.Fence
}

func (c claim) isFor(sess *session.Session, name string) bool {
	return c.Server == sess.Server() && c.Namespace == sess.Namespace && c.Name == name
}

// readAnnotation decodes an annotation. It returns the zero value if that is absent or invalid.
func readAnnotation[T any](o metav1.Object, key string) (value T) {
	if json.Unmarshal([]byte(o.GetAnnotations()[key]), &value) != nil {
		return *new(T)
	}
	return value
}

func writeAnnotation(o metav1.Object, key string, value any) {
	text, _ := json.Marshal(value) // The types of this package can always be encoded.
	o.SetAnnotations(labels.Merge(o.GetAnnotations(), labels.Set{key: string(text)}))
}

// isOpening reports whether a target may have accepted writes.
func isOpening(c *v1alpha1.EtcdCluster) bool {
	return c.Annotations[v1alpha1.AnnotationSourceStopped] != "" || c.Status.Move != nil && c.Status.Move.Phase == v1alpha1.MoveOpen
}

// isTarget reports whether a cluster belongs to an unfinished move from this source. Without bootstrap.from, it may have other data.
func (m *move) isTarget(c *v1alpha1.EtcdCluster) bool {
	isMoving := c.Spec.Bootstrap != nil && c.Spec.Bootstrap.From != nil || c.Status.Move != nil || isOpening(c)
	return isMoving && m.readRecord(c).Source == m.old.name
}

func (m *move) setTarget(c *v1alpha1.EtcdCluster) {
	m.target, m.record = c, m.readRecord(c)
	m.old.identity.ClusterID = m.record.ClusterID
}

// loadRecord finds the state of an earlier run. Without the name of the target, it takes the move from this source that has come furthest.
func (m *move) loadRecord(ctx context.Context) error {
	clusters := &v1alpha1.EtcdClusterList{}
	if err := m.sess.List(ctx, clusters, client.InNamespace(m.sess.Namespace)); err != nil {
		return err
	}
	for _, c := range clusters.Items {
		if m.isTarget(&c) && (c.Name == m.manifest.Name || m.manifest.Name == "" && !m.record.isFenced()) {
			m.setTarget(&c)
		}
	}
	if m.target != nil && m.options.file == "" {
		m.manifest = m.target.DeepCopy()
	}
	if m.target != nil || m.manifest.Name == "" {
		return nil
	}
	secret, err := m.getSecret(ctx)
	if r := readAnnotation[record](secret, annotationRecord); r.Source == m.old.name {
		m.record, m.old.identity.ClusterID = r, r.ClusterID
	} else if m.hasUnopenedClaim() && !slices.ContainsFunc(clusters.Items, func(c v1alpha1.EtcdCluster) bool { return c.Name == m.manifest.Name }) {
		m.record = m.recordFromClaim()
	}
	return err
}

var errTargetGone = errors.New("the new EtcdCluster was deleted")

// refresh reads the target again.
func (m *move) refresh(ctx context.Context) error {
	c := &v1alpha1.EtcdCluster{}
	switch err := m.sess.Get(ctx, client.ObjectKeyFromObject(m.target), c); {
	case apierrors.IsNotFound(err), err == nil && c.UID != m.target.UID:
		return exit.Errorf(exit.Failed, "%w", errTargetGone)
	case err != nil:
		return err
	case !m.isTarget(c):
		return m.explainOpen(c.Name)
	}
	m.setTarget(c)
	return nil
}

// updateRecord changes the record and the annotations of the target, based on its latest state. It refuses if the move is canceled.
func (m *move) updateRecord(ctx context.Context, change func(*record) error) error {
	return retry.RetryOnConflict(conflictBackoff, func() error {
		if err := m.refresh(ctx); err != nil {
			return err
		}
		if m.record.Canceled {
			return errCanceled
		}
		before, r := m.target.DeepCopy(), m.record
		if err := change(&r); err != nil {
			return err
		}
		return m.saveRecord(ctx, before, r)
	})
}

func (m *move) saveRecord(ctx context.Context, before *v1alpha1.EtcdCluster, r record) error {
	writeAnnotation(m.target, annotationRecord, r)
	err := m.sess.Patch(ctx, m.target, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), fieldOwner)
	if err != nil {
		m.target = before
	}
	m.setTarget(m.target)
	return err
}

// annotatedCommand returns the value of AnnotationMoveCommand, which must also work for a reader in another namespace.
func (m *move) annotatedCommand() string {
	return output.TargetFlags{Connection: m.sess.TargetFlags().Connection, Namespace: m.sess.Namespace}.AddToCommands(m.options.command)
}

func (m *move) secretName() string { return m.manifest.Name + "-import" }

// getSecret returns the move's Secret. Its resourceVersion is empty if it does not exist.
func (m *move) getSecret(ctx context.Context) (*corev1.Secret, error) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: m.sess.Namespace, Name: m.secretName(), Labels: maps.Clone(session.CreatedByLabels)}}
	existing := &corev1.Secret{}
	switch err := m.sess.Get(ctx, client.ObjectKeyFromObject(secret), existing); {
	case err != nil:
		return secret, client.IgnoreNotFound(err)
	case existing.Labels[v1alpha1.LabelCreatedBy] != v1alpha1.CreatedByPlugin:
		return secret, exit.UsageErrorf("the import needs the name %s, but another Secret has it. Rename that Secret, or the new cluster", secret.Name)
	}
	return existing, nil
}

// writeSecret gives the operator's Job access to a workload. For a canceled move, it stores the record instead, which outlives the target there.
func (m *move) writeSecret(ctx context.Context) error {
	if m.workload == nil && !m.record.Canceled {
		return nil
	}
	secret, err := m.getSecret(ctx)
	if err != nil {
		return err
	}
	podsettings.AddMetadata(secret, m.manifest.Spec.CommonMetadata)
	secret.Data, secret.OwnerReferences = m.secret, nil
	if m.record.Canceled {
		secret.Data = nil
		writeAnnotation(secret, annotationRecord, m.record)
	} else if c := m.target; c != nil {
		secret.OwnerReferences = []metav1.OwnerReference{{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.KindEtcdCluster, Name: c.Name, UID: c.UID}}
	}
	if secret.ResourceVersion == "" {
		return m.sess.Create(ctx, secret, fieldOwner)
	}
	return m.sess.Update(ctx, secret, fieldOwner)
}

func (m *move) deleteSecret(ctx context.Context) error {
	secret, err := m.getSecret(ctx)
	if err != nil || secret.ResourceVersion == "" {
		return err
	}
	return m.sess.DeleteByUID(ctx, secret)
}
