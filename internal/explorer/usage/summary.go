package usage

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Sum is the size of a set of keys. Bytes includes their names and their values at one revision.
type Sum struct {
	Keys  int64 `json:"keys"`
	Bytes int64 `json:"bytes"`
}

// Plus returns the size of both sets.
func (s Sum) Plus(other Sum) Sum { return Sum{s.Keys + other.Keys, s.Bytes + other.Bytes} }

// Minus returns the size of s without a subset.
func (s Sum) Minus(subset Sum) Sum { return Sum{s.Keys - subset.Keys, s.Bytes - subset.Bytes} }

// Summary describes the keys under a prefix. Its lists start with the largest item. All names are printable: other
// bytes are written as \xff, and a backslash as two.
type Summary struct {
	Prefix string `json:"prefix"`
	Sum
	// Entries are the largest folders and keys at any depth, and the folders with the most keys. The parents of an
	// entry are included.
	Entries []Entry `json:"entries"`
	// Kinds and Namespaces each divide all keys of Kubernetes objects.
	Kinds         []Group `json:"kinds,omitempty"`
	Namespaces    []Group `json:"namespaces,omitempty"`
	Largest       []Entry `json:"largest"`
	MostRewritten []Entry `json:"mostRewritten"`
}

// Entry is a key, or a folder with all keys below it.
type Entry struct {
	Path   string `json:"path"`
	Folder bool   `json:"folder,omitempty"`
	// Depth is 1 directly below the prefix of the Summary.
	Depth int `json:"depth"`
	Sum
	// Writes is the number of writes since a key was created.
	Writes int64 `json:"writes,omitempty"`
	// Truncated is true if Path is only the beginning of a long key.
	Truncated bool `json:"truncated,omitempty"`
}

// Group is a kind, by its resource name, or a namespace.
type Group struct {
	Name string `json:"name"`
	// Path is the folder of a kind.
	Path string `json:"path,omitempty"`
	Sum
}

// These names of a Group are not valid in Kubernetes.
const (
	// ClusterScoped holds the objects without a namespace.
	ClusterScoped = "(cluster-scoped)"
	// Other holds the groups that are not listed. It is the last one.
	Other = "(other)"
)

// EscapeKey makes a key printable. The page's parseKey is its inverse.
func EscapeKey(key string) string {
	var text strings.Builder
	for key != "" {
		r, size := utf8.DecodeRuneInString(key)
		switch {
		case r == '\\':
			text.WriteString(`\\`)
		case r != utf8.RuneError && unicode.IsPrint(r):
			text.WriteRune(r)
		default:
			size = 1
			fmt.Fprintf(&text, `\x%02x`, key[0])
		}
		key = key[size:]
	}
	return text.String()
}
