package control

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// Bootstrap makes an authorization durable and then starts a founding member. It boots
// `new` whatever the peers' member lists say: they list members that never started.
func (h *Handler) Bootstrap(req memberapi.AuthorizeRequest) (follows func() error, err error) {
	v := h.View()
	identity, unfit := volume.Identity(h.Config.Name, req.Token, req.Members)
	if r := refuseBootstrap(v, h.Config, req, identity, unfit); r != nil {
		return nil, r
	}
	if v.State != memberapi.StateWaiting { // the same authorization again
		return nil, nil
	}
	restored, refused := h.Snapshot.Restorable(req.Restore, v.Record.Authorized)
	if refused != nil {
		return nil, refused
	}
	if restored == nil {
		return h.begin(identity, h.Layout.WriteFounder)
	}
	identity.Restored = restored
	return h.begin(identity, func(authorized memberapi.Authorization, _ *zap.Logger) error {
		// Not into etcd's own log: what the restore says does not tell why etcd died.
		return h.Snapshot.Restore(h.Config.Name, authorized, h.Log.Named("restore"))
	})
}

// begin makes an authorization durable; then it writes the first data and starts etcd
// on it. Cut short anywhere, the same authorization begins again.
func (h *Handler) begin(authorized memberapi.Authorization, write func(memberapi.Authorization, *zap.Logger) error) (follows func() error, err error) {
	record := h.View().Record.Blank()
	record.Authorized = &authorized
	err = h.Layout.Wipe() // what is left of a bootstrap cut short
	if err == nil {
		err = h.Write(record)
	}
	if err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The authorization cannot be recorded: %v. Repair the volume.", err)
	}
	if authorized.Restored == nil {
		h.Snapshot.Remove(h.Log)
	} else {
		h.Show(memberapi.StateStarting, "", "The snapshot is being restored.")
	}
	h.Log.Info("authorized", zap.Stringer("clusterID", authorized.ClusterID), zap.Stringer("memberID", authorized.MemberID),
		zap.Int("members", len(authorized.Members)), zap.Bool("learner", volume.Joins(authorized)), zap.Any("restored", authorized.Restored))
	return func() error {
		began := time.Now()
		if err := write(authorized, h.EtcdLog); errors.Is(err, volume.ErrChanged) {
			return h.Lifecycle.Follow(boot.Boot{Action: boot.Wait, Message: fmt.Sprintf("The snapshot cannot be restored: %v. It is deleted, and has to be brought again.", err)})
		} else if err != nil {
			return h.Lifecycle.Follow(boot.Refusal(memberapi.ReasonVolumeUnusable, "The first data cannot be written: %v. Repair the volume.", err))
		}
		h.Log.Info("first data is written", zap.Duration("took", time.Since(began)))
		return h.Lifecycle.Follow(boot.Boot{Action: boot.StartExisting})
	}, nil
}

// refuseBootstrap returns why not; nil when the volume may be, or already is,
// authorized by this request. identity is what follows from the request, unless
// unfit says why nothing does.
func refuseBootstrap(v View, c server.Config, req memberapi.AuthorizeRequest, identity memberapi.Authorization, unfit error) *memberapi.Refusal {
	authorized := v.Record.Authorized
	if refused := refuseVolume(v, req.VolumeID); refused != nil {
		return refused
	}
	switch {
	case req.Token == "":
		return memberapi.Refuse("", "The authorization has no token.")
	case unfit != nil:
		return memberapi.Refuse("", "The authorization cannot be used: %v.", unfit)
	case !slices.Contains(req.Members, memberapi.Peer{Name: c.Name, PeerURL: c.PeerURL}):
		return memberapi.Refuse("", "The authorization gives %s another peer URL than %s.", c.Name, c.PeerURL)
	case authorized != nil && authorized.Formed:
		return memberapi.Refuse("", "The volume belongs to the formed cluster %s.", authorized.ClusterID)
	case authorized != nil && (authorized.ClusterID != identity.ClusterID || authorized.MemberID != identity.MemberID):
		return memberapi.Refuse("", "The volume was authorized under another token or with other members. Discard that bootstrap first.")
	case authorized != nil && !restore.SameRestore(authorized.Restored, req.Restore):
		return memberapi.Refuse("", "The volume was authorized with other data to restore. Discard that bootstrap first.")
	default:
		return nil
	}
}

