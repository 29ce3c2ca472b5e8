package member

import (
	"fmt"
	"io"
	"log"
	"strings"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"golang.org/x/time/rate"
)

// NewLogger returns the JSON logger for both the agent and etcd.
func NewLogger(out io.Writer, level zap.AtomicLevel) *zap.Logger {
	encoding := zap.NewProductionEncoderConfig()
	encoding.EncodeTime = zapcore.RFC3339NanoTimeEncoder
	encoding.EncodeDuration = zapcore.StringDurationEncoder
	core := zapcore.NewCore(zapcore.NewJSONEncoder(encoding), zapcore.Lock(zapcore.AddSync(out)), level)
	return zap.New(core, zap.AddCaller(), zap.AddStacktrace(zap.NewAtomicLevelAt(zapcore.DPanicLevel)))
}

// withTap returns a logger that also passes each entry of level warn or higher to tap, before zap exits on a fatal
// entry. etcd reports the cause of a crash and its own removal only in its log.
func withTap(base *zap.Logger, tap func(zapcore.Entry, []zapcore.Field)) *zap.Logger {
	limits := newLogLimits()
	return base.WithOptions(zap.WrapCore(func(core zapcore.Core) zapcore.Core { return tapCore{core, tap, limits} }))
}

// newHTTPErrorLog returns a rate-limited logger for client errors. Any client can connect, and must not be able to
// push etcd's entries out of the log.
func newHTTPErrorLog(base *zap.Logger) *log.Logger {
	return log.New(rateLimitedWriter{base, rate.NewLimiter(rate.Every(10*time.Second), 10)}, "", 0)
}

type rateLimitedWriter struct {
	log     *zap.Logger
	limiter *rate.Limiter
}

func (r rateLimitedWriter) Write(line []byte) (int, error) {
	if r.limiter.Allow() {
		r.log.Info(strings.TrimSpace(string(line)))
	}
	return len(line), nil
}

// singlePortWarning is logged by an etcd that has no client port. It does not apply, because the agent owns that port
// and runs a server for each protocol.
const singlePortWarning = "Running http and grpc server on single port. This is not recommended for production."

// slowRequestWarning is logged for each request above 300 ms, and so for most requests of a user that waits for its rate limit.
const slowRequestWarning = "request stats"

// unknownPeerWarning is logged for each stream that a learner refuses until it has the leader's database.
const unknownPeerWarning = "failed to find remote peer in cluster"

// publishWarning is logged each time that a starting member fails to announce itself. While it is more than 5,000 entries behind, as
// when it loads the leader's database, each attempt fails at once, and etcd repeats it without a pause.
const publishWarning = "failed to publish local member to cluster through raft"

// logLimits bounds the entries that etcd repeats, by their message.
type logLimits map[string]logLimit

// logLimit bounds one message. An entry that exceeds attempts blocks its goroutine for delay, because etcd has no other hook to
// slow down its retries. Those took a fifth of the CPU while a learner received a large database, and a core while it loaded it.
type logLimit struct {
	entries, attempts *rate.Limiter
	delay             time.Duration
}

func newLogLimits() logLimits {
	return logLimits{
		singlePortWarning:  {entries: rate.NewLimiter(0, 0)},
		slowRequestWarning: {entries: rate.NewLimiter(1, 20)},
		unknownPeerWarning: {entries: rate.NewLimiter(rate.Every(time.Minute), 3), attempts: rate.NewLimiter(1, 100), delay: time.Second},
		publishWarning:     {entries: rate.NewLimiter(rate.Every(5*time.Second), 3), attempts: rate.NewLimiter(1, 3), delay: 100 * time.Millisecond},
	}
}

// admit reports whether an entry is written, after its delay if it has one.
func (l logLimits) admit(e zapcore.Entry) bool {
	limit, isLimited := l[e.Message]
	if !isLimited || e.Level == zapcore.DebugLevel {
		return true
	}
	if limit.attempts != nil && !limit.attempts.Allow() {
		time.Sleep(limit.delay)
	}
	return limit.entries.Allow()
}

// tapCore passes entries to tap regardless of the configured log level, and applies limits to the log.
type tapCore struct {
	zapcore.Core
	tap    func(zapcore.Entry, []zapcore.Field)
	limits logLimits
}

func (c tapCore) Enabled(level zapcore.Level) bool {
	return level >= zapcore.WarnLevel || c.Core.Enabled(level)
}

func (c tapCore) With(fields []zapcore.Field) zapcore.Core {
	return tapCore{c.Core.With(fields), c.tap, c.limits}
}

func (c tapCore) Check(e zapcore.Entry, ce *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if e.Level >= zapcore.WarnLevel {
		ce = ce.AddCore(e, c)
	}
	if !c.limits.admit(e) {
		return ce
	}
	return c.Core.Check(e, ce)
}

// Write only calls tap, because the wrapped core has added itself in Check.
func (c tapCore) Write(e zapcore.Entry, fields []zapcore.Field) error {
	c.tap(e, fields)
	return nil
}

// formatEntry joins the message and the error of a log entry.
func formatEntry(e zapcore.Entry, fields []zapcore.Field) string {
	if err := errorField(fields); err != nil {
		return fmt.Sprintf("%s: %v", e.Message, err)
	}
	return e.Message
}

func errorField(fields []zapcore.Field) error {
	for _, f := range fields {
		if err, ok := f.Interface.(error); ok && f.Type == zapcore.ErrorType {
			return err
		}
	}
	return nil
}
