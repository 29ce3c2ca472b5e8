package member

import (
	"fmt"
	"io"
	"log"
	"os"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zapgrpc"
	"google.golang.org/grpc/grpclog"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// NewLogger returns the JSON logger for both the agent and etcd. It has a rate limit, and Sync reports the last dropped entries.
func NewLogger(out io.Writer, level zap.AtomicLevel) *zap.Logger {
	encoding := zap.NewProductionEncoderConfig()
	encoding.EncodeTime = zapcore.RFC3339NanoTimeEncoder
	encoding.EncodeDuration = zapcore.StringDurationEncoder
	core := newRateLimitedCore(zapcore.NewJSONEncoder(encoding), zapcore.Lock(zapcore.AddSync(out)), level)
	return zap.New(core, zap.AddCaller(), zap.AddStacktrace(zap.NewAtomicLevelAt(zapcore.DPanicLevel)))
}

// NewProcessLogger returns a logger for standard error, and redirects the global loggers of gRPC and of package log to it.
// Call it before any use of gRPC, which reads its logger without a lock.
func NewProcessLogger(level zap.AtomicLevel) *zap.Logger {
	base := NewLogger(os.Stderr, level)
	zap.RedirectStdLog(base)
	grpcErrors := base.Named("grpc").WithOptions(zap.IncreaseLevel(zapcore.ErrorLevel), zap.AddCallerSkip(2)) // skips the adapter and grpclog
	grpclog.SetLoggerV2(grpcLogger{zapgrpc.NewLogger(grpcErrors), grpcErrors})
	return base
}

// grpcLogger logs only errors, as gRPC does by default. It adds the methods with a depth to zap's adapter. Without them, all of
// gRPC's own errors would have one call site, and so one rate limit.
type grpcLogger struct {
	*zapgrpc.Logger
	base *zap.Logger
}

var _ grpclog.DepthLoggerV2 = grpcLogger{}

func (grpcLogger) V(int) bool               { return false }
func (grpcLogger) InfoDepth(int, ...any)    {}
func (grpcLogger) WarningDepth(int, ...any) {}

func (l grpcLogger) ErrorDepth(depth int, args ...any) {
	l.base.WithOptions(zap.AddCallerSkip(depth)).Sugar().Errorln(args...)
}

func (l grpcLogger) FatalDepth(depth int, args ...any) {
	l.base.WithOptions(zap.AddCallerSkip(depth)).Sugar().Fatalln(args...)
}

// withTap returns a logger that also passes each entry of level warn or higher, and those of isDatabaseOpened, to tap, before zap exits
// on a fatal entry. etcd reports the cause of a crash, its own removal and a replaced database only in its log.
func withTap(base *zap.Logger, tap func(zapcore.Entry, []zapcore.Field)) *zap.Logger {
	delays := newRetryDelays()
	return base.WithOptions(zap.WrapCore(func(core zapcore.Core) zapcore.Core { return tapCore{core, tap, delays} }))
}

// newHTTPErrorLog returns the ErrorLog of an http.Server. It skips the server's logf, so that failed handshakes and the panics of
// handlers have separate rate limits.
func newHTTPErrorLog(base *zap.Logger) *log.Logger {
	return zap.NewStdLog(base.WithOptions(zap.AddCallerSkip(1)))
}

// tapCore passes entries to tap regardless of the configured log level and of the rate limit, and delays etcd's retries.
type tapCore struct {
	zapcore.Core
	tap    func(zapcore.Entry, []zapcore.Field)
	delays retryDelays
}

func (c tapCore) Enabled(level zapcore.Level) bool {
	return level >= zapcore.InfoLevel || c.Core.Enabled(level)
}

func (c tapCore) With(fields []zapcore.Field) zapcore.Core {
	return tapCore{c.Core.With(fields), c.tap, c.delays}
}

func (c tapCore) Check(e zapcore.Entry, ce *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if e.Level >= zapcore.WarnLevel || isDatabaseOpened(e) {
		ce = ce.AddCore(e, c)
	}
	c.delays.sleepIfRepeated(e)
	keepOldDatabaseOpen(e)
	if e.Message == etcd.SinglePortWarning { // does not apply: the agent owns the client port, and runs a server for each protocol
		return ce
	}
	return c.Core.Check(e, ce)
}

// oldDatabaseGrace is far longer than the few reads with which etcd moves its users to the new database.
const oldDatabaseGrace = 2 * time.Second

// keepOldDatabaseOpen blocks the goroutine that closes the database after a snapshot from the leader. etcd starts it while permissions
// are still checked against that database, and such a check would panic with a lock held.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestSnapshotDuringCatchUp.
func keepOldDatabaseOpen(e zapcore.Entry) {
	if e.Message == etcd.ClosingOldDatabaseMessage {
		time.Sleep(oldDatabaseGrace)
	}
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
