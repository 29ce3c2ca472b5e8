package backupplan

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func TestNextExemption(t *testing.T) {
	succeeded, failed := Job{State: state.JobSucceeded}, Job{State: state.JobFailed}
	for name, c := range map[string]struct {
		observed Exemption
		want     ExemptionDecision
	}{
		"the label is there":     {},
		"the label was removed":  {Exemption{Wanted: true}, ExemptionDecision{CreateJob: true, Reason: reason.ExemptionPending}},
		"the store is read-only": {Exemption{Wanted: true, Problem: message.New("no")}, ExemptionDecision{Reason: reason.ExemptionPending}},
		"the Job has failed":     {Exemption{Wanted: true, Job: failed, JobExempts: true}, ExemptionDecision{Reason: reason.ExemptionPending}},
		"and the label is back":  {Exemption{Job: failed, JobExempts: true}, ExemptionDecision{DeleteJob: true}},
		"the Job has succeeded":  {Exemption{Wanted: true, Job: succeeded, JobExempts: true}, ExemptionDecision{Stored: true, Reason: reason.ExemptInStore}},
		"that is recorded": {
			Exemption{Wanted: true, Stored: true, Job: succeeded, JobExempts: true}, ExemptionDecision{DeleteJob: true, Stored: true, Reason: reason.ExemptInStore},
		},
		"the label came back meanwhile": {Exemption{Job: succeeded, JobExempts: true}, ExemptionDecision{Stored: true, Reason: reason.ExemptionPending}},
		"the label is back":             {Exemption{Stored: true}, ExemptionDecision{CreateJob: true, Stored: true, Reason: reason.ExemptionPending}},
		"the exemption is revoked":      {Exemption{Stored: true, Job: succeeded}, ExemptionDecision{}},
	} {
		got := NextExemption(c.observed)
		if got.Message = (message.Message{}); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
