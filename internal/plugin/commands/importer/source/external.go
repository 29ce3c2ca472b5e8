package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// ErrStillAnswers contradicts a user who has confirmed that an external source is stopped.
var ErrStillAnswers = errors.New("the old etcd still answers")

// External is an etcd that pods reach by the endpoints in a Secret. Only the user can stop it.
type External struct {
	withoutServices
	withoutClaim
	withoutOperator

	destination *Destination
	secretName  string
	secret      external.Secret
	etcd        Etcd
	relay       *relay
	undoFlags   string
}

// LoadExternal reads the Secret of a source. image is that of the relay, or "" for the operator's.
func LoadExternal(ctx context.Context, destination *Destination, secretName, image string) (*External, error) {
	sess, guideURL := destination.Session, output.DocsURL(Guide+"#any-etcd")
	data, err := readSecret(ctx, sess, secretName)
	if apierrors.IsNotFound(err) {
		return nil, exit.UsageErrorf("there is no Secret %s in the namespace %s. To create it, see %s", secretName, sess.Namespace, guideURL)
	} else if err != nil {
		return nil, err
	}

	e := &External{destination: destination, secretName: secretName, secret: data, relay: &relay{sess: sess, token: transfer.NewToken()}}
	e.relay.operator.Image = image
	e.etcd = Etcd{
		Name: v1alpha1.ExternalSourcePrefix + secretName, connect: e.connect, credentialAdvice: "Set the keys username and password of Secret " + secretName,
	}

	t, err := e.secret.Target(slices.Compact(slices.Sorted(slices.Values(e.secret.Endpoints()))))
	if err != nil {
		return nil, exit.UsageErrorf("Secret %s cannot be used: %w", secretName, err)
	}
	e.relay.target = keyspace.Target{Endpoints: t.Endpoints, TLS: t.TLS, Username: t.Username, Password: t.Password}
	for _, endpoint := range t.Endpoints {
		if _, address, ok := strings.Cut(endpoint, "://"); ok {
			e.relay.addresses = append(e.relay.addresses, address)
		}
	}
	if len(e.relay.addresses) < max(1, len(t.Endpoints)) {
		return nil, exit.UsageErrorf("the key endpoints of Secret %s must list the URL of each member, such as https://10.0.0.10:2379. See %s", secretName, guideURL)
	}
	return e, nil
}

// Etcd implements Source.
func (e *External) Etcd() *Etcd { return &e.etcd }

// UndoFlags names the relay's image, with which the command works without the operator.
func (e *External) UndoFlags() string { return e.undoFlags }

// Close implements Source.
func (e *External) Close(ctx context.Context) {
	e.etcd.Disconnect()
	e.relay.stop(ctx)
}

// startRelay starts the relay if necessary. It runs where the cluster's Jobs do, but gets neither their identity nor their environment.
func (e *External) startRelay(ctx context.Context) (err error) {
	r, spec := e.relay, e.destination.Manifest.Spec
	if r.operator.Image == "" {
		r.operator = storejob.FindOperatorSettings(ctx, r.sess, spec.StoreName, "")
		e.undoFlags = " --image " + r.operator.Image
	}

	spec.Jobs = v1alpha1.ClusterJobs{}
	r.settings = storejob.Settings{Store: &v1alpha1.EtcdBackupStore{}, Defaults: podsettings.JobDefaults(spec), Job: *JobTemplate(spec)}
	r.target.Dial, err = r.ensureRunning(ctx)
	return err
}

// JobTemplate returns a copy of the settings that a manifest has for the Job of its bootstrap.
func JobTemplate(spec v1alpha1.EtcdClusterSpec) *v1alpha1.JobTemplate {
	if b := spec.Bootstrap; b != nil && b.Job != nil {
		return b.Job.DeepCopy()
	}
	return &v1alpha1.JobTemplate{}
}

func (e *External) connect(ctx context.Context) error {
	err := e.startRelay(ctx)
	if err != nil {
		return err
	}

	connect := func() error { return e.etcd.connectToVoter(ctx, e.relay.target) }
	if e.etcd.isFenced { // The user may have stopped the source.
		err = connect()
	} else {
		err = e.etcd.retrier.Do(ctx, e.etcd.Name, connect)
	}

	if err = bounds.SanitizeError(err); err == nil || etcdclient.IsUnauthorized(err) {
		return e.etcd.explainDenial(err)
	}
	return fmt.Errorf("cannot connect to the old etcd: %w. Check the endpoints and certificates in Secret %s, and that pods can reach the members",
		err, e.secretName)
}

