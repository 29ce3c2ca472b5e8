package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/podsettings/plainkey"
)

// A refusal rejects the entries k of a map or list for which a CEL condition holds. The explanation follows the name
// of the entry in the message.
type refusal struct{ condition, explanation string }

var (
	malformedKeys = refusal{
		`!k.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')`,
		"which is no valid key; use a name such as team or example.com/team",
	}
	ownKeys = refusal{
		matchNames("k", []string{
			"app.kubernetes.io/name", "app.kubernetes.io/component", "app.kubernetes.io/part-of", "app.kubernetes.io/managed-by",
			"app.kubernetes.io/created-by", "kubectl.kubernetes.io/default-container", "controller-revision-hash", "controller-uid", "job-name",
		}, "etcd.quorate.dev/", "apps.kubernetes.io/", "statefulset.kubernetes.io/", "batch.kubernetes.io/"),
		"which Quorate or Kubernetes sets; choose another key",
	}
	pruningKeys = refusal{
		matchNames("k", []string{"app.kubernetes.io/instance", "argocd.argoproj.io/instance", "argocd.argoproj.io/tracking-id"}, "applyset.kubernetes.io/"),
		"by which tools such as Argo CD claim and prune objects; remove it",
	}
	volumeAndServiceKeys = refusal{
		matchNames("k", []string{"service.kubernetes.io/headless"}, "pv.kubernetes.io/", "volume.kubernetes.io/", "volume.beta.kubernetes.io/"),
		"which Kubernetes sets on volumes or endpoints; remove it",
	}
)

// identityKeys refuses the entries for which plainkey.Is returns false.
func identityKeys() refusal {
	condition := fmt.Sprintf("(k.contains('/') || k == '%s') && k != '%s'", plainkey.AzurePodIdentity, plainkey.Version)
	for _, key := range slices.Sorted(maps.Keys(plainkey.SidecarOptOuts)) {
		condition += fmt.Sprintf(" && !(k == '%s' && self[k] == '%s')", key, plainkey.SidecarOptOuts[key])
	}
	return refusal{condition, "because such a key can grant an identity; set it in spec.jobs.metadata of the EtcdCluster"}
}

// matchNames returns a CEL condition that holds if value is one of the names, or has one of the prefixes.
func matchNames(value string, names []string, prefixes ...string) string {
	condition := fmt.Sprintf("%s in ['%s']", value, strings.Join(names, "', '"))
	for _, prefix := range prefixes {
		condition += fmt.Sprintf(" || %s.startsWith('%s')", value, prefix)
	}
	return condition
}

// constrainMetadata limits the labels and annotations of the v1alpha1.Metadata at path, if the kind has one.
func constrainMetadata(root schema, path string, refusals ...refusal) {
	if lookupField(root, path) == nil {
		return
	}
	setKeywords(lookupField(root, path+".labels")["additionalProperties"], labelValueSchema)
	for _, field := range []string{path + ".labels", path + ".annotations"} {
		entries := lookupField(root, field)
		entries["maxProperties"] = 64
		for _, r := range append(refusals, malformedKeys) {
			addRefusal(entries, field, r, "")
		}
	}
}

// addRefusal adds a rule whose message names a refused entry. nameField selects the name in an entry of a list. The
// message uses format, because the API server estimates the cost of a concatenation as unbounded.
func addRefusal(entries schema, path string, r refusal, nameField string) {
	addRule(entries, schema{
		"rule":              fmt.Sprintf("!self.exists(k, %s)", r.condition),
		"messageExpression": fmt.Sprintf("'%s must not set %%s, %s'.format([self.filter(k, %s)[0]%s])", path, r.explanation, r.condition, nameField),
		"message":           fmt.Sprintf("%s must not set this name, %s", path, r.explanation),
	})
}
