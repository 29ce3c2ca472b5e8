package kubevalue

import (
	"errors"
	"fmt"
	"strings"

	yamlnodes "go.yaml.in/yaml/v3"
	"google.golang.org/protobuf/encoding/protowire"
)

// Decoding allocates memory for each element, however short its encoding: two bytes can encode a container of a Pod.
// So elements are counted before decoding.
const (
	// maxElements limits the fields and list items of a decoded value.
	maxElements = 25_000
	// maxProtobufBytes limits packed numbers, which look like a single string on the wire. It exceeds etcd's default
	// request limit.
	maxProtobufBytes = 2 << 20
	// maxSeparators limits the elements of YAML before it is parsed. Separators inside strings count too.
	maxSeparators = 200_000
	// maxIndentation limits the total number of leading spaces in one object's YAML.
	maxIndentation = 2 << 20
)

var errTooManyElements = fmt.Errorf("it has more than %d fields and list items, which are too many to decode here", maxElements)

// decodeLimitError returns the error for a value for which hasTooManyElements is true.
func decodeLimitError(stored []byte, format Format) error {
	if format == Protobuf && len(stored) > maxProtobufBytes {
		return fmt.Errorf("it has more than %d MiB, which is too large to decode here", maxProtobufBytes>>20)
	}
	return errTooManyElements
}

func hasTooManyElements(stored []byte, format Format) bool {
	switch format {
	case JSON:
		return countJSONElements(stored) > maxElements
	case Protobuf:
		return len(stored) > maxProtobufBytes || countProtobufElements(stored[len(protobufPrefix):], maxDepth) > maxElements
	case CBOR:
		return countCBORItems(stored) > 2*maxElements // a field is two items
	default:
		return false
	}
}

func countJSONElements(jsonBytes []byte) (n int) {
	inString := false
	for i := 0; i < len(jsonBytes); i++ {
		switch c := jsonBytes[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case !inString && (c == ',' || c == '[' || c == '{'):
			n++
		}
	}
	return n
}

// countProtobufElements counts nested messages and strings. It must accept all input that Kubernetes' decoder accepts.
// Unlike protowire, that decoder allows mismatched groups and overflowing numbers.
func countProtobufElements(message []byte, depth int) (n int) {
	for len(message) > 0 && depth > 0 {
		var tag, size uint64
		tag, message = cutVarint(message)
		switch protowire.Type(tag & 7) {
		case protowire.StartGroupType, protowire.EndGroupType:
		case protowire.VarintType:
			_, message = cutVarint(message)
		case protowire.Fixed32Type:
			size = 4
		case protowire.Fixed64Type:
			size = 8
		case protowire.BytesType:
			if size, message = cutVarint(message); size <= uint64(len(message)) {
				n += 1 + countProtobufElements(message[:size], depth-1)
			}
		default:
			return n
		}
		message = skipBytes(message, size)
	}
	return n
}

func cutVarint(buf []byte) (value uint64, rest []byte) {
	for i, b := range buf {
		if value |= uint64(b&0x7f) << (7 * i); b < 0x80 {
			return value, buf[i+1:]
		}
	}
	return 0, nil
}

// countCBORItems counts the heads of data items, as defined in RFC 8949, section 3.
func countCBORItems(items []byte) (n int) {
	const byteString, textString = 2, 3
	for ; len(items) > 0; n++ {
		major, argument := items[0]>>5, uint64(items[0]&31)
		items = items[1:]
		switch {
		case argument > 27: // The length is indefinite: the chunks follow as separate items.
			continue
		case argument > 23:
			width := min(1<<(argument-24), len(items))
			argument = 0
			for _, b := range items[:width] {
				argument = argument<<8 | uint64(b)
			}
			items = items[width:]
		}
		if major == byteString || major == textString {
			items = skipBytes(items, argument)
		}
	}
	return n
}

func skipBytes(buf []byte, n uint64) []byte { return buf[min(n, uint64(len(buf))):] }

// estimateIndentation estimates the total number of leading spaces in the YAML of a value at the given nesting level.
func estimateIndentation(value any, level int) int {
	const width = 80 // The YAML encoder wraps at a space after this column.
	n := 2 * level
	switch value := value.(type) {
	case map[string]any:
		for name, child := range value {
			n += estimateIndentation(name, level) + estimateIndentation(child, level+1)
		}
	case []any:
		for _, child := range value {
			n += estimateIndentation(child, level+1)
		}
	case string:
		n *= countAny(value, lineBreaks) + min(strings.Count(value, " "), len(value)/max(1, width-n))
	}
	return n
}

// lineBreaks are the line break characters of YAML 1.1.
const lineBreaks = "\n\r\u0085\u2028\u2029"

func countAny(text, characters string) (n int) {
	for _, c := range characters {
		n += strings.Count(text, string(c))
	}
	return n
}

// checkYAML rejects YAML that would take too much memory to decode.
func checkYAML(text string) error {
	if countAny(text, ",[{:-?") > maxSeparators {
		return errors.New("its YAML is too large to be edited here")
	}
	var root yamlnodes.Node
	if err := yamlnodes.Unmarshal([]byte(text), &root); err != nil {
		return fmt.Errorf("the text is not valid YAML for a Kubernetes object: %w", err)
	}
	nodes := []*yamlnodes.Node{&root}
	for i := 0; i < len(nodes); i++ {
		if node := nodes[i]; node.Kind == yamlnodes.AliasNode {
			return fmt.Errorf("line %d has a YAML alias: write the value itself", node.Line)
		}
		if nodes = append(nodes, nodes[i].Content...); len(nodes) > 2*(maxElements+1) { // a field is two nodes
			return errTooManyElements
		}
	}
	return nil
}
