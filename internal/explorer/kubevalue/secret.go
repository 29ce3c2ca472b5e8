package kubevalue

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

// HasSecrets reports whether a stored value contains Secret data: it is a Secret, lists one, or embeds one in a
// string. All code that displays values must use this check. A value that cannot be inspected counts as a Secret,
// unless it is encrypted.
func HasSecrets(stored []byte) bool {
	format := detectFormat(stored)
	if hasTooManyElements(stored, format) {
		return format != JSON || scanForSecret(stored)
	}
	var object any
	switch format {
	case Encrypted:
		return false
	case Protobuf:
		return protobufHasSecrets(stored)
	case CBOR:
		if direct.Unmarshal(stored, &object) != nil {
			return true
		}
	case JSON:
		if json.Unmarshal(stored, &object) != nil {
			return embedsSecret(stored)
		}
		if hasDuplicateFields(stored, object) && scanForSecret(stored) {
			return true
		}
	default:
		return embedsSecret(stored)
	}
	return objectHasSecrets(object)
}

func protobufHasSecrets(stored []byte) bool {
	var envelope runtime.Unknown
	if envelope.Unmarshal(stored[len(protobufPrefix):]) != nil || envelope.Kind == "" {
		return true // The envelope is corrupt, so the kind is unknown.
	}

	decoded, _, err := protobufSerializer.Decode(stored, nil, nil)
	var jsonBytes []byte
	if err == nil {
		jsonBytes, err = json.Marshal(decoded)
	}
	if hasTooManyElements(jsonBytes, JSON) {
		return isSecretType(envelope.APIVersion, envelope.Kind) || envelope.Kind == "SecretList" || scanForSecret(jsonBytes)
	}

	var object any
	if err != nil || json.Unmarshal(jsonBytes, &object) != nil {
		return isSecretType(envelope.APIVersion, envelope.Kind) || embedsSecret(envelope.Raw)
	}
	return objectHasSecrets(object)
}

// objectHasSecrets takes decoded JSON or CBOR, and masks it as a side effect.
func objectHasSecrets(object any) bool {
	root, _ := object.(map[string]any)
	_, found := maskAll(object, false)
	return found || isSecretType(root["apiVersion"], root["kind"])
}

// scanForSecret searches valid JSON that has too many elements to be decoded, or duplicate fields that decoding drops. It keeps
// only the objects that are open.
func scanForSecret(jsonBytes []byte) bool {
	open := []secretFields{{}}
	var name string
	for len(jsonBytes) > 0 {
		object := &open[len(open)-1]
		switch jsonBytes[0] {
		case '{':
			open = append(open, secretFields{})
		case '}':
			if object.isSecretWithData() {
				return true
			}
			open = open[:len(open)-1]
		case '"':
			var text []byte
			if text, jsonBytes = cutJSONString(jsonBytes); embedsSecret(text) {
				return true
			}
			if bytes.HasPrefix(bytes.TrimLeft(jsonBytes, " \t\r\n"), []byte(":")) {
				name, text = string(text), nil
			}
			object.add(name, string(text))
			continue
		}
		jsonBytes = jsonBytes[1:]
	}
	return false
}

// cutJSONString decodes the string with which valid JSON continues.
func cutJSONString(jsonBytes []byte) (text, rest []byte) {
	end := 1
	for ; jsonBytes[end] != '"'; end++ {
		if jsonBytes[end] == '\\' {
			end++
		}
	}

	text = jsonBytes[1:end]
	if bytes.ContainsRune(text, '\\') {
		var unescaped string
		_ = json.Unmarshal(jsonBytes[:end+1], &unescaped)
		text = []byte(unescaped)
	}
	return text, jsonBytes[end+1:]
}

// isSecretType reports whether the type alone makes a value a Secret, even if it has no data or cannot be decoded.
func isSecretType(apiVersion, kind any) bool { return apiVersion == "v1" && kind == "Secret" }

// readSecretFields applies the rule for manifests in text to a decoded object. That rule needs no apiVersion.
func readSecretFields(object map[string]any) (fields secretFields) {
	for name, value := range object {
		text, _ := value.(string)
		fields.add(name, text)
	}
	return fields
}

// maskPrefix starts the placeholder for a masked value. It is not valid base64, so it cannot be mistaken for Secret data.
const maskPrefix = "<masked: "

// maskAll recursively masks the Secret data in part, and reports whether it found any. inSecretList is needed because
// the items of a SecretList have no kind.
func maskAll(part any, inSecretList bool) (masked any, hasSecrets bool) {
	switch part := part.(type) {
	case map[string]any:
		fields := readSecretFields(part)
		isSecret := fields.isSecret && fields.isSecretWithData()
		if isSecret || inSecretList || isSecretType(part["apiVersion"], part["kind"]) {
			hasSecrets = maskSecret(part)
		}

		for name, child := range part {
			inSecretList := name == "items" && fields.isSecretList
			if maskedChild, found := maskAll(child, inSecretList); found {
				part[name], hasSecrets = maskedChild, true
			}
		}
	case []any:
		for i, child := range part {
			if maskedChild, found := maskAll(child, inSecretList); found {
				part[i], hasSecrets = maskedChild, true
			}
		}
	case string:
		if embedsSecret([]byte(part)) {
			return maskPlaceholder(len(part)), true
		}
	}
	return part, hasSecrets
}

// maskSecret masks the values of a Secret, and all annotations, because tools such as kubectl apply store a copy
// there. It returns false if there are none, as in a reference to a Secret.
func maskSecret(secret map[string]any) (hasSecrets bool) {
	metadata, _ := secret["metadata"].(map[string]any)
	for _, section := range []struct {
		parent map[string]any
		field  string
	}{{secret, "data"}, {secret, "stringData"}, {metadata, "annotations"}} {
		values, isMap := section.parent[section.field].(map[string]any)
		if !isMap && section.parent[section.field] != nil {
			section.parent[section.field], hasSecrets = maskPlaceholder(len(fmt.Sprint(section.parent[section.field]))), true
		}
		for name, value := range values {
			text := fmt.Sprint(value)
			size := len(text)
			if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && section.field == "data" {
				size = len(decoded)
			}
			values[name], hasSecrets = maskPlaceholder(size), true
		}
	}
	return hasSecrets
}

func maskPlaceholder(size int) string { return fmt.Sprintf("%s%d bytes>", maskPrefix, size) }
