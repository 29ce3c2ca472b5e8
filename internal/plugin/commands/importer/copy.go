package importer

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
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	snapshotFileName = "snapshot.db"
	copyContainer    = "copy"
	copyMountPath    = "/copy"
)

// copyPVCName returns the name of the PVC that stores the snapshot for a new cluster.
func copyPVCName(cluster string) string { return cluster + "-import" }

func (s *statefulSetSource) takeTestCopy(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster) error {
	pvc := s.buildCopyPVC(target)
	if err := sess.Create(ctx, pvc); apierrors.IsAlreadyExists(err) {
		if err := sess.Get(ctx, client.ObjectKeyFromObject(pvc), pvc); err != nil {
			return err
		}
		if !labels.SelectorFromSet(session.CreatedByLabels).Matches(labels.Set(pvc.Labels)) {
			return exit.UsageErrorf("the PVC %s already exists and was not created by this command, so nothing was done. Choose another name for --into", pvc.Name)
		}
	} else if err != nil {
		return err
	}
	fmt.Fprintf(sess.Out, "Copying %s to the PVC %s. Applications can still write.\n", s.name, pvc.Name)
	return runCopyPod(ctx, sess, s, s.buildCopyPod(target, s.options.image), 2*time.Minute+time.Duration(s.dbSizeBytes/10_000_000)*time.Second)
}

// takeFinalCopy reads the member that has confirmed the fence, and has therefore applied every acknowledged write.
func (s *statefulSetSource) takeFinalCopy(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster, timeout time.Duration) error {
	return runCopyPod(ctx, sess, s, s.buildCopyPod(target, s.options.image), timeout)
}

// runCopyPod creates the pod, waits until it has saved the snapshot, and deletes it.
func runCopyPod(ctx context.Context, sess *session.Session, src *statefulSetSource, pod *corev1.Pod, timeout time.Duration) error {
	if err := sess.Create(ctx, pod); err != nil {
		return err
	}
	defer func() { _ = sess.DeleteByUID(ctx, pod) }()
	const detachMessage = "The copy did not finish. Check that other pods can connect to the old etcd: a NetworkPolicy may block them"
	return sess.WaitForObject(ctx, pod, session.WaitOptions{Wait: true, Timeout: timeout}, detachMessage, func(ctx context.Context) (string, bool, error) {
		switch session.MainPhase(pod) {
		case corev1.PodSucceeded:
			return "", true, nil
		case corev1.PodFailed:
			if _, failed := podstatus.Blocker(pod, copyContainer); failed {
				break // ExplainPodNotRunning names the injected container.
			}
			log, _ := sess.ReadPodLog(ctx, pod, corev1.PodLogOptions{TailLines: new(int64(1))})
			return "", false, exit.Errorf(exit.Failed, "etcdctl could not copy the data: %s", strings.TrimSpace(string(log)))
		}
		if err := checkPodNotReplaced(ctx, sess, src.pod); err != nil {
			return "", false, err
		}
		cause, err := sess.ExplainPodNotRunning(ctx, pod)
		return cause, false, err
	})
}

// checkPodNotReplaced returns an error if the source pod was deleted or recreated. etcdctl knows only the old IP
// address and would retry it for minutes, while writes are blocked.
func checkPodNotReplaced(ctx context.Context, sess *session.Session, sourcePod *corev1.Pod) error {
	current := &corev1.Pod{}
	err := sess.Get(ctx, client.ObjectKeyFromObject(sourcePod), current)
	if apierrors.IsNotFound(err) || err == nil && current.UID != sourcePod.UID {
		return exit.Errorf(exit.Failed, "the pod %s of the old etcd was replaced during the copy", sourcePod.Name)
	}
	return err
}

// buildCopyPVC returns a PVC with space for two snapshots, because etcdctl writes the new file before it replaces the
// old one.
func (s *statefulSetSource) buildCopyPVC(target *v1alpha1.EtcdCluster) *corev1.PersistentVolumeClaim {
	pvc := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: target.Namespace, Name: copyPVCName(target.Name), Labels: session.CreatedByLabels},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			StorageClassName: target.Spec.Storage.StorageClassName,
			Resources:        corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: roundUpToGiB(3 * s.dbSizeBytes)}},
		},
	}
	podsettings.AddMetadata(pvc, target.Spec.CommonMetadata)
	return pvc
}

// roundUpToGiB rounds a number of bytes up to a multiple of 1 GiB, and to at least 1 GiB.
func roundUpToGiB(n int64) resource.Quantity {
	const gibibyte = 1 << 30
	return *resource.NewQuantity(max(1, (n+gibibyte-1)/gibibyte)*gibibyte, resource.BinarySI)
}

// buildCopyPod returns a pod that runs `etcdctl snapshot save`. It prefers the nodes of the source, which have the
// image cached, because some Bitnami images are no longer in any registry.
func (s *statefulSetSource) buildCopyPod(target *v1alpha1.EtcdCluster, image string) *corev1.Pod {
	podLabels := map[string]string{s.statefulSet.Name + "-client": "true"} // The chart's NetworkPolicy may require this label.
	maps.Copy(podLabels, session.CreatedByLabels)
	pvcName := copyPVCName(target.Name)
	sameNodeAsSource := corev1.PodAffinityTerm{LabelSelector: s.statefulSet.Spec.Selector, TopologyKey: corev1.LabelHostname}
	pod := corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.statefulSet.Namespace, GenerateName: pvcName + "-", Labels: podLabels},
		Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			HostAliases:   []corev1.HostAlias{{IP: s.pod.Status.PodIP, Hostnames: []string{s.hostname}}},
			Containers: []corev1.Container{{
				Name: copyContainer, Image: cmp.Or(image, etcdContainer(s.pod.Spec).Image), Command: []string{"etcdctl"}, Resources: target.Spec.PodTemplate.Resources,
				Args: []string{
					fmt.Sprintf("--endpoints=%s://%s:%d", s.credentials.scheme(), s.hostname, etcdPort(s.pod)),
					"--dial-timeout=30s",
					"snapshot",
					"save",
					copyMountPath + "/" + snapshotFileName,
				},
				VolumeMounts: []corev1.VolumeMount{{Name: "copy", MountPath: copyMountPath}},
			}},
			Volumes: []corev1.Volume{{
				Name:         "copy",
				VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: pvcName}},
			}},
		},
	}
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, podstatus.DefaultContainerAnnotation, copyContainer)
	s.credentials.addToPod(&pod.Spec)
	settings := podsettings.JobDefaults(target.Spec) // The Job that reads the snapshot must run as the same user.
	settings.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 100, PodAffinityTerm: sameNodeAsSource}},
	}}
	podsettings.Apply(&pod, settings)
	return &corev1.Pod{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec}
}
