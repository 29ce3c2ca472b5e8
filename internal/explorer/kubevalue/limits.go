package kubevalue

import (
	"errors"
	"fmt"
	"strings"

	yamlnodes "go.yaml.in/yaml/v3"
	"google.golang.org/protobuf/encoding/protowire"
)

// Decoding takes memory for each element, however short it is: two bytes can be a whole container of a Pod.
// So elements are counted before anything is decoded.
const (
	// maxElements is how many fields and list items of one value are decoded.
	maxElements = 25_000
	// maxProtobuf bounds packed numbers, which look like a text. It is more than etcd takes by default.
	maxProtobuf = 2 << 20
	// maxSeparators bounds the elements of YAML that is not parsed yet. Those within texts count too.
	maxSeparators = 200_000
	// maxIndentation is how many spaces may begin the lines of one object's YAML.
	maxIndentation = 2 << 20
)

var errTooManyElements = fmt.Errorf("it has more than %d fields and list items, which are too many to decode here", maxElements)

// whyNotDecoded is for a value that hasTooManyElements.
func whyNotDecoded(stored []byte, format Format) error {
	if format == Protobuf && len(stored) > maxProtobuf {
		return fmt.Errorf("it has more than %d MiB, which is too large to decode here", maxProtobuf>>20)
	}
	return errTooManyElements
}

func hasTooManyElements(stored []byte, format Format) bool {
	switch format {
	case JSON:
		return jsonElements(stored) > maxElements
	case Protobuf:
		return len(stored) > maxProtobuf || protobufElements(stored[len(protobufPrefix):], maxDepth) > maxElements
	case CBOR:
		return cborItems(stored) > 2*maxElements // a field is two items
	default:
		return false
	}
}

func jsonElements(plain []byte) (n int) {
	inText := false
	for i := 0; i < len(plain); i++ {
		switch c := plain[i]; {
		case c == '\\':
			i++
		case c == '"':
			inText = !inText
		case !inText && (c == ',' || c == '[' || c == '{'):
			n++
		}
	}
	return n
}

// protobufElements counts messages and texts. It must read on wherever Kubernetes' decoder does,
// which accepts more than protowire: groups that do not match, and numbers that overflow.
func protobufElements(message []byte, depth int) (n int) {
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
				n += 1 + protobufElements(message[:size], depth-1)
			}
		default:
			return n
		}
		message = skip(message, size)
	}
	return n
}

func cutVarint(from []byte) (value uint64, rest []byte) {
	for i, b := range from {
		if value |= uint64(b&0x7f) << (7 * i); b < 0x80 {
			return value, from[i+1:]
		}
	}
	return 0, nil
}

// cborItems counts the heads of RFC 8949, section 3.
func cborItems(items []byte) (n int) {
	const byteString, textString = 2, 3
	for ; len(items) > 0; n++ {
		major, argument := items[0]>>5, uint64(items[0]&31)
		items = items[1:]
		switch {
		case argument > 27: // no length: the pieces follow as items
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
			items = skip(items, argument)
		}
	}
	return n
}

func skip(from []byte, n uint64) []byte { return from[min(n, uint64(len(from))):] }

// indentation is about how many spaces YAML puts before the lines of a value at that level.
func indentation(value any, level int) int {
	const width = 80 // beyond it, a space begins a new line
	n := 2 * level
	switch value := value.(type) {
	case map[string]any:
		for name, below := range value {
			n += indentation(name, level) + indentation(below, level+1)
		}
	case []any:
		for _, below := range value {
			n += indentation(below, level+1)
		}
	case string:
		n *= countAny(value, lineBreaks) + min(strings.Count(value, " "), len(value)/max(1, width-n))
	}
	return n
}

// lineBreaks are those of YAML 1.1.
const lineBreaks = "\n\r\u0085\u2028\u2029"

func countAny(text, characters string) (n int) {
	for _, c := range characters {
		n += strings.Count(text, string(c))
	}
	return n
}

// checkYAML refuses YAML that would take too much memory to decode.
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
