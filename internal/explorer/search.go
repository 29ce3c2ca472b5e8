package explorer

import (
	"context"
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// maxMatches is the number of matches at which a search stops.
const maxMatches = 1000

var errEnoughMatches = errors.New("the search has reached its limit")

// search holds the query and the progress of one search.
type search struct {
	*call
	text                 string
	inValues, ignoreCase bool
	progress             SearchLine
	matchCount           int
}

// serveSearch streams the keys under a prefix that contain a substring. It stops when the browser cancels the request.
func (c *call) serveSearch() error {
	p := c.params()
	prefix := p.decoded("prefix")
	s := search{call: c, text: p.decoded("text"), inValues: p.query.Get("values") == "true", ignoreCase: p.query.Get("ignoreCase") == "true"}
	if p.err != nil {
		return p.err
	}
	if s.ignoreCase {
		s.text = foldCase(s.text)
	}
	ctx, finishSearch := c.limits.startSearch(c.r.Context(), c.user.Name())
	defer finishSearch()
	release, err := c.limits.acquire("searches", c.resolved.ID, maxSearches)
	if err != nil {
		return err
	}
	defer release()
	c.audit("search", prefix)
	options := keyspace.ScanOptions{Prefix: prefix, Values: s.inValues, SurviveCompaction: true, SkipUnreadable: true}
	_, err = c.Scan(ctx, options, func(batch []keyspace.KeyValue, _ int64) error { return s.searchBatch(ctx, batch) })
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if s.progress.Done, s.progress.More = true, errors.Is(err, errEnoughMatches); err != nil && !s.progress.More {
		return err
	}
	return c.sendLine(s.progress)
}

func (s *search) searchBatch(ctx context.Context, batch []keyspace.KeyValue) error {
	for _, kv := range batch {
		found := s.matches(kv.Key)
		if !found && s.inValues {
			if err := s.limits.withDecodeSlot(ctx, s.resolved.ID, func() { found = s.matchesValue(kv) }); err != nil {
				return err
			}
		}
		if s.progress.KeysSeen++; !found {
			continue
		}
		s.progress.Keys = append(s.progress.Keys, encodeBase64(kv.Key))
		if s.matchCount++; s.matchCount == maxMatches {
			return errEnoughMatches
		}
	}
	err := s.sendLine(s.progress)
	s.progress.Keys = nil
	return err
}

// matchesValue searches only the forms of a value that any reader can see. The query is never compared with masked
// data, so neither the result nor the duration of a search can confirm a guess.
func (s *search) matchesValue(kv keyspace.KeyValue) bool {
	v := renderValue(kv, kubevalue.Masked)
	if v.Masked {
		s.progress.Masked++
	}
	return s.matches(v.Text) || !v.Masked && s.matches(kv.Value)
}

func (s *search) matches(text string) bool {
	if s.ignoreCase {
		text = foldCase(text)
	}
	return strings.Contains(text, s.text)
}

// foldCase maps all forms of a letter to one. Unlike strings.ToLower, it keeps bytes that are not valid UTF-8.
func foldCase(text string) string {
	folded := make([]byte, 0, len(text))
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		if r == utf8.RuneError {
			folded = append(folded, text[:size]...)
		} else {
			folded = utf8.AppendRune(folded, unicode.ToLower(unicode.ToUpper(r)))
		}
		text = text[size:]
	}
	return string(folded)
}
