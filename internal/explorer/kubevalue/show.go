package kubevalue

import (
	"errors"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"
)

// deepest is more than any object is nested: YAML indents each level, and what a tenant nests without
// end would become a hundred times as long.
const deepest = 100

var errNoObject = errors.New("it is not a Kubernetes object")

// show takes kind and YAML from an object in JSON.
func (v *Value) show(plain []byte, sight Sight) error {
	if hasTooManyElements(plain, JSON) {
		return errTooManyElements
	}
	object := map[string]any{}
	if err := json.Unmarshal(plain, &object); err != nil {
		return errNoObject
	}
	apiVersion, _ := object["apiVersion"].(string)
	kind, _ := object["kind"].(string)
	if apiVersion == "" || kind == "" {
		return errNoObject
	}
	v.APIVersion, v.Kind = apiVersion, kind
	if nested(object, deepest) || indentation(object, 0) > maxIndentation {
		return errors.New("it is nested too deeply to be shown")
	}
	unstructured.RemoveNestedField(object, "metadata", "managedFields")
	if sight == Masked {
		maskAll(object, false)
	}
	text, err := yaml.Marshal(object)
	v.YAML = string(text)
	return err
}

// nested reports whether a value has more levels than that.
func nested(value any, levels int) bool {
	switch value := value.(type) {
	case map[string]any:
		for _, below := range value {
			if levels == 0 || nested(below, levels-1) {
				return true
			}
		}
	case []any:
		for _, below := range value {
			if levels == 0 || nested(below, levels-1) {
				return true
			}
		}
	}
	return false
}

// sentence makes a reason of an error.
func sentence(err error) string {
	text := strings.TrimSuffix(err.Error(), ".")
	return strings.ToUpper(text[:1]) + text[1:] + "."
}