// formed records that the cluster is formed: from now on this volume never
// counts as empty. A member that never had data cannot be formed; it is
// authorized again first.
func (h *Handler) formed(req memberapi.FormedRequest) (follows func() error, err error) {
	v := h.View()
	authorized := v.Record.Authorized
	switch {
	case req.VolumeID != v.Record.ID:
		return nil, wrongVolume(v)
	case authorized == nil:
		return nil, memberapi.Refuse("", "The volume was never authorized.")
	case authorized.ClusterID != req.ClusterID:
		return nil, memberapi.Refuse("", "The volume was authorized for cluster %s, not for %s.", authorized.ClusterID, req.ClusterID)
	case v.Contents != memberapi.ContentsData && v.State == memberapi.StateRefused:
		return nil, memberapi.Refuse(v.Reason, "%s", v.Message)
	case v.Contents != memberapi.ContentsData:
		return nil, memberapi.Refuse("", "The member has no data yet. Repeat its authorization first.")
	case authorized.Formed:
		return nil, nil
	}
	record, confirmed := v.Record, *authorized
	confirmed.Formed = true
	record.Authorized = &confirmed
	if err := h.Write(record); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "That the cluster is formed cannot be recorded: %v. Repair the volume.", err)
	}
	h.Log.Info("formed", zap.Stringer("clusterID", confirmed.ClusterID))
	return nil, nil
}

// discardBootstrap ends a bootstrap that never reached a quorum. The data goes first, then
// the authorization: cut short in between, the same request finishes the work.
func (h *Handler) discardBootstrap(req memberapi.DiscardRequest) (follows func() error, err error) {
	v := h.View()
	if r := refuseDiscard(v, req); r != nil {
		return nil, r
	}
	if v.Server != nil {
		v.Server.End()
	}
	record := v.Record.Blank()
	err = h.Layout.Wipe()
	if err == nil {
		err = h.Snapshot.RemoveTaken()
	}
	if err == nil {
		err = record.Write(h.Layout)
	}
	if err != nil {
		return func() error { return fmt.Errorf("discard: %w", err) },
			memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The bootstrap cannot be discarded: %v. Repair the volume.", err)
	}
	h.ForgetCrashes()
	h.Change(func(v *View) { v.Server, v.Record, v.Contents = nil, record, memberapi.ContentsEmpty })
	h.Log.Info("bootstrap discarded")
	return nil, h.Lifecycle.Follow(boot.EmptyVolume)
}

// refuseDiscard returns why not. Without a server nobody can tell whether a
// key was ever written, unless there is nothing that could hold one.
func refuseDiscard(v View, req memberapi.DiscardRequest) *memberapi.Refusal {
	authorized := v.Record.Authorized
	switch {
	case req.VolumeID != v.Record.ID:
		return wrongVolume(v)
	case v.Stopping:
		return memberapi.Refuse("", "The pod is stopping. Ask again when it is back.")
	case authorized != nil && authorized.Formed:
		return memberapi.Refuse("", "The volume belongs to the formed cluster %s.", authorized.ClusterID)
	case authorized != nil && authorized.Token != req.Token:
		return memberapi.Refuse("", "The volume was authorized under another token.")
	case v.Server == nil && v.Contents == memberapi.ContentsData:
		return memberapi.Refuse(v.Reason, "etcd does not run, so it cannot be seen whether a key was ever written. %s", v.Message)
	case v.Server != nil && v.Server.Server.KV().Rev() > firstRevision(authorized):
		return memberapi.Refuse("", "Keys were written to the cluster: its revision is %d.", v.Server.Server.KV().Rev())
	default:
		return nil
	}
}

// firstRevision is that of a cluster to which nothing was written since its bootstrap.
func firstRevision(authorized *memberapi.Authorization) int64 {
	if authorized == nil || authorized.Restored == nil {
		return 1
	}
	return authorized.Restored.Revision
}
