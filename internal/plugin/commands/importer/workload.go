package importer

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// workload is a source that the command can stop: a StatefulSet, or an EtcdCluster.
type workload struct {
	// sess is for the source's Kubernetes and namespace.
	sess *session.Session
	// object is either set or cluster. The other one is nil.
	object  client.Object
	set     *appsv1.StatefulSet
	cluster *v1alpha1.EtcdCluster
	uid     types.UID
	claim   claim
	// pods were running at the last connection, which leads to pod. With TLS, that has presented serverCert.
	pods        []corev1.Pod
	pod         *corev1.Pod
	serverCert  atomic.Pointer[x509.Certificate]
	asksForCert atomic.Bool
}

// sourceCluster returns the source of --from, or nil.
func (m *move) sourceCluster() *v1alpha1.EtcdCluster {
	if m.workload == nil {
		return nil
	}
	return m.workload.cluster
}

// loadWorkload reads the StatefulSet or the EtcdCluster, and its credentials.
func (m *move) loadWorkload(ctx context.Context) (err error) {
	w, kind, name := &workload{sess: m.sess}, "StatefulSet", m.options.statefulSet
	m.old.name, m.old.reconnect = name, m.connectToWorkload
	if m.options.from == "" {
		w.set = &appsv1.StatefulSet{}
		w.object = w.set
	} else {
		parts := strings.Split(m.options.from, "/") // The name of a context can have slashes.
		n := len(parts)
		if n < 2 || parts[n-2] == "" || parts[n-1] == "" {
			return exit.UsageErrorf("--from must be NAMESPACE/NAME or CONTEXT/NAMESPACE/NAME")
		}
		if w.sess, err = m.sess.ForContext(strings.Join(parts[:n-2], "/"), parts[n-2]); err != nil {
			return err
		}
		w.cluster, kind, name, m.old.name = &v1alpha1.EtcdCluster{}, v1alpha1.KindEtcdCluster, parts[n-1], strings.Join(parts[n-2:], "/")
		w.object = w.cluster
	}
	switch err := w.sess.Get(ctx, client.ObjectKey{Namespace: w.sess.Namespace, Name: name}, w.object); {
	case apierrors.IsNotFound(err) && (m.options.sourceStopped || m.oldNames.UID != ""):
		return nil
	case apierrors.IsNotFound(err):
		return fmt.Errorf("there is no %s %s in the namespace %s. Run `kubectl get %ss -A` to list them. "+
			"If it was deleted during a move, and its pods are gone, add --source-stopped", kind, name, w.sess.Namespace, strings.ToLower(kind))
	case err != nil:
		return err
	case w.set != nil && w.set.Labels[v1alpha1.LabelCluster] != "":
		return exit.UsageErrorf("%[1]s is already managed by Quorate. To move it, use --from %[2]s/%[1]s", name, w.sess.Namespace)
	}
	m.workload, w.uid, w.claim = w, w.object.GetUID(), readAnnotation[claim](w.object, annotationClaim)
	if m.manifest.Name == "" {
		m.manifest.Name = w.claim.Name
	}
	if m.secret, err = w.loadCredentials(ctx, m.options.credentials); err != nil && m.oldNames.UID != "" {
		m.secret, err = external.Secret{}, nil // A repair then asks, as for a source that does not answer.
	}
	return err
}

// checkWorkload returns an error if the source cannot be stopped safely, or the target cannot reach it.
func (m *move) checkWorkload() error {
	w := m.workload
	switch {
	case w.claim.Fence != 0 && w.claim.Fence != m.record.Fence && !w.claim.Open:
		return m.explainClaim()
	case w.cluster == nil:
	case len(m.options.endpoints) == 0 && w.sess.Server() != m.sess.Server():
		return exit.UsageErrorf("%s is in another Kubernetes. Expose its members, and name their URLs with --endpoints", m.old.name)
	default:
		return etcdcluster.CheckActive(w.cluster)
	}
	return w.checkScaling()
}

func (w *workload) checkScaling() error {
	if p := w.set.Spec.PersistentVolumeClaimRetentionPolicy; p != nil && p.WhenScaled == appsv1.DeletePersistentVolumeClaimRetentionPolicyType {
		return exit.Errorf(exit.Stalled, "stopping %s would delete its volumes. Set its persistentVolumeClaimRetentionPolicy.whenScaled to Retain", w.set.Name)
	}
	return nil
}

