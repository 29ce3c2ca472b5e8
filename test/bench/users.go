package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	userCount = 100
	// usersIdleDuration is longer than the interval at which the operator observes an idle cluster.
	usersIdleDuration = 70 * time.Second
)

// measureUsers turns authentication on under a constant write load, creates EtcdUsers, and then counts the writes to
// Kubernetes in steady state.
func (b *bench) measureUsers(ctx context.Context) error {
	s, err := b.createCluster(ctx, "users", replicas)
	if err != nil {
		return err
	}
	defer s.remove(ctx)
	if err := s.measureEnableAuth(ctx); err != nil {
		return fmt.Errorf("turn authentication on: %w; status: %s", err, s.describeStatus())
	}
	defer func() {
		if err := b.DeleteAllOf(context.WithoutCancel(ctx), &v1alpha1.EtcdUser{}, client.InNamespace(namespace)); err != nil {
			printNote("the EtcdUsers are left behind: %v", err)
		}
	}()
	if err := s.measureUsersReady(ctx); err != nil {
		return err
	}
	if err := s.measureTop(ctx); err != nil {
		return err
	}
	if err := sleep(ctx, 10*time.Second); err != nil { // Wait for the last status update and Events.
		return err
	}
	return b.printIdleWrites(ctx, fmt.Sprintf("users.idle.writes.%d", userCount), min(b.options.idleDuration, usersIdleDuration))
}

// measureTop times `kubectl quorate top`, from the start of its process until it has printed the load of all members.
func (s *benchCluster) measureTop(ctx context.Context) error {
	var seconds []float64
	for range 5 {
		start := time.Now()
		out, err := exec.CommandContext(ctx, s.b.options.plugin, "top", s.name(), "--kubeconfig", s.b.options.kubeconfig, "-n", namespace).CombinedOutput()
		if err != nil || bytes.Contains(out, []byte("INCOMPLETE")) {
			return errors.Join(err, fmt.Errorf("top printed: %s", out))
		}
		seconds = append(seconds, time.Since(start).Seconds())
	}

	printResult("top.seconds", median(seconds), "s", atMost(3))
	return nil
}

func (s *benchCluster) measureEnableAuth(ctx context.Context) error {
	w, err := s.b.startWriter(ctx, s.name())
	if err != nil {
		return err
	}
	defer w.remove(ctx)
	start, base := time.Now(), s.object.DeepCopy()
	s.object.Spec.Auth = &v1alpha1.Auth{Mode: v1alpha1.AuthEnabled}
	if err := s.b.Patch(ctx, s.object, client.MergeFrom(base)); err != nil {
		return err
	}
	if err := waitUntil(ctx, "authentication is on", func() (bool, error) {
		ready, err := s.isReady(ctx)
		return ready && meta.IsStatusConditionTrue(s.object.Status.Conditions, v1alpha1.ConditionAuthReady), err
	}); err != nil {
		return err
	}
	elapsed := time.Since(start)
	if err := sleep(ctx, 5*time.Second); err != nil { // Include the writer's reconnection.
		return err
	}
	end := time.Now()
	h, err := w.stop(ctx)
	if err != nil {
		return err
	}
	stats := h.summarize(window{start, end})
	printResult("auth.enable.failed.writes", float64(stats.failedWrites), "writes", atMost(0))
	printResult("auth.enable.gap.ms", milliseconds(stats.gap), "ms", goal{})
	printResult("auth.enable.seconds", elapsed.Seconds(), "seconds", goal{})
	printNote("of %d writes, each retried for %v; failed attempts: %s", stats.writes, writerRetryTimeout, stats.formatErrors())
	return nil
}

func (s *benchCluster) measureUsersReady(ctx context.Context) error {
	start := time.Now()
	users := make([]v1alpha1.EtcdUser, userCount)
	for i := range users {
		name := fmt.Sprintf("app-%03d", i)
		users[i].ObjectMeta = metav1.ObjectMeta{Name: name, Namespace: namespace}
		users[i].Spec = v1alpha1.EtcdUserSpec{
			ClusterName: s.name(),
			Credentials: []v1alpha1.Credentials{v1alpha1.CredentialsCertificate, v1alpha1.CredentialsPassword}[i%2],
			Permissions: []v1alpha1.Permission{{Prefix: "/" + name + "/", Access: v1alpha1.AccessReadWrite}},
		}
		if err := s.b.Create(ctx, &users[i]); err != nil {
			return err
		}
	}
	for _, user := range users { // Polling the whole list would take processor time from the operator.
		if err := waitUntil(ctx, user.Name+" is Ready", func() (bool, error) {
			err := s.b.Get(ctx, client.ObjectKeyFromObject(&user), &user)
			return meta.IsStatusConditionTrue(user.Status.Conditions, v1alpha1.ConditionReady), err
		}); err != nil {
			return fmt.Errorf("%w; conditions: %v", err, user.Status.Conditions)
		}
	}
	printResult(fmt.Sprintf("users.ready.seconds.%d", userCount), time.Since(start).Seconds(), "seconds", atMost(30))
	printNote("from the creation of the first EtcdUser until all are Ready; half of them have a password")
	return nil
}
