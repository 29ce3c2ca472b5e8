package advice

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

var demo = Scope{Namespace: "shop", Cluster: "demo"}

func render(text string, option func(*entry), pairs ...string) Advice {
	e, values := &entry{Advice: Advice{Text: text}}, map[string]string{}
	option(e)
	for i := 0; i < len(pairs); i += 2 {
		values[pairs[i]] = pairs[i+1]
	}
	return e.render(values).In(demo)
}

func TestPatchNamesItsFields(t *testing.T) {
	fields := patchCluster(`spec.storage.size="{size}"`, `spec.etcd.quotaBackend="{quota}"`, `spec.storage.storageClassName="{storageClass}"`,
		`spec.ids=[{ids...}]`)
	got := render("Set {fields}", fields, "size", "2Gi", "quota", "", "ids", "a1, b2").String()
	const want = "Set spec.storage.size to 2Gi and spec.storage.storageClassName to STORAGE_CLASS and spec.ids to [a1, b2]. " +
		"Run `kubectl -n shop patch etcdcluster.etcd.quorate.dev demo --type merge -p " +
		`'{"spec":{"ids":["a1","b2"],"storage":{"size":"2Gi","storageClassName":"STORAGE_CLASS"}}}'` + "`."
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestHostileValues verifies that text from a pod, a store or a user cannot change what a command does.
func TestHostileValues(t *testing.T) {
	for _, value := range []string{"a b", "a;b", "$(id)", "`id`", "--all", "-A", "a'b", `a"b`, "a\nb", "a\n", "{cluster}", "a, --all", "*", "a&",
		strings.Repeat("a", 400)} {
		if got := render("", kubectl("delete pod {pod} {pods...}"), "pod", value, "pods", value).Command; got != "kubectl -n shop delete pod POD PODS" {
			t.Errorf("%q gives the command %s", value, got)
		}
	}
	if got := Lookup("FromLaterRelease"); got != (Advice{}) {
		t.Errorf("an unknown name gives %+v", got)
	}
}

// TestCatalog verifies the form of every entry.
func TestCatalog(t *testing.T) {
	changesWithoutGroup := regexp.MustCompile(`\b(?:patch|annotate|label|delete|edit|scale)(?: --\S+)* etcd[a-z]*[ /]`)
	patchPattern := regexp.MustCompile(`-p '([^']*)'`)
	for _, entry := range Catalog() {
		a := entry.In(demo)
		withoutReplace := strings.ReplaceAll(a.Command, " replace --force", "") // There the flag means to delete and create, and nothing would ask.
		for fault, isFound := range map[string]bool{
			"skips a question":          regexp.MustCompile(` (--yes|-y|--force)\b`).MatchString(withoutReplace),
			"lacks the API group":       changesWithoutGroup.MatchString(a.Command),
			"has a command in its text": strings.Contains(a.Text, "kubectl ") || strings.Contains(a.Text, "`"),
			"has a link in its text":    strings.Contains(a.Text, "https://"),
			"does not name what it patches": patchPattern.MatchString(a.Command) &&
				!regexp.MustCompile(`spec\.|status\.|metadata\.|stringData\.|field|key|reclaim policy`).MatchString(a.Text),
			"deletes a PVC without a warning": regexp.MustCompile(`delete (pvc|pv)\b`).MatchString(a.Command) && !a.DeletesData,
			"deletes a protected PVC":         strings.Contains(a.Command, "delete pvc") && !strings.Contains(a.Command, "/allow-deletion=true && "),
			"has a stray brace or period":     strings.ContainsAny(a.Text, "{}") || strings.Contains(a.Text, ".."),
		} {
			if isFound {
				t.Errorf("%s %s: %s", a.Name, fault, a)
			}
		}
		for _, patch := range patchPattern.FindAllStringSubmatch(regexp.MustCompile(`([:\[])[A-Z_]+`).ReplaceAllString(a.Command, "${1}1"), -1) {
			if !json.Valid([]byte(patch[1])) {
				t.Errorf("%s has an invalid patch: %s", a.Name, patch[1])
			}
		}
	}
}