// explainClaim returns the error for a source that another import has moved, or is moving.
func (m *move) explainClaim() error {
	c, state := m.workload.claim, "is being moved to EtcdCluster %s in the namespace %s of %s. Run the command for that cluster"
	if c.Open {
		state = "was moved to EtcdCluster %s in the namespace %s of %s, so nothing was done"
	}
	return exit.Errorf(exit.Stalled, "%s "+state, m.old.name, c.Name, c.Namespace, c.Server)
}

// listPods returns the pods of the source's members, in any phase.
func (w *workload) listPods(ctx context.Context) ([]corev1.Pod, error) {
	if w.cluster != nil {
		return w.sess.ListMemberPods(ctx, w.cluster)
	}
	selector, err := metav1.LabelSelectorAsSelector(w.set.Spec.Selector)
	if err != nil {
		return nil, err
	}
	list := &corev1.PodList{}
	err = w.sess.List(ctx, list, client.InNamespace(w.set.Namespace), client.MatchingLabelsSelector{Selector: selector})
	return slices.DeleteFunc(list.Items, func(p corev1.Pod) bool { return !metav1.IsControlledBy(&p, w.set) }), err
}

// connectToWorkload connects to the first voter that responds, and completes the Secret for the operator's Job.
func (m *move) connectToWorkload(ctx context.Context) error {
	w := m.workload
	if m.record.isFenced() { // From then on, fence and revision identify the data. Members that have lost it may form another cluster.
		m.old.identity.ClusterID = 0
	}
	pods, err := w.listPods(ctx)
	if err != nil {
		return err
	}
	if pods = slices.DeleteFunc(pods, func(p corev1.Pod) bool { return p.Status.Phase != corev1.PodRunning || p.DeletionTimestamp != nil }); len(pods) == 0 {
		if w.claim.Fence != 0 && w.claim.Fence != m.record.Fence && !m.options.undo {
			return m.explainClaim()
		}
		return fmt.Errorf("%s has no running pods", m.old.name)
	}
	t, err := m.secret.Target(nil)
	if err != nil {
		return exit.UsageErrorf("the credentials for %s cannot be used: %w", m.old.name, err)
	}
	scheme, target := "http://", keyspace.Target{Username: t.Username, Password: t.Password, Dial: etcdconn.NewPodDialer(w.sess, w.sess.Namespace)}
	if bundle := m.secret[pki.KeyBundle]; len(bundle) > 0 {
		scheme, target.TLS = "https://", t.TLS
		w.trustAnyName(target.TLS, bundle)
	}
	for _, p := range pods {
		target.Endpoints = append(target.Endpoints, fmt.Sprintf("%s%s:%d", scheme, p.Name, etcdPort(&p).ContainerPort))
	}
	if err := m.old.retrier.Do(ctx, m.old.name, func() error { return m.old.connectToVoter(ctx, target) }); etcdclient.IsUnauthorized(err) {
		return m.explainDenial(bounds.SanitizeError(err))
	} else if err != nil {
		return fmt.Errorf("cannot connect to the old etcd. If it uses TLS, specify a Secret with --tls-secret (%w)", bounds.SanitizeError(err))
	}
	w.pods, w.pod = pods, &pods[slices.Index(target.Endpoints, m.old.endpoint)]
	if !w.asksForCert.Load() { // The Secret of a chart has the server's own certificate, which says nothing about its clients.
		delete(m.secret, pki.KeyCert)
		delete(m.secret, pki.KeyPrivateKey)
	}
	endpoints, serverName := w.listEndpoints(ctx, scheme)
	if len(m.options.endpoints) > 0 {
		endpoints, serverName = m.options.endpoints, names.ClientHost(w.cluster)
	}
	if m.secret["endpoints"] = []byte(strings.Join(endpoints, ",")); serverName != "" {
		m.secret["serverName"] = []byte(serverName)
	}
	return nil
}

// listEndpoints returns the URLs at which pods reach the members: by names that survive a restart, if there are such. serverName
// is a name in their certificate, if that has not these.
func (w *workload) listEndpoints(ctx context.Context, scheme string) (endpoints []string, serverName string) {
	service := &corev1.Service{}
	hasNames := w.set != nil && w.sess.Get(ctx, client.ObjectKey{Namespace: w.set.Namespace, Name: w.set.Spec.ServiceName}, service) == nil &&
		service.Spec.ClusterIP == corev1.ClusterIPNone
	for _, p := range w.pods {
		host := p.Status.PodIP
		if w.cluster != nil {
			host = names.PodHost(p.Namespace, w.cluster.Name, etcd.PodName(p.Name))
		} else if hasNames {
			host = fmt.Sprintf("%s.%s.%s.svc", p.Name, service.Name, p.Namespace)
		}
		endpoints = append(endpoints, scheme+net.JoinHostPort(host, strconv.Itoa(int(etcdPort(&p).ContainerPort))))
		if c := w.serverCert.Load(); c != nil && p.Name == w.pod.Name && c.VerifyHostname(host) != nil {
			serverName = cmp.Or(append(hostNames(c, p.Name), "localhost")...)
		}
	}
	return endpoints, serverName
}

