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
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// call holds the state of one API request to a target.
type call struct {
	*Server
	*connection
	// Client is that of the connection. For a past revision, it is pinned.
	*keyspace.Client
	w         http.ResponseWriter
	r         *http.Request
	user      User
	resolved  ResolvedTarget
	streaming bool // streaming is true once a newline-delimited JSON response has started.
}

func (s *Server) newAPIHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /api/v1/targets", s.serveTargets)
	mux.HandleFunc("GET /api/v1/targets/{target}/cluster", s.serveClusterStatus)
	for _, route := range []struct {
		method, path string
		permission   Permission
		handler      func(*call) error
	}{
		{"GET", "", PermissionRead, (*call).servePosition},
		{"GET", "/health", PermissionRead, (*call).serveHealth},
		{"GET", "/level", PermissionRead, (*call).serveLevel},
		{"GET", "/sizes", PermissionRead, (*call).serveSizes},
		{"GET", "/search", PermissionRead, (*call).serveSearch},
		{"GET", "/keys", PermissionRead, (*call).serveKeys},
		{"GET", "/export", PermissionRead, (*call).serveExport},
		{"GET", "/value", PermissionRead, (*call).serveValue},
		{"GET", "/download", PermissionRead, (*call).serveDownload},
		{"GET", "/compare", PermissionRead, (*call).serveCompare},
		{"GET", "/history", PermissionRead, (*call).serveHistory},
		{"GET", "/changes", PermissionRead, (*call).serveChanges},
		{"GET", "/deletion", PermissionRead, (*call).serveDeletionStart},
		{"GET", "/writers", PermissionRead, (*call).serveWriters},
		{"GET", "/archive/activity", PermissionRead, withArchive((*call).serveActivity)},
		{"GET", "/archive/changes", PermissionRead, withArchive((*call).serveArchivedChanges)},
		{"GET", "/archive/times", PermissionRead, withArchive((*call).serveTimes)},
		{"GET", "/archive/open", PermissionRead, (*call).serveOpen},
		{"GET", "/usage", PermissionRead, (*call).serveUsage},
		{"GET", "/watch", PermissionRead, (*call).serveWatch},
		{"GET", "/leases", PermissionRead, (*call).serveLeases},
		{"GET", "/users", PermissionRead, (*call).serveUsers},
		{"GET", "/users/load", PermissionRead, (*call).serveUserLoad},
		{"GET", "/wal", PermissionWAL, (*call).serveWAL},
		{"GET", "/wal/members", PermissionWAL, (*call).serveWALMembers},
		{"POST", "/preview", PermissionRead, (*call).servePreview},
		{"POST", "/value", PermissionUpdate, (*call).serveCreate},
		{"PUT", "/value", PermissionUpdate, (*call).serveUpdate},
		{"DELETE", "/value", PermissionDelete, (*call).serveDelete},
		{"POST", "/copy", PermissionUpdate, (*call).serveCopy},
		{"POST", "/rename", PermissionUpdate, (*call).serveRename},
		{"POST", "/writes/preview", PermissionUpdate, (*call).servePreviewWrites},
		{"POST", "/writes/diff", PermissionRead, (*call).serveDiffWrite},
		{"POST", "/writes/apply", PermissionUpdate, (*call).serveApplyWrites},
	} {
		mux.HandleFunc(route.method+" /api/v1/targets/{target}"+route.path, s.withTarget(route.permission, route.handler))
	}
	return mux
}

// serveTargets responds with the targets that the user may read.
func (s *Server) serveTargets(w http.ResponseWriter, r *http.Request) {
	user, err := s.Authenticate(r)
	if err != nil {
		sendError(w, err)
		return
	}
	targets, err := user.ListTargets(r.Context())
	if err != nil {
		sendError(w, err)
		return
	}
	list := TargetList{User: user.Name(), Targets: []Target{}}
	for _, target := range targets {
		target.HasWAL, target.HasArchive = target.WAL != nil, target.Archive != nil
		if !s.AllowRegistryWrites {
			target.ProtectedPrefixes = kubevalue.RegistryPrefixes
		}
		list.Targets = append(list.Targets, target.Target)
	}
	sendJSON(w, http.StatusOK, list)
}

// withTarget wraps handler: it checks that the user has the permission on the requested target, and connects to the target.
func (s *Server) withTarget(permission Permission, handler func(*call) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := &call{Server: s, w: w, r: r}
		release, err := c.authorizeAndConnect(permission)
		if err != nil {
			sendError(w, err)
			return
		}
		reusable := false
		defer func() { release(reusable) }()
		reusable = c.runHandler(handler)
	}
}

func (c *call) authorizeAndConnect(permission Permission) (release func(reusable bool), err error) {
	if err := c.resolveTarget(permission); err != nil {
		return nil, err
	}
	target := c.resolved
	if permission == PermissionWAL {
		if target.WAL == nil {
			return nil, Errorf(CodeNotFound, "The write-ahead log is not available here. Copy etcd's data directory, and use kubectl quorate wal --dir.")
		}
		target = target.withoutEtcd()
	}
	if c.connection, release, err = c.connections.acquire(c.r.Context(), target); err == nil {
		c.Client = target.selectKeys(c.connection)
	}
	return release, err
}

