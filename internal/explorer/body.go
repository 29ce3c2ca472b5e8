package explorer

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"unicode/utf8"
)

const (
	// maxBodyBytes is large enough for an edit of the largest displayed value.
	maxBodyBytes = 4 * maxDisplayBytes
	// maxOutlineBytes is several times the size of the jsonOutline of an Edit with all fields set.
	maxOutlineBytes = 1 << 10
)

// readBody returns the request body, up to maxBodyBytes.
func (c *call) readBody() ([]byte, error) {
	text, err := io.ReadAll(http.MaxBytesReader(c.w, c.r.Body, maxBodyBytes))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, Errorf(CodeRejected, "The request is too large: the explorer's limit is %d MiB.", maxBodyBytes>>20)
	}
	if err != nil {
		return nil, Errorf(CodeInvalid, "The request cannot be read: %v.", err)
	}
	return text, nil
}

// decodeBody decodes the JSON request body into dst.
func (c *call) decodeBody(dst any) error {
	text, err := c.readBody()
	if err != nil {
		return err
	}
	if err := unmarshalStrict(text, dst); err != nil {
		return Errorf(CodeInvalid, "The request cannot be read: %v.", err)
	}
	return nil
}

// unmarshalStrict decodes JSON and rejects unknown fields. It checks the outline first, because the errors of
// encoding/json quote field names and numbers in full.
func unmarshalStrict(text []byte, dst any) error {
	if !utf8.Valid(text) { // encoding/json would replace each invalid byte with three bytes.
		return errors.New("it is not valid UTF-8")
	}
	stripped := jsonOutline(text)
	if len(stripped) > maxOutlineBytes {
		return errors.New("its field names and numbers are too long")
	}
	decoder := json.NewDecoder(bytes.NewReader(stripped))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(dst); err != nil {
		return err
	}
	return json.Unmarshal(text, dst)
}

// jsonOutline returns text with the string values of its fields emptied. It stops once the result exceeds maxOutlineBytes.
func jsonOutline(text []byte) (stripped []byte) {
	var inString, escaped, isValue bool
	for i := 0; i < len(text) && len(stripped) <= maxOutlineBytes; i++ {
		c, wasInString := text[i], inString
		switch {
		case escaped:
			escaped = false
		case c == '"':
			inString = !inString
		case inString:
			escaped = c == '\\'
		case c > ' ':
			isValue = c == ':'
		}
		if !isValue || !wasInString || !inString {
			stripped = append(stripped, c)
		}
	}
	return stripped
}
