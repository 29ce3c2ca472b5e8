package archive

import (
	"context"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/scope"
)

// HasAction reports whether the archiver is to be started or stopped.
func (p *Part) HasAction() bool { return p.Decision.Action != None }

// Act creates the desired Job of the archiver, or deletes the observed one. Both are idempotent.
func (p *Part) Act(ctx context.Context, a *act.Actor) (*scope.Event, error) {
	event := &scope.Event{Action: string(p.Decision.Action), Reason: reason.ArchiverChanged}
	switch p.Decision.Action {
	case Start:
		if err := a.CreateJob(ctx, p.desiredJob); err != nil {
			return nil, &scope.CreateError{Object: "the archiver's Job", Err: err}
		}
		event.Message = message.Newf("Starting the archiver, Job %q", p.desiredJob.Name)
		return event, nil
	case Stop:
		event.Message = message.Newf("Deleting Job %q: the archiver has ended, is outdated or is not needed", p.job.Name)
		return event, a.DeleteJob(ctx, p.job)
	default:
		return nil, nil
	}
}

// Reject records that the API server has rejected the Job.
func (p *Part) Reject(cause message.Message) { p.Observation.Job.CreateError = cause }
