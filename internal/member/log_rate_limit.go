package member

import (
	"sync"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"golang.org/x/time/rate"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/filter/writers"
)

const (
	// logBurstBytes and logBytesPerSecond are the budget of one call site: about 200 entries at once, and then one in ten seconds.
	// Twenty flooded call sites need three hours to fill the 10 MiB at which the kubelet rotates a log.
	logBurstBytes     = 64 << 10
	logBytesPerSecond = 32
	// retryBurstBytes replaces logBurstBytes for etcd's warnings about its retries, which an ordinary join repeats hundreds of times.
	retryBurstBytes = 2 << 10

	// maxEntryBytes is the size above which an entry is truncated, because messages and fields can quote a client's input.
	// Escaping makes a byte of a message up to six times longer, and one of encoded JSON twice as long.
	maxEntryBytes         = 16 << 10
	truncatedMessageBytes = 1 << 10
	truncatedEntryBytes   = 4 << 10

	droppedMessage = "the rate limit of the log has dropped entries"
	// The first report of a call site follows its first dropped entry after dropReportDelay. Further ones are dropReportInterval apart.
	dropReportDelay    = time.Second
	dropReportInterval = time.Minute
	dropExampleBytes   = 100
)

// rateLimitedCore is a zapcore.Core that gives each call site a budget of bytes, and reports how many entries it has dropped.
//
// zap's sampler does not fit: it counts entries of any size, and tells them apart by their message, into which raft, gRPC and
// net/http format variable text. The number of call sites is fixed by the program, so no client can grow the table.
type rateLimitedCore struct {
	zapcore.LevelEnabler
	encoder zapcore.Encoder // has the fields of With
	output  *logOutput
}

func newRateLimitedCore(encoder zapcore.Encoder, out zapcore.WriteSyncer, level zapcore.LevelEnabler) zapcore.Core {
	return rateLimitedCore{level, encoder, &logOutput{out: out, reportEncoder: encoder, sites: map[uintptr]*callSite{}}}
}

func (c rateLimitedCore) With(fields []zapcore.Field) zapcore.Core {
	c.encoder = c.encoder.Clone()
	for _, f := range fields {
		f.AddTo(c.encoder)
	}
	return c
}

// Check cannot apply the limit, because zap determines the call site only afterwards.
func (c rateLimitedCore) Check(e zapcore.Entry, ce *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if !c.Enabled(e.Level) {
		return ce
	}
	return ce.AddCore(e, c)
}

func (c rateLimitedCore) Write(e zapcore.Entry, fields []zapcore.Field) error {
	line, err := c.encoder.EncodeEntry(e, fields)
	if err != nil {
		return err
	}
	defer line.Free()
	if e.Level >= zapcore.DPanicLevel { // The process is about to exit, and the cause should be its last entry.
		c.output.reportAllDrops()
	}
	if isExemptFromLimit(e) {
		_, err = c.output.out.Write(line.Bytes())
		return err
	}
	if line.Len() > maxEntryBytes {
		e.Message = bounds.Truncate(e.Message, truncatedMessageBytes)
		if line, err = c.encoder.EncodeEntry(e, []zapcore.Field{zap.ByteString("truncated", line.Bytes()[:truncatedEntryBytes])}); err != nil {
			return err
		}
		defer line.Free()
	}
	if c.output.admit(e, line.Len()) {
		_, err = c.output.out.Write(line.Bytes())
	}
	return err
}

// Sync reports the dropped entries without waiting for their timers.
func (c rateLimitedCore) Sync() error {
	c.output.reportAllDrops()
	return c.output.out.Sync()
}

// isExemptFromLimit selects crashes, large deletions, and the entries that only log-level=debug enables.
func isExemptFromLimit(e zapcore.Entry) bool {
	return e.Level >= zapcore.DPanicLevel || e.Message == writers.LargeDeletionMessage || e.Level == zapcore.DebugLevel
}

// logOutput is the state that all cores of one logger share.
type logOutput struct {
	out           zapcore.WriteSyncer // safe for concurrent use
	reportEncoder zapcore.Encoder

	mu    sync.Mutex
	sites map[uintptr]*callSite // by program counter
}

type callSite struct {
	budget     *rate.Limiter
	dropped    int           // since the last report
	example    zapcore.Entry // the first of the dropped entries
	reportedAt time.Time
}

// admit charges an entry to its call site. If the budget is too small, it counts the entry, schedules a report and returns false.
func (o *logOutput) admit(e zapcore.Entry, size int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	site := o.sites[e.Caller.PC]
	if site == nil {
		burst := logBurstBytes
		if e.Message == etcd.UnknownPeerWarning || e.Message == etcd.PublishWarning {
			burst = retryBurstBytes
		}
		site = &callSite{budget: rate.NewLimiter(logBytesPerSecond, burst)}
		o.sites[e.Caller.PC] = site
	}
	if site.budget.AllowN(time.Now(), size) {
		return true
	}
	if site.dropped++; site.dropped == 1 {
		site.example, site.example.Message = e, bounds.Truncate(e.Message, dropExampleBytes)
		time.AfterFunc(max(dropReportDelay, time.Until(site.reportedAt.Add(dropReportInterval))), func() {
			o.mu.Lock()
			defer o.mu.Unlock()
			o.reportDrops(site)
		})
	}
	return false
}

func (o *logOutput) reportAllDrops() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, site := range o.sites {
		o.reportDrops(site)
	}
}

// reportDrops writes the count with the level, logger and caller of the dropped entries, so that a filter for them also finds it.
// The caller holds mu.
func (o *logOutput) reportDrops(site *callSite) {
	if site.dropped == 0 {
		return
	}
	report := site.example
	report.Time, report.Message = time.Now(), droppedMessage
	fields := []zapcore.Field{zap.Int("dropped", site.dropped), zap.String("example", site.example.Message)}
	if line, err := o.reportEncoder.EncodeEntry(report, fields); err == nil {
		_, _ = o.out.Write(line.Bytes()) // There is no other place to report a failure of the log.
		line.Free()
	}
	site.dropped, site.reportedAt = 0, report.Time
}
