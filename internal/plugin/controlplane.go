package plugin

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/user"
	"path"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	manifests "github.com/quorate/quorate/config/explorer"
)

const controlPlaneLabel = "node-role.kubernetes.io/control-plane"

// showControlPlane has a pod on a control-plane node show the etcd of Kubernetes, for as long as the person looks.
func (k *kube) showControlPlane(ctx context.Context, options uiOptions) error {
	nodes, err := k.clientset.CoreV1().Nodes().List(ctx, metav1.ListOptions{LabelSelector: controlPlaneLabel})
	if err != nil {
		return err
	}
	if len(nodes.Items) == 0 {
		return fmt.Errorf("this Kubernetes cluster has no control-plane nodes. The etcd of a managed control plane is not accessible. --control-plane works on minikube, kind and kubeadm")
	}
	pod, err := controlPlanePod(ownPodName(), options.image, options.certificatesOn(nodes.Items[0]))
	if err != nil {
		return err
	}
	if err := k.removePod(ctx, pod); err != nil { // one that was left
		return err
	}
	listener, err := options.listen()
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	fmt.Fprintf(k.Out, "Starting the pod %s in %s. It is deleted when this command exits.\n", pod.Name, pod.Namespace)
	defer func() { // also after Ctrl-C, and where the answer to Create is lost
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
		defer cancel()
		if err := client.IgnoreNotFound(k.Delete(ctx, pod, client.GracePeriodSeconds(1))); err != nil {
			fmt.Fprintf(k.ErrOut, "Could not delete the pod. It exits on its own when idle: %v\n", err)
		}
	}()
	if err := k.Create(ctx, pod); err != nil {
		return err
	}
	link, err := k.awaitLink(ctx, pod)
	if err != nil {
		return err
	}
	port := link.Port()
	link.Host = listener.Addr().String()
	go k.forwardAll(ctx, listener, pod, port)
	k.show(options, link.String())
	return k.untilEnded(ctx, pod)
}

// ownPodName is the same for one person at one machine: what was left is replaced, and nobody else's pod.
func ownPodName() string {
	host, _ := os.Hostname()
	name := ""
	if who, err := user.Current(); err == nil {
		name = who.Username
	}
	sum := sha256.Sum256([]byte(name + "@" + host))
	return "quorate-explorer-" + hex.EncodeToString(sum[:4])
}

// certificatesOn is the folder where a control-plane node has the certificates of its etcd.
func (o uiOptions) certificatesOn(node corev1.Node) string {
	switch {
	case o.certificates != "":
		return o.certificates
	case node.Labels["minikube.k8s.io/name"] != "":
		return minikubeCertificates
	default:
		return kubeadmCertificates
	}
}

// removePod waits until a pod is gone.
func (k *kube) removePod(ctx context.Context, pod *corev1.Pod) error {
	return wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		err := k.Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}}, client.GracePeriodSeconds(0))
		return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
	})
}

var localLink = regexp.MustCompile(`http://127\.0\.0\.1:\d+/\?token=[^\s"]+`)

// awaitLink reads the pod's log until it says where the explorer is.
func (k *kube) awaitLink(ctx context.Context, pod *corev1.Pod) (*url.URL, error) {
	var link *url.URL
	began := time.Now()
	err := k.followObject(ctx, pod, waiting{wait: true, timeout: 2 * time.Minute}, "The pod was deleted.", func(ctx context.Context) (string, bool, error) {
		if pod.Status.Phase != corev1.PodRunning {
			return k.whyNotRunning(ctx, pod, time.Since(began))
		}
		log, err := k.podLog(ctx, pod, corev1.PodLogOptions{})
		if err != nil {
			return "", false, err
		}
		if found := localLink.Find(log); found != nil {
			link, err = url.Parse(string(found))
			return "", err == nil, err
		}
		return "", false, nil
	})
	return link, err
}

// whyNotRunning says why a pod does not run yet, or that it never will.
func (k *kube) whyNotRunning(ctx context.Context, pod *corev1.Pod, waited time.Duration) (string, bool, error) {
	if pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		log, _ := k.podLog(ctx, pod, corev1.PodLogOptions{})
		return "", false, endWith(exitFailed, "the pod has terminated: %s %s", pod.Status.Message, strings.TrimSpace(string(log)))
	}
	for _, c := range pod.Status.ContainerStatuses {
		if w := c.State.Waiting; w != nil && strings.Contains(w.Reason, "Image") {
			return "", false, endWith(exitFailed, "the image %s cannot be pulled (%s). Load it onto the nodes (see docs/install.md for kind and minikube), or specify another image with --image", pod.Spec.Containers[0].Image, w.Reason)
		} else if w != nil && w.Message != "" {
			return w.Message, false, nil
		} else if w != nil && w.Reason == "ContainerCreating" && waited > creating {
			return notCreated(pod), false, nil
		}
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return c.Message, false, nil
		}
	}
	return "", false, nil
}

// creating is how long a person waits for a container without a word.
const creating = 10 * time.Second

// notCreated says why a container may not be created yet. Its status does not tell.
func notCreated(pod *corev1.Pod) string {
	var files []string
	for _, v := range pod.Spec.Volumes {
		if v.HostPath != nil {
			files = append(files, v.HostPath.Path)
		}
	}
	return fmt.Sprintf("The container has not been created yet. Its image is still being pulled, or one of these files is missing on node %s: %s. If they are in another directory, specify it with --certificates.",
		pod.Spec.NodeName, strings.Join(files, ", "))
}

// forwardAll hands each connection on to the pod.
func (k *kube) forwardAll(ctx context.Context, listener net.Listener, pod *corev1.Pod, port string) {
	dial := k.dialMember(pod.Namespace)
	for {
		near, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer func() { _ = near.Close() }()
			far, err := dial(ctx, net.JoinHostPort(pod.Name, port))
			if err != nil {
				return
			}
			defer func() { _ = far.Close() }()
			go func() { _, _ = io.Copy(far, near); _ = far.Close() }()
			_, _ = io.Copy(near, far)
		}()
	}
}

// untilEnded returns when the person or the pod has ended it.
func (k *kube) untilEnded(ctx context.Context, pod *corev1.Pod) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(5 * time.Second):
		}
		err := k.Get(ctx, client.ObjectKeyFromObject(pod), pod)
		if apierrors.IsNotFound(err) || err == nil && pod.Status.Phase != corev1.PodRunning {
			return fmt.Errorf("the pod has terminated, possibly because it was idle for too long. Run this command again to start a new one")
		}
	}
}

// Where the certificates of the control plane's etcd lie on its node.
const (
	kubeadmCertificates  = "/etc/kubernetes/pki/"
	minikubeCertificates = "/var/lib/minikube/certs/"
)

// controlPlanePod is the pod of config/explorer, under a name of its own. Folder has the certificates on the node.
func controlPlanePod(name, image, folder string) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	if err := yaml.UnmarshalStrict(manifests.Pod, pod); err != nil {
		return nil, fmt.Errorf("read the pod's manifest: %w", err)
	}
	pod.Name = name
	pod.Labels = map[string]string{"app.kubernetes.io/name": "quorate", "app.kubernetes.io/component": "control-plane-explorer", "app.kubernetes.io/managed-by": "kubectl-quorate"}
	if image != "" {
		pod.Spec.Containers[0].Image = image
	}
	for _, v := range pod.Spec.Volumes {
		v.HostPath.Path = path.Join(folder, strings.TrimPrefix(v.HostPath.Path, kubeadmCertificates))
	}
	return pod, nil
}
