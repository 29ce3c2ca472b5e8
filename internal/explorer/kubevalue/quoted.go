package kubevalue

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"
	"regexp"
)

// How a Secret is written within a text: as JSON or YAML, also as a text in JSON, whose lines end with `\n`; or as Kubernetes'
// protobuf. What only refers to a Secret has no data.
var (
	quotedKind     = regexp.MustCompile(`(\b|\\n)kind\W{1,40}Secret(List)?(\b|\\n)`)
	quotedData     = regexp.MustCompile(`(\b|\\n)(data|stringData)\W`)
	quotedProtobuf = []byte("\x02v1\x12\x06Secret")
)

const (
	// layers of base64 and gzip are looked through: Helm has three around what it has installed.
	layers = 5
	// maxUnpacked is how much is looked at of what was compressed. Whatever has more is taken for a Secret.
	maxUnpacked = 8 << 20
	// maxStreams of gzip are looked into: what only begins like one takes memory, too.
	maxStreams = 100
	// shortest is what base64 is worth a look: words are base64 too.
	shortest = 16
)

// quotesSecret reports whether a text has a Secret in it, in whatever encoding it was put there.
func quotesSecret(text []byte) bool {
	for range layers {
		if len(text) < shortest {
			return false
		}
		if bytes.Contains(text, quotedProtobuf) || bytes.Contains(text, []byte("Secret")) && quotedKind.Match(text) && quotedData.Match(text) {
			return true
		}
		if text = unpacked(text); len(text) > maxUnpacked {
			return true
		}
	}
	return false
}

// unpacked is all that a text has in base64 or gzip. Lines of one value come out as one again.
func unpacked(text []byte) []byte {
	var out bytes.Buffer
	for run := range bytes.FieldsFuncSeq(text, isNotBase64) {
		if len(run) < shortest {
			continue
		}
		encoding := base64.RawStdEncoding
		if bytes.ContainsAny(run, "-_") {
			encoding = base64.RawURLEncoding
		}
		plain := make([]byte, encoding.DecodedLen(len(run)))
		n, _ := encoding.Decode(plain, run) // up to what is none
		out.Write(plain[:n])
	}
	for range maxStreams {
		at := bytes.Index(text, []byte{0x1f, 0x8b, 8})
		if at < 0 || out.Len() > maxUnpacked {
			break
		}
		text = text[at:]
		if from, err := gzip.NewReader(bytes.NewReader(text)); err == nil {
			_, _ = io.Copy(&out, io.LimitReader(from, maxUnpacked+1)) // up to where it is damaged
		}
		text = text[1:]
	}
	return out.Bytes()
}

func isNotBase64(r rune) bool {
	return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && r != '+' && r != '/' && r != '-' && r != '_'
}
