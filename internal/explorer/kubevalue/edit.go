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

// Edit gives the bytes that store an edited object in place of the stored one. Its managedFields
// stay as they were.
func Edit(stored []byte, edited string) ([]byte, error) {
	v := Read(stored, Revealed)
	switch {
	case v.ReadOnly != "":
		return nil, errors.New(v.ReadOnly)
	case strings.Contains(edited, maskMark):
		return nil, errors.New("a value is masked: reveal the Secret before you edit it")
	}
	if err := checkYAML(edited); err != nil {
		return nil, err
	}
	if err := sameObject(v.YAML, edited); err != nil {
		return nil, err
	}
	if v.Format == JSON {
		return editJSON(stored, edited)
	}
	object, _, err := protobufs.Decode(stored, nil, nil)
	if err != nil {
		return nil, err
	}
	if object, err = fromYAML([]byte(edited), takeManagedFields(object)); err != nil {
		return nil, err
	}
	return encode(object)
}

func editJSON(stored []byte, edited string) ([]byte, error) {
	plain, err := yaml.YAMLToJSONStrict([]byte(edited))
	if err != nil {
		return nil, err
	}
	var before, after map[string]any
	if err := utiljson.Unmarshal(stored, &before); err != nil {
		return nil, err
	}
	if err := utiljson.Unmarshal(plain, &after); err != nil {
		return nil, err
	}
	if managed, ok, _ := unstructured.NestedFieldNoCopy(before, "metadata", "managedFields"); ok {
		if err := unstructured.SetNestedField(after, managed, "metadata", "managedFields"); err != nil {
			return nil, err
		}
	}
	out, err := json.Marshal(after)
	if bytes.HasSuffix(stored, []byte("\n")) {
		out = append(out, '\n') // as the API server writes it
	}
	return out, err
}

// sameObject refuses an edit that makes another object of it: its key and all that refers to it
// would still mean the former one.
func sameObject(before, after string) error {
	var was, is metav1.PartialObjectMetadata
	if err := yaml.Unmarshal([]byte(before), &was); err != nil {
		return err
	}
	if err := yaml.Unmarshal([]byte(after), &is); err != nil {
		return fmt.Errorf("the text is not valid YAML for a Kubernetes object: %w", err)
	}
	for _, field := range []struct{ name, was, is string }{
		{"apiVersion", was.APIVersion, is.APIVersion},
		{"kind", was.Kind, is.Kind},
		{"metadata.name", was.Name, is.Name},
		{"metadata.namespace", was.Namespace, is.Namespace},
		{"metadata.uid", string(was.UID), string(is.UID)},
		{"metadata.resourceVersion", was.ResourceVersion, is.ResourceVersion}, // etcd's own revision
	} {
		if field.was != field.is {
			return fmt.Errorf("%s cannot change from %.300q to %.300q", field.name, field.was, field.is)
		}
	}
	return nil
}
