package kubevalue

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"
)

// Edit encodes the edited YAML in the format of the stored value, and preserves the stored managedFields. It fails if
// the value is read-only, or if the YAML is invalid, contains masked data, or changes the object's identity. If the YAML
// describes the stored object, Edit returns the stored bytes.
func Edit(stored []byte, editedYAML string) ([]byte, error) {
	v := Read(stored, Revealed)
	switch {
	case v.ReadOnly != "":
		return nil, errors.New(v.ReadOnly)
	case strings.Contains(editedYAML, maskPrefix):
		return nil, errors.New("a value is masked: reveal the Secret before you edit it")
	}
	if err := checkYAML(editedYAML); err != nil {
		return nil, err
	}
	if err := checkSameIdentity(v.YAML, editedYAML); err != nil {
		return nil, err
	}

	encode := editProtobuf
	if v.Format == JSON {
		encode = editJSON
	}
	edited, err := encode(stored, editedYAML)
	if err != nil {
		return nil, err
	}

	// Encoding may spell the same object differently. A save must not change bytes that its diff does not show.
	if unedited, err := encode(stored, v.YAML); err == nil && bytes.Equal(edited, unedited) {
		return stored, nil
	}
	return edited, nil
}

func editProtobuf(stored []byte, editedYAML string) ([]byte, error) {
	object, _, err := protobufSerializer.Decode(stored, nil, nil)
	if err != nil {
		return nil, err
	}
	if object, err = decodeYAML([]byte(editedYAML), takeManagedFields(object)); err != nil {
		return nil, err
	}
	return encodeProtobuf(object)
}

func editJSON(stored []byte, editedYAML string) ([]byte, error) {
	jsonBytes, err := yaml.YAMLToJSONStrict([]byte(editedYAML))
	if err != nil {
		return nil, err
	}
	var before, after map[string]any
	if err := utiljson.Unmarshal(stored, &before); err != nil {
		return nil, err
	}
	if err := utiljson.Unmarshal(jsonBytes, &after); err != nil {
		return nil, err
	}
	if managedFields, ok, _ := unstructured.NestedFieldNoCopy(before, "metadata", "managedFields"); ok {
		if err := unstructured.SetNestedField(after, managedFields, "metadata", "managedFields"); err != nil {
			return nil, err
		}
	}
	out, err := json.Marshal(after)
	if bytes.HasSuffix(stored, []byte("\n")) {
		out = append(out, '\n') // The API server writes a trailing newline.
	}
	return out, err
}

// checkSameIdentity rejects an edit that changes the object's identity, because its key and all references would still
// name the original object.
func checkSameIdentity(before, after string) error {
	var oldMeta, newMeta metav1.PartialObjectMetadata
	if err := yaml.Unmarshal([]byte(before), &oldMeta); err != nil {
		return err
	}
	if err := yaml.Unmarshal([]byte(after), &newMeta); err != nil {
		return fmt.Errorf("the text is not valid YAML for a Kubernetes object: %w", err)
	}
	for _, field := range []struct{ name, oldValue, newValue string }{
		{"apiVersion", oldMeta.APIVersion, newMeta.APIVersion},
		{"kind", oldMeta.Kind, newMeta.Kind},
		{"metadata.name", oldMeta.Name, newMeta.Name},
		{"metadata.namespace", oldMeta.Namespace, newMeta.Namespace},
		{"metadata.uid", string(oldMeta.UID), string(newMeta.UID)},
		{"metadata.resourceVersion", oldMeta.ResourceVersion, newMeta.ResourceVersion}, // This is derived from etcd's revision.
	} {
		if field.oldValue != field.newValue {
			return fmt.Errorf("%s cannot change from %.300q to %.300q", field.name, field.oldValue, field.newValue)
		}
	}
	return nil
}
