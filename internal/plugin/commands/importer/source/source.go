// Package source reads and changes the etcd that a move leaves: a StatefulSet, an EtcdCluster, or an external etcd.
// It decides nothing about the order of a move; see package moveplan.
package source

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/redirect"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Guide is the page of the manual about moves.
const Guide = "move.md"

// Source is the old etcd of a move.
type Source interface {
	// Etcd returns the connection. It is never nil, and is not connected at first.
	Etcd() *Etcd
	// UndoFlags returns the flags that --undo needs in addition to the user's, each after a space.
	UndoFlags() string
	// Close ends the connection, and deletes what it has needed.
	Close(ctx context.Context)

	Preparer
	Controller
}

// Preparer tells what a move from a source needs and does. All methods but LastSteps need a connection.
type Preparer interface {
	// Check returns an error if the source cannot be stopped safely, or the target cannot reach it.
	Check(ctx context.Context) error
	// KubernetesObjects returns objects, by their resources, that only the etcd of the source's Kubernetes can have.
	KubernetesObjects(ctx context.Context) map[string]client.Object
	// AdaptManifest lets the destination admit the source's clients, and no others, unless its manifest decides otherwise.
	AdaptManifest(ctx context.Context, isDryRun bool) error
	// AdaptBootstrap completes the bootstrap with which the operator's Job copies the source.
	AdaptBootstrap(bootstrap *v1alpha1.Bootstrap)
	// JobSecret returns what that Job needs in the move's Secret. It is nil if the Job uses a Secret of the user.
	JobSecret() external.Secret
	// Preview describes the move to target, which has no address and no certificates yet unless it is created.
	Preview(ctx context.Context, target *v1alpha1.EtcdCluster, isCreated bool) (Preview, error)
	// DescribeAuthChange is the part of the preview that is known before the target exists.
	DescribeAuthChange(target *v1alpha1.EtcdCluster) AuthChange
	// LastSteps returns what the user must do after the move: before the backups are set up, and afterwards. command repeats the import.
	LastSteps(target *v1alpha1.EtcdCluster, command string) (first, last []string)
}

// Controller carries out the steps of a move that concern the source's objects in Kubernetes. Each write of the claim returns
// annotation.ErrOutdated unless the last observation permits it, and sets the command that continues the move, which may be "".
type Controller interface {
	// Observe reads the source's object again. It never accepts another one with that name.
	Observe(ctx context.Context) (moveplan.Source, error)
	// Claim returns the claim of the last observation.
	Claim() Claim
	// NewClaim returns a claim without progress, with all that the move will change.
	NewClaim(ctx context.Context, target *v1alpha1.EtcdCluster) (Claim, error)
	// WriteClaim removes a claim that has no fence.
	WriteClaim(ctx context.Context, claim Claim, command string) error
	// Stop and Start change the spec together with the claim.
	Stop(ctx context.Context, claim Claim, command string) error
	Start(ctx context.Context, claim Claim, command string) error
	// DeletePods speeds up a stop.
	DeletePods(ctx context.Context) error
	// ExplainSilence returns why a source that should run does not answer, or "" if that is unknown. The error is not nil if only
	// the user can end that.
	ExplainSilence() (cause string, stalled error)
	// CheckStopped returns an error that wraps ErrStillAnswers if a member of an external source runs.
	CheckStopped(ctx context.Context) error

	// RestorePeerService restores the Service by which the members find each other.
	RestorePeerService(ctx context.Context) error
	// OldNames returns the names that the target takes over. It is zero if there are none.
	OldNames(ctx context.Context, record moveplan.Record) (oldnames.Record, error)
	// RestartObstacle returns why the source could not start again with its data and the fence, or "".
	RestartObstacle() string
	// ReadinessDelay returns how long the probes of a new pod wait before their first check.
	ReadinessDelay() time.Duration
}

// Destination is the new cluster of a move. The command may replace its Manifest until it creates that cluster.
type Destination struct {
	Session *session.Session
	// Manifest is the cluster as the user asked for it. With --into or --undo, it may have only a name, or not even that.
	Manifest *v1alpha1.EtcdCluster
}

// Claim is v1alpha1.AnnotationMovedTo of a StatefulSet or an EtcdCluster. It has all that is needed to restore the source, even without the target.
type Claim struct {
	moveplan.Claim
	// Server, Namespace and Name locate the target.
	Server    string `json:"server"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Timeline is that of the target. It is set with Open, because only an open target writes to a store.
	Timeline etcd.ClusterID `json:"timeline,omitzero"`

	Replicas int32              `json:"replicas,omitempty"`
	Services []redirect.Service `json:"services,omitempty"`
}

// EmptyClaim returns a claim that only locates the destination.
func (d *Destination) EmptyClaim() Claim {
	return Claim{Server: d.Session.Server(), Namespace: d.Session.Namespace, Name: d.Manifest.Name}
}

func (d *Destination) isNamedBy(c Claim) bool {
	return c.Server == d.Session.Server() && c.Namespace == d.Session.Namespace && c.Name == d.Manifest.Name
}

// Preview has sentences about what a move does.
type Preview struct {
	// Changes are those of the user's objects, and Clients those that cannot continue by themselves.
	Changes, Clients, Notes []string
}

// withoutOperator implements the part of Controller that only an EtcdCluster needs.
type withoutOperator struct{}

func (withoutOperator) ExplainSilence() (string, error) { return "", nil }

// withoutServices implements the part of Controller that only a StatefulSet needs.
type withoutServices struct{}

func (withoutServices) RestorePeerService(context.Context) error { return nil }

func (withoutServices) OldNames(context.Context, moveplan.Record) (oldnames.Record, error) {
	return oldnames.Record{}, nil
}

func (withoutServices) RestartObstacle() string { return "" }

func (withoutServices) ReadinessDelay() time.Duration { return 0 }
