package sim

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan"
)

// toldRestore is what a story says of backups and of the EtcdRestore.
type toldRestore struct {
	request plan.Request
	// granted is the snapshot that the recorded bootstrap begins with.
	granted *memberapi.Restore
	// receiving is the member on whose volume it still arrives.
	receiving string
	// beganWith is the SHA-256 of the backup that the volumes say they began with.
	beganWith string
	// hidden: the claims of other epochs are not there yet, as while a tool brings a namespace back.
	hidden bool
}

// originWords have a new cluster begin with a backup. A World restores only in place.
func (s *Story) originWords() words {
	s.seen.Origin = cmp.Or(s.seen.Origin, &plan.Origin{Where: backup, Job: "demo-restore"})
	o := s.seen.Origin
	return words{
		"trouble": &o.Trouble, "version": &o.Version, "missing": missing(o),
		"exactly": &s.desired.Exactly, "receiving": &s.restore.receiving,
		"sending": func(state string) { o.State = plan.JobState(state) },
		"failure": &o.Failure,
		// The volumes had data already. The SHA-256 of the backup, and of the one that this data began with.
		"skipped":   func(sha256 string) { s.seen.SkippedRestore = &plan.SkippedRestore{SHA256: sha256} },
		"beganWith": &s.restore.beganWith,
		"lost":      oneOf(names[:], func(i uint8) { s.members[i].volume.staged = false }),
	}
}

func missing(o *plan.Origin) func(string) {
	return func(why string) {
		if o.Missing = nil; why != "" {
			o.Missing = &plan.Trouble{Reason: plan.ReasonBackupMissing, Message: why}
		}
	}
}

func (s *Story) restoreWords() words {
	w, r := &s.w, &s.restore.request
	return words{
		"old": &r.Verification.Old, "version": &r.Verification.Version, "size": &r.Verification.Size, "revision": &r.Verification.Revision,
		"missing": missing(&r.Origin), "shortage": &r.Shortage, "runningBackup": &r.RunningBackup, "instead": &r.Instead, "ephemeral": &s.desired.Ephemeral,

		"name":     s.askForBackup,    // an EtcdRestore from a backup is applied
		"survivor": &w.recovery.asked, // or one from a survivor
		"sending": func(value string) { // the Job that copies the backup: Failed:"why"
			state, failure, _ := strings.Cut(value, ":")
			r.Origin.State, r.Origin.Job, r.Origin.Failure = plan.JobState(state), "back-send", failure
		},
		"stripped": parsed(w.strip), // the claims of this epoch and of later ones lose their annotations
		"hidden":   &s.restore.hidden,
		"gone":     w.deleteRestore,
		"kept":     func() { w.change((*replacement).expire) }, // =over: the time of the former volumes
		"unlabelled": parsed(func(epoch int) { // the claim of demo-0 in another epoch
			s.seen.Unlabelled = plan.Unlabelled{Claims: []plan.Volume{{Claim: claimNames[epoch][0], Epoch: epoch}}, Labels: "LABELS"}
		}),
		"proof": func(value string) { // Done, or Failed:"why"
			state, failure, _ := strings.Cut(value, ":")
			r.Verification.State, r.Verification.Job, r.Verification.Failure = plan.JobState(state), "back-verify", failure
		},
		"lost": parsed(func(ids []string) { // spec.lostMembers
			for i := range w.nodes {
				w.nodes[i].named = slices.Contains(ids, memberID(i, 1).String())
			}
		}),
	}
}

func (s *Story) askForBackup(name string) {
	if s.w.restore == nil {
		s.w.restore = firstEpoch
	}
	s.w.change((*replacement).ask)
	s.restore.request = plan.Request{Name: name, Origin: plan.Origin{Where: backup}}
}

// doRestore follows the World's part of an action.
func (s *Story) doRestore(a plan.Action) {
	r := &s.restore.request
	switch origin := cmp.Or(s.seen.Origin, &r.Origin); a := a.(type) {
	case plan.BeginBootstrap:
		s.restore.granted = a.Restore
	case plan.FailBootstrap:
		s.restore.granted = nil
	case plan.VerifyBackup:
		r.Verification.Old = false
	case plan.CreateRestore:
		s.w.recovery.asked, r.Name = true, "demo-survivor-x"
	case plan.CancelRestore:
		if r.Instead != "" {
			s.w.deleteRestore()
			s.askForBackup(r.Instead)
		}
	case plan.SendSnapshot:
		origin.State, origin.SHA256 = plan.JobSucceeded, snapshot
		for _, m := range a.Members {
			s.members[ordinal(m.Name)].volume.staged = true
		}
	case plan.DeleteSendJob:
		origin.State, origin.SHA256 = "", ""
	}
}

func (s *Story) overlayRestore(o *plan.Observation) {
	if s.restore.hidden {
		o.Former = nil
	}
	told := s.restore.request
	if r := o.Request; r != nil {
		told.Verification.State = cmp.Or(told.Verification.State, r.Verification.State)
		r.Name, r.Verification, r.Shortage, r.Instead = cmp.Or(told.Name, r.Name), told.Verification, told.Shortage, told.Instead
		r.Origin, r.RunningBackup = told.Origin, told.RunningBackup
		r.Origin.Revision = told.Verification.Revision
	}
	if r := o.Record.Restore; r != nil {
		r.Name, r.LastRevision = cmp.Or(told.Name, r.Name), s.keys.revision
	}
	if b := o.Record.Bootstrap; b != nil {
		b.Restore = s.restore.granted
	}
	o.Origin = cmp.Or(o.Origin, s.seen.Origin)
	for i, m := range o.Members {
		if m.Agent == nil || !s.members[i].volume.staged {
			continue
		}
		m.Agent.Snapshot = &memberapi.Snapshot{SHA256: snapshot, State: memberapi.SnapshotStaged, Size: 100 << 20, Received: 100 << 20}
		if m.Name == etcd.MemberName(s.restore.receiving) {
			m.Agent.Snapshot.State, m.Agent.Snapshot.Received = memberapi.SnapshotReceiving, 90<<20
		}
	}
}
