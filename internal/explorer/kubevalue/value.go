package kubevalue

import (
	"bytes"
	"encoding/json"
	"strings"
	"unicode/utf8"
)

// Format is how a value is stored.
type Format string

const (
	// Protobuf: built-in kinds, in the envelope that Kubernetes puts around them.
	Protobuf Format = "protobuf"
	// JSON: custom resources, and the values of many other programs.
	JSON Format = "JSON"
	// CBOR: custom resources, where the API server is told to store them so.
	CBOR Format = "CBOR"
	// Encrypted: the API server encrypts this kind at rest.
	Encrypted Format = "encrypted"
	// Text: UTF-8 that is none of the above.
	Text Format = "text"
	// Binary: everything else.
	Binary Format = "binary"
)

// What the API server puts before what it stores.
var (
	protobufPrefix  = []byte("k8s\x00")
	encryptedPrefix = []byte("k8s:enc:")
	cborPrefix      = []byte{0xd9, 0xd9, 0xf7} // the tag that RFC 8949 calls self-described CBOR
)

// Value is what etcd keeps under a key, for people.
type Value struct {
	Format Format
	// APIVersion and Kind are those of a Kubernetes object, also of an unknown one; else empty.
	APIVersion, Kind string
	// YAML is the object without its managedFields. Empty where the value is no Kubernetes
	// object, or of a kind that is not known here.
	YAML string
	// Fields shows an object of an unknown kind by the numbers of its fields.
	Fields string
	// Provider says how it is encrypted, and with which key, as in "aescbc:v1:key1".
	Provider string
	// ReadOnly says why Edit would refuse it, as a sentence; empty where it can be edited.
	ReadOnly string
	// HasSecrets is what HasSecrets says of the stored bytes, whatever is masked here.
	HasSecrets bool
}

// Sight says what is shown of a Secret.
type Sight bool

const (
	// Masked shows the names and sizes of a Secret's values.
	Masked Sight = false
	// Revealed shows the values too.
	Revealed Sight = true
)

// Read tells what a stored value is.
func Read(stored []byte, sight Sight) Value {
	v := read(stored, sight)
	if v.HasSecrets = HasSecrets(stored); v.HasSecrets && sight == Masked {
		v.Fields = ""
	}
	return v
}

func read(stored []byte, sight Sight) Value {
	format := formatOf(stored)
	if hasTooManyElements(stored, format) {
		v := TypeOf(stored)
		if v.APIVersion == "" || v.Kind == "" {
			v = Value{Format: format}
		}
		v.ReadOnly = sentence(whyNotDecoded(stored, format))
		return v
	}
	switch format {
	case Encrypted:
		return Value{Format: Encrypted, Provider: provider(stored), ReadOnly: "It is encrypted at rest: only the API server has the key."}
	case Protobuf:
		return readProtobuf(stored, sight)
	case CBOR:
		return readCBOR(stored, sight)
	case JSON:
		return readJSON(stored, sight)
	default:
		return Value{Format: format, ReadOnly: sentence(errNoObject)}
	}
}

func formatOf(stored []byte) Format {
	switch {
	case bytes.HasPrefix(stored, encryptedPrefix):
		return Encrypted
	case bytes.HasPrefix(stored, protobufPrefix):
		return Protobuf
	case bytes.HasPrefix(stored, cborPrefix):
		return CBOR
	case isJSON(stored):
		return JSON
	case utf8.Valid(stored) && !bytes.ContainsRune(stored, 0):
		return Text
	default:
		return Binary
	}
}

// isJSON reports whether a value is an object or a list. Also a number would be JSON.
func isJSON(stored []byte) bool {
	text := bytes.TrimLeft(stored, " \t\r\n")
	return len(text) > 0 && (text[0] == '{' || text[0] == '[') && json.Valid(text)
}

// provider is what stands between the prefix and the encrypted bytes: the kind of encryption, its
// version, and the name of the key.
func provider(stored []byte) string {
	parts := strings.SplitN(string(stored[len(encryptedPrefix):min(len(stored), 256)]), ":", 4)
	if len(parts) < 4 || !utf8.ValidString(strings.Join(parts[:3], "")) {
		return ""
	}
	return strings.Join(parts[:3], ":")
}
