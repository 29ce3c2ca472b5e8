package kubevalue

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	kubejson "k8s.io/apimachinery/pkg/util/json"
)

// Summary is the short form of a stored value. Its strings are one line of printable characters.
type Summary struct {
	// Label is the kind of a Kubernetes object, or the format of a value whose Text is not its content.
	Label string `json:"label,omitempty"`
	// Text is the start of the value, or the main fields of a Kubernetes object.
	Text string `json:"text,omitempty"`
	// Masked is true if the value has Secret data. Text is then empty.
	Masked bool `json:"masked,omitempty"`
}

const (
	maxLabelRunes = 40
	maxTextRunes  = 120
	maxHexBytes   = 16
)

// mainFields tell the objects of one kind apart, like the columns of kubectl get.
var mainFields = []string{
	"status.phase", "spec.replicas", "status.readyReplicas", "spec.nodeName", "spec.type", "spec.clusterIP", "spec.holderIdentity", "spec.schedule",
	"reason", "message", "data",
}

// Summarize returns the short form of a stored value. It never reveals Secret data.
func Summarize(stored []byte) Summary {
	v, s := TypeOf(stored), Summary{}
	if v.APIVersion != "" {
		s.Label = toShortLine(v.Kind, maxLabelRunes)
	}
	var text string
	switch {
	case HasSecrets(stored):
		s.Masked = true
	case len(stored) == 0:
		s.Label = "empty"
	case s.Label != "":
		text = describeObject(decodeFields(stored, v.Format))
	case v.Format == JSON:
		var compact bytes.Buffer
		_ = json.Compact(&compact, stored) // TypeOf has validated it.
		text = compact.String()
	case v.Format == Text:
		text = string(stored)
	case v.Format == Encrypted:
		s.Label, text = string(Encrypted), parseProvider(stored)
	default:
		s.Label, text = string(v.Format), fmt.Sprintf("% x", stored[:min(len(stored), maxHexBytes)])
		if len(stored) > maxHexBytes {
			text += " …"
		}
	}
	s.Text = toShortLine(text, maxTextRunes)
	return s
}

// decodeFields returns the fields of a Kubernetes object, or nil if it cannot be decoded within the limits.
func decodeFields(stored []byte, format Format) (fields map[string]any) {
	if hasTooManyElements(stored, format) {
		return nil
	}
	switch format {
	case CBOR:
		_ = direct.Unmarshal(stored, &fields)
		return fields
	case Protobuf:
		object, _, err := protobufSerializer.Decode(stored, nil, nil)
		if err == nil {
			stored, err = json.Marshal(object)
		}
		if err != nil || hasTooManyElements(stored, JSON) {
			return nil
		}
	}
	_ = kubejson.Unmarshal(stored, &fields)
	return fields
}

// describeObject lists the mainFields of an object. Without any, it returns the spec, or else the time of creation.
func describeObject(object map[string]any) string {
	describe := func(paths ...string) string {
		var parts []string
		for _, path := range paths {
			names := strings.Split(path, ".")
			field, _, _ := unstructured.NestedFieldNoCopy(object, names...)
			text, isString := field.(string)
			if !isString {
				encoded, _ := json.Marshal(field)
				text = string(encoded)
			}
			if field != nil && text != "" && text != "{}" {
				parts = append(parts, names[len(names)-1]+": "+text)
			}
		}
		return strings.Join(parts, ", ")
	}
	if text := describe(mainFields...); text != "" {
		return text
	}
	return cmp.Or(describe("spec"), describe("metadata.creationTimestamp"))
}

// toShortLine returns at most limit characters of text, and an ellipsis if there are more. White space is collapsed.
// Other characters that are not printable, such as those that change the writing direction, become U+FFFD.
func toShortLine(text string, limit int) string {
	var line []rune
	for _, r := range strings.TrimSpace(text) {
		switch {
		case len(line) == limit:
			return string(line) + "…"
		case unicode.IsSpace(r):
			if line[len(line)-1] != ' ' {
				line = append(line, ' ')
			}
		case unicode.IsPrint(r):
			line = append(line, r)
		default:
			line = append(line, unicode.ReplacementChar)
		}
	}
	return string(line)
}
