package answers

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const goldenFile = "differences.txt"

// difference has the two answers to one request. caller includes the transport, as in user/tls.
type difference struct{ caller, request, etcd, member string }

// newDifference abbreviates the answers, unless that would hide how they differ.
func newDifference(caller, request, etcd, member string) difference {
	if abbreviate(etcd) != abbreviate(member) {
		etcd, member = abbreviate(etcd), abbreviate(member)
	}
	return difference{caller, request, etcd, member}
}

var abbreviations = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`\{result:\{cancel_reason:rpc error: code = \w+ desc = (.*),canceled:true.*`), "canceled: $1"},
	{regexp.MustCompile(`\{.*header:\{cluster_id.*`), "OK"},
	{regexp.MustCompile(`(\{error:)?\{code:\d+,(error:.*,)?message:([^}]*)\}+`), "$3"},
	{regexp.MustCompile(`(, unless the user| \(\d+ vs\.| sending a request against).*`), "..."},
}

func abbreviate(answer string) string {
	for _, a := range abbreviations {
		answer = a.pattern.ReplaceAllString(answer, a.replacement)
	}
	return answer
}

// readDifferences expands each line of the golden file to all pairs of its callers and its requests.
func readDifferences(t *testing.T) (differences []difference) {
	text, err := os.ReadFile(goldenFile)
	must(t, err)
	for paragraph := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		if !strings.HasPrefix(paragraph, "# ") {
			t.Errorf("%s has a paragraph that does not start with its reason:\n%s", goldenFile, paragraph)
		}
		for line := range strings.SplitSeq(strings.ReplaceAll(paragraph, "\n    ", " "), "\n") {
			if strings.HasPrefix(line, "#") {
				continue
			}
			columns := strings.Split(line, " | ")
			if len(columns) != 4 {
				t.Fatalf("%s has a line without four columns: %s", goldenFile, line)
			}
			for _, caller := range expandCallers(columns[0]) {
				for request := range strings.SplitSeq(columns[3], ", ") {
					differences = append(differences, difference{caller, request, columns[1], columns[2]})
				}
			}
		}
	}
	return differences
}

// expandCallers adds each possible transport to the names that have none.
func expandCallers(names string) (expanded []string) {
	for name := range strings.FieldsSeq(names) {
		i := slices.IndexFunc(callers, func(c caller) bool { return c.name == name })
		if i < 0 {
			expanded = append(expanded, name)
			continue
		}
		for _, transport := range callers[i].listTransports() {
			expanded = append(expanded, name+"/"+transport)
		}
	}
	return expanded
}

// formatDifferences returns lines for the golden file.
func formatDifferences(differences []difference) string {
	callersOf := map[difference][]string{}
	for _, d := range differences {
		key := difference{request: d.request, etcd: d.etcd, member: d.member}
		callersOf[key] = append(callersOf[key], d.caller)
	}
	requestsOf := map[string][]string{}
	for d, names := range callersOf {
		key := fmt.Sprintf("%s | %s | %s", joinCallers(names), d.etcd, d.member)
		requestsOf[key] = append(requestsOf[key], d.request)
	}
	var lines []string
	for _, key := range slices.Sorted(maps.Keys(requestsOf)) {
		lines = append(lines, key+" | "+strings.Join(slices.Sorted(slices.Values(requestsOf[key])), ", "))
	}
	return strings.Join(lines, "\n")
}

// joinCallers is the inverse of expandCallers.
func joinCallers(names []string) string {
	var joined []string
	for _, c := range callers {
		if all := expandCallers(c.name); len(subtract(all, names)) == 0 {
			joined, names = append(joined, c.name), subtract(names, all)
		}
	}
	return strings.Join(append(joined, names...), " ")
}

func subtract[T comparable](all, unwanted []T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(element T) bool { return slices.Contains(unwanted, element) })
}
