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

// TestStories runs testdata/*.txt. The command `store` encodes a value like the API server, `bytes` stores a Go string
// literal, `read` and `reveal` print the value, and `edit` applies edited YAML.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var stored []byte
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			switch d.Cmd {
			case "store":
				stored = encodeInput(t, d)
				return fmt.Sprintf("%.60q\n", stored)
			case "bytes":
				text, err := strconv.Unquote(strings.TrimSpace(d.Input))
				must(t, err)
				stored = []byte(text)
				return formatValue(Read(stored, Masked))
			case "read":
				return formatValue(Read(stored, Masked))
			case "reveal":
				return formatValue(Read(stored, Revealed))
			case "edit":
				edited, err := Edit(stored, d.Input)
				if err != nil {
					return fmt.Sprintf("refused: %v\n", err)
				}
				stored = edited
				return formatValue(Read(stored, Revealed))
			}
			d.Fatalf(t, "unknown command")
			return ""
		})
	})
}

func encodeInput(t *testing.T, d *datadriven.TestData) []byte {
	jsonBytes, err := yaml.YAMLToJSONStrict([]byte(d.Input))
	must(t, err)
	switch format := d.CmdArgs[0].Key; format {
	case "json":
		return append(jsonBytes, '\n')
	case "cbor":
		var object any
		must(t, yaml.Unmarshal(jsonBytes, &object))
		out, err := direct.Marshal(object)
		must(t, err)
		return append(bytes.Clone(cborPrefix), out...)
	case "protobuf":
		object, err := decodeYAML(jsonBytes, nil)
		must(t, err)
		out, err := encodeProtobuf(object)
		must(t, err)
		return out
	case "unknown": // Encode it as a kind that only a newer Kubernetes has.
		object, err := decodeYAML(jsonBytes, nil)
		must(t, err)
		body, err := object.(interface{ Marshal() ([]byte, error) }).Marshal()
		must(t, err)
		body, err = (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "batch/v3", Kind: "Dance"}, Raw: body}).Marshal()
		must(t, err)
		return append(bytes.Clone(protobufPrefix), body...)
	default:
		d.Fatalf(t, "unknown format %s", format)
		return nil
	}
}

func formatValue(v Value) string {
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

// TestDeepNesting verifies that an extremely nested value is not rendered as YAML.
func TestDeepNesting(t *testing.T) {
	nestedJSON := strings.Repeat(`{"a":`, 9000) + "1" + strings.Repeat("}", 9000)
	v := Read([]byte(`{"apiVersion":"a/v1","kind":"B","spec":`+nestedJSON+`}`), Masked)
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
