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
	// Protobuf is the format of built-in kinds, inside the Kubernetes envelope.
	Protobuf Format = "protobuf"
	// JSON is the format of custom resources, and of the values of many other applications.
	JSON Format = "JSON"
	// CBOR is the format of custom resources if the API server is configured to use it.
	CBOR Format = "CBOR"
	// Encrypted is a value that the API server has encrypted at rest.
	Encrypted Format = "encrypted"
	// Text is UTF-8 in none of the formats above.
	Text Format = "text"
	// Binary is any other value.
	Binary Format = "binary"
)

// The API server marks the format of a stored value with these prefixes.
var (
	protobufPrefix  = []byte("k8s\x00")
	encryptedPrefix = []byte("k8s:enc:")
	cborPrefix      = []byte{0xd9, 0xd9, 0xf7} // the tag that RFC 8949 calls self-described CBOR
)

// Value is the human-readable form of a stored value.
type Value struct {
	Format Format
	// APIVersion and Kind are set for any Kubernetes object, even of an unknown kind.
	APIVersion, Kind string
	// YAML is the object without its managedFields. It is empty if the value is not a Kubernetes object, or is
	// protobuf of an unknown kind.
	YAML string
	// Incomplete explains which stored fields YAML lacks or rounds. It is empty if YAML is exact.
	Incomplete string
	// Fields lists an object of an unknown kind by its protobuf field numbers.
	Fields string
	// Provider names the encryption provider and key of an encrypted value, as in "aescbc:v1:key1".
	Provider string
	// ReadOnly is a sentence that explains why Edit would reject the value. It is empty if the value is editable.
	ReadOnly string
	// HasSecrets is true if the stored bytes contain Secret data, whether it is masked or not.
	HasSecrets bool
}

// SecretVisibility selects whether Secret data is shown.
type SecretVisibility bool

const (
	// Masked shows the names and sizes of a Secret's values.
	Masked SecretVisibility = false
	// Revealed shows the values too.
	Revealed SecretVisibility = true
)

// Read decodes a stored value. It never fails: Value.ReadOnly explains why a value could not be decoded.
func Read(stored []byte, visibility SecretVisibility) Value {
	v := decodeValue(stored, visibility)
	if v.HasSecrets = HasSecrets(stored); v.HasSecrets && visibility == Masked {
		v.Fields = ""
		if v.Format == JSON && v.YAML != "" && !isMaskable(stored) {
			v.YAML = ""
		}
	}
	return v
}

func decodeValue(stored []byte, visibility SecretVisibility) Value {
	format := detectFormat(stored)
	if hasTooManyElements(stored, format) {
		v := TypeOf(stored)
		if v.APIVersion == "" || v.Kind == "" {
			v = Value{Format: format}
		}
		v.ReadOnly = toSentence(decodeLimitError(stored, format))
		return v
	}
	switch format {
	case Encrypted:
		return Value{Format: Encrypted, Provider: parseProvider(stored), ReadOnly: "It is encrypted at rest: only the API server has the key."}
	case Protobuf:
		return readProtobuf(stored, visibility)
	case CBOR:
		return readCBOR(stored, visibility)
	case JSON:
		return readJSON(stored, visibility)
	default:
		return Value{Format: format, ReadOnly: toSentence(errNoObject)}
	}
}

func detectFormat(stored []byte) Format {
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

// isJSON reports whether stored is a JSON object or array. Scalars such as numbers are treated as text.
func isJSON(stored []byte) bool {
	text := bytes.TrimLeft(stored, " \t\r\n")
	return len(text) > 0 && (text[0] == '{' || text[0] == '[') && json.Valid(text)
}

// parseProvider returns the header between encryptedPrefix and the ciphertext: the provider, its version, and the key name.
func parseProvider(stored []byte) string {
	parts := strings.SplitN(string(stored[len(encryptedPrefix):min(len(stored), 256)]), ":", 4)
	if len(parts) < 4 || !utf8.ValidString(strings.Join(parts[:3], "")) {
		return ""
	}
	return strings.Join(parts[:3], ":")
}
