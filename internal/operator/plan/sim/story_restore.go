package sim

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// restoreOverlay holds the details of backups and of the EtcdRestore that a story sets.
type restoreOverlay struct {
	request state.RestoreRequest
	// replaces is spec.replacesClusterID, or nil until the story or the cluster determines it.
	replaces *etcd.ClusterID
	// bootstrapSnapshot is the snapshot that the recorded bootstrap restores.
	bootstrapSnapshot *memberapi.Restore
	// receivingMember is the member that is still receiving the snapshot.
	receivingMember string
	// hideOtherEpochs hides the PVCs of other epochs, as when a tool is still restoring the namespace.
	hideOtherEpochs bool
}

// originKeywords makes a new cluster bootstrap from a backup, and returns the keywords of an "origin" line. The model
// itself supports only in-place restores.
func (s *Story) originKeywords() keywords {
	s.overlay.BackupSource = cmp.Or(s.overlay.BackupSource, &state.BackupSource{Location: backupURL, Job: "demo-restore"})
	source := s.overlay.BackupSource
	return keywords{
		"trouble": &source.PodProblem, "version": &source.Version, "missing": missingBackupSetter(source),
		"exactly": &s.desired.KeepRevisions, "receiving": &s.restore.receivingMember,
		"sending": func(jobState string) { source.State = state.JobState(jobState) },
		"failure": &source.Failure, "optional": &source.MayStartEmpty,
		"lookalikes": &source.LookAlikes.HasOthers, "unsearched": &source.LookAlikes.Incomplete, "store": &source.LookAlikes.StoreName,
		"orphan": func(namespace string) { // the namespace of backups of demo whose cluster does not exist, or ""
			if source.LookAlikes.Orphans = ""; namespace == "" {
				return
			}
			source.LookAlikes.Orphans = namespace + "/demo (last backup 2026-11-28T03:00:00Z)"
			source.LookAlikes.RecoverAdvice = advice.RecoverOrphans.With("orphan", namespace+"/demo", "orphanNamespace", namespace, "orphanName", "")
		},
		"outdated": &source.JobOutdated, "retryable": &source.Retryable, "empty": &source.StoreEmpty, "skipped": &s.overlay.RestoreSkipped,
		"lost": oneOf(memberNames[:], func(i uint8) { s.members[i].volume.snapshotStaged = false }),
	}
}

func missingBackupSetter(source *state.BackupSource) func(string) {
	return func(message string) {
		if source.MissingInput = nil; message != "" {
			source.MissingInput = parseProblem(string(reason.BackupMissing) + ":" + message)
		}
	}
}

func (s *Story) restoreKeywords() keywords {
	model, r := &s.model, &s.restore.request
	return keywords{
		"old": &r.Verification.Expired, "version": &r.Verification.Version, "size": &r.Verification.SizeBytes, "revision": &r.Verification.Revision,
		"missing": missingBackupSetter(&r.BackupSource), "shortage": &r.QuotaShortage, "runningBackup": &r.RunningBackup,
		"instead": &r.SupersededBy, "plugin": &r.FromPlugin,
		"generated": &r.Name, // the name that the API server gave to the EtcdRestore of a printed command

		"name":     s.requestRestore,  // creates an EtcdRestore from a backup
		"survivor": s.requestRecovery, // creates an EtcdRestore from a survivor
		// spec.replacesClusterID: 1 for c01, or 0 for none. The default is the first timeline that is observed.
		"replaces": withParsed(func(number uint8) { s.restore.replaces = new(clusterID(number)) }),
		"sending": func(value string) { // the state of the Job that copies the backup, such as Failed:"why"
			jobState, failure, _ := strings.Cut(value, ":")
			r.BackupSource.State, r.BackupSource.Job, r.BackupSource.Failure = state.JobState(jobState), "back-send", failure
		},
		"stripped": withParsed(model.stripAnnotations), // the PVCs of this and later epochs lose their annotations
		"unsuperseded": withParsed(func(epoch uint8) { // the PVCs of this epoch lose the annotation superseded-by-epoch
			model.updateRestore(func(r *inPlaceRestore) { r.volumes[epoch].superseded = [3]uint8{} })
		}),
		"deleted": withParsed(func(epoch uint8) { // the PVCs of this epoch, which is not in use, are deleted
			model.updateRestore(func(r *inPlaceRestore) { r.volumes[epoch] = epochVolumes{} })
		}),
		"status": withParsed(func(epoch uint8) { // the status is reverted to the time of this epoch, whose cluster has the same number
			model.updateRestore(func(r *inPlaceRestore) { r.recordedID = 0; model.switchEpoch(r, epoch) })
			model.bootstrap.recordedCluster = epoch
		}),
		"labelled": func() { s.overlay.UnlabeledPVCs, s.restore.hideOtherEpochs = state.UnlabeledPVCs{}, false },
		"hidden":   &s.restore.hideOtherEpochs,
		"gone":     model.deleteRestore,
		"kept":     func() { model.updateRestore((*inPlaceRestore).expireRetention) }, // kept=over ends the retention of the old volumes
		"unlabelled": withParsed(func(epoch int) { // the PVC of demo-0 in the given epoch has no labels
			s.overlay.UnlabeledPVCs = state.UnlabeledPVCs{PVCs: []state.EpochPVC{{Name: pvcNames[epoch][0], Epoch: epoch}}, MissingLabels: []string{"app=demo"}}
		}),
		"proof": func(value string) { // the state of the verification Job: Succeeded, or Failed:"why"
			jobState, failure, _ := strings.Cut(value, ":")
			r.Verification.State, r.Verification.Job, r.Verification.Failure = state.JobState(jobState), "back-verify", failure
		},
		"lost": withParsed(func(ids []string) { // spec.lostMembers
			for i := range model.nodes {
				model.nodes[i].declaredLost = slices.Contains(ids, memberID(i, 1).String())
			}
		}),
	}
}

