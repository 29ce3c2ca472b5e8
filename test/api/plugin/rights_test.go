//go:build envtest

package plugin

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// groups are the API groups of what is not in the core.
var groups = map[string]string{
	"etcdclusters": "etcd.quorate.dev", "etcdbackups": "etcd.quorate.dev", "etcdbackupschedules": "etcd.quorate.dev", "etcdrestores": "etcd.quorate.dev",
	"statefulsets": "apps", "jobs": "batch", "poddisruptionbudgets": "policy", "networkpolicies": "networking.k8s.io", "endpointslices": "discovery.k8s.io",
}

var rightsRow = regexp.MustCompile("(?m)^\\| `([a-z]+)` \\| ([a-z]+,? .*) \\|$")

// documented reads the least rights of each verb from the table of the documentation: "get, list etcdclusters; get secrets".
func documented(t *testing.T) map[string][]rbacv1.PolicyRule {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(root, "docs", "kubectl-quorate.md"))
	if err != nil {
		t.Fatal(err)
	}
	all := map[string][]rbacv1.PolicyRule{}
	for _, row := range rightsRow.FindAllStringSubmatch(string(page), -1) {
		for right := range strings.SplitSeq(row[2], "; ") {
			at := strings.LastIndex(right, " ")
			if at < 0 {
				t.Fatalf("the rights of %s: %q has no verbs", row[1], right)
			}
			resource := right[at+1:]
			name, _, _ := strings.Cut(resource, "/")
			all[row[1]] = append(all[row[1]], rbacv1.PolicyRule{
				APIGroups: []string{groups[name]}, Resources: []string{resource}, Verbs: strings.Split(right[:at], ", "),
			})
		}
	}
	return all
}

// userWith makes a user with the rights of a verb in a namespace, and returns the kubeconfig.
func userWith(t *testing.T, namespace, verb string) string {
	t.Helper()
	rules := documented(t)[verb]
	if len(rules) == 0 {
		t.Fatalf("docs/kubectl-quorate.md has no rights for %q", verb)
	}
	name := namespace + "-" + verb
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	create(t, &rbacv1.Role{ObjectMeta: meta, Rules: rules}, &rbacv1.RoleBinding{
		ObjectMeta: meta,
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: name}},
	})
	for _, rule := range rules {
		for _, verb := range rule.Verbs {
			awaitRight(t, name, namespace, rule, verb)
		}
	}
	return kubeconfigOf(t, envtest.User{Name: name})
}

func kubeconfigOf(t *testing.T, who envtest.User) string {
	t.Helper()
	user, err := server.env.AddUser(who, nil)
	if err != nil {
		t.Fatal(err)
	}
	text, err := user.KubeConfig()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// awaitRight waits until the authorizer, which learns of roles by a watch, knows of one.
func awaitRight(t *testing.T, user, namespace string, rule rbacv1.PolicyRule, verb string) {
	t.Helper()
	resource, subresource, _ := strings.Cut(rule.Resources[0], "/")
	eventually(t, fmt.Sprintf("%s may %s %s", user, verb, rule.Resources[0]), func(ctx context.Context) error {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: &authorizationv1.ResourceAttributes{
			Namespace: namespace, Verb: verb, Group: rule.APIGroups[0], Resource: resource, Subresource: subresource,
		}}}
		if err := server.Create(ctx, review); err != nil {
			return err
		}
		if !review.Status.Allowed {
			return fmt.Errorf("not yet: %s", review.Status.Reason)
		}
		return nil
	})
}

// eventually asks until there is no error, for two minutes at most.
func eventually(t *testing.T, what string, check func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for {
		err := check(ctx)
		if err == nil {
			return
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			t.Fatalf("not within two minutes: %s: %v", what, err)
		}
	}
}
