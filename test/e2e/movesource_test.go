//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// The users of the etcd in testdata/plain-etcd.yaml.
var (
	rootUser = etcdUser{"root", "root's password"}
	appUser  = etcdUser{"app", "correct horse"}
)

// readPlainEtcd returns the manifests of the StatefulSet old, its Services and its Secret.
func (ns *namespace) readPlainEtcd() string {
	ns.t.Helper()
	manifests := readTestdata(ns.t, "plain-etcd.yaml")
	if testEnv.isEmbedded { // Its pods share the network of the host.
		return strings.ReplaceAll(manifests, "0.0.0.0", "$(POD_IP)")
	}
	return manifests
}

// startPlainEtcd starts the StatefulSet old with its users, and returns a client of root.
func (ns *namespace) startPlainEtcd() *clientv3.Client {
	ns.t.Helper()
	ns.applyText(ns.readPlainEtcd())
	ns.waitForStatefulSet("old", 1)
	address := ns.portForward("old-0", clientPort)
	addUsers(ns.t, ns.login(address, nil, etcdUser{}), rootUser, appUser)
	return ns.login(address, nil, rootUser)
}

// waitForStatefulSet waits until a StatefulSet has exactly this number of pods, and all are ready.
func (ns *namespace) waitForStatefulSet(name string, replicas int32) {
	ns.t.Helper()
	eventually(ns.t, longTimeout, fmt.Sprintf("%s has %d ready pods", name, replicas), func(ctx context.Context) error {
		set := &appsv1.StatefulSet{}
		if err := testEnv.Get(ctx, ns.key(name), set); err != nil {
			return err
		}
		if *set.Spec.Replicas != replicas || set.Status.Replicas != replicas || set.Status.ReadyReplicas != replicas {
			return fmt.Errorf("it wants %d, and %d of %d are ready", *set.Spec.Replicas, set.Status.ReadyReplicas, set.Status.Replicas)
		}
		return nil
	})
}

// writeClusterFile returns the path of a new manifest for import -f.
func (ns *namespace) writeClusterFile(o *v1alpha1.EtcdCluster) string {
	ns.t.Helper()
	o.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdCluster))
	text, err := yaml.Marshal(o)
	must(ns.t, err)
	file := filepath.Join(ns.t.TempDir(), "cluster.yaml")
	must(ns.t, os.WriteFile(file, text, 0o600))
	return file
}

// killPluginWhen runs a plugin command, and kills it with SIGKILL as soon as check returns nil.
func (c *cluster) killPluginWhen(description string, check func(context.Context) error, args ...string) {
	c.t.Helper()
	var out bytes.Buffer
	cmd := c.pluginCommand(longContext(c.t), args...) // kubectl replaces itself with the plugin
	cmd.Stdout, cmd.Stderr = &out, &out
	must(c.t, cmd.Start())
	err := pollUntil(longTimeout, check)
	_ = cmd.Process.Kill()
	if _ = cmd.Wait(); err != nil || cmd.ProcessState.Exited() {
		c.t.Fatalf("the plugin was not killed when %s: %v; %s:\n%s", description, err, cmd.ProcessState, &out)
	}
}

// runPluginWithExitCode returns the output of a plugin command that must exit with this code.
func (c *cluster) runPluginWithExitCode(code int, args ...string) string {
	c.t.Helper()
	cmd := c.pluginCommand(longContext(c.t), args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		c.t.Fatalf("kubectl quorate %s: %v, want the exit code %d\n%s", strings.Join(args, " "), err, code, out)
	}
	return string(out)
}

// checkHasAlarm returns a check that succeeds once the etcd has an alarm.
func checkHasAlarm(etcd *clientv3.Client) func(context.Context) error {
	return func(ctx context.Context) error {
		list, err := etcd.AlarmList(ctx)
		if err == nil && len(list.Alarms) == 0 {
			return errors.New("it has no alarm")
		}
		return err
	}
}

func (c *cluster) waitForMovePhase(phase v1alpha1.MovePhase) *v1alpha1.MoveStatus {
	c.t.Helper()
	return c.waitFor("has reached the phase "+string(phase), func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Move == nil || o.Status.Move.Phase != phase {
			return fmt.Errorf("status.move is %+v", o.Status.Move)
		}
		return nil
	}).Status.Move
}

