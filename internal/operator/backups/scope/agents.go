package scope

import (
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// AskAgents returns the reports of the agents that answer. It keeps no connection, because the cluster may be idle.
func AskAgents(ctx context.Context, o *observe.Observer, c *v1alpha1.EtcdCluster, secret pki.Content) ([]*memberapi.Report, error) {
	config, err := pki.ControlTLS(secret)
	if err != nil {
		return nil, nil // The EtcdCluster reports that.
	}
	reports := make([]*memberapi.Report, c.Spec.Replicas)
	var wg sync.WaitGroup
	defer wg.Wait()
	for ordinal := range reports {
		pod := &corev1.Pod{}
		if _, err := observe.GetIfExists(ctx, o.CacheReader(), "Pod", c.Namespace, string(names.Pod(c.Name, ordinal)), pod); err != nil {
			return nil, err
		}
		if pod.Status.PodIP == "" || observe.IsPodFinished(pod) || !resource.HasLabels(pod, resource.Selector(c.Name)) {
			continue
		}
		wg.Go(func() {
			if report, err := observe.AgentOf(c, pod, secret, config).ReportOnce(ctx, 2*bounds.AgentReadTimeout); err == nil { // That includes a handshake.
				reports[ordinal] = report
			}
		})
	}
	wg.Wait()
	return slices.DeleteFunc(reports, func(r *memberapi.Report) bool { return r == nil }), nil
}
