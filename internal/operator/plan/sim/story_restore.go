package sim

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// toldRestore is what a story says of backups and of the EtcdRestore.
type toldRestore struct {
	request state.RestoreRequest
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
	s.seen.BackupSource = cmp.Or(s.seen.BackupSource, &state.BackupSource{Location: backup, Job: "demo-restore"})
	o := s.seen.BackupSource
	return words{
		"trouble": &o.PodProblem, "version": &o.Version, "missing": missing(o),
		"exactly": &s.desired.Exactly, "receiving": &s.restore.receiving,
		"sending": func(stateName string) { o.State = state.JobState(stateName) },
		"failure": &o.Failure,
		// The volumes had data already. The SHA-256 of the backup, and of the one that this data began with.
		"skipped":   func(sha256 string) { s.seen.SkippedRestore = &state.SkippedRestore{SHA256: sha256} },
		"beganWith": &s.restore.beganWith,
		"lost":      oneOf(names[:], func(i uint8) { s.members[i].volume.staged = false }),
	}
}

func missing(o *state.BackupSource) func(string) {
	return func(why string) {
		if o.Missing = nil; why != "" {
			o.Missing = &state.Problem{Reason: reason.BackupMissing, Message: why}
		}
	}
}

func (s *Story) restoreWords() words {
	w, r := &s.w, &s.restore.request
	return words{
		"old": &r.Verification.Old, "version": &r.Verification.Version, "size": &r.Verification.Size, "revision": &r.Verification.Revision,
		"missing": missing(&r.BackupSource), "shortage": &r.Shortage, "runningBackup": &r.RunningBackup, "instead": &r.SupersededBy, "ephemeral": &s.desired.Ephemeral,

		"name":     s.askForBackup,    // an EtcdRestore from a backup is applied
		"survivor": &w.recovery.asked, // or one from a survivor
		"sending": func(value string) { // the Job that copies the backup: Failed:"why"
			stateName, failure, _ := strings.Cut(value, ":")
			r.BackupSource.State, r.BackupSource.Job, r.BackupSource.Failure = state.JobState(stateName), "back-send", failure
		},
		"stripped": parsed(w.strip), // the claims of this epoch and of later ones lose their annotations
		"hidden":   &s.restore.hidden,
		"gone":     w.deleteRestore,
		"kept":     func() { w.change((*replacement).expire) }, // =over: the time of the former volumes
		"unlabelled": parsed(func(epoch int) { // the claim of demo-0 in another epoch
			s.seen.Unlabelled = state.Unlabelled{Claims: []state.Volume{{Claim: claimNames[epoch][0], Epoch: epoch}}, Labels: "LABELS"}
		}),
		"proof": func(value string) { // Done, or Failed:"why"
			stateName, failure, _ := strings.Cut(value, ":")
			r.Verification.State, r.Verification.Job, r.Verification.Failure = state.JobState(stateName), "back-verify", failure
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
	s.restore.request = state.RestoreRequest{Name: name, BackupSource: state.BackupSource{Location: backup}}
}

// doRestore follows the World's part of an action.
func (s *Story) doRestore(a action.Action) {
	r := &s.restore.request
	switch origin := cmp.Or(s.seen.BackupSource, &r.BackupSource); a := a.(type) {
	case action.BeginBootstrap:
		s.restore.granted = a.Restore
	case action.FailBootstrap:
		s.restore.granted = nil
	case action.VerifyBackup:
		r.Verification.Old = false
	case action.CreateRestore:
		s.w.recovery.asked, r.Name = true, "demo-survivor-x"
	case action.CancelRestore:
		if r.SupersededBy != "" {
			s.w.deleteRestore()
			s.askForBackup(r.SupersededBy)
		}
	case action.SendSnapshot:
		origin.State, origin.SHA256 = state.JobSucceeded, snapshot
		for _, m := range a.Members {
			s.members[ordinal(m.Name)].volume.staged = true
		}
	case action.DeleteSendJob:
		origin.State, origin.SHA256 = "", ""
	}
}

func (s *Story) overlayRestore(o *state.Observation) {
	if s.restore.hidden {
		o.OtherEpochPVCs = nil
	}
	told := s.restore.request
	if r := o.RestoreRequest; r != nil {
		told.Verification.State = cmp.Or(told.Verification.State, r.Verification.State)
		r.Name, r.Verification, r.Shortage, r.SupersededBy = cmp.Or(told.Name, r.Name), told.Verification, told.Shortage, told.SupersededBy
		r.BackupSource, r.RunningBackup = told.BackupSource, told.RunningBackup
		r.BackupSource.Revision = told.Verification.Revision
	}
	if r := o.Record.Restore; r != nil {
		r.Name, r.LastRevision = cmp.Or(told.Name, r.Name), s.keys.revision
	}
	if b := o.Record.Bootstrap; b != nil {
		b.Restore = s.restore.granted
	}
	o.BackupSource = cmp.Or(o.BackupSource, s.seen.BackupSource)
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
