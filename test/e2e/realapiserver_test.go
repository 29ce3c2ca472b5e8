//go:build e2e

package e2e

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

const (
	apiserverImage = "quorate.dev/e2e-kube-apiserver:e2e" // built and loaded by hack/make/e2e.mk
	apiserverPod   = "kube-apiserver"
	apiserverPort  = 6443
	apiserverToken = "e2e-second-kubernetes"
)

// TestRealAPIServer verifies that a second kube-apiserver can use an EtcdCluster over mTLS, with the flags in
// docs/client-examples.md. The objects that real controllers create survive a kill of the etcd leader and a restart of that
// API server.
func TestRealAPIServer(t *testing.T) {
	tier.Declare(t, 55*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("store", 3)
	ns.create(ns.newAPIServerSecret(), c.newAPIServerPod())
	config := ns.waitForAPIServer()
	ns.runControllers(config)
	ns.createDeployment(config)
	before := listDeploymentUIDs(t, config)

	c.deletePod(c.waitForReady().Status.Leader, client.GracePeriodSeconds(0))
	ns.remove(&corev1.Pod{Name: apiserverPod}, client.GracePeriodSeconds(0))
	ns.waitForDeletion(&corev1.Pod{Name: apiserverPod})
	ns.create(c.newAPIServerPod())
	config = ns.waitForAPIServer()
	after := listDeploymentUIDs(t, config)
	for name, uid := range before {
		if after[name] != uid {
			promise.Broken(t, "%s had the UID %s and has %q", name, uid, after[name])
		}
	}
	c.waitForReady()
	c.assertHashesEqual()
}

// newAPIServerSecret returns a Secret with the service account key and the token file for kube-apiserver.
func (ns *namespace) newAPIServerSecret() *corev1.Secret {
	ns.t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		ns.t.Fatal(err)
	}
	return &corev1.Secret{
		Name: "apiserver",
		Data: map[string][]byte{
			"service-account.key": pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}),
			"tokens.csv":          []byte(apiserverToken + ",admin,admin,system:masters\n"),
		},
	}
}

// newAPIServerPod returns a kube-apiserver pod that stores its data in the cluster.
func (c *cluster) newAPIServerPod() *corev1.Pod {
	disabled, configDir, etcdTLSDir := false, "/etc/apiserver/", "/etc/store"
	mount := func(name, path string) corev1.VolumeMount { return corev1.VolumeMount{Name: name, MountPath: path} }
	secret := func(name string) corev1.VolumeSource {
		return corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: name}}
	}
	return &corev1.Pod{
		Name: apiserverPod, Namespace: c.namespace.name,
		Spec: corev1.PodSpec{
			AutomountServiceAccountToken: &disabled,
			EnableServiceLinks:           &disabled,
			Containers: []corev1.Container{{
				Name: "kube-apiserver", Image: apiserverImage, ImagePullPolicy: corev1.PullNever,
				SecurityContext: restrictedSecurityContext(), Resources: smallCPURequest(),
				Args: append(strings.Fields(strings.ReplaceAll(clientExample(c.t, "kube-apiserver", etcdTLSDir), "demo-client", c.name+"-client")),
					"--secure-port=6443", "--cert-dir=/tmp/certificates", "--service-cluster-ip-range=10.0.0.0/24",
					"--token-auth-file="+configDir+"tokens.csv", "--authorization-mode=RBAC",
					"--service-account-issuer=https://second.example", "--service-account-key-file="+configDir+"service-account.key",
					"--service-account-signing-key-file="+configDir+"service-account.key",
					"--disable-admission-plugins=ServiceAccount", "--profiling=false",
				),
				ReadinessProbe: &corev1.Probe{
					PeriodSeconds: 1, FailureThreshold: 60,
					ProbeHandler: corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(apiserverPort)}},
				},
				VolumeMounts: []corev1.VolumeMount{mount("files", configDir), mount("store", etcdTLSDir), mount("tmp", "/tmp")},
			}},
			Volumes: []corev1.Volume{
				{Name: "files", VolumeSource: secret("apiserver")},
				{Name: "store", VolumeSource: secret(c.name + "-client-tls")},
				{Name: "tmp", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
			},
		},
	}
}

// waitForAPIServer waits until /readyz of the second API server succeeds, and returns a client configuration for it.
func (ns *namespace) waitForAPIServer() *rest.Config {
	ns.t.Helper()
	return ns.waitForAPIServerPod(apiserverPod)
}

