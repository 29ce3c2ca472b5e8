package kubevalue

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

// HasSecrets reports whether a stored value tells what a Secret keeps: it is one, it has one in a list, or it
// quotes one in a text. Whatever shows values asks this, and nothing else. What cannot be looked into counts as a Secret.
func HasSecrets(stored []byte) bool {
	format := formatOf(stored)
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
			return true // it is damaged, and nobody can say what it was
		}
		known, _, err := protobufs.Decode(stored, nil, nil)
		var plain []byte
		if err == nil {
			plain, err = json.Marshal(known)
		}
		if hasTooManyElements(plain, JSON) {
			return mentionsSecret(plain)
		}
		if err != nil || json.Unmarshal(plain, &object) != nil {
			return isSecret(envelope.APIVersion, envelope.Kind) || quotesSecret(envelope.Raw)
		}
	case CBOR:
		if direct.Unmarshal(stored, &object) != nil {
			return true
		}
	case JSON:
		if json.Unmarshal(stored, &object) != nil {
			return quotesSecret(stored)
		}
	default:
		return quotesSecret(stored)
	}
	whole, _ := object.(map[string]any)
	_, has := maskAll(object, false)
	return has || isSecret(whole["apiVersion"], whole["kind"])
}

// mentionsSecret looks at each text of valid JSON by itself. So it also finds what only refers to a Secret.
func mentionsSecret(plain []byte) bool {
	for {
		if _, plain, _ = bytes.Cut(plain, []byte{'"'}); len(plain) == 0 {
			return false
		}
		end := 0
		for ; plain[end] != '"'; end++ {
			if plain[end] == '\\' {
				end++
			}
		}
		text := plain[:end]
		if bytes.ContainsRune(text, '\\') {
			var unescaped string
			_ = json.Unmarshal(fmt.Appendf(nil, `"%s"`, text), &unescaped)
			text = []byte(unescaped)
		}
		if string(text) == "Secret" || string(text) == "SecretList" || quotesSecret(text) {
			return true
		}
		plain = plain[end+1:]
	}
}

func isSecret(apiVersion, kind any) bool { return apiVersion == "v1" && kind == "Secret" }

// maskMark begins what stands in place of a secret. No base64 begins so: it is never taken for a value.
const maskMark = "<masked: "

// maskAll hides what Secrets keep in a part of an object, and reports whether there was any. What a SecretList
// has does not say that it is a Secret.
func maskAll(part any, isListed bool) (masked any, has bool) {
	switch part := part.(type) {
	case map[string]any:
		if isListed || isSecret(part["apiVersion"], part["kind"]) {
			return part, maskSecret(part)
		}
		for name, below := range part {
			isListed := name == "items" && part["apiVersion"] == "v1" && part["kind"] == "SecretList"
			if below, found := maskAll(below, isListed); found {
				part[name], has = below, true
			}
		}
	case []any:
		for i, below := range part {
			if below, found := maskAll(below, isListed); found {
				part[i], has = below, true
			}
		}
	case string:
		if quotesSecret([]byte(part)) {
			return mask(len(part)), true
		}
	}
	return part, has
}

// maskSecret hides the values, and all annotations: kubectl apply and others keep a copy there. What only refers
// to a Secret has none.
func maskSecret(secret map[string]any) (has bool) {
	metadata, _ := secret["metadata"].(map[string]any)
	for _, of := range []struct {
		in    map[string]any
		field string
	}{{secret, "data"}, {secret, "stringData"}, {metadata, "annotations"}} {
		values, isMap := of.in[of.field].(map[string]any)
		if !isMap && of.in[of.field] != nil {
			of.in[of.field], has = mask(len(fmt.Sprint(of.in[of.field]))), true
		}
		for name, value := range values {
			text := fmt.Sprint(value)
			size := len(text)
			if plain, err := base64.StdEncoding.DecodeString(text); err == nil && of.field == "data" {
				size = len(plain)
			}
			values[name], has = mask(size), true
		}
	}
	return has
}

func mask(size int) string { return fmt.Sprintf("%s%d bytes>", maskMark, size) }
