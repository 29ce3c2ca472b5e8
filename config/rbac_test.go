package config

import (
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// rulesByRole returns the rules of all Roles and ClusterRoles, keyed by "Kind/name".
func rulesByRole(t *testing.T, objects []unstructured.Unstructured) map[string][]rbacv1.PolicyRule {
	t.Helper()
	byRole := map[string][]rbacv1.PolicyRule{}
	for _, o := range filterByKind(objects, "ClusterRole") {
		byRole["ClusterRole/"+o.GetName()] = convertTo[rbacv1.ClusterRole](t, o).Rules
	}
	for _, o := range filterByKind(objects, "Role") {
		byRole["Role/"+o.GetName()] = convertTo[rbacv1.Role](t, o).Rules
	}
	return byRole
}

// TestNoWildcards verifies that no role uses a wildcard.
func TestNoWildcards(t *testing.T) {
	for _, dir := range listKustomizations(t) {
		for role, policyRules := range rulesByRole(t, render(t, dir)) {
			for _, rule := range policyRules {
				values := slices.Concat(rule.APIGroups, rule.Resources, rule.Verbs, rule.NonResourceURLs)
				if slices.Contains(values, "*") {
					t.Errorf("%s: %s has a wildcard: %v", dir, role, rule)
				}
			}
		}
	}
}

// TestSecretsByName verifies that no role allows listing or watching Secrets, executing commands in a pod, or
// escalating privileges (promise 10).
func TestSecretsByName(t *testing.T) {
	forbidden := map[string][]string{
		"secrets":             {"list", "watch", "deletecollection"},
		"pods/exec":           {"get", "create"},
		"pods/attach":         {"get", "create"},
		"pods/portforward":    {"get", "create"},
		"serviceaccounts":     {"impersonate"},
		"roles":               {"create", "update", "patch", "bind", "escalate"},
		"clusterroles":        {"create", "update", "patch", "bind", "escalate"},
		"rolebindings":        {"create", "update", "patch"},
		"clusterrolebindings": {"create", "update", "patch"},
	}
	for _, dir := range listKustomizations(t) {
		for role, policyRules := range rulesByRole(t, render(t, dir)) {
			for _, rule := range policyRules {
				for _, resource := range rule.Resources {
					for _, verb := range forbidden[resource] {
						if slices.Contains(rule.Verbs, verb) {
							t.Errorf("%s: %s may %s %s", dir, role, verb, resource)
						}
					}
				}
			}
		}
	}
}

// TestNamespacedPermissions verifies that the namespaced installation cannot write outside its namespace, and that it
// can read only Nodes, PersistentVolumes, StorageClasses with their capacities, and CRDs there.
func TestNamespacedPermissions(t *testing.T) {
	allowed := []string{"persistentvolumes", "nodes", "storageclasses", "csistoragecapacities", "customresourcedefinitions"}
	reviews := []string{"tokenreviews", "subjectaccessreviews"} // Creating a review stores no object.
	for role, policyRules := range rulesByRole(t, filterByKind(render(t, "namespaced"), "ClusterRole")) {
		for _, rule := range policyRules {
			if slices.Equal(rule.Verbs, []string{"create"}) && len(rule.Resources) == 1 && slices.Contains(reviews, rule.Resources[0]) {
				continue
			}
			for _, resource := range rule.Resources {
				if !slices.Contains(allowed, resource) {
					t.Errorf("%s reaches %s in every namespace", role, resource)
				}
			}
			for _, verb := range rule.Verbs {
				if !slices.Contains([]string{"get", "list", "watch"}, verb) {
					t.Errorf("%s may %s %v", role, verb, rule.Resources)
				}
			}
		}
	}
}

// TestNoSharedNames verifies that the namespaced and the cluster-wide installation share no ClusterRole or
// ClusterRoleBinding, so that both can be installed together and removed independently.
func TestNoSharedNames(t *testing.T) {
	clusterRBACNames := func(dir string) (all []string) {
		for _, o := range filterByKind(render(t, dir), "ClusterRole", "ClusterRoleBinding") {
			all = append(all, o.GetKind()+"/"+o.GetName())
		}
		return all
	}
	clusterWide := clusterRBACNames("default")
	for _, name := range clusterRBACNames("namespaced") {
		if slices.Contains(clusterWide, name) {
			t.Errorf("both have %s", name)
		}
	}
}

// TestMembershipChangePermissions verifies that both installations grant the permissions that membership changes need,
// and only read access to the resources that the operator uses as evidence.
func TestMembershipChangePermissions(t *testing.T) {
	required := []string{
		"patch apps/statefulsets", "delete apps/statefulsets", "create apps/statefulsets", // Scale or recreate the StatefulSet.
		"patch /pods", "delete /pods", // Remove a pod from the Service, or delete the pod of a deleted node.
		"patch /persistentvolumeclaims", "delete /persistentvolumeclaims", // Mark, expand or delete a PVC.
		"delete policy/poddisruptionbudgets",    // A single-member cluster has no PodDisruptionBudget.
		"list discovery.k8s.io/endpointslices",  // Wait until the Service no longer routes clients to a member.
		"watch discovery.k8s.io/endpointslices", // Notice endpoint changes immediately.
		"get /persistentvolumes", "get /nodes",  // Find evidence that a volume is lost.
		"list /nodes", "get storage.k8s.io/storageclasses",
		"list /persistentvolumes", "list storage.k8s.io/storageclasses", "list storage.k8s.io/csistoragecapacities", // Find room for a volume.
	}
	readOnlyResources := []string{"/persistentvolumes", "/nodes", "storage.k8s.io/storageclasses", "discovery.k8s.io/endpointslices", "/endpoints"}
	clusterWide, namespaced := rulesByRole(t, render(t, "rbac")), rulesByRole(t, render(t, "namespaced"))
	for name, granted := range map[string]map[string]bool{
		"cluster-wide": expandPermissions(slices.Concat(clusterWide["ClusterRole/quorate-operator"], clusterWide["ClusterRole/quorate-operator-read"])),
		"namespaced":   expandPermissions(slices.Concat(namespaced["Role/quorate-operator"], namespaced["ClusterRole/quorate-namespaced-read"])),
	} {
		for _, grant := range required {
			if !granted[grant] {
				t.Errorf("%s: the operator may not %s", name, grant)
			}
		}
		for grant := range granted {
			verb, resource, _ := strings.Cut(grant, " ")
			if slices.Contains(readOnlyResources, resource) && !slices.Contains([]string{"get", "list", "watch"}, verb) {
				t.Errorf("%s: the operator may %s", name, grant)
			}
		}
	}
}

func expandPermissions(policyRules []rbacv1.PolicyRule) map[string]bool {
	permissions := map[string]bool{}
	for _, rule := range policyRules {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				for _, verb := range rule.Verbs {
					permissions[verb+" "+group+"/"+resource] = true
				}
			}
		}
	}
	return permissions
}

// TestBindingsResolve verifies that every binding refers to a role and a ServiceAccount of the same installation, or
// to a built-in role.
func TestBindingsResolve(t *testing.T) {
	for _, dir := range []string{"default", "uninstall", "namespaced"} {
		objects := render(t, dir)
		roles := rulesByRole(t, objects)
		accounts := map[string]bool{}
		for _, o := range filterByKind(objects, "ServiceAccount") {
			accounts[o.GetNamespace()+"/"+o.GetName()] = true
		}
		for _, o := range filterByKind(objects, "RoleBinding", "ClusterRoleBinding") {
			binding := convertTo[rbacv1.ClusterRoleBinding](t, o)
			role := binding.RoleRef.Kind + "/" + binding.RoleRef.Name
			if roles[role] == nil && role != "ClusterRole/system:auth-delegator" {
				t.Errorf("%s: %s binds %s, which does not exist", dir, o.GetName(), role)
			}
			for _, s := range binding.Subjects {
				if !accounts[s.Namespace+"/"+s.Name] {
					t.Errorf("%s: %s binds the account %s/%s, which does not exist", dir, o.GetName(), s.Namespace, s.Name)
				}
			}
		}
	}
}
