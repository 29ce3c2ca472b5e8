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
		return format != JSON || mentionsSecret(stored)
	}
	var object any
	switch format {
	case Encrypted:
		return false
	case Protobuf:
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
			return mentionsSecret(jsonBytes)
		}
		if err != nil || json.Unmarshal(jsonBytes, &object) != nil {
			return isSecret(envelope.APIVersion, envelope.Kind) || embedsSecret(envelope.Raw)
		}
	case CBOR:
		if direct.Unmarshal(stored, &object) != nil {
			return true
		}
	case JSON:
		if json.Unmarshal(stored, &object) != nil {
			return embedsSecret(stored)
		}
	default:
		return embedsSecret(stored)
	}
	root, _ := object.(map[string]any)
	_, found := maskAll(object, false)
	return found || isSecret(root["apiVersion"], root["kind"])
}

// mentionsSecret checks each string of valid JSON separately, so it also matches mere references to a Secret.
func mentionsSecret(jsonBytes []byte) bool {
	for {
		if _, jsonBytes, _ = bytes.Cut(jsonBytes, []byte{'"'}); len(jsonBytes) == 0 {
			return false
		}
		end := 0
		for ; jsonBytes[end] != '"'; end++ {
			if jsonBytes[end] == '\\' {
				end++
			}
		}
		text := jsonBytes[:end]
		if bytes.ContainsRune(text, '\\') {
			var unescaped string
			_ = json.Unmarshal(fmt.Appendf(nil, `"%s"`, text), &unescaped)
			text = []byte(unescaped)
		}
		if string(text) == "Secret" || string(text) == "SecretList" || embedsSecret(text) {
			return true
		}
		jsonBytes = jsonBytes[end+1:]
	}
}

func isSecret(apiVersion, kind any) bool { return apiVersion == "v1" && kind == "Secret" }

// maskPrefix starts the placeholder for a masked value. It is not valid base64, so it cannot be mistaken for Secret data.
const maskPrefix = "<masked: "

// maskAll recursively masks the Secret data in part, and reports whether it found any. inSecretList is needed because
// the items of a SecretList have no kind.
func maskAll(part any, inSecretList bool) (masked any, hasSecrets bool) {
	switch part := part.(type) {
	case map[string]any:
		if inSecretList || isSecret(part["apiVersion"], part["kind"]) {
			return part, maskSecret(part)
		}
		for name, child := range part {
			inSecretList := name == "items" && part["apiVersion"] == "v1" && part["kind"] == "SecretList"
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
