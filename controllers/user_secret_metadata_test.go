//go:build envtest

package controllers

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
)

// TestUserSecretMetadata follows spec.secretMetadata through a refusal, a permission, a rejection by the API server, and its removal.
func TestUserSecretMetadata(t *testing.T) {
	const copyTo = "example.com/copy-to"
	f := newUsersFixture(t)
	f.setAuth(v1alpha1.AuthEnabled)
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.CommonMetadata.Labels = map[string]string{"team": "platform"} })
	app := f.addUser("app", v1alpha1.CredentialsCertificate)
	set := func(labels, annotations map[string]string) {
		get(t, client.ObjectKeyFromObject(app), app)
		app.Spec.SecretMetadata = v1alpha1.Metadata{Labels: labels, Annotations: annotations}
		update(t, app)
	}
	allow := func(keys ...string) {
		f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Auth.UserSecrets.AllowedMetadataKeys = keys })
	}
	want := func(why reason.Reason, entries string) {
		t.Helper()
		f.syncUsers()
		f.wantUser("app", why)
		s := f.secret(app.SecretName())
		if got := strings.Join([]string{s.Labels["team"], s.Labels["tier"], s.Labels[copyTo], s.Annotations[copyTo]}, ","); got != entries {
			t.Errorf("with %s the Secret has %q, want %q", why, got, entries)
		}
	}
	wantRenewal := func() {
		t.Helper()
		before := f.secret(app.SecretName())
		f.clockOffset += 61 * 24 * time.Hour
		if f.syncUsers(); bytes.Equal(before.Data["tls.crt"], f.secret(before.Name).Data["tls.crt"]) {
			t.Error("the certificate was not renewed")
		}
	}

	allow("example.com/other")
	set(map[string]string{"team": "own", "tier": "web", copyTo: "a"}, map[string]string{copyTo: "b"})
	want(reason.SecretMetadataNotAllowed, "platform,web,,")
	permit := cure.Follow(t, advice.AllowSecretMetadata).Reached(f.readUserMessage("app"))
	f.wantAccess(f.secret(app.SecretName()), "a")
	wantRenewal()
	runCommand(t, permit.Command())
	if keys := getCluster(t, f.cluster).Spec.Auth.UserSecrets.AllowedMetadataKeys; len(keys) != 2 {
		t.Errorf("the allowed keys are %q", keys)
	}
	want(reason.UserReady, "platform,web,a,b")
	permit.Cured(f.readUser("app"))
	f.clockOffset += time.Hour
	f.wantWrites(t, 0, "a Secret with its metadata", func() { f.syncUsers() })

	set(nil, map[string]string{copyTo: strings.Repeat("x", 256<<10)})
	want(reason.SecretRejected, "platform,,,b")
	wantRenewal()
	allow()
	want(reason.SecretMetadataNotAllowed, "platform,,,")
}