// etcdPort returns the container port named "client", or else etcd's default client port.
func etcdPort(pod *corev1.Pod) corev1.ContainerPort {
	port := corev1.ContainerPort{ContainerPort: names.PortClient}
	for _, c := range pod.Spec.Containers {
		for _, p := range c.Ports {
			if p.Name == "client" {
				return p
			} else if p.ContainerPort == names.PortClient {
				port = p
			}
		}
	}
	return port
}

// reload reads the source's object again. It never accepts another one with that name.
func (w *workload) reload(ctx context.Context) error {
	if err := w.sess.Get(ctx, client.ObjectKeyFromObject(w.object), w.object); err != nil {
		return err
	}
	if w.object.GetUID() != w.uid {
		return exit.Errorf(exit.Failed, "%s was deleted and created again, so it is no longer the source of this move, and stays as it is", w.object.GetName())
	}
	w.claim = readAnnotation[claim](w.object, annotationClaim)
	return nil
}

// update changes the source's object, based on its latest state.
func (w *workload) update(ctx context.Context, change func() error) error {
	return retry.RetryOnConflict(conflictBackoff, func() error {
		if err := w.reload(ctx); err != nil {
			return err
		}
		before := w.object.DeepCopyObject().(client.Object)
		if err := change(); err != nil {
			return err
		}
		return w.sess.Patch(ctx, w.object, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), fieldOwner)
	})
}

// updateClaim changes the claim, and removes one without a fence. command is the new AnnotationMoveCommand of an EtcdCluster, or "".
func (w *workload) updateClaim(ctx context.Context, command string, change func(*claim) error) error {
	return w.update(ctx, func() error {
		changed := w.claim
		if err := change(&changed); err != nil {
			return err
		}
		w.claim = changed
		if writeAnnotation(w.object, annotationClaim, w.claim); w.claim.Fence == 0 {
			delete(w.object.GetAnnotations(), annotationClaim)
		}
		if delete(w.object.GetAnnotations(), v1alpha1.AnnotationMoveCommand); command != "" && w.cluster != nil {
			w.cluster.Annotations[v1alpha1.AnnotationMoveCommand] = command
		}
		return nil
	})
}

// claimWorkload saves what the move will change. The Services then keep the old pods, whose readiness probes fail under the fence.
func (m *move) claimWorkload(ctx context.Context) error {
	w := m.workload
	services, _, err := m.preview(ctx, m.target)
	if err != nil {
		return err
	}
	err = w.updateClaim(ctx, m.annotatedCommand(), func(c *claim) error {
		if own := m.ownClaim(); own.Undoing || own.Revision != 0 {
			return errContinued
		}
		if err := m.checkWorkload(); err != nil {
			return err
		}
		*c = m.newClaim()
		if c.Services = services; w.set != nil {
			c.Replicas = ptr.Deref(w.set.Spec.Replicas, 1)
		}
		return nil
	})
	if err != nil {
		return err
	}
	m.changedServices = services
	return w.restoreServices(ctx, services, true)
}

func (m *move) newClaim() claim {
	return claim{Fence: m.record.Fence, Server: m.sess.Server(), Namespace: m.sess.Namespace, Name: m.manifest.Name}
}

func (w *workload) isStopped() bool {
	return w.cluster != nil && w.cluster.Spec.Hibernated || w.set != nil && ptr.Deref(w.set.Spec.Replicas, 1) == 0
}

// setStopped must be called during update.
func (w *workload) setStopped(stopped bool) {
	switch {
	case w.cluster != nil:
		w.cluster.Spec.Hibernated = stopped
	case stopped:
		w.set.Spec.Replicas = new(int32(0))
	default:
		w.set.Spec.Replicas = new(w.claim.Replicas)
	}
}

