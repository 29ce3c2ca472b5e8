package keyspace

import (
	"context"
	"sync"

	"github.com/quorate/quorate/internal/lib/load"
)

// MemberLoad is the answer of one member to ReadLoad.
type MemberLoad struct {
	Endpoint string
	load.Report
	// Err has the code Unimplemented for plain etcd, and for a member of an earlier release of Quorate.
	Err error
}

// ReadLoad asks all members for their present load.
func (c *Client) ReadLoad(ctx context.Context) []MemberLoad {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	answers := make([]MemberLoad, len(c.members))
	var calls sync.WaitGroup
	for i, m := range c.members {
		calls.Go(func() {
			report, err := load.Read(ctx, m.ActiveConnection())
			answers[i] = MemberLoad{Endpoint: m.endpoint, Report: report, Err: err}
		})
	}
	calls.Wait()
	return answers
}
