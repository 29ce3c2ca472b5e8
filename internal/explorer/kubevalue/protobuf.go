package kubevalue

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	jsonserializer "k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"
)

var (
	protobufSerializer = protobuf.NewSerializer(scheme.Scheme, scheme.Scheme)
	strictJSON         = jsonserializer.NewSerializerWithOptions(jsonserializer.DefaultMetaFactory, scheme.Scheme, scheme.Scheme,
		jsonserializer.SerializerOptions{Strict: true})
)

func readProtobuf(stored []byte, visibility SecretVisibility) Value {
	var envelope runtime.Unknown
	if err := envelope.Unmarshal(stored[len(protobufPrefix):]); err != nil || envelope.Kind == "" {
		return Value{Format: Protobuf, ReadOnly: "It has the Kubernetes protobuf prefix, but is damaged: its kind cannot be read."}
	}
	v := Value{Format: Protobuf, APIVersion: envelope.APIVersion, Kind: envelope.Kind}
	object, _, err := protobufSerializer.Decode(stored, nil, nil)
	if err != nil {
		v.Fields = formatRawFields(envelope.Raw)
		v.ReadOnly = "It is damaged: " + err.Error() + "."
		if runtime.IsNotRegisteredError(err) {
			v.ReadOnly = "This program does not know its kind: its fields are shown by their protobuf numbers."
		}
		return v
	}
	managedFields := takeManagedFields(object)
	jsonBytes, err := json.Marshal(object)
	if err == nil {
		err = v.render(jsonBytes, visibility)
	}
	if err == nil {
		err = checkProtobufRoundTrip(stored, jsonBytes, managedFields)
	}
	if err != nil {
		v.ReadOnly = toSentence(err)
	}
	if unknown, ok := errors.AsType[unknownFieldError](err); ok {
		v.YAML = incompleteComment + v.YAML
		v.Incomplete = fmt.Sprintf("The YAML lacks fields that this program does not know; the first is protobuf field %s. "+
			"A different Kubernetes version stored the object. Read it with kubectl get -o yaml, or look at its bytes.",
			strings.TrimPrefix(unknown.path, "/2/")) // Field 2 of the envelope is the object.
	}
	return v
}

// incompleteComment is part of the YAML, so that it also appears in diffs, copies and downloads.
const incompleteComment = "# Incomplete: unknown fields are left out.\n"

// unknownFieldError reports a stored field that decoding drops.
type unknownFieldError struct{ path string }

func (e unknownFieldError) Error() string {
	return fmt.Sprintf("this program does not know field %s, and an edit would lose it: a different Kubernetes version stored the object", e.path)
}

// takeManagedFields removes and returns the object's managedFields. Users do not edit them, and a conversion to YAML
// would reorder them.
func takeManagedFields(object runtime.Object) []metav1.ManagedFieldsEntry {
	m, err := meta.Accessor(object)
	if err != nil {
		return nil // a kind without metadata
	}
	managedFields := m.GetManagedFields()
	m.SetManagedFields(nil)
	return managedFields
}

// checkProtobufRoundTrip verifies that stored survives a conversion to YAML and back.
func checkProtobufRoundTrip(stored, jsonBytes []byte, managedFields []metav1.ManagedFieldsEntry) error {
	before, _, err := protobufSerializer.Decode(stored, nil, nil)
	if err != nil {
		return err
	}
	reencoded, err := encodeProtobuf(before)
	if err != nil {
		return err
	}
	if field := findLostField(stored[len(protobufPrefix):], reencoded[len(protobufPrefix):]); field != "" {
		return unknownFieldError{field}
	}
	text, err := yaml.JSONToYAML(jsonBytes)
	if err != nil {
		return err
	}
	if err := checkYAML(string(text)); err != nil {
		return err
	}
	after, err := decodeYAML(text, managedFields)
	if err != nil {
		return fmt.Errorf("its YAML cannot be parsed: %w", err)
	}
	if !equality.Semantic.DeepEqual(before, after) {
		return fmt.Errorf("converting it to YAML and back would change it")
	}
	return nil
}

// decodeYAML decodes an object of a known kind, and rejects unknown fields.
func decodeYAML(text []byte, managedFields []metav1.ManagedFieldsEntry) (runtime.Object, error) {
	jsonBytes, err := yaml.YAMLToJSONStrict(text)
	if err != nil {
		return nil, err
	}
	object, _, err := strictJSON.Decode(jsonBytes, nil, nil)
	if err != nil {
		return nil, err
	}
	if m, err := meta.Accessor(object); err == nil {
		m.SetManagedFields(managedFields)
	}
	return object, nil
}

func encodeProtobuf(object runtime.Object) ([]byte, error) {
	var out bytes.Buffer
	if err := protobufSerializer.Encode(object, &out); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}
