package kubevalue

import (
	"bytes"
	"encoding/json"
	"fmt"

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
	protobufs  = protobuf.NewSerializer(scheme.Scheme, scheme.Scheme)
	strictJSON = jsonserializer.NewSerializerWithOptions(jsonserializer.DefaultMetaFactory, scheme.Scheme, scheme.Scheme, jsonserializer.SerializerOptions{Strict: true})
)

func readProtobuf(stored []byte, sight Sight) Value {
	var envelope runtime.Unknown
	if err := envelope.Unmarshal(stored[len(protobufPrefix):]); err != nil || envelope.Kind == "" {
		return Value{Format: Protobuf, ReadOnly: "It has the Kubernetes protobuf prefix, but is damaged: its kind cannot be read."}
	}
	v := Value{Format: Protobuf, APIVersion: envelope.APIVersion, Kind: envelope.Kind}
	object, _, err := protobufs.Decode(stored, nil, nil)
	if err != nil {
		v.Fields = fields(envelope.Raw)
		v.ReadOnly = "It is damaged: " + err.Error() + "."
		if runtime.IsNotRegisteredError(err) {
			v.ReadOnly = "This program does not know its kind: its fields are shown by their protobuf numbers."
		}
		return v
	}
	managed := takeManagedFields(object)
	plain, err := json.Marshal(object)
	if err == nil {
		err = v.show(plain, sight)
	}
	if err == nil {
		err = comesBack(stored, plain, managed)
	}
	if err != nil {
		v.ReadOnly = sentence(err)
	}
	return v
}

// takeManagedFields removes what nobody edits, and what YAML would bring into another order.
func takeManagedFields(object runtime.Object) []metav1.ManagedFieldsEntry {
	m, err := meta.Accessor(object)
	if err != nil {
		return nil // a kind without metadata
	}
	managed := m.GetManagedFields()
	m.SetManagedFields(nil)
	return managed
}

// comesBack proves that a value survives the way to YAML and back.
func comesBack(stored, plain []byte, managed []metav1.ManagedFieldsEntry) error {
	before, _, err := protobufs.Decode(stored, nil, nil)
	if err != nil {
		return err
	}
	known, err := encode(before)
	if err != nil {
		return err
	}
	if field := missing(stored[len(protobufPrefix):], known[len(protobufPrefix):]); field != "" {
		return fmt.Errorf("this program does not know field %s, and an edit would lose it: a different Kubernetes version stored the object", field)
	}
	text, err := yaml.JSONToYAML(plain)
	if err != nil {
		return err
	}
	if err := checkYAML(string(text)); err != nil {
		return err
	}
	after, err := fromYAML(text, managed)
	if err != nil {
		return fmt.Errorf("its YAML cannot be parsed: %w", err)
	}
	if !equality.Semantic.DeepEqual(before, after) {
		return fmt.Errorf("converting it to YAML and back would change it")
	}
	return nil
}

// fromYAML reads an object of a known kind, and refuses a field that this kind does not have.
func fromYAML(text []byte, managed []metav1.ManagedFieldsEntry) (runtime.Object, error) {
	plain, err := yaml.YAMLToJSONStrict(text)
	if err != nil {
		return nil, err
	}
	object, _, err := strictJSON.Decode(plain, nil, nil)
	if err != nil {
		return nil, err
	}
	if m, err := meta.Accessor(object); err == nil {
		m.SetManagedFields(managed)
	}
	return object, nil
}

func encode(object runtime.Object) ([]byte, error) {
	var out bytes.Buffer
	if err := protobufs.Encode(object, &out); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}
