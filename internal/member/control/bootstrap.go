package control

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// Bootstrap persists an authorization and then starts an initial member. It ignores the peers' member lists, because
// they also list members that never started.
func (h *Handler) Bootstrap(req memberapi.AuthorizeRequest) (followUp func() error, err error) {
	v := h.View()
	identity, identityErr := volume.DeriveIdentity(h.Config.Name, req.Token, req.Members)
	if r := checkBootstrap(v, h.Config, req, identity, identityErr); r != nil {
		return nil, r
	}
	if v.State != memberapi.StateWaiting { // a repeated request
		return nil, nil
	}
	revision, refusal := h.Snapshot.CheckRestore(req.Restore)
	if refusal != nil {
		return nil, refusal
	}
	if earlier := v.Record.Authorization; earlier != nil { // an interrupted restore may already have raised the snapshot's revision
		revision = earlier.Timeline.ForkRevision
	}
	identity.Restored, identity.Gate, identity.Timeline = req.Restore, req.Gate, req.Origin.Begin(identity.ClusterID, revision)
	if req.Restore == nil {
		return h.authorizeAndStart(identity, h.Layout.WriteBootstrapData)
	}
	return h.authorizeAndStart(identity, func(authorization memberapi.Authorization, _ *zap.Logger) error {
		// The restore does not use EtcdLog, because its errors must not be recorded as etcd crashes.
		return h.Snapshot.Restore(h.Config.Name, authorization, h.Log.Named("restore"))
	})
}

// authorizeAndStart persists an authorization. Its follow-up writes the initial data and starts etcd. After an
// interruption at any point, repeating the authorization starts over.
func (h *Handler) authorizeAndStart(
	authorization memberapi.Authorization, writeData func(memberapi.Authorization, *zap.Logger) error,
) (followUp func() error, err error) {
	if err := volume.CheckTimeline(authorization); err != nil {
		return nil, memberapi.Refuse("", "The authorization cannot be used: %v.", err)
	}
	record := h.View().Record.Blank()
	record.Authorization = &authorization
	err = h.Layout.Wipe() // remove the leftovers of an interrupted bootstrap
	if err == nil {
		err = h.WriteRecord(record)
	}
	if err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The authorization cannot be recorded: %v.", err)
	}
	if authorization.Restored == nil {
		h.Snapshot.Remove(h.Log)
	} else {
		h.SetState(memberapi.StateStarting, "", "The snapshot is being restored.", "")
	}
	h.Log.Info("authorized", zap.Stringer("clusterID", authorization.ClusterID), zap.Stringer("memberID", authorization.MemberID),
		zap.Int("members", len(authorization.Members)), zap.Bool("learner", volume.IsJoin(authorization)), zap.Any("restored", authorization.Restored),
		zap.Any("timeline", authorization.Timeline))
	return func() error {
		startTime := time.Now()
		if err := writeData(authorization, h.EtcdLog); errors.Is(err, volume.ErrSnapshotChanged) {
			return h.Lifecycle.ApplyDecision(boot.Decision{Action: boot.Wait,
				Message: fmt.Sprintf("The snapshot cannot be restored: %v. It is deleted, and has to be brought again.", err)})
		} else if err != nil {
			return h.Lifecycle.ApplyDecision(boot.Refusal(memberapi.ReasonVolumeUnusable, advice.CheckDisk, "The first data cannot be written: %v.", err))
		}
		h.Log.Info("first data is written", zap.Duration("took", time.Since(startTime)))
		return h.Lifecycle.ApplyDecision(boot.Decision{Action: boot.StartExisting})
	}, nil
}

// checkBootstrap returns nil if the request may authorize the volume or already has, and a refusal otherwise. identity
// and identityErr are the result of deriving the IDs from the request.
func checkBootstrap(v View, c server.Config, req memberapi.AuthorizeRequest, identity memberapi.Authorization, identityErr error) *memberapi.Refusal {
	if refusal := checkVolume(v, req.VolumeID); refusal != nil {
		return refusal
	}
	switch {
	case req.Token == "":
		return memberapi.Refuse("", "The authorization has no token.")
	case identityErr != nil:
		return memberapi.Refuse("", "The authorization cannot be used: %v.", identityErr)
	case !slices.Contains(req.Members, memberapi.Peer{Name: c.Name, PeerURL: c.PeerURL}):
		return memberapi.Refuse("", "The authorization gives %s another peer URL than %s.", c.Name, c.PeerURL)
	case req.Origin.MinRevision < 0:
		return memberapi.Refuse("", "A timeline cannot begin at revision %d.", req.Origin.MinRevision)
	case req.Restore == nil && (req.Origin.MinRevision > 0 || req.Origin.Parent != nil):
		return memberapi.Refuse("", "The authorization asks for a fork, and names no snapshot.")
	default:
		return checkSameBootstrap(v.Record.Authorization, req, identity)
	}
}

