package source

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/redirect"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// StatefulSet is an etcd in the namespace of the target, such as a release of Bitnami's chart. The target takes over its Services.
type StatefulSet struct {
	workload[*appsv1.StatefulSet]
	withoutOperator
	credentials Credentials
}

// LoadStatefulSet reads a StatefulSet and its credentials. It does not connect to etcd.
func LoadStatefulSet(ctx context.Context, destination *Destination, name string, options Options) (*StatefulSet, error) {
	s, sess := &StatefulSet{credentials: options.Credentials}, destination.Session
	s.destination, s.listPods = destination, s.listOwnPods
	s.object = &appsv1.StatefulSet{Namespace: sess.Namespace, Name: name}
	s.isStopped = func(set *appsv1.StatefulSet) bool { return replicasOf(set) == 0 }
	s.etcd = Etcd{Name: name, connect: s.connect, credentialAdvice: "Specify its password with --etcd-password-secret NAME/KEY, and its name with --etcd-user"}

	err := s.load(ctx, sess, "StatefulSet", options)
	if err != nil || s.isDeleted {
		return s, err
	}
	if s.object.Labels[v1alpha1.LabelCluster] != "" {
		return nil, exit.UsageErrorf("%[1]s is already managed by Quorate. To move it, use --from %[2]s/%[1]s", name, sess.Namespace)
	}

	if s.secret, err = s.credentials.load(ctx, sess, secretDefaults{password: name}); err != nil && options.HasMoved {
		s.secret, err = external.Secret{}, nil
	}
	return s, err
}

// UID returns "" for a deleted StatefulSet.
func (s *StatefulSet) UID() types.UID { return s.object.UID }

func replicasOf(set *appsv1.StatefulSet) int32 { return ptr.Deref(set.Spec.Replicas, 1) }

func (s *StatefulSet) listOwnPods(ctx context.Context) ([]corev1.Pod, error) {
	selector, err := metav1.LabelSelectorAsSelector(s.object.Spec.Selector)
	if err != nil {
		return nil, err
	}

	list := &corev1.PodList{}
	err = s.sess.List(ctx, list, client.InNamespace(s.object.Namespace), client.MatchingLabelsSelector{Selector: selector})
	return slices.DeleteFunc(list.Items, func(p corev1.Pod) bool { return !metav1.IsControlledBy(&p, s.object) }), err
}

// connect gives the operator's Job the names that survive a restart of the pods, if there are such.
func (s *StatefulSet) connect(ctx context.Context) error {
	if err := s.connectToPod(ctx); err != nil {
		return err
	}

	service := &corev1.Service{}
	err := s.sess.Get(ctx, client.ObjectKey{Namespace: s.object.Namespace, Name: s.object.Spec.ServiceName}, service)
	s.addJobEndpoints(func(p *corev1.Pod) string {
		if err != nil || service.Spec.ClusterIP != corev1.ClusterIPNone {
			return p.Status.PodIP
		}
		return fmt.Sprintf("%s.%s.%s.svc", p.Name, service.Name, p.Namespace)
	})
	return nil
}

// Check implements Preparer.
func (s *StatefulSet) Check(context.Context) error {
	if p := s.object.Spec.PersistentVolumeClaimRetentionPolicy; p != nil && p.WhenScaled == appsv1.DeletePersistentVolumeClaimRetentionPolicyType {
		return exit.Errorf(exit.Stalled, "stopping %s would delete its volumes. Set its persistentVolumeClaimRetentionPolicy.whenScaled to Retain", s.object.Name)
	}
	return nil
}

// AdaptManifest implements Preparer.
func (s *StatefulSet) AdaptManifest(ctx context.Context, isDryRun bool) error {
	admitClients(&s.destination.Manifest.Spec.TLS, s.etcd.clientSettings(s.secret))
	return s.keepNetworkIsolation(ctx, isDryRun)
}

// AdaptBootstrap gives the Job the label that the NetworkPolicy of Bitnami's chart may require.
func (s *StatefulSet) AdaptBootstrap(bootstrap *v1alpha1.Bootstrap) {
	asClient := v1alpha1.Metadata{Labels: map[string]string{s.object.Name + "-client": "true"}}
	bootstrap.Job.Metadata = podsettings.MergeMetadata(bootstrap.Job.Metadata, asClient)
}

