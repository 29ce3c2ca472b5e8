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
	// maxBody is more than an edit of the largest value that is shown.
	maxBody = 4 * maxShown
	// maxOutline is several times the outline of an Edit with all fields.
	maxOutline = 1 << 10
)

// body reads what a request brings.
func (c *call) body(into any) error {
	text, err := io.ReadAll(http.MaxBytesReader(c.w, c.r.Body, maxBody))
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return Refuse(Refused, "The request is too large: the explorer's limit is %d MiB.", maxBody>>20)
	}
	if err == nil {
		err = unmarshal(text, into)
	}
	if err != nil {
		return Refuse(Invalid, "The request cannot be read: %v.", err)
	}
	return nil
}

// unmarshal checks the outline first, because json's errors quote field names and numbers in full.
func unmarshal(text []byte, into any) error {
	if !utf8.Valid(text) { // json would replace each invalid byte with three
		return errors.New("it is not valid UTF-8")
	}
	short := outline(text)
	if len(short) > maxOutline {
		return errors.New("its field names and numbers are too long")
	}
	strict := json.NewDecoder(bytes.NewReader(short))
	strict.DisallowUnknownFields()
	if err := strict.Decode(into); err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// outline is JSON with the string values of its fields emptied. It stops once it exceeds maxOutline.
func outline(text []byte) (short []byte) {
	var inString, escaped, isValue bool
	for i := 0; i < len(text) && len(short) <= maxOutline; i++ {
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
			short = append(short, c)
		}
	}
	return short
}
