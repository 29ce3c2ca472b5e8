package main

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/storeserver"
)

// bucketName names the pod, the Service and the Secret of the S3 server that serves the store's PVC with latency.
const bucketName = "bucket"

// createStore creates the PVC, its S3 server and its EtcdBackupStore, and waits for the server.
func (d *backupBench) createStore(ctx context.Context, edits ...func(*v1alpha1.EtcdBackupStore)) error {
	host := bucketName + "." + namespace + ".svc"
	cert, err := storeserver.NewCertificate(host)
	if err != nil {
		return err
	}

	pod, selector := d.b.newToolPod(bucketName, d.store.Name, nil, "bucket", toolDataDir), map[string]string{"app": bucketName}
	server := &pod.Spec.Containers[0]
	server.Env = append(server.Env, corev1.EnvVar{Name: "TLS_CERT", Value: string(cert.Cert)}, corev1.EnvVar{Name: "TLS_KEY", Value: string(cert.Key)})
	server.ReadinessProbe = &corev1.Probe{PeriodSeconds: 1, ProbeHandler: corev1.ProbeHandler{
		TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(storeserver.Port)},
	}}
	pod.Labels, pod.Spec.TerminationGracePeriodSeconds = selector, new(int64(0))

	store := &v1alpha1.EtcdBackupStore{Name: storeName, Namespace: namespace}
	store.Spec.URL, store.Spec.SecretName = storeserver.DistantURL, bucketName
	for _, edit := range edits {
		edit(store)
	}
	store.Spec.Unencrypted = store.Spec.NeedsEncryptionChoice()

	meta := metav1.ObjectMeta{Name: bucketName, Namespace: namespace}
	for _, object := range []client.Object{
		d.store, pod,
		&corev1.Service{ObjectMeta: meta, Spec: corev1.ServiceSpec{Selector: selector, Ports: []corev1.ServicePort{{Port: storeserver.Port}}}},
		&corev1.Secret{ObjectMeta: meta, Data: storeserver.DistantSecret(fmt.Sprintf("https://%s:%d", host, storeserver.Port), cert)},
	} {
		if err := d.b.Create(ctx, object); err != nil {
			return err
		}
	}

	err = waitUntil(ctx, "the S3 server is ready", func() (bool, error) {
		err := d.b.Get(ctx, client.ObjectKeyFromObject(pod), pod)
		return len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].Ready, err
	})
	if err != nil {
		return err
	}
	return d.b.Create(ctx, store)
}

func (d *backupBench) removeBucket(ctx context.Context) (err error) {
	meta := metav1.ObjectMeta{Name: bucketName, Namespace: namespace}
	for _, object := range []client.Object{&corev1.Pod{ObjectMeta: meta}, &corev1.Service{ObjectMeta: meta}, &corev1.Secret{ObjectMeta: meta}} {
		err = errors.Join(err, client.IgnoreNotFound(d.b.Delete(ctx, object)))
	}
	return err
}