// Observe implements Controller.
func (s *StatefulSet) Observe(ctx context.Context) (moveplan.Source, error) {
	observed, err := s.observe(ctx)
	if err != nil || s.isDeleted {
		return observed, err
	}
	observed.CannotRestart = s.RestartObstacle() != ""
	if !observed.IsStopped && !observed.Claim.Canceled {
		return observed, nil
	}

	pods, err := s.listPods(ctx)
	isStopObserved := observed.IsStopped && s.object.Status.ObservedGeneration >= s.object.Generation
	observed.IsDown = isStopObserved && !slices.ContainsFunc(pods, mayRun)

	needsReadyPod := slices.ContainsFunc(s.Claim().Services, func(service redirect.Service) bool { return !service.PublishNotReady })
	hasReadyPod := slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.DeletionTimestamp == nil && etcdcluster.IsPodReady(&p) })
	observed.AwaitsReadiness = observed.Claim.Canceled && needsReadyPod && !hasReadyPod
	return observed, err
}

// NewClaim implements Controller.
func (s *StatefulSet) NewClaim(ctx context.Context, target *v1alpha1.EtcdCluster) (Claim, error) {
	plan, err := s.planServices(ctx, target, true)
	claim := s.destination.EmptyClaim()
	claim.Replicas, claim.Services = replicasOf(s.object), plan.services
	return claim, err
}

// WriteClaim implements Controller. Only an EtcdCluster has a status that could show the command.
func (s *StatefulSet) WriteClaim(ctx context.Context, claim Claim, _ string) error {
	return s.write(ctx, claim, func(*appsv1.StatefulSet) {})
}

// Stop implements Controller.
func (s *StatefulSet) Stop(ctx context.Context, claim Claim, _ string) error {
	if !s.isStopped(s.object) {
		if err := s.Check(ctx); err != nil {
			return err
		}
	}

	// A kubelet may keep the grace period of a pod's first deletion. If the command is killed here, the pods restart with the fence.
	if s.RestartObstacle() == "" {
		if err := s.deletePods(ctx); err != nil {
			return err
		}
	}
	return s.write(ctx, claim, func(set *appsv1.StatefulSet) { set.Spec.Replicas = new(int32(0)) })
}

// Start implements Controller.
func (s *StatefulSet) Start(ctx context.Context, claim Claim, _ string) error {
	return s.write(ctx, claim, func(set *appsv1.StatefulSet) { set.Spec.Replicas = &claim.Replicas })
}

// write keeps the label for the admission policy in step with the claim.
func (s *StatefulSet) write(ctx context.Context, claim Claim, change func(*appsv1.StatefulSet)) error {
	replacedBy := ""
	if claim.KeepsSourceDown() {
		replacedBy = claim.Name
	}

	return s.swap(ctx, claim, func(set *appsv1.StatefulSet) {
		annotation.SetReplacedBy(set, replacedBy)
		change(set)
	})
}

// DeletePods implements Controller.
func (s *StatefulSet) DeletePods(ctx context.Context) error { return s.deletePods(ctx) }

// RestartObstacle implements Controller.
func (s *StatefulSet) RestartObstacle() string {
	if s.isDeleted {
		return ""
	}
	spec := s.object.Spec
	c, hasPeers := etcdContainer(spec.Template.Spec), max(s.Claim().Replicas, replicasOf(s.object)) > 1

	isPersistent := func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.HostPath != nil }
	hasStopHook := c.Lifecycle != nil && c.Lifecycle.PreStop != nil && c.Lifecycle.PreStop.Exec != nil // Bitnami's charts before 11
	readinessNeedsQuorum := c.ReadinessProbe != nil && c.ReadinessProbe.TCPSocket == nil

	switch {
	case len(spec.VolumeClaimTemplates) == 0 && !slices.ContainsFunc(spec.Template.Spec.Volumes, isPersistent):
		return "its pods have no persistent volume"
	case slices.Contains(c.Env, corev1.EnvVar{Name: "ETCD_DISASTER_RECOVERY", Value: "yes"}):
		return "with disasterRecovery.enabled, a pod that restarts while writes are refused deletes its data"
	case hasPeers && hasStopHook:
		return "its preStop hook may remove each member that stops"
	case hasPeers && spec.PodManagementPolicy != appsv1.ParallelPodManagement && readinessNeedsQuorum:
		return "its pods start one at a time, and the first would never become ready"
	}
	return ""
}

// ReadinessDelay implements Controller.
func (s *StatefulSet) ReadinessDelay() (delay time.Duration) {
	container := etcdContainer(s.object.Spec.Template.Spec)
	for _, probe := range []*corev1.Probe{container.StartupProbe, container.ReadinessProbe} {
		delay += time.Duration(ptr.Deref(probe, corev1.Probe{}).InitialDelaySeconds) * time.Second
	}
	return delay
}
