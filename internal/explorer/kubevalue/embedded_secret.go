package kubevalue

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"
	"regexp"
)

// These patterns match a Secret embedded in a string: as JSON, as YAML (also inside a JSON string, where lines end
// with `\n`), or as Kubernetes protobuf. A mere reference to a Secret has no data field.
var (
	secretKindPattern    = regexp.MustCompile(`(\b|\\n)kind\W{1,40}Secret(List)?(\b|\\n)`)
	secretDataPattern    = regexp.MustCompile(`(\b|\\n)(data|stringData)\W`)
	secretProtobufMarker = []byte("\x02v1\x12\x06Secret")
)

const (
	// maxEncodingLayers limits the nested layers of base64 and gzip that are searched. Helm wraps its releases in three.
	maxEncodingLayers = 5
	// maxUnpackedBytes limits decompression. Larger content is treated as a Secret.
	maxUnpackedBytes = 8 << 20
	// maxGzipStreams limits the attempts to decompress, because even a false gzip header allocates memory.
	maxGzipStreams = 100
	// minBase64Length is the shortest sequence that is decoded, because ordinary words are valid base64 too.
	minBase64Length = 16
)

// embedsSecret reports whether text contains a Secret, directly or under layers of base64 and gzip.
func embedsSecret(text []byte) bool {
	for range maxEncodingLayers {
		if len(text) < minBase64Length {
			return false
		}
		if bytes.Contains(text, secretProtobufMarker) || bytes.Contains(text, []byte("Secret")) && secretKindPattern.Match(text) && secretDataPattern.Match(text) {
			return true
		}
		if text = unpackLayer(text); len(text) > maxUnpackedBytes {
			return true
		}
	}
	return false
}

// unpackLayer decodes and concatenates all base64 and gzip content of text. This also joins base64 that was wrapped
// into lines.
func unpackLayer(text []byte) []byte {
	var out bytes.Buffer
	for candidate := range bytes.FieldsFuncSeq(text, isNotBase64) {
		if len(candidate) < minBase64Length {
			continue
		}
		encoding := base64.RawStdEncoding
		if bytes.ContainsAny(candidate, "-_") {
			encoding = base64.RawURLEncoding
		}
		decoded := make([]byte, encoding.DecodedLen(len(candidate)))
		n, _ := encoding.Decode(decoded, candidate) // Keep the bytes before the first invalid character.
		out.Write(decoded[:n])
	}
	for range maxGzipStreams {
		offset := bytes.Index(text, []byte{0x1f, 0x8b, 8})
		if offset < 0 || out.Len() > maxUnpackedBytes {
			break
		}
		text = text[offset:]
		if reader, err := gzip.NewReader(bytes.NewReader(text)); err == nil {
			_, _ = io.Copy(&out, io.LimitReader(reader, maxUnpackedBytes+1)) // Keep the bytes before any corruption.
		}
		text = text[1:]
	}
	return out.Bytes()
}

func isNotBase64(r rune) bool {
	return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && r != '+' && r != '/' && r != '-' && r != '_'
}
