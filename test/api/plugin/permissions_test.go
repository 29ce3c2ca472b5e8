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
)

// apiGroupByResource holds the API groups of the resources outside the core group.
var apiGroupByResource = map[string]string{
	"etcdclusters": "etcd.quorate.dev", "etcdbackups": "etcd.quorate.dev", "etcdbackupschedules": "etcd.quorate.dev", "etcdrestores": "etcd.quorate.dev",
	"etcdusers": "etcd.quorate.dev", "etcdbackupstores": "etcd.quorate.dev",
	"statefulsets": "apps", "jobs": "batch", "poddisruptionbudgets": "policy", "networkpolicies": "networking.k8s.io", "endpointslices": "discovery.k8s.io",
}

var permissionsRowPattern = regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| ([a-z]+,? .*) \\|$")

// readDocumentedPermissions returns the minimal RBAC rules of each command. It parses the table in the documentation,
// whose cells have the form "get, list etcdclusters; get secrets".
func readDocumentedPermissions(t *testing.T) map[string][]rbacv1.PolicyRule {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(repoRoot, "docs", "kubectl-quorate.md"))
	if err != nil {
		t.Fatal(err)
	}
	rulesByCommand := map[string][]rbacv1.PolicyRule{}
	for _, row := range permissionsRowPattern.FindAllStringSubmatch(string(page), -1) {
		for permission := range strings.SplitSeq(row[2], "; ") {
			lastSpace := strings.LastIndex(permission, " ")
			if lastSpace < 0 {
				t.Fatalf("the permissions of %s: %q has no verbs", row[1], permission)
			}
			resource := permission[lastSpace+1:]
			name, _, _ := strings.Cut(resource, "/")
			rulesByCommand[row[1]] = append(rulesByCommand[row[1]], rbacv1.PolicyRule{
				APIGroups: []string{apiGroupByResource[name]}, Resources: []string{resource}, Verbs: strings.Split(permission[:lastSpace], ", "),
			})
		}
	}
	return rulesByCommand
}

// createUserForCommand creates a user with the documented permissions of a command, and returns the path of its kubeconfig.
func createUserForCommand(t *testing.T, namespace, command string) string {
	t.Helper()
	rules := readDocumentedPermissions(t)[command]
	if len(rules) == 0 {
		t.Fatalf("docs/kubectl-quorate.md has no permissions for %q", command)
	}
	name := namespace + "-" + command
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	createObjects(t, &rbacv1.Role{ObjectMeta: meta, Rules: rules}, &rbacv1.RoleBinding{
		ObjectMeta: meta,
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: name}},
	})
	for _, rule := range rules {
		for _, verb := range rule.Verbs {
			waitForPermission(t, name, namespace, rule, verb)
		}
	}
	return server.env.WriteKubeconfig(t, name)
}

// waitForPermission waits until a rule takes effect, because the authorizer learns about Roles asynchronously.
func waitForPermission(t *testing.T, user, namespace string, rule rbacv1.PolicyRule, verb string) {
	t.Helper()
	resource, subresource, _ := strings.Cut(rule.Resources[0], "/")
	eventually(t, fmt.Sprintf("%s may %s %s", user, verb, rule.Resources[0]), func(ctx context.Context) error {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: user,
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Namespace: namespace, Verb: verb, Group: rule.APIGroups[0], Resource: resource, Subresource: subresource,
			},
		}}
		if err := server.Create(ctx, review); err != nil {
			return err
		}
		if !review.Status.Allowed {
			return fmt.Errorf("not yet: %s", review.Status.Reason)
		}
		return nil
	})
}

// eventually retries check until it succeeds, for at most two minutes.
func eventually(t *testing.T, description string, check func(context.Context) error) {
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
			t.Fatalf("not within two minutes: %s: %v", description, err)
		}
	}
}
