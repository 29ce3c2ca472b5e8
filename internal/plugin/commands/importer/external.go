package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

const externalGuide = "moving/external.md"

// externalSource is an etcd that pods reach by the endpoints in a Secret. EtcdBackups copy it to a store.
type externalSource struct {
	oldEtcd
	secretName string
	target     keyspace.Target
	relay      relay
	// manifest is the EtcdCluster as the user wrote it. For --undo, it and the store may be empty.
	manifest *v1alpha1.EtcdCluster
	store    *v1alpha1.EtcdBackupStore
	// job holds the pod settings of the backups and the relay.
	job v1alpha1.JobTemplate
}

// openExternal starts the relay and connects to a voter. The caller must close the result.
func openExternal(ctx context.Context, sess *session.Session, options importOptions) (_ *externalSource, err error) {
	s := &externalSource{secretName: options.secret, manifest: &v1alpha1.EtcdCluster{}, relay: relay{sess: sess, token: transfer.NewToken()}}
	s.name, s.reconnect = v1alpha1.ExternalSourcePrefix+options.secret, s.connect
	if options.file != "" {
		if s.manifest, err = readCluster(sess, options.file); err != nil {
			return nil, exit.UsageErrorf("read %s: %w", options.file, err)
		}
	}
	stores, err := s.loadSecret(ctx, sess)
	if err != nil {
		return nil, err
	}
	if err := s.chooseStoreAndJob(ctx, sess, options, stores); err != nil {
		return nil, err
	}
	operator := storejob.FindOperatorSettings(ctx, sess, s.store.Name, options.image)
	// With the image, the command works without the operator.
	s.undoCommand = strings.TrimSpace(fmt.Sprintf("kubectl quorate import --external %s --undo %s", options.secret, output.FormatFlag("--image", operator.Image)))
	// The relay runs where the backups do, but gets neither the volume nor the Secrets of the store.
	placement := &v1alpha1.EtcdBackupStore{Spec: v1alpha1.EtcdBackupStoreSpec{Job: s.store.Spec.Job}}
	s.relay.settings, s.relay.operator = storejob.Settings{Store: placement, Job: s.job}, operator
	if err := s.connect(ctx); err != nil {
		s.close(ctx)
		if options.undo {
			err = fmt.Errorf("%w. Or unblock writes on a member: etcdctl alarm disarm", err)
		}
		return nil, err
	}
	return s, nil
}

// loadSecret reads the endpoints and credentials, and returns the names of the stores that may receive the data.
func (s *externalSource) loadSecret(ctx context.Context, sess *session.Session) (stores []string, _ error) {
	object, guide := &corev1.Secret{}, output.DocsURL(externalGuide)
	if err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: s.secretName}, object); apierrors.IsNotFound(err) {
		return nil, exit.UsageErrorf("there is no Secret %s in the namespace %s. To create it, see %s", s.secretName, sess.Namespace, guide)
	} else if err != nil {
		return nil, err
	}
	secret := external.Secret(object.Data)
	t, err := secret.Target(slices.Compact(slices.Sorted(slices.Values(secret.Endpoints()))))
	if err != nil {
		return nil, exit.UsageErrorf("Secret %s cannot be used: %w", s.secretName, err)
	}
	s.target = keyspace.Target{Endpoints: t.Endpoints, TLS: t.TLS, Username: t.Username, Password: t.Password}
	for _, endpoint := range t.Endpoints {
		if _, address, ok := strings.Cut(endpoint, "://"); ok {
			s.relay.addresses = append(s.relay.addresses, address)
		}
	}
	if len(s.relay.addresses) < max(1, len(t.Endpoints)) {
		return nil, exit.UsageErrorf("the key endpoints of Secret %s must list the URL of each member, such as https://10.0.0.10:2379. See %s", s.secretName, guide)
	}
	return secret.Stores(), nil
}

