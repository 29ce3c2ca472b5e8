package ui

import (
	"cmp"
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
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	manifests "github.com/quorate/quorate/config/explorer"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/session"
)

const controlPlaneLabel = "node-role.kubernetes.io/control-plane"

// serveControlPlane runs the explorer in a pod on a control-plane node, and forwards a local port to it until the
// command is interrupted or the pod exits.
func serveControlPlane(ctx context.Context, sess *session.Session, options uiOptions) error {
	return withControlPlanePod(ctx, sess, options, explorerPodName(), func(pod *corev1.Pod, link *url.URL) error {
		openInBrowser(sess, options, link.String())
		return waitForPodExit(ctx, sess, pod)
	})
}

// withControlPlanePod starts the explorer's pod, calls use with its link on a local port, and deletes the pod.
func withControlPlanePod(ctx context.Context, sess *session.Session, options uiOptions, name string, use func(*corev1.Pod, *url.URL) error) error {
	nodes := &corev1.NodeList{}
	if err := sess.List(ctx, nodes, client.HasLabels{controlPlaneLabel}); err != nil {
		return err
	}
	if len(nodes.Items) == 0 {
		return fmt.Errorf("no node has the label %s, so no pod can reach the etcd of this Kubernetes. "+
			"A managed control plane runs outside of the nodes, and so does that of `make demo`. "+
			"--control-plane works on minikube, kind and kubeadm, and with `make demo CLUSTER=kind`", controlPlaneLabel)
	}
	pod, err := newControlPlanePod(name, options.etcd.Image, options.certificateDir(nodes.Items[0]))
	if err != nil {
		return err
	}
	if err := deletePodAndWait(ctx, sess, pod); err != nil { // An earlier run may have left its pod behind.
		return err
	}
	listener, err := options.listen()
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	fmt.Fprintf(sess.Out, "Starting the pod %s in %s. It is deleted when this command exits.\n", pod.Name, pod.Namespace)
	defer func() { // Clean up even after Ctrl-C, or if the response to Create is lost.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
		defer cancel()
		if err := client.IgnoreNotFound(sess.Delete(ctx, pod, client.GracePeriodSeconds(1))); err != nil {
			fmt.Fprintf(sess.ErrOut, "Could not delete the pod. It exits on its own when idle: %v\n", err)
		}
	}()
	if err := sess.Create(ctx, pod); err != nil {
		return err
	}
	link, err := waitForExplorerURL(ctx, sess, pod)
	if err != nil {
		return err
	}
	port := link.Port()
	link.Host = listener.Addr().String()
	go forwardConnections(ctx, sess, listener, pod, port)
	return use(pod, link)
}

// explorerPodName derives the name from the local user and host, so that a run replaces its own leftover pod but never
// the pod of another user.
func explorerPodName() string {
	host, _ := os.Hostname()
	username := ""
	if currentUser, err := user.Current(); err == nil {
		username = currentUser.Username
	}
	sum := sha256.Sum256([]byte(username + "@" + host))
	return "quorate-explorer-" + hex.EncodeToString(sum[:4])
}

// certificateDir returns the directory of the etcd certificates on a control-plane node.
func (o uiOptions) certificateDir(node corev1.Node) string {
	switch {
	case o.certDir != "":
		return o.certDir
	case node.Labels["minikube.k8s.io/name"] != "":
		return minikubeCertDir
	default:
		return kubeadmCertDir
	}
}

// deletePodAndWait force-deletes the pod and waits until it no longer exists.
func deletePodAndWait(ctx context.Context, sess *session.Session, pod *corev1.Pod) error {
	return wait.PollUntilContextCancel(ctx, session.PollInterval, true, func(ctx context.Context) (bool, error) {
		err := sess.Delete(ctx, &corev1.Pod{Namespace: pod.Namespace, Name: pod.Name}, client.GracePeriodSeconds(0))
		return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
	})
}

var explorerURLPattern = regexp.MustCompile(`http://127\.0\.0\.1:\d+/\?token=[^\s"]+`)