// KubernetesObjects returns those of the relay. They are new and have random names, so neither another Kubernetes nor a copy of this one has them.
func (e *External) KubernetesObjects(ctx context.Context) map[string]client.Object {
	sess, objects := e.destination.Session, map[string]client.Object{"pods": e.relay.job.Pod}

	ofRelay := metav1.ListOptions{FieldSelector: "involvedObject.uid=" + string(e.relay.job.UID)}
	events, err := sess.Clientset.CoreV1().Events(sess.Namespace).List(ctx, ofRelay)
	if err == nil && len(events.Items) > 0 { // Events often have an etcd of their own.
		objects["events"] = &events.Items[0]
	}
	return objects
}

// AdaptManifest implements Preparer.
func (e *External) AdaptManifest(context.Context, bool) error {
	admitClients(&e.destination.Manifest.Spec.TLS, e.etcd.clientSettings(e.secret))
	return nil
}

// AdaptBootstrap implements Preparer.
func (e *External) AdaptBootstrap(bootstrap *v1alpha1.Bootstrap) {
	bootstrap.From.SecretName = e.secretName
}

// JobSecret implements Preparer.
func (e *External) JobSecret() external.Secret { return nil }

// Preview implements Preparer.
func (e *External) Preview(ctx context.Context, target *v1alpha1.EtcdCluster, isCreated bool) (Preview, error) {
	preview := Preview{
		Changes: []string{"The old etcd gets the alarm CORRUPT, which stops writes and damages nothing. Its health checks will report it."},
		Notes: []string{
			"The pause also lasts while you lead the applications to the new cluster and stop the old etcd. The command will ask for that.",
			"Pause the operator of the old etcd first, if it has one, and any job that runs `etcdctl alarm disarm`.",
		},
	}

	if obstacle, _ := e.etcd.findClientObstacle(ctx, e.destination.Session, e.secret, target, isCreated); obstacle != "" {
		preview.Clients = []string{e.etcd.describeObstacle(obstacle, target)}
	}
	return preview, nil
}

// LastSteps implements Preparer.
func (e *External) LastSteps(*v1alpha1.EtcdCluster, string) (first, last []string) {
	return nil, []string{"Do not clear the alarm of the old etcd. Once the new cluster has a backup, delete the old data and its Secret."}
}

// Observe implements Controller.
func (e *External) Observe(context.Context) (moveplan.Source, error) {
	return moveplan.Source{Control: moveplan.External}, nil
}

// CheckStopped implements Controller. An endpoint may lead to the target by now.
func (e *External) CheckStopped(ctx context.Context) error {
	if err := e.startRelay(ctx); err != nil {
		return err
	}

	endpoints := e.relay.target.Endpoints
	answers := make([]bool, len(endpoints))
	var wg sync.WaitGroup
	for i, endpoint := range endpoints {
		wg.Go(func() { answers[i] = e.answersAt(ctx, endpoint) })
	}
	wg.Wait()

	if i := slices.Index(answers, true); i >= 0 {
		return exit.Errorf(exit.Stalled, "%w at %s. Stop every member first", ErrStillAnswers, endpoints[i])
	}
	return cmp.Or(ctx.Err(), e.relay.ping(ctx, e.relay.job)) // Otherwise the silence proves nothing.
}

func (e *External) answersAt(ctx context.Context, endpoint string) bool {
	member := e.relay.target
	member.Endpoints = []string{endpoint}
	anonymous := member // A member without quorum cannot check a password.
	anonymous.Username, anonymous.Password = "", ""

	id, err := identify(ctx, anonymous)
	if !etcdclient.IsUnauthorized(err) {
		return err == nil && id == e.etcd.ClusterID()
	}
	if member.Username == "" { // The source has admitted this client, so the denial is that of a target with authentication.
		return false
	}
	id, err = identify(ctx, member)
	return err != nil || id == e.etcd.ClusterID()
}

func identify(ctx context.Context, target keyspace.Target) (etcd.ClusterID, error) {
	conn, err := keyspace.Open(ctx, target)
	if err != nil {
		return 0, err
	}
	defer conn.Close()

	identity, err := conn.Identify(ctx)
	return identity.ClusterID, err
}

// withoutClaim implements the part of Controller that the plan asks only of a managed source.
type withoutClaim struct{}

func (withoutClaim) Claim() Claim { return Claim{} }

func (withoutClaim) NewClaim(context.Context, *v1alpha1.EtcdCluster) (Claim, error) {
	return Claim{}, errors.ErrUnsupported
}

func (withoutClaim) WriteClaim(context.Context, Claim, string) error { return errors.ErrUnsupported }

func (withoutClaim) Stop(context.Context, Claim, string) error { return errors.ErrUnsupported }

func (withoutClaim) Start(context.Context, Claim, string) error { return errors.ErrUnsupported }

func (withoutClaim) DeletePods(context.Context) error { return errors.ErrUnsupported }
