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
)

// ownEtcd is how the explorer calls the etcd of Kubernetes itself.
const ownEtcd = "control-plane"

// TestExplorerControlPlane: a pod on the control plane's node shows the etcd of this very Kubernetes. All of it can be read
// but Secrets, nothing can be written, and a Deployment's life is seen as it happens.
func TestExplorerControlPlane(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	// The pod is that of config/explorer/kubeadm, as internal/plugin tests: only the folder is another one.
	b := s.explorer("ui", "--control-plane", "--certificates", world.state()+"/pki")
	secret := b.keepsSecrets(s)
	if keys := b.readsAll("/registry/"); !slices.Contains(keys, secret) {
		t.Errorf("%s is not among the %d keys", secret, len(keys))
	}
	b.seesDeployment(s)
	b.end()
	eventually(t, medium, "the explorer's pod is gone", func(ctx context.Context) error {
		pods := &corev1.PodList{}
		err := world.List(ctx, pods, client.InNamespace("kube-system"), client.MatchingLabels{"app.kubernetes.io/component": "control-plane-explorer"})
		if err == nil && len(pods.Items) > 0 {
			err = fmt.Errorf("%s is there", pods.Items[0].Name)
		}
		return err
	})
}

// keepsSecrets tries to see a Secret's value, and to change it. It returns the Secret's key.
func (b *browser) keepsSecrets(s *space) (key string) {
	b.t.Helper()
	const value = "nobody may read this"
	s.create(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: "hidden", Annotations: map[string]string{corev1.LastAppliedConfigAnnotation: value}},
		StringData: map[string]string{"password": value},
	})
	key = "/registry/secrets/" + s.name + "/hidden"
	before := b.read(ownEtcd, "value", "key", key)
	seen := parsed[explorer.Value](b, before)
	if !seen.Masked || seen.Kind != "Secret" || !strings.Contains(seen.Text, "password:") || seen.Refusal == "" {
		b.t.Errorf("the Secret is shown as %+v", seen)
	}
	history := b.read(ownEtcd, "history", "key", key)
	for _, secret := range []string{value, base64.StdEncoding.EncodeToString([]byte(value)), encoded(value)} {
		if strings.Contains(before+history, secret) {
			b.t.Errorf("the Secret's value is shown as %q", secret)
		}
	}
	refused := func(method, what string, body any, pairs ...string) {
		b.t.Helper()
		status, text := b.answer(method, ownEtcd, what, body, pairs...)
		if e := parsed[explorer.Error](b, text); status < 400 || e.Code != explorer.Refused && e.Code != explorer.Denied {
			b.t.Errorf("%s %s %v is not refused: %d %.500s", method, what, pairs, status, text)
		}
	}
	for _, what := range []string{"value", "history", "download"} {
		refused(http.MethodGet, what, nil, "key", key, "reveal", "true")
	}
	refused(http.MethodGet, "download", nil, "key", key)
	edit := explorer.Edit{Key: encoded(key), Modified: seen.Modified, Text: "changed"}
	move := explorer.Move{Key: encoded(key), Modified: seen.Modified, Name: encoded(key + "-2")}
	refused(http.MethodPut, "value", edit)
	refused(http.MethodPost, "value", explorer.Edit{Key: move.Name, Text: "new"})
	refused(http.MethodPost, "copy", move)
	refused(http.MethodPost, "rename", move)
	refused(http.MethodDelete, "value", nil, "key", key, "modified", fmt.Sprint(seen.Modified))
	if after := b.read(ownEtcd, "value", "key", key); after != before {
		b.t.Errorf("the Secret was %s, and is %s", before, after)
	}
	b.tab.At(ownEtcd + "?key=" + key)
	b.tab.Sees("kind: Secret", "masked")
	if page := chromium.Ask[string](b.tab, "document.body.innerText"); strings.Contains(page, value) || strings.Contains(page, "Show them") {
		b.t.Errorf("the page shows the Secret, or offers to:\n%s", page)
	}
	return key
}

// readsAll reads each key below a folder: it is shown, or it is said why not. Of all Events that other tests make some will do.
func (b *browser) readsAll(folder string) (keys []string) {
	b.t.Helper()
	for from := ""; ; {
		end := explorer.LevelEnd{}
		for _, line := range linesAs[explorer.LevelLine](b, b.read(ownEtcd, "level", "prefix", folder, "from", from)) {
			switch {
			case line.Error != nil:
				b.t.Fatalf("%s: %s", folder, line.Error.Message)
			case line.End != nil:
				end = *line.End
			case line.Row.Folder:
				keys = append(keys, b.readsAll(folder+plain(b, line.Row.Name)+"/")...)
			default:
				key := folder + plain(b, line.Row.Name)
				b.readable(key)
				keys = append(keys, key)
			}
		}
		if from = end.Next; from == "" || strings.HasPrefix(folder, "/registry/events/") {
			return keys
		}
	}
}

