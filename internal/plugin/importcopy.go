package plugin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	copyFile  = "snapshot.db"
	copyMount = "/copy"
	// copyUser is the one that the operator's Jobs run as, which read the copy.
	copyUser = 65532
)

// copyClaim is the name of the claim that has the copy for a new cluster.
func copyClaim(cluster string) string { return cluster + "-import" }

// copyAll takes two copies. The first one shows, while clients write, that the second will succeed. Before the second one
// writes are stopped. After an error they are not.
func (k *kube) copyAll(ctx context.Context, old *source, made *v1alpha1.EtcdCluster, image string) error {
	claim := old.copyClaim(made)
	if err := k.Create(ctx, claim); apierrors.IsAlreadyExists(err) {
		if err := k.Get(ctx, client.ObjectKeyFromObject(claim), claim); err != nil {
			return err
		}
		if !labels.SelectorFromSet(ownLabels).Matches(labels.Set(claim.Labels)) {
			return badUsage("the PVC %s already exists and was not created by this command, so nothing was done. Choose another name for --into", claim.Name)
		}
	} else if err != nil {
		return err
	}
	pod := old.copyPod(claim.Name, image)
	fmt.Fprintf(k.Out, "Copying %s to the PVC %s. Applications can still write.\n", old.set.Name, claim.Name)
	began := time.Now()
	timeout := 2*time.Minute + time.Duration(old.size/10_000_000)*time.Second
	if err := k.copyOnce(ctx, old, pod.DeepCopy(), timeout); err != nil {
		return fmt.Errorf("%w. %s was not changed", err, old.set.Name)
	}
	bound := time.Minute + 3*time.Since(began)
	users, err := old.etcd.UsersRevision(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(k.Out, "The test copy succeeded. %s refuses writes from now on. Taking the final copy.\n", old.set.Name)
	if err = old.stopWrites(ctx); err == nil {
		err = k.copyOnce(ctx, old, pod, bound)
	}
	if err == nil {
		err = old.sameUsers(ctx, users)
	}
	if err == nil {
		err = old.stillFenced(ctx)
	}
	if err != nil {
		return old.unfenceAfter(ctx, err)
	}
	return nil
}

// sameUsers is an error where somebody has changed users since. Behind the fence etcd 3.5 lets anybody do that.
func (s *source) sameUsers(ctx context.Context, before uint64) error {
	now, err := s.etcd.UsersRevision(ctx)
	if err == nil && now != before {
		err = endWith(exitFailed, "the users or roles of %s were changed during the copy. Check them, then import again", s.set.Name)
	}
	return err
}

// copyOnce waits until the pod has taken the copy, and removes it.
func (k *kube) copyOnce(ctx context.Context, old *source, pod *corev1.Pod, timeout time.Duration) error {
	if err := k.Create(ctx, pod); err != nil {
		return err
	}
	defer func() { _ = k.deleteOwn(ctx, pod) }()
	return k.followObject(ctx, pod, waiting{wait: true, timeout: timeout}, "The copy did not finish. Check that other pods can connect to the old etcd: a NetworkPolicy may block them", func(ctx context.Context) (string, bool, error) {
		switch pod.Status.Phase {
		case corev1.PodSucceeded:
			return "", true, nil
		case corev1.PodFailed:
			log, _ := k.podLog(ctx, pod, corev1.PodLogOptions{TailLines: new(int64(1))})
			return "", false, endWith(exitFailed, "etcdctl could not copy the data: %s", strings.TrimSpace(string(log)))
		}
		if err := k.sameAddress(ctx, old.pod); err != nil {
			return "", false, err
		}
		return k.whyNotRunning(ctx, pod, 0)
	})
}

// sameAddress is an error where the pod that is copied was replaced: etcdctl knows its address alone, and would try that for
// minutes, in which nobody can write.
func (k *kube) sameAddress(ctx context.Context, copied *corev1.Pod) error {
	now := &corev1.Pod{}
	err := k.Get(ctx, client.ObjectKeyFromObject(copied), now)
	if apierrors.IsNotFound(err) || err == nil && now.UID != copied.UID {
		return endWith(exitFailed, "the pod %s of the old etcd was replaced during the copy", copied.Name)
	}
	return err
}

// copyClaim has room for two copies: etcdctl writes the new one beside the old one.
func (s *source) copyClaim(made *v1alpha1.EtcdCluster) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: made.Namespace, Name: copyClaim(made.Name), Labels: ownLabels},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			StorageClassName: made.Spec.Storage.StorageClassName,
			Resources:        corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: gibibytes(3 * s.size)}},
		},
	}
}

// gibibytes rounds up.
func gibibytes(n int64) resource.Quantity {
	const gibibyte = 1 << 30
	return *resource.NewQuantity(max(1, (n+gibibyte-1)/gibibyte)*gibibyte, resource.BinarySI)
}

// copyPod runs etcdctl beside the old etcd, whose image the node has: registries no longer have each image of Bitnami's.
func (s *source) copyPod(claim, image string) *corev1.Pod {
	own := map[string]string{s.set.Name + "-client": "true"} // the chart's NetworkPolicy may ask for it
	maps.Copy(own, ownLabels)
	like := s.podSettings()
	near := corev1.PodAffinityTerm{LabelSelector: s.set.Spec.Selector, TopologyKey: corev1.LabelHostname}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.set.Namespace, GenerateName: claim + "-", Labels: own},
		Spec: corev1.PodSpec{
			RestartPolicy:                corev1.RestartPolicyNever,
			AutomountServiceAccountToken: new(false),
			EnableServiceLinks:           new(false), // a Service called etcdctl would give it settings
			ImagePullSecrets:             like.ImagePullSecrets,
			NodeSelector:                 like.NodeSelector,
			Tolerations:                  like.Tolerations,
			HostAliases:                  []corev1.HostAlias{{IP: s.pod.Status.PodIP, Hostnames: []string{s.name}}},
			Affinity:                     &corev1.Affinity{PodAffinity: &corev1.PodAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 100, PodAffinityTerm: near}}}},
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(copyUser)), RunAsGroup: new(int64(copyUser)), FSGroup: new(int64(copyUser)),
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: "copy", Image: cmp.Or(image, etcdContainer(s.pod.Spec).Image), Command: []string{"etcdctl"}, Resources: like.Resources,
				Args: []string{fmt.Sprintf("--endpoints=%s://%s:%d", s.login.scheme(), s.name, etcdPort(s.pod)), "--dial-timeout=30s", "snapshot", "save", copyMount + "/" + copyFile},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
				VolumeMounts: []corev1.VolumeMount{{Name: "copy", MountPath: copyMount}},
			}},
			Volumes: []corev1.Volume{{Name: "copy", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}}}},
		},
	}
	s.login.give(&pod.Spec)
	return pod
}
