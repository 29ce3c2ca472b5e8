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
	// isStoreEmpty lets the Job of a bootstrap answer with emptyStore.
	isStoreEmpty bool
	emptyStore   state.EmptyStore
	// receivingMember is the member that is still receiving the snapshot.
	receivingMember string
	// hideOtherEpochs hides the PVCs of other epochs, as when a tool is still restoring the namespace.
	hideOtherEpochs bool
	// names has the name of each in-place restore, by its number.
	names [maxRestoreNumber + 1]string
	// unneeded is Observation.UnneededRestores. Agents report a provenance from its first use on.
	unneeded []string
	// replacedTimeline is the timeline that the rebound volumes have replaced, or zero. The model omits timeline.Record.Replaced.
	replacedTimeline etcd.ClusterID
	// oldAgents are the members whose agents cannot record a provenance.
	oldAgents []string
}

// originKeywords makes a new cluster bootstrap from a backup, and returns the keywords of an "origin" line. The model
// itself supports only in-place restores.
func (s *Story) originKeywords() keywords {
	s.overlay.BackupSource = cmp.Or(s.overlay.BackupSource, &state.BackupSource{Location: backupURL, Job: "demo-restore"})
	source, store := s.overlay.BackupSource, &s.restore.emptyStore
	store.StoreName, store.Directory, s.desired.EmptyStart.UID = "main", "s3://b/default/demo", clusterUID
	return keywords{
		"trouble": &source.PodProblem, "version": &source.Version, "missing": missingBackupSetter(source),
		"exactly": &s.desired.KeepRevisions, "receiving": &s.restore.receivingMember,
		"sending": func(jobState string) { source.State = state.JobState(jobState) },
		"failure": &source.Failure, "outdated": &source.JobOutdated, "retryable": &source.Retryable, "skipped": &s.overlay.RestoreSkipped,

		"searching":  &source.MayFindNoBackup,
		"optional":   &s.desired.EmptyStart.IsAllowedBySpec, // spec.bootstrap.ifNoBackup is StartEmpty
		"consent":    s.annotateStartEmpty,
		"empty":      &s.restore.isStoreEmpty, // each Job that succeeds has found no backup
		"lookalikes": &store.HasOthers, "unsearched": &store.Incomplete,
		"orphan": func(namespace string) { // the namespace of backups of demo whose cluster does not exist, or ""
			if store.Orphans = ""; namespace == "" {
				return
			}
			store.Orphans = namespace + "/demo (last backup 2026-11-28T03:00:00Z)"
			store.RecoverAdvice = advice.RecoverOrphans.With("orphan", namespace+"/demo", "orphanNamespace", namespace, "orphanName", "")
		},
		"lost": oneOf(memberNames[:], func(i uint8) { s.members[i].volume.snapshotStaged = false }),
	}
}

// annotateStartEmpty sets the annotation etcd.quorate.dev/start-empty. A consent outdates the store's earlier answer.
func (s *Story) annotateStartEmpty(uid string) {
	isOwn := uid == s.desired.EmptyStart.UID
	s.desired.EmptyStart.HasConsent, s.desired.EmptyStart.HasForeignConsent = isOwn, !isOwn
	s.overlay.BackupSource.JobOutdated = isOwn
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
		"status": withParsed(func(epoch uint8) { // the status is reverted to the time of this epoch, whose cluster has the same number
			model.updateRestore(func(r *inPlaceRestore) { r.recordedID = 0; model.switchEpoch(r, epoch) })
			model.bootstrap.recordedCluster = epoch
		}),
		"forgotten": model.forgetRestores, // Kubernetes goes back to the time before the first restore
		"rebound": withParsed(func(token uint8) { // the volumes of this forgotten timeline are bound to new PVCs with the current names
			for i := range int(model.spec.replicas) {
				s.setInitialMember(i, token, true)
				n := &model.nodes[i]
				n.id, n.marks, n.superseded, n.markedCluster, n.markedMember = token, 0, false, 0, 0
			}
			s.restore.replacedTimeline, model.bootstrap.activeToken = clusterID(model.bootstrap.recordedCluster), token
			model.updateRestore(func(r *inPlaceRestore) { r.forgotten = false })
		}),
		"begun":     &r.HasBegun, // the EtcdRestore's status has a start time
		"expired":   &r.Expired,  // its status.expiryTime has passed
		"oldAgents": &s.restore.oldAgents,
		"unneeded": func(names string) { // these EtcdRestores exist, and have failed because there was a quorum
			s.restore.unneeded = append([]string{}, splitCommas(names)...)
		},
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
	s.restore.names[s.model.restore.(inPlaceRestore).lastID] = name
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
	case action.RecordUnneededRestores:
		for _, write := range a.Writes {
			s.members[ordinalOf(write.Name)].volume.unneededRestores = write.Request.Provenance.UnneededRestores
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
		if source.State = state.JobSucceeded; s.restore.isStoreEmpty {
			return
		}
		source.SHA256 = snapshotSHA256
		for _, m := range a.Members {
			s.members[ordinalOf(m.Name)].volume.snapshotStaged = true
		}
	case action.DeleteSendJob:
		source.State, source.SHA256, source.JobOutdated = "", "", false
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
		r.BackupSource, r.RunningBackup, r.FromPlugin, r.HasBegun = overlay.BackupSource, overlay.RunningBackup, overlay.FromPlugin, overlay.HasBegun
		r.BackupSource.Revision, r.Expired = overlay.Verification.Revision, overlay.Expired
	}
	if r := o.Record.Restore; r != nil {
		r.Name, r.LastRevision = cmp.Or(overlay.Name, r.Name), s.keys.revision
	}
	if b := o.Record.Bootstrap; b != nil {
		b.Restore = s.restore.bootstrapSnapshot
	}
	if source := s.overlay.BackupSource; source != nil {
		if source.EmptyStore = nil; s.restore.isStoreEmpty && source.State == state.JobSucceeded {
			source.EmptyStore = &s.restore.emptyStore
		}
		o.BackupSource = cmp.Or(o.BackupSource, source)
	}
	s.overlayMarks(o)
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

// overlayMarks adds what the volumes record about EtcdRestores, with the names that the story has given them.
func (s *Story) overlayMarks(o *state.Observation) {
	o.UnneededRestores = s.restore.unneeded
	for i, m := range o.Members {
		if m.Agent == nil {
			continue
		}
		volume := &m.Agent.Volume
		if replaced := s.restore.replacedTimeline; replaced != 0 && volume.Authorization != nil {
			volume.Authorization.Timeline.Replaced = []etcd.ClusterID{replaced}
		}
		if s.restore.unneeded != nil {
			volume.Provenance = cmp.Or(volume.Provenance, &memberapi.Provenance{})
			volume.Provenance.UnneededRestores = s.members[i].volume.unneededRestores
		}
		if slices.Contains(s.restore.oldAgents, string(m.Name)) {
			volume.Provenance = nil
		}
		for mark := m.Provenance().SupersededBy; mark != nil; mark = mark.Earlier {
			mark.Name = s.restore.names[mark.UID[1]-'0']
		}
	}
}