func (ns *namespace) waitForAPIServerPod(name string) *rest.Config {
	ns.t.Helper()
	ns.waitForPod(name, "listens", checkPodReady)
	config := &rest.Config{
		Host:            "https://" + ns.portForward(name, apiserverPort),
		BearerToken:     apiserverToken,
		TLSClientConfig: rest.TLSClientConfig{Insecure: true}, // the certificate is self-signed
	}
	clientset := clientsetFor(ns.t, config)
	eventually(ns.t, longTimeout, "the second API server is ready", func(ctx context.Context) error {
		return clientset.RESTClient().Get().AbsPath("/readyz").Do(ctx).Error()
	})
	return config
}

func clientsetFor(t testing.TB, config *rest.Config) *kubernetes.Clientset {
	t.Helper()
	clientset, err := kubernetes.NewForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	return clientset
}

// runControllers runs the controllers of Deployments against the second API
// server, until the test ends.
func (ns *namespace) runControllers(config *rest.Config) {
	ns.t.Helper()
	file := filepath.Join(ns.t.TempDir(), "kubeconfig")
	content := api.NewConfig()
	content.Clusters["second"] = &api.Cluster{Server: config.Host, InsecureSkipTLSVerify: true}
	content.AuthInfos["admin"] = &api.AuthInfo{Token: config.BearerToken}
	content.Contexts["second"] = &api.Context{Cluster: "second", AuthInfo: "admin"}
	content.CurrentContext = "second"
	if err := clientcmd.WriteToFile(*content, file); err != nil {
		ns.t.Fatal(err)
	}
	log, err := os.Create(filepath.Join(ns.t.TempDir(), "log"))
	if err != nil {
		ns.t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	command := exec.CommandContext(ctx, testEnv.toolPath("kube-controller-manager"),
		"--kubeconfig="+file, "--leader-elect=false", "--secure-port=0", "--controllers=deployment-controller,replicaset-controller")
	command.Stdout, command.Stderr = log, log
	if err := command.Start(); err != nil {
		ns.t.Fatalf("start the controllers: %v", err)
	}
	ns.t.Cleanup(func() {
		stop()
		_ = command.Wait()
		if text, err := os.ReadFile(log.Name()); err == nil && ns.t.Failed() {
			ns.t.Logf("the controllers logged:\n%s", text[max(0, len(text)-3000):])
		}
	})
}

// createDeployment creates a Deployment and waits until its pods are there. They stay
// pending: the second Kubernetes has no node.
func (ns *namespace) createDeployment(config *rest.Config) {
	ns.t.Helper()
	clientset, labels, replicas := clientsetFor(ns.t, config), map[string]string{"app": "web"}, int32(3)
	deployment := &appsv1.Deployment{
		Name: "web",
		Spec: appsv1.DeploymentSpec{
			Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				Labels: labels,
				Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "web"}}},
			},
		},
	}
	eventually(ns.t, mediumTimeout, "a Deployment is created", func(ctx context.Context) error {
		_, err := clientset.AppsV1().Deployments("default").Create(ctx, deployment, metav1.CreateOptions{})
		return err
	})
	eventually(ns.t, longTimeout, "the Deployment has its pods", func(ctx context.Context) error {
		pods, err := clientset.CoreV1().Pods("default").List(ctx, metav1.ListOptions{LabelSelector: "app=web"})
		if err != nil {
			return err
		}
		if len(pods.Items) != int(replicas) {
			return fmt.Errorf("there are %d", len(pods.Items))
		}
		return nil
	})
}

// listDeploymentUIDs returns the UIDs of the Deployment, its ReplicaSet and its pods, by kind and name.
func listDeploymentUIDs(t *testing.T, config *rest.Config) map[string]string {
	t.Helper()
	clientset, options, uids := clientsetFor(t, config), metav1.ListOptions{}, map[string]string{}
	deployments, err1 := clientset.AppsV1().Deployments("default").List(callContext(t), options)
	sets, err2 := clientset.AppsV1().ReplicaSets("default").List(callContext(t), options)
	pods, err3 := clientset.CoreV1().Pods("default").List(callContext(t), options)
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatalf("read back: %v", err)
	}
	for _, d := range deployments.Items {
		uids["Deployment/"+d.Name] = string(d.UID)
	}
	for _, r := range sets.Items {
		uids["ReplicaSet/"+r.Name] = string(r.UID)
	}
	for _, p := range pods.Items {
		uids["Pod/"+p.Name] = string(p.UID)
	}
	if len(uids) != 5 {
		t.Errorf("want one Deployment, one ReplicaSet and three pods, got %v", uids)
	}
	return uids
}