func plain(b *browser, name string) string {
	b.t.Helper()
	text, err := base64.RawURLEncoding.DecodeString(name)
	must(b.t, err)
	return string(text)
}

func (b *browser) readable(key string) {
	b.t.Helper()
	status, text := b.answer(http.MethodGet, ownEtcd, "value", nil, "key", key)
	if status == http.StatusNotFound { // it was deleted meanwhile
		return
	}
	seen := parsed[explorer.Value](b, text)
	switch {
	case status != http.StatusOK || seen.Text == "" && seen.Note == "":
		b.t.Errorf("%s is not shown, and nothing says why: %d %.500s", key, status, text)
	case seen.Kind != "" && !strings.Contains(seen.Text, "kind: "+seen.Kind+"\n"):
		b.t.Errorf("%s, a %s, is not shown as YAML: %.500s", key, seen.Kind, seen.Text)
	case seen.Format == "protobuf" && !seen.Masked && seen.Bytes != "":
		stored, err := base64.RawURLEncoding.DecodeString(seen.Bytes)
		must(b.t, err)
		if again, err := kubevalue.Edit(stored, seen.Text); err != nil || !bytes.Equal(again, stored) {
			b.t.Errorf("%s, a %s, does not come back unchanged: %v", key, seen.Kind, err)
		}
	}
	if seen.Kind == "Secret" && (!seen.Masked || seen.Bytes != "") {
		b.t.Errorf("the Secret %s is not masked", key)
	}
}

// seesDeployment watches the keys of a Deployment and of all that comes of it, from the first to the last.
func (b *browser) seesDeployment(s *space) {
	b.t.Helper()
	folders := []string{"/registry/deployments/" + s.name + "/", "/registry/replicasets/" + s.name + "/", "/registry/pods/" + s.name + "/"}
	var watches []*keyWatch
	for _, folder := range folders {
		watches = append(watches, b.watch(folder))
	}
	b.tab.At(ownEtcd + "?folder=" + folders[0])
	b.tab.Sees("Live")
	labels := map[string]string{"app": "hello"}
	replicas, now := int32(2), int64(1)
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "hello"}, Spec: appsv1.DeploymentSpec{
		Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{
			TerminationGracePeriodSeconds: &now,
			Containers:                    []corev1.Container{{Name: "pause", Image: "quorate.local/pause:1", ImagePullPolicy: corev1.PullNever, SecurityContext: restricted()}},
		}},
	}}
	s.create(d)
	want := []int{1, 1, 2}
	for i, w := range watches {
		w.await(want[i], func(c explorer.Change) bool { return c.Created })
	}
	if seen := parsed[explorer.Value](b, b.read(ownEtcd, "value", "key", folders[0]+"hello")); !strings.Contains(seen.Text, "replicas: 2") {
		b.t.Errorf("the Deployment is shown as %+v", seen)
	}
	b.tab.Click("hello")
	b.tab.Sees("kind: Deployment", "replicas: 2")
	b.tab.At(ownEtcd + "?folder=" + folders[0])
	b.tab.Sees("Live")
	s.remove(d, client.PropagationPolicy(metav1.DeletePropagationBackground))
	for i, w := range watches {
		w.await(want[i], func(c explorer.Change) bool { return c.Deleted })
	}
	b.tab.Until("the page tells it", `/deleted\s+hello/.test(document.querySelector('.changes li')?.innerText)`)
}

// keyWatch is the list of changes that the page shows of a folder.
type keyWatch struct {
	b       *browser
	folder  string
	changes *bufio.Scanner
}

func (b *browser) watch(folder string) *keyWatch {
	b.t.Helper()
	now := linesAs[explorer.LevelLine](b, b.read(ownEtcd, "level", "prefix", folder))
	revision := fmt.Sprint(now[len(now)-1].End.Revision)
	answer, err := b.ask(patiently(b.t), http.MethodGet, ownEtcd, "watch", nil, "prefix", folder, "revision", revision)
	must(b.t, err)
	b.t.Cleanup(func() { _ = answer.Body.Close() })
	return &keyWatch{b, folder, bufio.NewScanner(answer.Body)}
}

// await reads on until so many keys have seen such a change.
func (w *keyWatch) await(keys int, such func(explorer.Change) bool) {
	w.b.t.Helper()
	var found []string
	for len(found) < keys && w.changes.Scan() {
		text, isData := strings.CutPrefix(w.changes.Text(), "data: ")
		if !isData {
			continue
		}
		var change explorer.Change
		must(w.b.t, json.Unmarshal([]byte(text), &change))
		if change.Key != "" && such(change) && !slices.Contains(found, change.Key) {
			found = append(found, change.Key)
		}
	}
	if len(found) < keys {
		w.b.t.Fatalf("%s: %d of %d keys were seen, then the watch ended: %v", w.folder, len(found), keys, w.changes.Err())
	}
}
