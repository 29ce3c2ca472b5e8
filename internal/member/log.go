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

// NewLogger writes JSON lines, the member's and etcd's alike.
func NewLogger(out io.Writer, level zap.AtomicLevel) *zap.Logger {
	encoding := zap.NewProductionEncoderConfig()
	encoding.EncodeTime = zapcore.RFC3339NanoTimeEncoder
	encoding.EncodeDuration = zapcore.StringDurationEncoder
	core := zapcore.NewCore(zapcore.NewJSONEncoder(encoding), zapcore.Lock(zapcore.AddSync(out)), level)
	return zap.New(core, zap.AddCaller(), zap.AddStacktrace(zap.NewAtomicLevelAt(zapcore.DPanicLevel)))
}

// tapped returns a logger that also shows each line from warn upwards to tap,
// before zap ends the process on a fatal one. etcd says some things nowhere
// but in its log: why it dies, and that it was removed.
func tapped(to *zap.Logger, tap func(zapcore.Entry, []zapcore.Field)) *zap.Logger {
	return to.WithOptions(zap.WrapCore(func(core zapcore.Core) zapcore.Core { return tapCore{core, tap} }))
}

// callerLog is for what callers of a port do wrong. Anybody may call, and must not push etcd's lines out of the log.
func callerLog(to *zap.Logger) *log.Logger {
	return log.New(rateLimited{to, rate.NewLimiter(rate.Every(10*time.Second), 10)}, "", 0)
}

type rateLimited struct {
	log   *zap.Logger
	lines *rate.Limiter
}

func (r rateLimited) Write(line []byte) (int, error) {
	if r.lines.Allow() {
		r.log.Info(strings.TrimSpace(string(line)))
	}
	return len(line), nil
}

// onePort is a warning that etcd gives where it has no port for clients: it is ours, and
// has a server for each protocol.
const onePort = "Running http and grpc server on single port. This is not recommended for production."

// tapCore shows lines to tap at any log level, and passes on all but that warning.
type tapCore struct {
	zapcore.Core
	tap func(zapcore.Entry, []zapcore.Field)
}

func (c tapCore) Enabled(level zapcore.Level) bool {
	return level >= zapcore.WarnLevel || c.Core.Enabled(level)
}

func (c tapCore) With(fields []zapcore.Field) zapcore.Core {
	return tapCore{c.Core.With(fields), c.tap}
}

func (c tapCore) Check(e zapcore.Entry, ce *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if e.Level >= zapcore.WarnLevel {
		ce = ce.AddCore(e, c)
	}
	if e.Message == onePort {
		return ce
	}
	return c.Core.Check(e, ce)
}

// Write only taps: the core below has added itself in Check.
func (c tapCore) Write(e zapcore.Entry, fields []zapcore.Field) error {
	c.tap(e, fields)
	return nil
}

// sentence puts a log line's message and its error into one string.
func sentence(e zapcore.Entry, fields []zapcore.Field) string {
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
