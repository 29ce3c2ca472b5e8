package embedded

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// probeClient does not verify certificates, like a kubelet.
var probeClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

// runProbe probes a container until ctx ends, starting from the given result. It calls onChange when a threshold reverses the result.
func (w *podWorker) runProbe(ctx context.Context, c *corev1.Container, probe *corev1.Probe, healthy bool, onChange func(healthy bool)) {
	if probe == nil {
		return
	}
	thresholds := map[bool]int32{true: probe.FailureThreshold, false: probe.SuccessThreshold}
	var oppositeResults int32
	for delay := probe.InitialDelaySeconds; ; delay = probe.PeriodSeconds {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Duration(delay) * time.Second):
		}
		if oppositeResults++; w.probeOnce(ctx, c, probe) == healthy {
			oppositeResults = 0
		} else if oppositeResults >= thresholds[healthy] {
			healthy, oppositeResults = !healthy, 0
			onChange(healthy)
		}
	}
}

// probeOnce runs an HTTP or TCP probe. Other kinds fail.
func (w *podWorker) probeOnce(ctx context.Context, c *corev1.Container, probe *corev1.Probe) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(probe.TimeoutSeconds)*time.Second)
	defer cancel()
	switch get := probe.HTTPGet; {
	case get != nil:
		url := strings.ToLower(string(get.Scheme)) + "://" + podAddress(w.ip, resolvePort(get.Port, *c)) + get.Path
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return false
		}
		response, err := probeClient.Do(request)
		return err == nil && response.Body.Close() == nil && response.StatusCode < http.StatusBadRequest
	case probe.TCPSocket != nil:
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", podAddress(w.ip, resolvePort(probe.TCPSocket.Port, *c)))
		return err == nil && conn.Close() == nil
	}
	return false
}
