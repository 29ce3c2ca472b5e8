package kubevalue

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"sigs.k8s.io/yaml"
)

// TestStories runs testdata/*.txt. `store` keeps a value as the API server would; `bytes` keeps one
// that is written as a Go string; `read` and `reveal` show it; `edit` stores what is edited.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var stored []byte
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			switch d.Cmd {
			case "store":
				stored = store(t, d)
				return fmt.Sprintf("%.60q\n", stored)
			case "bytes":
				text, err := strconv.Unquote(strings.TrimSpace(d.Input))
				must(t, err)
				stored = []byte(text)
				return tell(Read(stored, Masked))
			case "read":
				return tell(Read(stored, Masked))
			case "reveal":
				return tell(Read(stored, Revealed))
			case "edit":
				edited, err := Edit(stored, d.Input)
				if err != nil {
					return fmt.Sprintf("refused: %v\n", err)
				}
				stored = edited
				return tell(Read(stored, Revealed))
			}
			d.Fatalf(t, "unknown command")
			return ""
		})
	})
}

func store(t *testing.T, d *datadriven.TestData) []byte {
	plain, err := yaml.YAMLToJSONStrict([]byte(d.Input))
	must(t, err)
	switch as := d.CmdArgs[0].Key; as {
	case "json":
		return append(plain, '\n')
	case "cbor":
		var object any
		must(t, yaml.Unmarshal(plain, &object))
		out, err := direct.Marshal(object)
		must(t, err)
		return append(bytes.Clone(cborPrefix), out...)
	case "protobuf":
		object, err := fromYAML(plain, nil)
		must(t, err)
		out, err := encode(object)
		must(t, err)
		return out
	case "unknown": // as a kind that only a newer Kubernetes has
		object, err := fromYAML(plain, nil)
		must(t, err)
		body, err := object.(interface{ Marshal() ([]byte, error) }).Marshal()
		must(t, err)
		body, err = (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "batch/v3", Kind: "Dance"}, Raw: body}).Marshal()
		must(t, err)
		return append(bytes.Clone(protobufPrefix), body...)
	default:
		d.Fatalf(t, "unknown format %s", as)
		return nil
	}
}

func tell(v Value) string {
	var out strings.Builder
	fmt.Fprintf(&out, "%s", v.Format)
	for _, word := range []string{v.APIVersion, v.Kind, v.Provider} {
		if word != "" {
			fmt.Fprintf(&out, " %s", word)
		}
	}
	if v.HasSecrets {
		out.WriteString(", with secrets")
	}
	fmt.Fprintln(&out)
	if v.ReadOnly != "" {
		fmt.Fprintf(&out, "read-only: %s\n", v.ReadOnly)
	}
	for _, text := range []string{v.YAML, v.Fields} {
		for line := range strings.Lines(text) {
			fmt.Fprintf(&out, "    %s", line)
		}
	}
	return out.String()
}

// What is nested without end is not indented without end.
func TestNestedWithoutEnd(t *testing.T) {
	deep := strings.Repeat(`{"a":`, 9000) + "1" + strings.Repeat("}", 9000)
	v := Read([]byte(`{"apiVersion":"a/v1","kind":"B","spec":`+deep+`}`), Masked)
	if v.Kind != "B" || v.YAML != "" || !strings.Contains(v.ReadOnly, "nested too deeply") {
		t.Errorf("%.200v", v)
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
