package member

import (
	"time"

	"go.uber.org/zap/zapcore"
	"golang.org/x/time/rate"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// retryDelay blocks the goroutine that logs a warning more often than attempts allows, because etcd has no other hook to slow down
// its retries. Decision 0002 has the patches for etcd that would make this file unnecessary.
type retryDelay struct {
	attempts *rate.Limiter
	delay    time.Duration
}

// retryDelays holds the delays by message.
type retryDelays map[string]retryDelay

func newRetryDelays() retryDelays {
	return retryDelays{
		// Each peer dials two streams every 100 ms, while a learner receives the leader's database.
		etcd.UnknownPeerWarning: {rate.NewLimiter(1, 100), time.Second},
		// Each attempt fails at once while the member is more than 5,000 entries behind, and etcd repeats it without a pause.
		etcd.PublishWarning: {rate.NewLimiter(1, 3), 100 * time.Millisecond},
	}
}

func (d retryDelays) sleepIfRepeated(e zapcore.Entry) {
	if retry, isRetry := d[e.Message]; isRetry && e.Level > zapcore.DebugLevel && !retry.attempts.Allow() {
		time.Sleep(retry.delay)
	}
}
