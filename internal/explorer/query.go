package explorer

import (
	"cmp"
	"encoding/base64"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// encodeBase64 encodes arbitrary bytes for JSON and URLs, as base64url without padding.
func encodeBase64(raw string) string { return base64.RawURLEncoding.EncodeToString([]byte(raw)) }

func decodeBase64(name, text string) (string, error) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return "", Errorf(CodeInvalid, "%s is not base64url without padding.", name)
	}
	return string(raw), nil
}

// params reads the parameters of a request, and keeps the first error.
type params struct {
	query url.Values
	err   error
}

func (c *call) params() *params { return &params{query: c.r.URL.Query()} }

// decoded returns the bytes of a base64url parameter.
func (p *params) decoded(name string) string {
	text, err := decodeBase64(name, p.query.Get(name))
	p.err = cmp.Or(p.err, err)
	return text
}

// key returns the required parameter "key".
func (p *params) key() string {
	key := p.decoded("key")
	if key == "" {
		p.err = cmp.Or(p.err, Errorf(CodeInvalid, "No key is specified."))
	}
	return key
}

// revisions returns the required parameter "revisions", a list with commas.
func (p *params) revisions() (revisions []int64) {
	for text := range strings.SplitSeq(p.query.Get("revisions"), ",") {
		revision, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			p.err = cmp.Or(p.err, Errorf(CodeInvalid, "%q is not a revision.", text))
			return nil
		}
		revisions = append(revisions, revision)
	}
	return revisions
}

// time returns a parameter in milliseconds since 1970, or the zero time if it is absent.
func (p *params) time(name string) time.Time {
	if millis := p.number(name); millis != 0 {
		return time.UnixMilli(millis).UTC()
	}
	return time.Time{}
}

// number returns a non-negative integer parameter, or 0 if it is absent.
func (p *params) number(name string) int64 {
	n, err := strconv.ParseInt(cmp.Or(p.query.Get(name), "0"), 10, 64)
	if err != nil || n < 0 {
		p.err = cmp.Or(p.err, Errorf(CodeInvalid, "%s is not a valid number.", name))
	}
	return n
}
