//go:build e2e

package e2e

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/storeserver"
)

// client returns a client that connects directly to the S3 server and bypasses the rate limit.
func (st *store) client() *storeserver.Client {
	st.t.Helper()
	return st.clientWithSecret(st.secretName())
}

// clientWithSecret is like client, but uses the credentials and the CA in the named Secret.
func (st *store) clientWithSecret(secret string) *storeserver.Client {
	st.t.Helper()
	return st.newClient(st.newPodDialer(storeserver.Port, st.currentPod), secret)
}

// inClusterClient returns a client that reaches the store through a relay pod, by DNS name and Service, as pods do. It
// can be called once for each store.
func (st *store) inClusterClient() *storeserver.Client {
	st.t.Helper()
	name, port, disabled, gracePeriod := st.name+"-user", int32(8080), false, int64(1)
	relay := relayContainer(port, fmt.Sprintf("%s:%d", st.host(), storeserver.Port), 1<<30)
	st.create(&corev1.Pod{
		Name: name,
		Spec: corev1.PodSpec{
			AutomountServiceAccountToken: &disabled, TerminationGracePeriodSeconds: &gracePeriod,
			Containers: []corev1.Container{relay},
		},
	})
	st.waitForPod(name, "is ready", checkPodReady)
	dialer := st.newPodDialer(int(port), func(ctx context.Context) (*corev1.Pod, error) {
		p := &corev1.Pod{}
		return p, testEnv.Get(ctx, st.key(name), p)
	})
	return st.newClient(dialer, st.secretName())
}

func (st *store) newClient(dialer *podDialer, secret string) *storeserver.Client {
	st.t.Helper()
	credentials := &corev1.Secret{}
	st.read(secret, credentials)
	c, err := storeserver.NewClient(storeserver.ClientConfig{
		Endpoint: st.endpoint(), Bucket: storeBucket, Dial: dialer.dial,
		AccessKeyID: string(credentials.Data[secretAccessKeyID]), SecretAccessKey: string(credentials.Data[secretAccessKey]), CA: credentials.Data[secretCA],
	})
	if err != nil {
		st.t.Fatalf("Secret %s: %v", secret, err)
	}
	return c
}

// currentPod returns the store's pod, or an error unless there is exactly one.
func (st *store) currentPod(ctx context.Context) (*corev1.Pod, error) {
	pods, err := st.pods(ctx)
	switch {
	case err != nil:
		return nil, err
	case len(pods) != 1:
		return nil, fmt.Errorf("store %s has %d pods", st.name, len(pods))
	}
	return &pods[0], nil
}