// assertFenced checks that an etcd serves reads, and refuses writes.
func (ns *namespace) assertFenced(description string, etcd *clientv3.Client) {
	ns.t.Helper()
	eventually(ns.t, mediumTimeout, description+" serves reads", func(ctx context.Context) error { return errorOf(etcd.Get(ctx, "/app/fenced")) })
	if _, err := etcd.Put(callContext(ns.t), "/app/fenced", ""); err == nil {
		promise.Broken(ns.t, "%s accepts writes", description)
	}
}

// applicationPort is outside the range that the embedded Kubernetes remaps.
const applicationPort = 7080

// applicationPod runs the command application of test/e2e/client, which writes, watches and holds a lock with a TTL of 10 seconds.
type applicationPod struct {
	*namespace
	url string
}

// newPlaintextClientPod returns a pod of test/e2e/client that logs in as appUser, without TLS.
func (ns *namespace) newPlaintextClientPod(name, host string, args ...string) *corev1.Pod {
	flags := []string{"--endpoint=http://" + host + ":2379", "--tls=", "--attempt=3s", "--user=" + appUser.name + ":" + appUser.password}
	p := (&cluster{namespace: ns}).newClientPod(name, append(flags, args...)...)
	p.Spec.Volumes, p.Spec.Containers[0].VolumeMounts = nil, nil
	return p
}

// startApplicationPod returns when the application has the lock, and has written through the Service.
func (ns *namespace) startApplicationPod(service string) *applicationPod {
	ns.t.Helper()
	ns.create(ns.newPlaintextClientPod("application", service, "application", fmt.Sprintf(":%d", applicationPort)))
	ns.waitForPod("application", "runs", checkPodReady)
	a := &applicationPod{namespace: ns}
	eventually(ns.t, mediumTimeout, "the application listens", func(ctx context.Context) error {
		a.url = "http://" + ns.portForward("application", applicationPort) // a refused connection ends a port-forward
		return errorOf(callApplication(ctx, http.MethodGet, a.url+"/acked", ""))
	})
	a.waitForWrites()
	return a
}

// waitForWrites waits until 20 more writes are acknowledged.
func (a *applicationPod) waitForWrites() {
	a.t.Helper()
	start := -1
	eventually(a.t, mediumTimeout, "the application writes", func(ctx context.Context) error {
		text, err := callApplication(ctx, http.MethodGet, a.url+"/acked", "")
		if err != nil {
			return err
		}
		acked, err := strconv.Atoi(strings.TrimSpace(text))
		if start < 0 {
			start = acked
		}
		if acked < start+20 {
			return fmt.Errorf("%d writes are acknowledged, %d before", acked, start)
		}
		return err
	})
}

// verify stops the application once it writes again. It checks that no write or event is lost, and that the lock never had two owners.
// The watch may have ended with one of allowedWatchErrors. The application has then reopened it, and must still have every event.
func (a *applicationPod) verify(allowedWatchErrors ...string) (hasKeptLock bool) {
	a.t.Helper()
	a.waitForWrites()
	text, err := callApplication(callContext(a.t), http.MethodPost, a.url+"/stop", "")
	must(a.t, err)
	var report struct {
		Acked, LostWrites, LostEvents int
		WatchErrors                   []string
		LockLost, TwoOwners           bool
		WriteGap, ReadGap, RenewalGap time.Duration
		Errors                        map[string]int
	}
	must(a.t, json.Unmarshal([]byte(text), &report))
	a.t.Logf("the application reports %+v", report)
	if report.LostWrites > 0 || report.TwoOwners {
		promise.Broken(a.t, "%d of %d acknowledged writes are lost; the lock had two owners: %t", report.LostWrites, report.Acked, report.TwoOwners)
	}
	unexpected := slices.DeleteFunc(report.WatchErrors, func(reported string) bool {
		return slices.ContainsFunc(allowedWatchErrors, func(allowed string) bool { return strings.Contains(reported, allowed) })
	})
	if report.LostEvents > 0 || len(unexpected) > 0 {
		a.t.Errorf("the watch lacks %d events, and reports %q", report.LostEvents, unexpected)
	}
	return !report.LockLost
}

// verifyWithLock is like verify, and also requires that the application still has its lock.
func (a *applicationPod) verifyWithLock() {
	a.t.Helper()
	if !a.verify() {
		a.t.Error("the application has lost its lock")
	}
}