// stopWorkload redirects the Services, stops the source, and waits until none of its pods is left.
func (m *move) stopWorkload(ctx context.Context) error {
	if m.ownClaim().Fence == 0 {
		return exit.Errorf(exit.Stalled, "the annotation %s of %s was changed, so its Services are unknown", annotationClaim, m.old.name)
	}
	fmt.Fprintf(m.sess.Out, "%s has all data, and serves reads. Stopping %s.\n", m.target.Name, m.old.name)
	names, err := m.buildOldNames(ctx, m.record)
	if err != nil {
		return err
	}
	m.changedServices = m.workload.claim.Services
	return m.whileUnchanged(ctx, pollInterval, func(ctx context.Context) error {
		if err := m.redirectServices(ctx, names); err != nil {
			return err
		}
		return m.poll(ctx, m.options.timeout, "Pods of "+m.old.name+" still exist", func(ctx context.Context) (_ string, _ bool, err error) {
			if err = m.refresh(ctx); err == nil {
				m.hasStoppedSource, err = m.workload.stop(ctx, m.record)
			}
			return "", m.hasStoppedSource && err == nil, err
		})
	})
}

// requestStop scales the source of a move to zero or hibernates it, unless that move is being undone.
func (w *workload) requestStop(ctx context.Context, r record) error {
	check := func() error {
		if err := w.claim.checkActive(r.Fence); err != nil || w.set == nil || w.isStopped() {
			return err
		}
		return w.checkScaling()
	}
	if err := cmp.Or(w.reload(ctx), check()); err != nil || w.isStopped() && w.claim.Revision != 0 {
		return err
	}
	// A kubelet may keep the grace period of a pod's first deletion. If the command is killed here, the pods restart with the fence.
	if w.set != nil && w.findRestartObstacle() == "" {
		if _, err := w.deletePods(ctx); err != nil {
			return err
		}
	}
	return w.update(ctx, func() error {
		if err := check(); err != nil {
			return err
		}
		w.claim.Revision, w.claim.Auth = r.Revision, r.Auth
		writeAnnotation(w.object, annotationClaim, w.claim)
		w.setStopped(true)
		return nil
	})
}

// stop takes the next step to stop the source of a move, and reports whether no pod may still run, and none can appear.
func (w *workload) stop(ctx context.Context, r record) (done bool, _ error) {
	if err := w.requestStop(ctx, r); err != nil {
		return false, err
	}
	pods, err := w.deletePods(ctx)
	if c := w.cluster; c != nil {
		archivers, ready := &corev1.PodList{}, meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
		err = cmp.Or(err, w.sess.List(ctx, archivers, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelArchives: c.Name}))
		done = ready != nil && ready.Reason == string(reason.Hibernated) && c.Status.ObservedGeneration >= c.Generation
		return done && err == nil && len(pods) == 0 && !slices.ContainsFunc(archivers.Items, mayRun), cmp.Or(err, etcdcluster.CheckNotPaused(c))
	}
	return err == nil && !slices.ContainsFunc(pods, mayRun) && w.set.Status.ObservedGeneration >= w.set.Generation, err
}

func mayRun(p corev1.Pod) bool {
	return p.Status.Phase != corev1.PodSucceeded && p.Status.Phase != corev1.PodFailed
}

// deletePods deletes the pods of the members, and returns them as they were before.
func (w *workload) deletePods(ctx context.Context) ([]corev1.Pod, error) {
	pods, err := w.listPods(ctx)
	for _, p := range pods {
		// etcd would wait for its clients' watches. A grace period of zero would remove the pod before its process has ended.
		if p.DeletionGracePeriodSeconds == nil || *p.DeletionGracePeriodSeconds > 1 {
			err = cmp.Or(err, client.IgnoreNotFound(w.sess.Delete(ctx, &p, client.GracePeriodSeconds(1))))
		}
	}
	return pods, err
}

// findRestartObstacle returns why the source could not start again with its data and the fence, or "".
func (w *workload) findRestartObstacle() string {
	if w.set == nil {
		return ""
	}
	spec := w.set.Spec
	c, replicas := etcdContainer(spec.Template.Spec), max(w.claim.Replicas, ptr.Deref(spec.Replicas, 1))
	isPersistent := func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.HostPath != nil }
	switch {
	case len(spec.VolumeClaimTemplates) == 0 && !slices.ContainsFunc(spec.Template.Spec.Volumes, isPersistent):
		return "its pods have no persistent volume"
	case slices.Contains(c.Env, corev1.EnvVar{Name: "ETCD_DISASTER_RECOVERY", Value: "yes"}):
		return "with disasterRecovery.enabled, a pod that restarts while writes are refused deletes its data"
	case replicas > 1 && c.Lifecycle != nil && c.Lifecycle.PreStop != nil && c.Lifecycle.PreStop.Exec != nil: // Bitnami's charts before 11
		return "its preStop hook may remove each member that stops"
	case replicas > 1 && spec.PodManagementPolicy != appsv1.ParallelPodManagement && c.ReadinessProbe != nil && c.ReadinessProbe.TCPSocket == nil:
		return "its pods start one at a time, and the first would never become ready"
	}
	return ""
}
