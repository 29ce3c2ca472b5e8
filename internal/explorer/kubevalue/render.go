package kubevalue

import (
	"errors"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"
)

// maxNesting exceeds the depth of any real object. YAML indents each level, so a tenant's deeply nested value could
// otherwise grow a hundredfold.
const maxNesting = 100

var errNoObject = errors.New("it is not a Kubernetes object")

// render sets v.APIVersion, v.Kind and v.YAML from an object in JSON.
func (v *Value) render(jsonBytes []byte, visibility SecretVisibility) error {
	if hasTooManyElements(jsonBytes, JSON) {
		return errTooManyElements
	}
	object := map[string]any{}
	if err := json.Unmarshal(jsonBytes, &object); err != nil {
		return errNoObject
	}
	apiVersion, _ := object["apiVersion"].(string)
	kind, _ := object["kind"].(string)
	if apiVersion == "" || kind == "" {
		return errNoObject
	}
	v.APIVersion, v.Kind = apiVersion, kind
	if isDeeperThan(object, maxNesting) || estimateIndentation(object, 0) > maxIndentation {
		return errors.New("it is nested too deeply to be shown")
	}
	unstructured.RemoveNestedField(object, "metadata", "managedFields")
	if visibility == Masked {
		maskAll(object, false)
	}
	text, err := yaml.Marshal(object)
	v.YAML = string(text)
	return err
}

// isDeeperThan reports whether value is nested more than the given number of levels.
func isDeeperThan(value any, levels int) bool {
	switch value := value.(type) {
	case map[string]any:
		for _, child := range value {
			if levels == 0 || isDeeperThan(child, levels-1) {
				return true
			}
		}
	case []any:
		for _, child := range value {
			if levels == 0 || isDeeperThan(child, levels-1) {
				return true
			}
		}
	}
	return false
}

// toSentence formats err with an initial capital and a final period.
func toSentence(err error) string {
	text := strings.TrimSuffix(err.Error(), ".")
	return strings.ToUpper(text[:1]) + text[1:] + "."
}
