package observe

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

const noAddress = "its pod has no address"

// ask polls every agent at once, then the cluster itself. Who does not answer is part of the
// observation, and no error.
func (o *Observer) ask(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	s.Agents = map[etcd.MemberName]memberclient.Agent{}
	operator := s.Secrets[pki.OperatorTLS]
	config, err := pki.ControlTLS(operator)
	if err != nil {
		for i := range s.Observation.Members {
			s.Observation.Members[i].AgentFailure.Message = "the operator's own certificate is missing or unusable"
		}
		s.Observation.Etcd.Error = "the operator's own certificate is missing or unusable"
		return nil
	}
	var wg sync.WaitGroup
	for i := range s.Observation.Members {
		m := &s.Observation.Members[i]
		pod := s.Pods[m.Name]
		if pod == nil || pod.Status.PodIP == "" || finished(pod) {
			m.AgentFailure.Message = noAddress
			continue
		}
		agent := memberclient.Agent{
			Cluster:    client.ObjectKeyFromObject(c).String(),
			Address:    pod.Status.PodIP,
			ServerName: resource.PodHost(c, etcd.PodName(m.Name)),
			TLS:        config,
			Version:    string(pod.UID) + string(operator["control.crt"]),
		}
		s.Agents[m.Name] = agent
		wg.Go(func() {
			report, err := o.Agents.Report(ctx, agent)
			if err == nil && report.State == memberapi.StateStarting && report.Volume.ID == "" {
				m.AgentFailure.Message = "it is reading its volume" // what it says of the volume means nothing yet
				return
			}
			if err == nil && report.Member != m.Name {
				m.AgentFailure.Message = "its address answers as " + string(report.Member) // the address of a former pod
				return
			}
			m.Agent, m.AgentFailure = report, classify.ConnectionError(describe(err))
		})
	}
	wg.Wait()
	s.Observation.Etcd = o.etcd(ctx, c, s)
	s.addListed(c)
	return nil
}

// finished reports whether a pod's address may already be somebody else's.
func finished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// etcd asks for the linearizable member list, once a member is there to answer.
func (o *Observer) etcd(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) state.EtcdView {
	target, version, err := o.target(c, s)
	if err != nil {
		return state.EtcdView{Error: err.Error()}
	}
	cluster := client.ObjectKeyFromObject(c).String()
	if len(target.Endpoints) == 0 {
		o.Etcd.Drop(cluster)
		return state.EtcdView{Error: "no member reports a running etcd"}
	}
	lister, err := o.Etcd.Get(cluster, target, string(c.UID)+version)
	if err != nil {
		return state.EtcdView{Error: err.Error()}
	}
	s.Etcd = lister
	list, err := lister.MemberList(ctx)
	if err != nil {
		return state.EtcdView{Error: describe(err), Unauthorized: etcdclient.Unauthorized(err)}
	}
	return state.EtcdView{QuorumReadOK: true, ClusterID: list.ClusterID, Members: list.Members}
}

// target lists the members whose etcd serves clients.
func (o *Observer) target(c *v1alpha1.EtcdCluster, s *Result) (etcdclient.Target, string, error) {
	scheme, version := "https", string(s.Secrets[pki.OperatorTLS]["client.crt"])
	var target etcdclient.Target
	if c.Spec.TLS.Disabled {
		scheme, version = "http", ""
	} else {
		config, err := pki.EtcdTLS(s.Secrets[pki.OperatorTLS])
		if err != nil {
			return target, "", fmt.Errorf("read the operator's client certificate: %w", err)
		}
		target.TLS, target.ServerName = config, resource.ClientHost(c)
	}
	for _, m := range s.Observation.Members {
		// A learner answers no linearizable read.
		if m.Runs() && (m.Agent.Etcd == nil || !m.Agent.Etcd.IsLearner) {
			target.Endpoints = append(target.Endpoints, scheme+"://"+net.JoinHostPort(s.Pods[m.Name].Status.PodIP, "2379"))
		}
	}
	return target, version, nil
}

// describe says in stable words why a call failed: a condition must not change
// with each ephemeral port that an error names.
func describe(err error) string {
	var timeout net.Error
	switch {
	case err == nil:
		return ""
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return "no route to it"
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		return "no answer in time"
	case errors.Is(err, syscall.ECONNRESET):
		return "connection reset"
	default:
		return err.Error()
	}
}
