package kubevalue

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"io"
)

const (
	// maxEncodingLayers limits the nested layers of base64 and gzip that are removed. Helm wraps its releases in three.
	maxEncodingLayers = 4
	// maxGzipStreams limits the attempts to decompress, because even a false gzip header allocates memory.
	maxGzipStreams = 100
	// minBase64Length is the shortest sequence that is decoded, because ordinary words are valid base64 too.
	minBase64Length = 16

	// The decoded bytes of all layers have a budget. It grows with the size of the text, by the best ratio of gzip.
	minDecodedBytes = 8 << 20
	maxDecodedBytes = 128 << 20
	maxGzipRatio    = 1032

	// Decoded content is searched in windows, which limits the memory. Their overlap is larger than any Secret, which
	// Kubernetes limits to 1 MiB.
	windowBytes  = 6 << 20
	overlapBytes = 2 << 20
	// maxMatchedWindows limits the windows in which patterns are matched, which is far slower than decompression.
	maxMatchedWindows = 2
)

var (
	secretProtobufMarker = []byte("\x02v1\x12\x06Secret")
	gzipHeader           = []byte{0x1f, 0x8b, 8}
)

// embedsSecret reports whether text contains a Secret, directly or under layers of base64 and gzip. A text that
// exceeds its budget cannot be inspected, and counts as a Secret.
func embedsSecret(text []byte) bool {
	decodedBytes := min(minDecodedBytes+maxGzipRatio*int64(len(text)), maxDecodedBytes)
	return searchLayers(text, maxEncodingLayers, &searchBudget{decodedBytes: decodedBytes, matchedWindows: maxMatchedWindows})
}

// searchBudget is the work that is left for all layers of one text.
type searchBudget struct {
	decodedBytes   int64
	matchedWindows int
}

func searchLayers(text []byte, layers int, budget *searchBudget) (found bool) {
	if len(text) < minBase64Length {
		return false
	}
	if bytes.Contains(text, secretProtobufMarker) || hasSecretManifest(text) {
		return true
	}
	if layers == 0 {
		return false
	}

	next := &decodedLayer{layers: layers - 1, budget: budget}
	next.decodeBase64(text)
	next.decompress(text)
	return next.found || searchLayers(next.window, next.layers, budget)
}

// decodedLayer concatenates all base64 and gzip content of a text, which also joins base64 that was wrapped into lines.
// It searches each window that is full, and leaves the last one to its caller.
type decodedLayer struct {
	window []byte
	// layers is the number of layers that may still be removed from the content.
	layers int
	budget *searchBudget
	found  bool
}

var errSecretFound = errors.New("the content has a Secret")

// Write implements io.Writer. It fails as soon as the result of the search is known.
func (l *decodedLayer) Write(content []byte) (int, error) {
	l.window = append(l.window, content...)
	l.budget.decodedBytes -= int64(len(content))

	switch {
	case l.budget.decodedBytes < 0:
		l.found = true
	case len(l.window) >= windowBytes:
		if hasSecretWords(l.window) {
			l.budget.matchedWindows--
		}
		l.found = l.budget.matchedWindows < 0 || searchLayers(l.window, l.layers, l.budget)
		l.keepOverlap()
	}

	if l.found {
		return 0, errSecretFound
	}
	return len(content), nil
}

// keepOverlap starts the next window. It does not split a group of four base64 characters.
func (l *decodedLayer) keepOverlap() {
	start := len(l.window) - overlapBytes
	base64Length := start - len(bytes.TrimRightFunc(l.window[:start], isBase64))
	l.window = append(l.window[:0], l.window[start-base64Length%4:]...)
}

func (l *decodedLayer) decodeBase64(text []byte) {
	for candidate := range bytes.FieldsFuncSeq(text, func(r rune) bool { return !isBase64(r) }) {
		if len(candidate) < minBase64Length {
			continue
		}

		encoding := base64.RawStdEncoding
		if bytes.ContainsAny(candidate, "-_") {
			encoding = base64.RawURLEncoding
		}
		decoded := make([]byte, encoding.DecodedLen(len(candidate)))
		n, _ := encoding.Decode(decoded, candidate) // Keep the bytes before the first invalid character.

		if _, err := l.Write(decoded[:n]); err != nil {
			return
		}
	}
}

func (l *decodedLayer) decompress(text []byte) {
	for range maxGzipStreams {
		offset := bytes.Index(text, gzipHeader)
		if offset < 0 || l.found {
			return
		}

		if reader, err := gzip.NewReader(bytes.NewReader(text[offset:])); err == nil {
			_, _ = io.Copy(l, reader) // Keep the bytes before any corruption.
		}
		text = text[offset+1:]
	}
}

func isBase64(r rune) bool {
	isAlphanumeric := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
	return isAlphanumeric || r == '+' || r == '/' || r == '-' || r == '_'
}
