package main

import (
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

// linearizationTimeout limits the search for a linearization.
const linearizationTimeout = 2 * time.Minute

// history holds the clients' records, and the requests in the WALs against which they are validated.
type history struct {
	config    validate.Config
	start     time.Time // the origin of the times in reports
	reports   []report.ClientReport
	persisted []model.EtcdRequest
}

// result is the content of result.json.
type result struct {
	// Validators holds the verdicts by name. The status is empty if the suite has skipped the validator.
	Validators map[string]validate.Result
	// DroppedEvent is the watch validator's verdict on the same watches without one event.
	DroppedEvent validate.Result
	// Phases holds the traffic during each phase of the stop request.
	Phases map[string]counts
	// Responses is the number of responses by hexadecimal member ID.
	Responses map[string]int
}

// counts describes the traffic of an interval. Only Failures includes failed requests.
type counts struct{ Writes, Reads, OldRevisionReads, Compactions, Failures, WatchEvents int }

// evaluate validates the history. If that fails, it saves the clients' records in reportDir, in the suite's format.
// Otherwise it damages them, to show that the validation can fail.
func (h history) evaluate(phases map[string]interval, reportDir string) (result, error) {
	verdict := h.runValidators(zap.NewExample())
	r := result{Phases: map[string]counts{}, Responses: h.countResponses(), Validators: map[string]validate.Result{
		"assumptions": verdict.Assumptions, "linearization": verdict.Linearization.Result, "watch": verdict.Watch, "serializable": verdict.Serializable,
	}}
	for name, phase := range phases {
		r.Phases[name] = h.countTraffic(phase.Start.Sub(h.start), phase.End.Sub(h.start))
	}
	if verdict.Error() != nil {
		return r, h.saveReports(reportDir)
	}
	fmt.Println("validating again with one event dropped on purpose")
	h.dropEvent()
	// The linearization is costly, and has passed. Only the first client's read stays, which shows the empty database.
	for i := 1; i < len(h.reports); i++ {
		h.reports[i].KeyValue = nil
	}
	r.DroppedEvent = h.runValidators(zap.NewNop()).Watch
	return r, nil
}

func (h history) runValidators(log *zap.Logger) validate.RobustnessResult {
	return validate.ValidateAndReturnVisualize(log, h.config, h.reports, h.persisted, linearizationTimeout)
}

// dropEvent removes an event from the middle of a watch. Without its last event, the watch would still be valid.
func (h history) dropEvent() {
	for _, client := range h.reports {
		for _, watch := range client.Watch {
			var withEvents []*model.WatchResponse
			for i := range watch.Responses {
				if len(watch.Responses[i].Events) > 0 {
					withEvents = append(withEvents, &watch.Responses[i])
				}
			}
			if len(withEvents) >= 3 {
				middle := withEvents[len(withEvents)/2]
				middle.Events = slices.Delete(middle.Events, 0, 1)
				return
			}
		}
	}
}

func (h history) countTraffic(start, end time.Duration) counts {
	c := counts{WatchEvents: traffic.CalculateWatchStats(h.reports, start, end).Events}
	for _, client := range h.reports {
		for _, operation := range client.KeyValue {
			request, response := operation.Input.(model.EtcdRequest), operation.Output.(model.MaybeEtcdResponse)
			switch {
			case operation.Call < start.Nanoseconds() || operation.Call > end.Nanoseconds():
			case response.Error != "" || response.ClientError != "":
				c.Failures++
			case request.Type == model.Compact:
				c.Compactions++
			case request.Type == model.Range && request.Range.Revision != 0:
				c.OldRevisionReads++
			case request.IsRead():
				c.Reads++
			default:
				c.Writes++
			}
		}
	}
	return c
}

func (h history) countResponses() map[string]int {
	responses := map[string]int{}
	for _, client := range h.reports {
		for _, operation := range client.KeyValue {
			if id := operation.Output.(model.MaybeEtcdResponse).MemberID; id != 0 {
				responses[fmt.Sprintf("%x", uint64(id))]++
			}
		}
	}
	return responses
}

func (h history) saveReports(dir string) error {
	saved, err := report.NewTestReport(errorLog, dir, nil, &report.TrafficDetail{ExpectUniqueRevision: h.config.ExpectRevisionUnique})
	if err != nil {
		return err
	}
	saved.SetClientReports(h.reports)
	return saved.SaveEtcdData()
}