// checkSameBootstrap returns a refusal if the volume already has an authorization that the request does not repeat.
func checkSameBootstrap(authorization *memberapi.Authorization, req memberapi.AuthorizeRequest, identity memberapi.Authorization) *memberapi.Refusal {
	switch {
	case authorization == nil:
		return nil
	case authorization.Formed:
		return memberapi.Refuse("", "The volume belongs to the formed cluster %s.", authorization.ClusterID)
	case authorization.ClusterID != identity.ClusterID || authorization.MemberID != identity.MemberID:
		return memberapi.Refuse("", "The volume was authorized under another token or with other members. Discard that bootstrap first.")
	case !reflect.DeepEqual(authorization.Restored, req.Restore):
		return memberapi.Refuse("", "The volume was authorized with other data to restore. Discard that bootstrap first.")
	case !reflect.DeepEqual(authorization.Timeline, req.Origin.Begin(identity.ClusterID, authorization.Timeline.ForkRevision)):
		return memberapi.Refuse("", "The volume was authorized with another timeline. Discard that bootstrap first.")
	default:
		return nil
	}
}

// markFormed records that the cluster is formed, and opens the user gate. From then on the volume never counts as empty.
// A member without data must be authorized again first.
func (h *Handler) markFormed(req memberapi.FormedRequest) (followUp func() error, err error) {
	v := h.View()
	authorization := v.Record.Authorization
	switch {
	case req.VolumeID != v.Record.ID:
		return nil, wrongVolumeRefusal(v)
	case authorization == nil:
		return nil, memberapi.Refuse("", "The volume was never authorized.")
	case authorization.ClusterID != req.ClusterID:
		return nil, memberapi.Refuse("", "The volume was authorized for cluster %s, not for %s.", authorization.ClusterID, req.ClusterID)
	case v.Contents != memberapi.ContentsData && v.State == memberapi.StateRefused:
		return nil, memberapi.Refuse(v.Reason, "%s", v.Message)
	case v.Contents != memberapi.ContentsData:
		return nil, memberapi.Refuse("", "The member has no data yet. Repeat its authorization first.")
	case authorization.Formed && authorization.Gate == nil:
		return nil, nil
	}
	record, confirmed := v.Record, *authorization
	confirmed.Formed, confirmed.Gate = true, nil
	record.Authorization = &confirmed
	if err := h.WriteRecord(record); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "That the cluster is formed cannot be recorded: %v.", err)
	}
	h.Log.Info("formed", zap.Stringer("clusterID", confirmed.ClusterID))
	if v.Server != nil {
		go v.Server.OpenGate()
	}
	return nil, nil
}

// discardBootstrap aborts a bootstrap that never reached a quorum. It deletes the data before the authorization, so
// that repeating an interrupted request completes it.
func (h *Handler) discardBootstrap(req memberapi.DiscardRequest) (followUp func() error, err error) {
	v := h.View()
	if r := checkDiscard(v, req); r != nil {
		return nil, r
	}
	if v.Server != nil {
		v.Server.Stop()
	}
	record := v.Record.Blank()
	err = h.Layout.Wipe()
	if err == nil {
		err = h.Snapshot.RemoveRestoring()
	}
	if err == nil {
		err = record.Write(h.Layout)
	}
	if err != nil {
		return func() error { return fmt.Errorf("discard: %w", err) },
			memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The bootstrap cannot be discarded: %v.", err)
	}
	h.ResetCrashes()
	h.UpdateView(func(v *View) { v.Server, v.Record, v.Contents = nil, record, memberapi.ContentsEmpty })
	h.Log.Info("bootstrap discarded")
	return nil, h.Lifecycle.ApplyDecision(boot.EmptyVolume)
}

// checkDiscard returns a refusal unless the bootstrap can be discarded safely. If the volume holds data, only a
// running etcd can show that no key was written.
func checkDiscard(v View, req memberapi.DiscardRequest) *memberapi.Refusal {
	authorization := v.Record.Authorization
	switch {
	case req.VolumeID != v.Record.ID:
		return wrongVolumeRefusal(v)
	case v.Record.ID == "": // without its record, the volume may belong to a formed cluster
		return memberapi.Refuse(v.Reason, "%s", v.Message)
	case v.Stopping:
		return memberapi.Refuse("", "The pod is stopping. Ask again when it is back.")
	case authorization != nil && authorization.Formed:
		return memberapi.Refuse("", "The volume belongs to the formed cluster %s.", authorization.ClusterID)
	case authorization != nil && authorization.Token != req.Token:
		return memberapi.Refuse("", "The volume was authorized under another token.")
	case v.Server == nil && v.Contents == memberapi.ContentsData:
		return memberapi.Refuse(v.Reason, "etcd does not run, so it cannot be seen whether a key was ever written. %s", v.Message)
	case v.Server != nil && v.Server.Server.KV().Rev() > authorization.Timeline.FirstRevision: // etcd runs only with an authorization
		return memberapi.Refuse("", "Keys were written to the cluster: its revision is %d.", v.Server.Server.KV().Rev())
	default:
		return nil
	}
}
