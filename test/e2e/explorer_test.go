//go:build e2e

package e2e

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/tier"
)

// controlPlaneTarget is the explorer's name for the etcd of the Kubernetes control plane.
const controlPlaneTarget = "control-plane"

// TestExplorerControlPlane verifies the explorer against the control plane's etcd, from a pod on the control plane
// node. All values except Secrets are readable, writes are rejected, and a Deployment's changes appear live.
func TestExplorerControlPlane(t *testing.T) {
	tier.Declare(t, 35*tier.Seconds, tier.Kubelets, tier.Browser)
	t.Parallel()
	ns := newNamespace(t)
	// The pod equals the one in config/explorer/kubeadm except for the certificate directory; the plugin's tests check
	// that.
	b := ns.startExplorer("ui", "--control-plane", "--certificates", testEnv.stateDir()+"/pki")
	secretKey := b.assertSecretProtected(ns)
	if keys := b.readAllKeys("/registry/"); !slices.Contains(keys, secretKey) {
		t.Errorf("%s is not among the %d keys", secretKey, len(keys))
	}
	assertContains(t, b.mustGet(controlPlaneTarget, "usage"), `"complete":true`, `"name":"nodes"`, `"name":"`+ns.name+`"`, `"reclaimable"`)
	b.assertDeploymentWatched(ns)
	b.tab.Click("Overview")
	b.tab.WaitForText("1 of 1 voter healthy", "Mean commit time")
	b.stop()
	eventually(t, mediumTimeout, "the explorer's pod is gone", func(ctx context.Context) error {
		pods := &corev1.PodList{}
		err := testEnv.List(ctx, pods, client.InNamespace("kube-system"), client.MatchingLabels{"app.kubernetes.io/component": "control-plane-explorer"})
		if err == nil && len(pods.Items) > 0 {
			err = fmt.Errorf("%s still exists", pods.Items[0].Name)
		}
		return err
	})
}

// assertSecretProtected checks that the explorer neither reveals nor modifies a Secret. It returns the Secret's etcd key.
func (b *browser) assertSecretProtected(ns *namespace) (key string) {
	b.t.Helper()
	const value = "nobody may read this"
	ns.create(&corev1.Secret{
		Name: "hidden", Annotations: map[string]string{corev1.LastAppliedConfigAnnotation: value},
		StringData: map[string]string{"password": value},
	})
	key = "/registry/secrets/" + ns.name + "/hidden"
	before := b.mustGet(controlPlaneTarget, "value", "key", key)
	got := parseJSON[explorer.Value](b, before)
	if !got.Masked || got.Kind != "Secret" || !strings.Contains(got.Text, "password:") || got.ReadOnlyReason == "" {
		b.t.Errorf("the Secret is shown as %+v", got)
	}
	history := b.mustGet(controlPlaneTarget, "history", "key", key)
	for _, secret := range []string{value, base64.StdEncoding.EncodeToString([]byte(value)), encodeKey(value)} {
		if strings.Contains(before+history, secret) {
			b.t.Errorf("the Secret's value is shown as %q", secret)
		}
	}
	assertRejected := func(method, endpoint string, body any, params ...string) {
		b.t.Helper()
		status, text := b.fetch(method, controlPlaneTarget, endpoint, body, params...)
		if e := parseJSON[explorer.Error](b, text); status < 400 || e.Code != explorer.CodeRejected && e.Code != explorer.CodeDenied {
			b.t.Errorf("%s %s %v is not refused: %d %.500s", method, endpoint, params, status, text)
		}
	}
	for _, endpoint := range []string{"value", "history", "download"} {
		assertRejected(http.MethodGet, endpoint, nil, "key", key, "reveal", "true")
	}
	assertRejected(http.MethodGet, "download", nil, "key", key)
	edit := explorer.Edit{Key: encodeKey(key), Modified: got.Modified, Text: "changed"}
	move := explorer.Move{Key: encodeKey(key), Modified: got.Modified, Name: encodeKey(key + "-2")}
	assertRejected(http.MethodPut, "value", edit)
	assertRejected(http.MethodPost, "value", explorer.Edit{Key: move.Name, Text: "new"})
	assertRejected(http.MethodPost, "copy", move)
	assertRejected(http.MethodPost, "rename", move)
	assertRejected(http.MethodDelete, "value", nil, "key", key, "modified", fmt.Sprint(got.Modified))
	if after := b.mustGet(controlPlaneTarget, "value", "key", key); after != before {
		b.t.Errorf("the Secret was %s, and is %s", before, after)
	}
	b.tab.Navigate(controlPlaneTarget + "?key=" + key)
	b.tab.WaitForText("kind: Secret", "masked")
	if page := chromium.Evaluate[string](b.tab, "document.body.innerText"); strings.Contains(page, value) || strings.Contains(page, "Show them") {
		b.t.Errorf("the page shows the Secret, or offers to:\n%s", page)
	}
	return key
}

// readAllKeys calls assertReadable for every key under the prefix, and returns the keys. Other tests create many
// Events, so it reads only their first page.
func (b *browser) readAllKeys(prefix string) (keys []string) {
	b.t.Helper()
	for cursor := ""; ; {
		end := explorer.LevelEnd{}
		for _, line := range parseJSONLines[explorer.LevelLine](b, b.mustGet(controlPlaneTarget, "level", "prefix", prefix, "from", cursor)) {
			switch {
			case line.Error != nil:
				b.t.Fatalf("%s: %s", prefix, line.Error.Message)
			case line.End != nil:
				end = *line.End
			case line.Row.Folder:
				keys = append(keys, b.readAllKeys(prefix+decodeKey(b, line.Row.Name)+"/")...)
			default:
				key := prefix + decodeKey(b, line.Row.Name)
				b.assertReadable(key)
				keys = append(keys, key)
			}
		}
		if cursor = end.Next; cursor == "" || strings.HasPrefix(prefix, "/registry/events/") {
			return keys
		}
	}
}