// waitForExplorerURL polls the pod's log until it contains the explorer's URL with its access token.
func waitForExplorerURL(ctx context.Context, sess *session.Session, pod *corev1.Pod) (*url.URL, error) {
	var link *url.URL
	start := time.Now()
	waitOptions := session.WaitOptions{Wait: true, Timeout: 2 * time.Minute}
	err := sess.WaitForObject(ctx, pod, waitOptions, "The pod was deleted.", func(ctx context.Context) (string, bool, error) {
		if session.MainPhase(pod) != corev1.PodRunning {
			cause, err := sess.ExplainPodNotRunning(ctx, pod)
			return cmp.Or(cause, containerCreatingHint(pod, time.Since(start))), false, err
		}
		log, err := sess.ReadPodLog(ctx, pod, corev1.PodLogOptions{})
		if err != nil {
			return "", false, err
		}
		if match := explorerURLPattern.Find(log); match != nil {
			link, err = url.Parse(string(match))
			return "", err == nil, err
		}
		return "", false, nil
	})
	return link, err
}

// containerCreatingHintDelay is how long a container may be in ContainerCreating before possible causes are printed.
const containerCreatingHintDelay = 10 * time.Second

// containerCreatingHint lists the likely causes of a long ContainerCreating, which the pod's status does not report.
// It returns "" in other states, and before containerCreatingHintDelay has elapsed.
func containerCreatingHint(pod *corev1.Pod, elapsed time.Duration) string {
	isCreating := slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.State.Waiting != nil && c.State.Waiting.Reason == "ContainerCreating"
	})
	if !isCreating || elapsed <= containerCreatingHintDelay {
		return ""
	}
	var files []string
	for _, v := range pod.Spec.Volumes {
		if v.HostPath != nil {
			files = append(files, v.HostPath.Path)
		}
	}
	return fmt.Sprintf("The container has not been created yet. Its image is still being pulled, or one of these files is missing on node %s: %s. "+
		"If they are in another directory, specify it with --certificates.",
		pod.Spec.NodeName, strings.Join(files, ", "))
}

// forwardConnections forwards each accepted connection to a port of the pod, until the listener is closed.
func forwardConnections(ctx context.Context, sess *session.Session, listener net.Listener, pod *corev1.Pod, port string) {
	dial := etcdconn.NewPodDialer(sess, pod.Namespace)
	for {
		localConn, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer func() { _ = localConn.Close() }()
			podConn, err := dial(ctx, net.JoinHostPort(pod.Name, port))
			if err != nil {
				return
			}
			defer func() { _ = podConn.Close() }()
			go func() { _, _ = io.Copy(podConn, localConn); _ = podConn.Close() }()
			_, _ = io.Copy(localConn, podConn)
		}()
	}
}

// waitForPodExit returns an error when the pod stops running, or nil when the command is interrupted.
func waitForPodExit(ctx context.Context, sess *session.Session, pod *corev1.Pod) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(5 * time.Second):
		}
		err := sess.Get(ctx, client.ObjectKeyFromObject(pod), pod)
		if apierrors.IsNotFound(err) || err == nil && session.MainPhase(pod) != corev1.PodRunning {
			return fmt.Errorf("the pod has terminated, possibly because it was idle for too long. Run this command again to start a new one")
		}
	}
}

// The default certificate directories on a control-plane node.
const (
	kubeadmCertDir  = "/etc/kubernetes/pki/"
	minikubeCertDir = "/var/lib/minikube/certs/"
)

// newControlPlanePod builds the pod from the manifest in config/explorer. certDir is the certificate directory on the
// node. An empty image keeps the image of the manifest.
func newControlPlanePod(name, image, certDir string) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	if err := yaml.UnmarshalStrict(manifests.Pod, pod); err != nil {
		return nil, fmt.Errorf("read the pod's manifest: %w", err)
	}
	pod.Name = name
	pod.Labels = map[string]string{
		"app.kubernetes.io/name":       "quorate",
		"app.kubernetes.io/component":  "control-plane-explorer",
		"app.kubernetes.io/managed-by": "kubectl-quorate",
	}
	if image != "" {
		pod.Spec.Containers[0].Image = image
	}
	for _, v := range pod.Spec.Volumes {
		v.HostPath.Path = path.Join(certDir, strings.TrimPrefix(v.HostPath.Path, kubeadmCertDir))
	}
	return pod, nil
}