// resolveTarget authenticates the user, and checks the permission on the requested target.
func (c *call) resolveTarget(permission Permission) (err error) {
	if c.user, err = c.Authenticate(c.r); err != nil {
		return err
	}
	if c.resolved, err = c.resolvePastOrPresent(c.r.PathValue("target"), permission); err != nil {
		c.Log.Info("explorer", "user", c.user.Name(), "target", fmt.Sprintf("%.300q", c.r.PathValue("target")),
			"verb", c.r.Method, "path", fmt.Sprintf("%.300q", c.r.URL.Path), "refused", err)
	}
	return err
}

// runHandler runs handler and sends its error, if any. It reports whether the etcd connection can be reused.
func (c *call) runHandler(handler func(*call) error) (reusable bool) {
	ctx, cancel := context.WithCancelCause(c.r.Context())
	defer cancel(nil)
	c.r = c.r.WithContext(ctx)
	if c.Shared {
		defer c.startMetering(cancel)()
	}
	go c.reauthorizeLoop(ctx, cancel)
	err := c.resolved.explainCompaction(handler(c))
	if err == nil {
		return true
	}
	if conflict, ok := errors.AsType[*keyspace.Conflict](err); ok {
		err = c.newConflictError(conflict)
	}
	if !errors.Is(err, keyspace.ErrOutcomeUnknown) {
		err = cmp.Or(c.cancelCause(), err)
	}
	// A canceled request, such as from a closed tab, does not mean that etcd is unavailable.
	reusable = ctx.Err() != nil || toAPIError(err).Code != CodeUnavailable && !hasStaleCredentials(err)
	c.sendError(err)
	return reusable
}

// reauthorizeInterval is the time between authorization checks of a long-running request.
const reauthorizeInterval = 4 * time.Second

// reauthorizeLoop cancels the request when its user is no longer authenticated or loses read permission. Each check
// also resets the idle timer of a LocalServer, so an open watch counts as activity.
func (c *call) reauthorizeLoop(ctx context.Context, cancel context.CancelCauseFunc) {
	ticker := time.NewTicker(reauthorizeInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		user, err := c.Authenticate(c.r)
		if err == nil {
			_, err = user.ResolveTarget(ctx, c.resolved.ID, PermissionRead)
		}
		if apiErr, ok := errors.AsType[*Error](err); ok && apiErr.Code != CodeUnavailable {
			cancel(apiErr)
			return
		}
	}
}

// cancelCause returns the *Error with which the server canceled the request, or nil if the server did not cancel it.
func (c *call) cancelCause() error {
	if apiErr, ok := errors.AsType[*Error](cmp.Or(context.Cause(c.lifetime), context.Cause(c.r.Context()))); ok {
		return apiErr
	}
	return nil
}

// authorize checks an additional permission on the request's target.
func (c *call) authorize(permission Permission) error {
	_, err := c.user.ResolveTarget(c.r.Context(), c.resolved.ID, permission)
	return err
}

// audit logs the user, verb and key, but never a value. Ordinary reads are logged at debug level, because they are of
// no interest to the single user of a local explorer.
func (c *call) audit(verb, key string, attributes ...any) {
	level := slog.LevelInfo
	switch verb {
	case "get", "search", "history", "list", "watch":
		level = slog.LevelDebug
	}
	request := []any{"user", c.user.Name(), "target", c.resolved.ID, "verb", verb, "key", fmt.Sprintf("%.300q", key)}
	c.Log.Log(c.r.Context(), level, "explorer", append(request, attributes...)...)
}

// sendJSON writes body as a JSON response. A slow reader has writeTimeout to receive it.
func sendJSON(w http.ResponseWriter, status int, body any) {
	text, err := json.Marshal(body)
	if err != nil {
		status, text = http.StatusInternalServerError, []byte(`{"code":"invalid","message":"The response cannot be encoded as JSON."}`)
	}
	sendRawJSON(w, status, text)
}

func sendRawJSON(w http.ResponseWriter, status int, text []byte) {
	w.Header().Set("Content-Type", "application/json")
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout))
	w.WriteHeader(status)
	_, _ = w.Write(text)
}

func sendError(w http.ResponseWriter, err error) {
	e := toAPIError(err)
	sendJSON(w, httpStatusByCode[e.Code], e)
}

// sendError sends err as the response, or as the last line or event if streaming has started.
func (c *call) sendError(err error) {
	if c.w.Header().Get("Content-Type") == eventStreamType {
		_ = c.writeAndFlush(formatEvent("event: failed\n", toAPIError(err)))
		return
	}
	if c.streaming {
		_ = c.sendLine(struct {
			Error *Error `json:"error"`
		}{toAPIError(err)})
		return
	}
	sendError(c.w, err)
}

// startStream starts a newline-delimited JSON response. It is idempotent.
func (c *call) startStream() {
	if !c.streaming {
		c.streaming = true
		c.w.Header().Set("Content-Type", "application/x-ndjson")
	}
}

// sendLine writes and flushes one line of a streamed response.
func (c *call) sendLine(line any) error {
	c.startStream()
	text, err := json.Marshal(line)
	if err != nil {
		return err
	}
	return c.writeAndFlush(append(text, '\n'))
}

func (c *call) writeAndFlush(text []byte) error {
	controller := http.NewResponseController(c.w)
	_ = controller.SetWriteDeadline(time.Now().Add(writeTimeout))
	if _, err := c.w.Write(text); err != nil {
		return err
	}
	return controller.Flush()
}