// chooseStoreAndJob selects the store and the pod settings. --undo needs no store, and takes the settings from the test backup.
func (s *externalSource) chooseStoreAndJob(ctx context.Context, sess *session.Session, options importOptions, allowed []string) error {
	inv, err := storejob.LoadInventory(ctx, sess)
	if err != nil {
		return err
	}
	name := cmp.Or(allowed...)
	if slices.Contains(allowed, s.manifest.Spec.StoreName) {
		name = s.manifest.Spec.StoreName
	}
	store, err := inv.StoreToWrite(s.name, cmp.Or(options.store, name, s.manifest.Spec.StoreName))
	s.store = cmp.Or(store, &v1alpha1.EtcdBackupStore{})
	s.job = buildJobTemplate(s.manifest.Spec, s.store.Spec)
	switch last := inv.LastBackup(s.name); {
	case options.undo:
		if last != nil && options.file == "" {
			s.job = last.Spec.Job
		}
		return nil
	case err != nil:
		return err
	case !slices.Contains(allowed, store.Name):
		return exit.UsageErrorf("the key stores of Secret %s does not list EtcdBackupStore %s. Add the name there", s.secretName, store.Name)
	}
	return exit.InvalidAsUsage(sess.CreateTimestamped(ctx, s.buildBackup(sess.Namespace), s.secretName, client.DryRunAll))
}

// connect connects to a voter through the relay, which it starts if necessary.
func (s *externalSource) connect(ctx context.Context) (err error) {
	if s.target.Dial, err = s.relay.ensureRunning(ctx); err != nil {
		return err
	}
	switch err := s.connectToVoter(ctx, s.target); {
	case etcdclient.IsUnauthorized(err):
		return s.explainDenial(err)
	case err != nil:
		return fmt.Errorf("cannot connect to the old etcd: %w. Check the endpoints and certificates in Secret %s, and that pods can reach the members",
			bounds.SanitizeError(err), s.secretName)
	}
	return nil
}

func (s *externalSource) close(ctx context.Context) {
	s.oldEtcd.close(ctx)
	s.relay.stop(ctx)
}

// checkMayFence returns an error if the fence would stop this Kubernetes, or be taken for corruption by Quorate.
func (s *externalSource) checkMayFence(ctx context.Context, sess *session.Session) error {
	if s.identity.IsQuorate {
		return exit.UsageErrorf("%s is already managed by Quorate, so nothing was done. To create another cluster from its backup, see %s",
			s.name, output.DocsURL("restore.md"))
	}
	// The relay's objects are new and have random names, so neither another Kubernetes nor a copy of this one has them.
	objects := map[string]client.Object{"pods": s.relay.job.Pod}
	events, err := sess.Clientset.CoreV1().Events(sess.Namespace).List(ctx, metav1.ListOptions{FieldSelector: "involvedObject.uid=" + string(s.relay.job.UID)})
	if err == nil && len(events.Items) > 0 { // Events often have an etcd of their own.
		objects["events"] = &events.Items[0]
	}
	for resource, o := range objects {
		revision, _ := strconv.ParseInt(o.GetResourceVersion(), 10, 64)
		err := s.retry(ctx, func() error {
			found, err := s.etcd.HasKubernetesObject(ctx, fmt.Sprintf("/%s/%s/%s", resource, o.GetNamespace(), o.GetName()), revision)
			if found {
				return exit.UsageErrorf("%s is the etcd of this Kubernetes, which stops working if writes are blocked, so nothing was done. "+
					"Import it into another Kubernetes", s.name)
			}
			return err
		})
		if err != nil {
			return s.explainDenial(err)
		}
	}
	return nil
}

// explainDenial adds advice to an error of etcd's authentication. Other errors are returned unchanged.
func (s *externalSource) explainDenial(err error) error {
	if !etcdclient.IsUnauthorized(err) {
		return err
	}
	return fmt.Errorf("the old etcd rejects the user in Secret %s (%w). Set its keys username and password to a user with the role root", s.secretName, err)
}
