package archiver

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// pollInterval is the resolution of a restore to a time.
	pollInterval = 250 * time.Millisecond
	// maxSkew is how far a mark may lie outside of its poll, by the archiver's clock.
	maxSkew = 5 * time.Second
)

// poller fills the buffer.
type poller struct {
	*archiver
	connection connection
}

func (p *poller) run(ctx context.Context) error {
	for ctx.Err() == nil {
		start := time.Now()
		hasMore, _ := p.poll(ctx)
		var isShutOut bool
		if p.withLock(func() { isShutOut = p.members.isShutOut(time.Now()) }); isShutOut {
			return backupformat.ArchiveRefused.Errorf("the members refuse the archiver's certificate, so either their image is older than the archive, " +
				"or the certificate is not valid")
		}
		if !hasMore {
			sleep(ctx, pollInterval-time.Since(start))
		}
	}
	return nil
}

// pollToEnd reads the writes since the last poll. It leaves most of stopTimeout to the writer.
func (p *poller) pollToEnd(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout/3)
	defer cancel()
	for attempts := len(p.Members); attempts > 0 && ctx.Err() == nil; {
		if hasMore, err := p.poll(ctx); err != nil {
			attempts--
		} else if !hasMore {
			return
		}
	}
}

// poll asks one member. hasMore is true if the next poll would get further records at once.
func (p *poller) poll(ctx context.Context) (hasMore bool, err error) {
	var (
		m       *member
		req     memberapi.RecordsRequest
		timeout time.Duration
		batch   records.Batch
	)
	sent := time.Now()
	p.withLock(func() {
		if m = p.members.choose(sent); m != nil {
			req, timeout = p.buffer.nextRequest(), p.members.timeout(m)
		}
	})
	if m == nil {
		return false, nil
	}
	req.ClusterID, req.MaxBytes = p.Timeline.ID, p.MaxBatchBytes
	err = p.connection.call(ctx, p.Connect, m.host, timeout, func(ctx context.Context, agent Agent) (err error) {
		batch, err = agent.Records(ctx, req)
		return err
	})
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	hasMore = err == nil && !req.MarkOnly && batch.Last < batch.Mark.Revision
	p.withLock(func() {
		if err = p.applyAnswer(req, batch, err, sent); err == nil {
			p.members.recordSuccess(m)
		} else {
			p.members.recordFailure(m, job.ReasonOf(err), time.Now())
			m.log.warn(p.Log.With("member", m.host), "a poll has failed", err)
		}
	})
	select {
	case p.polled <- struct{}{}:
	default:
	}
	return hasMore, err
}

// applyAnswer needs the lock. It returns an error if another member should be asked.
func (p *poller) applyAnswer(req memberapi.RecordsRequest, batch records.Batch, err error, sent time.Time) error {
	now := time.Now()
	if refusal, ok := errors.AsType[*memberapi.Refusal](err); ok && refusal.Reason == memberapi.RecordsGap && req.After != 0 {
		p.Log.Warn("the archive has a gap, and needs a new base", "after", req.After, "cause", refusal.Message)
		p.status.GapUnixMilli, p.buffer.hasGap = now.UnixMilli(), true
		return nil
	}
	if err != nil {
		return classify(err).Errorf("%w", err)
	}
	// Records with a wrong time are still archived, because a disaster must not lose them.
	if err = checkClock(time.UnixMilli(batch.Mark.UnixMilli), time.UnixMilli(p.buffer.marks.latest), sent, now); err == nil {
		p.buffer.marks.add(batch.Mark, batch.HasAuth())
	}
	if !req.MarkOnly {
		p.buffer.add(batch, now)
	}
	return err
}

// checkClock returns a ClockSkew error unless a mark that was requested at sent and received at now can follow the latest one.
func checkClock(mark, latest, sent, now time.Time) error {
	switch {
	case mark.Before(sent.Add(-maxSkew)) || mark.After(now.Add(maxSkew)):
		return backupformat.ClockSkew.Errorf("the member's clock differs from the archiver's by %s. Synchronize the clocks of the nodes",
			mark.Sub(now).Round(time.Second))
	case latest.After(now.Add(2 * maxSkew)):
		return backupformat.ClockSkew.Errorf("the archive ends in the future, at %s. Synchronize the clocks of the nodes. If they are right, "+
			"wait until then, or delete the segments with later times and this pod", backupformat.FormatMoment(latest))
	}
	return nil
}
