package importer

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// loadExternal reads the Secret of a source that pods reach by its endpoints.
func (m *move) loadExternal(ctx context.Context) error {
	name, object, guideURL := m.options.secret, &corev1.Secret{}, output.DocsURL(guide+"#any-etcd")
	if err := m.sess.Get(ctx, client.ObjectKey{Namespace: m.sess.Namespace, Name: name}, object); apierrors.IsNotFound(err) {
		return exit.UsageErrorf("there is no Secret %s in the namespace %s. To create it, see %s", name, m.sess.Namespace, guideURL)
	} else if err != nil {
		return err
	}
	m.old.name, m.old.reconnect, m.secret = v1alpha1.ExternalSourcePrefix+name, m.connectToExternal, object.Data
	t, err := m.secret.Target(slices.Compact(slices.Sorted(slices.Values(m.secret.Endpoints()))))
	if err != nil {
		return exit.UsageErrorf("Secret %s cannot be used: %w", name, err)
	}
	m.relay = &relay{sess: m.sess, token: transfer.NewToken()}
	m.relay.target = keyspace.Target{Endpoints: t.Endpoints, TLS: t.TLS, Username: t.Username, Password: t.Password}
	for _, endpoint := range t.Endpoints {
		if _, address, ok := strings.Cut(endpoint, "://"); ok {
			m.relay.addresses = append(m.relay.addresses, address)
		}
	}
	if len(m.relay.addresses) < max(1, len(t.Endpoints)) {
		return exit.UsageErrorf("the key endpoints of Secret %s must list the URL of each member, such as https://10.0.0.10:2379. See %s", name, guideURL)
	}
	return nil
}

// startRelay starts the relay if necessary. It runs where the cluster's Jobs do, but gets neither their identity nor their environment.
func (m *move) startRelay(ctx context.Context) (err error) {
	r, spec := m.relay, m.manifest.Spec
	if r.operator.Image = cmp.Or(r.operator.Image, m.options.image); r.operator.Image == "" {
		r.operator = storejob.FindOperatorSettings(ctx, m.sess, spec.StoreName, "")
		m.old.undoCommand += " --image " + r.operator.Image // With the image, the command works without the operator.
	}
	spec.Jobs = v1alpha1.ClusterJobs{}
	r.settings = storejob.Settings{Store: &v1alpha1.EtcdBackupStore{}, Defaults: podsettings.JobDefaults(spec), Job: *jobTemplate(spec)}
	r.target.Dial, err = r.ensureRunning(ctx)
	return err
}

func (m *move) connectToExternal(ctx context.Context) error {
	if err := m.startRelay(ctx); err != nil {
		return err
	}
	var err error
	if connect := func() error { return m.old.connectToVoter(ctx, m.relay.target) }; m.record.isFenced() { // The user may have stopped the source.
		err = connect()
	} else {
		err = m.old.retrier.Do(ctx, m.old.name, connect)
	}
	switch {
	case etcdclient.IsUnauthorized(err):
		return m.explainDenial(err)
	case err != nil:
		return fmt.Errorf("cannot connect to the old etcd: %w. Check the endpoints and certificates in Secret %s, and that pods can reach the members",
			bounds.SanitizeError(err), m.options.secret)
	}
	return nil
}

// awaitExternalStop ends the run unless the user confirms that the source is stopped. --yes cannot, and neither can a source that
// does not answer: it may still renew the leases of other clients.
func (m *move) awaitExternalStop(ctx context.Context) (isLast bool, err error) {
	if m.options.sourceStopped {
		m.hasStoppedSource = true
		return false, m.checkNoMemberAnswers(ctx)
	}
	if m.old.etcd == nil {
		_ = m.old.reconnect(ctx) // The user may have stopped it already.
	}
	fmt.Fprintf(m.sess.Out, `
%s has all data, and serves reads. Writes pause until you have done this:
1. Lead the applications to %s.
2. Stop every member of the old etcd, and keep its data. Until then, do not clear its alarm.
`, m.target.Name, m.describeAddress(m.target))
	for m.sess.CanAsk() {
		var answer string
		fmt.Fprint(m.sess.Out, `Type "stopped" when you have done both: `)
		err := m.whileUnchanged(ctx, pollInterval, func(ctx context.Context) (err error) {
			if answer, err = session.ReadInput(ctx, func() (string, error) { return bufio.NewReader(m.sess.In).ReadString('\n') }); err != nil {
				err = ctx.Err()
			}
			return err
		})
		if err != nil {
			return false, err
		} else if strings.TrimSpace(answer) != "stopped" {
			break
		}
		if err = m.checkNoMemberAnswers(ctx); exit.Code(err) != exit.Stalled {
			m.hasStoppedSource = true
			return false, err
		}
		fmt.Fprintf(m.sess.Out, "Not yet: %v.\n", err)
	}
	if err := m.checkIfAnswering(ctx); err != nil {
		return false, err
	}
	m.sess.PrintLinef(m.sess.Out, "\nThen continue: %s --source-stopped\nTo go back instead: %s", m.options.command, m.old.undoCommand)
	return true, nil
}

// checkNoMemberAnswers returns an error if an endpoint leads to the source. It may lead to the target by now.
func (m *move) checkNoMemberAnswers(ctx context.Context) error {
	if err := m.startRelay(ctx); err != nil {
		return err
	}
	endpoints := m.relay.target.Endpoints
	answers := make([]bool, len(endpoints))
	var wg sync.WaitGroup
	for i, endpoint := range endpoints {
		wg.Go(func() {
			member := m.relay.target
			member.Endpoints = []string{endpoint}
			anonymous := member // A member without quorum cannot check a password.
			anonymous.Username, anonymous.Password = "", ""
			id, err := identify(ctx, anonymous)
			if answers[i] = err == nil && id == m.record.ClusterID; etcdclient.IsUnauthorized(err) {
				id, err = identify(ctx, member)
				answers[i] = err != nil || id == m.record.ClusterID
			}
		})
	}
	wg.Wait()
	if i := slices.Index(answers, true); i >= 0 {
		return exit.Errorf(exit.Stalled, "the old etcd still answers at %s. Stop every member first", endpoints[i])
	}
	return m.relay.ping(ctx, m.relay.job) // Otherwise the silence proves nothing.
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

// checkIfAnswering returns errSourceChanged if the source is connected, and answers that it has changed.
func (m *move) checkIfAnswering(ctx context.Context) error {
	if old := m.old; old.etcd != nil {
		old.reconnect = nil
		if err := old.checkUnchanged(ctx, m.record); errors.Is(err, errSourceChanged) {
			return err
		}
	}
	return nil
}
