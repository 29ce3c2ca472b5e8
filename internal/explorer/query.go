package explorer

import (
	"encoding/base64"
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

// text is a part of the query that may be any bytes.
func (c *call) text(name string) (string, error) { return decode(name, c.r.URL.Query().Get(name)) }

// key is the one that the query names.
func (c *call) key() (string, error) {
	key, err := c.text("key")
	if err == nil && key == "" {
		err = Refuse(Invalid, "No key is named.")
	}
	return key, err
}

// number is a part of the query, 0 if it is not there.
func (c *call) number(name string) (int64, error) {
	text := c.r.URL.Query().Get(name)
	if text == "" {
		return 0, nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 0 {
		return 0, Refuse(Invalid, "%s is no number.", name)
	}
	return n, nil
}
