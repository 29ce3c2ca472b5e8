package observe

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const noAddressMessage = "its pod has no address"

// observeAgents polls all agents concurrently and then reads the etcd member list. It stores the answers in
// res.Observation, and the clients in res.Agents and res.Etcd. An unreachable agent is part of the observation and is
// not an error.
func (o *Observer) observeAgents(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	res.Agents = map[etcd.MemberName]memberclient.Agent{}
	operatorSecret := res.Secrets[pki.OperatorTLS]
	config, err := pki.ControlTLS(operatorSecret)
	if err != nil {
		for i := range res.Observation.Members {
			res.Observation.Members[i].AgentFailure.Message = "the operator's own certificate is missing or unusable"
		}
		res.Observation.Etcd.Error = "the operator's own certificate is missing or unusable"
		return nil
	}
	res.agentTimedOut = make([]bool, len(res.Observation.Members))
	var wg sync.WaitGroup
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		pod := res.Pods[m.Name]
		m.PodIsNew = pod != nil && o.Now().Sub(pod.CreationTimestamp.Time) < podStartupTime
		if pod == nil || pod.Status.PodIP == "" || IsPodFinished(pod) {
			m.AgentFailure.Message = noAddressMessage
			continue
		}
		agent := AgentOf(c, pod, operatorSecret, config)
		agent.Cluster, agent.ReadTimeout = o.poolKey(client.ObjectKeyFromObject(c)), o.readTimeout
		res.Agents[m.Name] = agent
		wg.Go(func() {
			report, err := o.Agents.Report(ctx, agent)
			res.agentTimedOut[i] = isTimeout(err)
			if err == nil && report.State == memberapi.StateStarting && report.Volume.ID == "" {
				m.AgentFailure.Message = "it is reading its volume" // The volume fields of the report are not valid yet.
				return
			}
			if err == nil && report.Member != m.Name {
				m.AgentFailure.Message = "its address answers as " + string(report.Member) // The address is stale and now belongs to another member.
				return
			}
			m.Agent, m.AgentFailure = report, classify.ConnectionError(DescribeError(err))
		})
	}
	wg.Wait()
	res.Observation.Etcd = o.observeEtcd(ctx, c, res)
	res.addListedMembers(c)
	return nil
}

// AgentOf returns the agent in a member's pod. config is the result of pki.ControlTLS for operatorSecret.
func AgentOf(c *v1alpha1.EtcdCluster, pod *corev1.Pod, operatorSecret pki.Content, config *tls.Config) memberclient.Agent {
	return memberclient.Agent{
		Address:    pod.Status.PodIP,
		ServerName: names.PodHost(c.Namespace, c.Name, etcd.PodName(pod.Name)),
		TLS:        config,
		Version:    string(pod.UID) + string(operatorSecret["control.crt"]),
	}
}

// IsPodFinished reports whether a pod has terminated. Its IP address may then already belong to another pod.
func IsPodFinished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// observeEtcd returns the result of a linearizable member list request, and stores the client in res.Etcd. It sends no
// request while no member runs etcd.
func (o *Observer) observeEtcd(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) state.EtcdView {
	target, certVersion, err := o.buildEtcdTarget(c, res)
	if err != nil {
		return state.EtcdView{Error: err.Error()}
	}
	cluster := o.poolKey(client.ObjectKeyFromObject(c))
	if len(target.Endpoints) == 0 {
		o.Etcd.Drop(cluster)
		return state.EtcdView{Error: "no member reports a running etcd"}
	}
	etcdClient, err := o.Etcd.Get(cluster, target, string(c.UID)+certVersion)
	if err != nil {
		return state.EtcdView{Error: err.Error()}
	}
	res.Etcd = etcdClient
	list, err := etcdClient.MemberList(ctx)
	if err != nil {
		res.etcdTimedOut = etcdclient.IsRetryable(err) // The client, gRPC and etcd each have their own errors for a timeout.
		return state.EtcdView{Error: DescribeError(err), Unauthorized: etcdclient.IsUnauthorized(err)}
	}
	return state.EtcdView{QuorumReadOK: true, ClusterID: list.ClusterID, Members: list.Members}
}

// buildEtcdTarget returns the endpoints and TLS settings for the running voters. The string changes when the
// operator's client certificate does.
func (o *Observer) buildEtcdTarget(c *v1alpha1.EtcdCluster, res *Result) (etcdclient.Target, string, error) {
	config, err := pki.EtcdTLS(res.Secrets[pki.OperatorTLS])
	if err != nil {
		return etcdclient.Target{}, "", fmt.Errorf("read the operator's client certificate: %w", err)
	}
	target := etcdclient.Target{TLS: config, ServerName: names.ClientHost(c), ReadTimeout: o.readTimeout}
	for _, m := range res.Observation.Members {
		// A learner does not serve linearizable reads.
		if m.IsRunning() && (m.Agent.Etcd == nil || !m.Agent.Etcd.IsLearner) {
			target.Endpoints = append(target.Endpoints, "https://"+names.ClientAddress(res.Pods[m.Name].Status.PodIP))
		}
	}
	return target, string(res.Secrets[pki.OperatorTLS]["client.crt"]), nil
}

// DescribeError returns a stable description of a connection error, or "" for nil. The original text names ephemeral
// ports, so it would change a condition on every reconcile.
func DescribeError(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return "no route to it"
	case isTimeout(err):
		return "no answer in time"
	case errors.Is(err, syscall.ECONNRESET):
		return "connection reset"
	default:
		return err.Error()
	}
}

func isTimeout(err error) bool {
	var netErr net.Error
	return errors.Is(err, context.DeadlineExceeded) || errors.As(err, &netErr) && netErr.Timeout()
}

// podStartupTime is how long a new pod normally needs at most until its agent answers.
const podStartupTime = 30 * time.Second