func (s *Story) requestRestore(name string) {
	if s.model.restore == nil {
		s.model.restore = firstEpoch
	}
	s.model.updateRestore((*inPlaceRestore).createRequest)
	s.restore.request = state.RestoreRequest{Name: name, BackupSource: state.BackupSource{Location: backupURL}}
	s.restore.replaces = nil
}

func (s *Story) requestRecovery() { s.model.recovery.requested, s.restore.replaces = true, nil }

// applyToRestore updates the restore overlay after the model has applied an action.
func (s *Story) applyToRestore(a action.Action) {
	if s.model.move.step != 0 {
		return
	}
	r := &s.restore.request
	switch source := cmp.Or(s.overlay.BackupSource, &r.BackupSource); a := a.(type) {
	case action.BeginBootstrap:
		s.restore.bootstrapSnapshot = a.Restore
	case action.FailBootstrap:
		s.restore.bootstrapSnapshot = nil
	case action.ForceNewCluster:
		s.members[ordinalOf(a.Name)].volume.gated = s.overlay.Auth.Managed
	case action.ConfirmFormed:
		for _, name := range a.Members {
			s.members[ordinalOf(name)].volume.gated = false
		}
	case action.VerifyBackup:
		r.Verification.Expired = false
	case action.CreateRestore:
		r.Name = "demo-survivor-x"
		s.requestRecovery()
	case action.CancelRestore:
		if r.SupersededBy != "" {
			s.model.deleteRestore()
			s.requestRestore(r.SupersededBy)
		}
	case action.SendSnapshot:
		source.State, source.SHA256 = state.JobSucceeded, snapshotSHA256
		for _, m := range a.Members {
			s.members[ordinalOf(m.Name)].volume.snapshotStaged = true
		}
	case action.DeleteSendJob:
		source.State, source.SHA256, source.JobOutdated, source.StoreEmpty = "", "", false, false
		source.LookAlikes = state.LookAlikes{}
	}
}

func (s *Story) overlayRestore(o *state.Observation) {
	if s.restore.hideOtherEpochs {
		o.OtherEpochPVCs = nil
	}
	overlay := s.restore.request
	if r := o.RestoreRequest; r != nil {
		if current := o.TimelineToReplace(); s.restore.replaces == nil && current != 0 {
			s.restore.replaces = &current
		}
		if s.restore.replaces != nil {
			r.ReplacesClusterID = *s.restore.replaces
		}
		overlay.Verification.State = cmp.Or(overlay.Verification.State, r.Verification.State)
		r.Name, r.Verification, r.QuotaShortage, r.SupersededBy = cmp.Or(overlay.Name, r.Name), overlay.Verification, overlay.QuotaShortage, overlay.SupersededBy
		r.BackupSource, r.RunningBackup, r.FromPlugin = overlay.BackupSource, overlay.RunningBackup, overlay.FromPlugin
		r.BackupSource.Revision = overlay.Verification.Revision
	}
	if r := o.Record.Restore; r != nil {
		r.Name, r.LastRevision = cmp.Or(overlay.Name, r.Name), s.keys.revision
	}
	if b := o.Record.Bootstrap; b != nil {
		b.Restore = s.restore.bootstrapSnapshot
	}
	o.BackupSource = cmp.Or(o.BackupSource, s.overlay.BackupSource)
	for i, m := range o.Members {
		if m.Agent == nil || !s.members[i].volume.snapshotStaged {
			continue
		}
		m.Agent.Snapshot = &memberapi.Snapshot{SHA256: snapshotSHA256, State: memberapi.SnapshotStaged, Size: 100 << 20, Received: 100 << 20}
		if m.Name == etcd.MemberName(s.restore.receivingMember) {
			m.Agent.Snapshot.State, m.Agent.Snapshot.Received = memberapi.SnapshotReceiving, 90<<20
		}
	}
}
