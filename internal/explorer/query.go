package explorer

import (
	"cmp"
	"encoding/base64"
	"net/url"
	"strconv"
)

// encode writes any bytes in JSON and in URLs.
func encode(of string) string { return base64.RawURLEncoding.EncodeToString([]byte(of)) }

func decode(name, text string) (string, error) {
	of, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return "", Refuse(Invalid, "%s is not base64url without padding.", name)
	}
	return string(of), nil
}

// params reads the parameters of a request, and keeps the first error.
type params struct {
	query url.Values
	err   error
}

func (c *call) params() *params { return &params{query: c.r.URL.Query()} }

// text is a parameter that may be any bytes.
func (p *params) text(name string) string {
	text, err := decode(name, p.query.Get(name))
	p.err = cmp.Or(p.err, err)
	return text
}

// key is the one that the request names.
func (p *params) key() string {
	key := p.text("key")
	if key == "" {
		p.err = cmp.Or(p.err, Refuse(Invalid, "No key is specified."))
	}
	return key
}

// number is 0 if it is not there.
func (p *params) number(name string) int64 {
	n, err := strconv.ParseInt(cmp.Or(p.query.Get(name), "0"), 10, 64)
	if err != nil || n < 0 {
		p.err = cmp.Or(p.err, Refuse(Invalid, "%s is not a valid number.", name))
	}
	return n
}
