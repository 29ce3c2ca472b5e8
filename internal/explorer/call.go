package explorer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// call is one request to a target.
type call struct {
	*Server
	*connection
	w       http.ResponseWriter
	r       *http.Request
	visitor Visitor
	place   Place
	began   bool // with lines
}

func (s *Server) api() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /api/v1/targets", s.targets)
	for _, of := range []struct {
		method, path string
		right        Right
		answer       func(*call) error
	}{
		{"GET", "", Read, (*call).target},
		{"GET", "/level", Read, (*call).level},
		{"GET", "/search", Read, (*call).search},
		{"GET", "/value", Read, (*call).value},
		{"GET", "/download", Read, (*call).download},
		{"GET", "/history", Read, (*call).history},
		{"GET", "/watch", Read, (*call).watch},
		{"GET", "/leases", Read, (*call).leases},
		{"POST", "/preview", Read, (*call).preview},
		{"POST", "/value", Update, (*call).create},
		{"PUT", "/value", Update, (*call).put},
		{"DELETE", "/value", Delete, (*call).remove},
		{"POST", "/copy", Update, (*call).copy},
		{"POST", "/rename", Update, (*call).rename},
	} {
		mux.HandleFunc(of.method+" /api/v1/targets/{target}"+of.path, s.at(of.right, of.answer))
	}
	return mux
}

// targets shows where this visitor may go.
func (s *Server) targets(w http.ResponseWriter, r *http.Request) {
	visitor, err := s.Authenticate(r)
	if err != nil {
		fail(w, err)
		return
	}
	places, err := visitor.Places(r.Context())
	if err != nil {
		fail(w, err)
		return
	}
	list := TargetList{User: visitor.Name(), Targets: []Target{}}
	for _, place := range places {
		list.Targets = append(list.Targets, place.Target)
	}
	send(w, http.StatusOK, list)
}

// at connects a request to its target, for a visitor who has that right there.
func (s *Server) at(right Right, answer func(*call) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := &call{Server: s, w: w, r: r}
		release, err := c.connect(right)
		if err != nil {
			fail(w, err)
			return
		}
		isGood := false
		defer func() { release(isGood) }()
		isGood = c.answer(answer)
	}
}

func (c *call) connect(right Right) (release func(isGood bool), err error) {
	if c.visitor, err = c.Authenticate(c.r); err != nil {
		return nil, err
	}
	if c.place, err = c.visitor.Place(c.r.Context(), c.r.PathValue("target"), right); err != nil {
		c.Log.Info("explorer", "user", c.visitor.Name(), "target", fmt.Sprintf("%.300q", c.r.PathValue("target")), "verb", c.r.Method, "path", fmt.Sprintf("%.300q", c.r.URL.Path), "refused", err)
		return nil, err
	}
	c.connection, release, err = c.connections.use(c.r.Context(), c.place)
	return release, err
}

// answer reports whether the connection is still of use.
func (c *call) answer(answer func(*call) error) (isGood bool) {
	ctx, cancel := context.WithCancelCause(c.r.Context())
	defer cancel(nil)
	c.r = c.r.WithContext(ctx)
	if c.Shared {
		defer c.meter(cancel)()
	}
	go c.review(ctx, cancel)
	err := answer(c)
	if err == nil {
		return true
	}
	if conflict, ok := errors.AsType[*keyspace.Conflict](err); ok {
		err = c.conflict(conflict)
	}
	if !errors.Is(err, keyspace.ErrUnclear) {
		err = cmp.Or(c.endedBy(), err)
	}
	// Whoever closes a page says nothing of etcd.
	isGood = ctx.Err() != nil || errorOf(err).Code != Unavailable
	c.fail(err)
	return isGood
}

// reviewInterval is how often a request that lasts is reviewed.
const reviewInterval = 4 * time.Second

// review ends a request whose visitor has lost the right to read, or is no longer known. To the door, whoever looks on
// still asks.
func (c *call) review(ctx context.Context, end context.CancelCauseFunc) {
	tick := time.NewTicker(reviewInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		visitor, err := c.Authenticate(c.r)
		if err == nil {
			_, err = visitor.Place(ctx, c.place.ID, Read)
		}
		if refused, ok := errors.AsType[*Error](err); ok && refused.Code != Unavailable {
			end(refused)
			return
		}
	}
}

// endedBy says why a request was ended from here; nil if it was not.
func (c *call) endedBy() error {
	if refused, ok := errors.AsType[*Error](cmp.Or(context.Cause(c.lifetime), context.Cause(c.r.Context()))); ok {
		return refused
	}
	return nil
}

// may asks for another right at the same target.
func (c *call) may(right Right) error {
	_, err := c.visitor.Place(c.r.Context(), c.place.ID, right)
	return err
}

// audit says in the log who does what. Values are never told. Who only reads what anybody sees is of no
// interest to a person who is alone.
func (c *call) audit(verb, key string) {
	level := slog.LevelInfo
	switch verb {
	case "get", "search", "history", "list", "watch":
		level = slog.LevelDebug
	}
	c.Log.Log(c.r.Context(), level, "explorer", "user", c.visitor.Name(), "target", c.place.ID, "verb", verb, "key", fmt.Sprintf("%.300q", key))
}

// send writes an answer, however slowly it is read, but not for ever.
func send(w http.ResponseWriter, status int, answer any) {
	text, err := json.Marshal(answer)
	if err != nil {
		status, text = http.StatusInternalServerError, []byte(`{"code":"invalid","message":"The response cannot be encoded as JSON."}`)
	}
	write(w, status, text)
}

func write(w http.ResponseWriter, status int, text []byte) {
	w.Header().Set("Content-Type", "application/json")
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout))
	w.WriteHeader(status)
	_, _ = w.Write(text)
}

func fail(w http.ResponseWriter, err error) {
	e := errorOf(err)
	send(w, statusOf[e.Code], e)
}

// fail ends an answer, also one that has begun.
func (c *call) fail(err error) {
	if c.began {
		_ = c.line(struct {
			Error *Error `json:"error"`
		}{errorOf(err)})
		return
	}
	fail(c.w, err)
}

// lines begins an answer that has any number of them.
func (c *call) lines() {
	if !c.began {
		c.began = true
		c.w.Header().Set("Content-Type", "application/x-ndjson")
	}
}

// line writes one line of an answer at once.
func (c *call) line(line any) error {
	c.lines()
	text, err := json.Marshal(line)
	if err != nil {
		return err
	}
	return c.flush(append(text, '\n'))
}

func (c *call) flush(text []byte) error {
	out := http.NewResponseController(c.w)
	_ = out.SetWriteDeadline(time.Now().Add(writeTimeout))
	if _, err := c.w.Write(text); err != nil {
		return err
	}
	return out.Flush()
}
