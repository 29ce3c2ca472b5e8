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
	limits := &logLimits{
		slowRequests: rate.NewLimiter(1, 20), unknownPeers: rate.NewLimiter(rate.Every(time.Minute), 3), redials: rate.NewLimiter(1, 100),
	}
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

// logLimits bounds the entries that etcd repeats.
type logLimits struct{ slowRequests, unknownPeers, redials *rate.Limiter }

// admit reports whether an entry is written. It also delays the refusal of a stream, for which etcd has no other hook: each
// voter dials twice again after 100 ms, and those TLS handshakes took a fifth of the CPU of a long join.
func (l *logLimits) admit(e zapcore.Entry) bool {
	switch e.Message {
	case singlePortWarning:
		return false
	case slowRequestWarning:
		return e.Level != zapcore.WarnLevel || l.slowRequests.Allow()
	case unknownPeerWarning:
		if !l.redials.Allow() {
			time.Sleep(time.Second)
		}
		return l.unknownPeers.Allow()
	default:
		return true
	}
}

// tapCore passes entries to tap regardless of the configured log level, and applies limits to the log.
type tapCore struct {
	zapcore.Core
	tap    func(zapcore.Entry, []zapcore.Field)
	limits *logLimits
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