func decodeKey(b *browser, name string) string {
	b.t.Helper()
	text, err := base64.RawURLEncoding.DecodeString(name)
	must(b.t, err)
	return string(text)
}

func (b *browser) assertReadable(key string) {
	b.t.Helper()
	status, text := b.fetch(http.MethodGet, controlPlaneTarget, "value", nil, "key", key)
	if status == http.StatusNotFound { // the key was deleted after it was listed
		return
	}
	got := parseJSON[explorer.Value](b, text)
	switch {
	case status != http.StatusOK || got.Text == "" && got.Note == "":
		b.t.Errorf("%s is not shown, and nothing says why: %d %.500s", key, status, text)
	case got.Kind != "" && !strings.Contains(got.Text, "kind: "+got.Kind+"\n"):
		b.t.Errorf("%s, a %s, is not shown as YAML: %.500s", key, got.Kind, got.Text)
	case got.Format == "protobuf" && !got.Masked && got.Bytes != "":
		original, err := base64.RawURLEncoding.DecodeString(got.Bytes)
		must(b.t, err)
		if reencoded, err := kubevalue.Edit(original, got.Text); err != nil || !bytes.Equal(reencoded, original) {
			b.t.Errorf("%s, a %s, does not come back unchanged: %v", key, got.Kind, err)
		}
	}
	if got.Kind == "Secret" && (!got.Masked || got.Bytes != "") {
		b.t.Errorf("the Secret %s is not masked", key)
	}
}

// assertDeploymentWatched checks that watches report the creation and deletion of a Deployment, its ReplicaSet and its
// pods.
func (b *browser) assertDeploymentWatched(ns *namespace) {
	b.t.Helper()
	prefixes := []string{"/registry/deployments/" + ns.name + "/", "/registry/replicasets/" + ns.name + "/", "/registry/pods/" + ns.name + "/"}
	var watches []*keyWatch
	for _, prefix := range prefixes {
		watches = append(watches, b.watch(prefix))
	}
	b.tab.Navigate(controlPlaneTarget + "?folder=" + prefixes[0])
	b.tab.WaitForText("Live")
	labels := map[string]string{"app": "hello"}
	replicas, gracePeriod := int32(2), int64(1)
	d := &appsv1.Deployment{Name: "hello", Spec: appsv1.DeploymentSpec{
		Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{Labels: labels, Spec: corev1.PodSpec{
			TerminationGracePeriodSeconds: &gracePeriod,
			Containers: []corev1.Container{{
				Name: "pause", Image: "quorate.local/pause:1", ImagePullPolicy: corev1.PullNever, SecurityContext: restrictedSecurityContext(),
			}},
		}},
	}}
	ns.create(d)
	want := []int{1, 1, 2}
	for i, w := range watches {
		w.waitForChanges(want[i], func(c explorer.Change) bool { return c.Created })
	}
	if got := parseJSON[explorer.Value](b, b.mustGet(controlPlaneTarget, "value", "key", prefixes[0]+"hello")); !strings.Contains(got.Text, "replicas: 2") {
		b.t.Errorf("the Deployment is shown as %+v", got)
	}
	b.tab.WaitForText("readyReplicas: 2") // Until then, a new change can move the link away between the press and the release of the button.
	b.tab.Click("hello")
	b.tab.WaitForText("kind: Deployment", "replicas: 2")
	b.tab.Navigate(controlPlaneTarget + "?folder=" + prefixes[0])
	b.tab.WaitForText("Live")
	ns.remove(d, client.PropagationPolicy(metav1.DeletePropagationBackground))
	for i, w := range watches {
		w.waitForChanges(want[i], func(c explorer.Change) bool { return c.Deleted })
	}
	b.tab.WaitUntil("the page shows the deletion", `/deleted\s+hello/.test(document.querySelector('.changes li')?.innerText)`)
}

// keyWatch is the stream of changes that the explorer's page shows for a prefix.
type keyWatch struct {
	b       *browser
	prefix  string
	changes *bufio.Scanner
}

func (b *browser) watch(prefix string) *keyWatch {
	b.t.Helper()
	lines := parseJSONLines[explorer.LevelLine](b, b.mustGet(controlPlaneTarget, "level", "prefix", prefix))
	revision := fmt.Sprint(lines[len(lines)-1].End.Revision)
	resp, err := b.send(longContext(b.t), http.MethodGet, controlPlaneTarget, "watch", nil, "prefix", prefix, "revision", revision)
	must(b.t, err)
	b.t.Cleanup(func() { _ = resp.Body.Close() })
	return &keyWatch{b, prefix, bufio.NewScanner(resp.Body)}
}

// waitForChanges reads the stream until count different keys have had a matching change.
func (w *keyWatch) waitForChanges(count int, matches func(explorer.Change) bool) {
	w.b.t.Helper()
	var changedKeys []string
	for len(changedKeys) < count && w.changes.Scan() {
		text, isData := strings.CutPrefix(w.changes.Text(), "data: ")
		if !isData {
			continue
		}
		var change explorer.Change
		must(w.b.t, json.Unmarshal([]byte(text), &change))
		if change.Key != "" && matches(change) && !slices.Contains(changedKeys, change.Key) {
			changedKeys = append(changedKeys, change.Key)
		}
	}
	if len(changedKeys) < count {
		w.b.t.Fatalf("%s: %d of %d keys were seen, then the watch ended: %v", w.prefix, len(changedKeys), count, w.changes.Err())
	}
}
