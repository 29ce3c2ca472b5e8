package filter

import (
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/filter/pace"
)

const (
	// maxComparisonWait is how long a request waits for the comparison after a crash. A small database needs a tenth of it.
	maxComparisonWait      = time.Second
	comparisonPollInterval = 10 * time.Millisecond
)

var errKeysWithheld = status.Error(codes.Unavailable,
	"etcdserver: this member serves no client, because its keys may be damaged; the request had no effect, retry on another member")

// withholdDamagedKeys keeps every caller, also root, from keys that may be damaged. A write is refused too, because the member
// would evaluate its comparisons. The operator can still move the leadership away, and a backup can see the difference.
func (f *Filter) withholdDamagedKeys(r *request) error {
	if !f.member.WithholdsKeys() {
		return nil
	}
	if needsNoKeys(r.method) || r.method == "/etcdserverpb.Maintenance/MoveLeader" || r.method == "/etcdserverpb.Maintenance/HashKV" {
		return nil
	}

	for deadline := time.Now().Add(pace.WaitBudget(r.ctx, maxComparisonWait)); time.Now().Before(deadline); {
		if err := pace.Sleep(r.ctx, comparisonPollInterval); err != nil || !f.member.WithholdsKeys() {
			return err
		}
	}
	return errKeysWithheld
}
