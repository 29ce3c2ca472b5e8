package server

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"

	"github.com/gorilla/websocket"

	"github.com/quorate/quorate/internal/member/filter"
)

// serveWebSockets turns a WebSocket into a request to the JSON API: its messages are the body, and each line of the response
// is a message. The library that etcd uses for this reads a message of any size into memory first.
func serveWebSockets(api http.Handler) http.Handler {
	upgrader := websocket.Upgrader{Subprotocols: []string{"Bearer"}, CheckOrigin: func(*http.Request) bool { return true }} // as in etcd
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := upgrader.Upgrade(w, r, nil)
		if err != nil {
			return // Upgrade has responded.
		}
		defer func() { _ = conn.Close() }()
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		body, messages := io.Pipe()
		defer func() { _ = body.Close() }()
		go func() {
			copyMessages(messages, conn, filter.IsJSONStream(r))
			cancel()
			_ = messages.Close()
		}()
		inner := r.WithContext(ctx)
		inner.Method, inner.Body, inner.ContentLength, inner.Header = http.MethodPost, body, -1, r.Header.Clone()
		// A browser cannot set headers, so etcd also takes the token from a cookie or from the subprotocol.
		if cookie, err := r.Cookie("token"); err == nil {
			inner.Header.Set("Authorization", cookie.Value)
		} else if _, token, _ := strings.Cut(r.Header.Get("Sec-WebSocket-Protocol"), "Bearer,"); token != "" {
			inner.Header.Set("Authorization", strings.TrimSpace(token))
		}
		response := &webSocketResponse{conn: conn, header: http.Header{}}
		api.ServeHTTP(response, inner)
		_ = response.sendLine()
	})
}

// copyMessages returns once either side is closed.
func copyMessages(w io.WriteCloser, conn *websocket.Conn, isStream bool) {
	for {
		_, message, err := conn.NextReader()
		if err != nil {
			return
		}
		if _, err := io.Copy(w, io.MultiReader(message, strings.NewReader("\n"))); err != nil {
			return
		}
		if !isStream {
			_ = w.Close() // The gateway responds only at the end of the body.
		}
	}
}

// webSocketResponse is an http.ResponseWriter that sends each line as a message.
type webSocketResponse struct {
	conn   *websocket.Conn
	header http.Header
	line   []byte
}

func (w *webSocketResponse) Header() http.Header { return w.header }
func (w *webSocketResponse) WriteHeader(int)     {}
func (w *webSocketResponse) Flush()              {}

func (w *webSocketResponse) Write(b []byte) (int, error) {
	for part := range bytes.Lines(b) {
		part, endsLine := bytes.CutSuffix(part, []byte("\n"))
		if w.line = append(w.line, part...); endsLine {
			if err := w.sendLine(); err != nil {
				return 0, err
			}
		}
	}
	return len(b), nil
}

func (w *webSocketResponse) sendLine() error {
	line := w.line
	if w.line = nil; len(line) == 0 {
		return nil
	}
	return w.conn.WriteMessage(websocket.TextMessage, line)
}
