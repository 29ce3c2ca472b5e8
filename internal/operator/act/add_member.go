package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// addLearner adds a learner for a pod that waits on an empty volume. It allows only one learner at a time, and only
// one member per peer URL.
func (a *Actor) addLearner(ctx context.Context, s *Scope, step action.AddLearner) error {
	if want := peerURL(s, step.Name); step.PeerURL != want {
		return fmt.Errorf("the peer URL of %s is %s, not %s", step.Name, want, step.PeerURL)
	}
	members, err := a.fetchMemberList(ctx, s)
	if err != nil {
		return err
	}
	if m, ok := members.ByPeerURL(step.PeerURL); ok {
		return fmt.Errorf("the member list already shows %s at %s", m.ID, step.PeerURL)
	}
	if learners := members.Learners(); len(learners) > 0 {
		return fmt.Errorf("the member list still shows the learner %s", learners[0].ID)
	}
	report, err := a.refreshReport(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if !isWaitingOnEmptyVolume(report, step.Name, step.VolumeID) {
		return fmt.Errorf("the volume of %s is not the empty one that was seen", step.Name)
	}
	_, err = s.Etcd.AddLearner(ctx, step.PeerURL)
	return wrapEtcdError(err)
}

// isWaitingOnEmptyVolume reports whether the agent is waiting on the given volume, and that volume is empty and was
// never authorized.
func isWaitingOnEmptyVolume(report *memberapi.Report, name etcd.MemberName, volumeID string) bool {
	v := report.Volume
	return report.Member == name && report.State == memberapi.StateWaiting && v.ID == volumeID && v.Contents == memberapi.ContentsEmpty && v.Authorization == nil
}

// authorizeLearner assigns the ID of an unstarted learner to an empty volume. The assignment is recorded before the
// agent receives it, because the same ID on a second volume would be a member that has lost its acknowledged writes.
func (a *Actor) authorizeLearner(ctx context.Context, s *Scope, step action.AuthorizeLearner) error {
	if last := s.Cluster.Status.Record.Joining; last != nil && last.ID == step.ID.String() && last.VolumeID != step.VolumeID {
		return fmt.Errorf("%s was given to volume %s of %s already", step.ID, last.VolumeID, last.Name)
	}
	m, members, err := a.fetchMember(ctx, s, step.Name, step.ID)
	if err != nil {
		return err
	}
	if !m.IsLearner || m.Started() {
		return fmt.Errorf("the member list shows %s as a voter or as started", step.ID)
	}
	if started, err := a.checkCanJoin(ctx, s, step); err != nil || started {
		return err
	}
	request := memberapi.JoinRequest{VolumeID: step.VolumeID, MemberID: step.ID, Members: buildPeerList(members, step)}
	request.Timeline = resource.TimelineFromAPI(s.Cluster.Status.Timeline)
	if err := request.ClusterID.UnmarshalText([]byte(s.Cluster.Status.ClusterID)); err != nil {
		return err
	}
	joining := &v1alpha1.Joining{Name: string(step.Name), ID: step.ID.String(), VolumeID: step.VolumeID}
	if err := a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.Joining = joining }); err != nil {
		return err
	}
	// Modify the PVC before its volume receives data. If a previous operator has sent a delete request for the empty
	// PVC, that request has the old resourceVersion as its precondition, and fails however late it arrives.
	if err := a.annotateMemberPVC(ctx, s, step.Name, v1alpha1.AnnotationJoining, step.ID.String()); err != nil {
		return err
	}
	_, err = a.Agents.Client(s.Agents[step.Name]).Join(ctx, request)
	if hasAgentResponded(err) {
		return err
	}
	return NotYetf("%s: %w", step.Name, err) // The agent may have received the request, and then continues on its own.
}

// checkCanJoin asks the agent again whether the learner may start on its volume. The volume must be the observed one,
// and either be empty or hold an interrupted join of this learner. started is true if the learner has already started,
// so that nothing is left to do.
func (a *Actor) checkCanJoin(ctx context.Context, s *Scope, step action.AuthorizeLearner) (started bool, err error) {
	report, err := a.refreshReport(ctx, s, step.Name)
	if err != nil {
		return false, err
	}
	v := report.Volume
	authorized := v.Authorization != nil && v.Authorization.MemberID == step.ID
	switch {
	case report.Member != step.Name || v.ID != step.VolumeID || v.Authorization != nil && !authorized:
		return false, fmt.Errorf("the volume of %s is not the one that was seen", step.Name)
	case report.State != memberapi.StateWaiting && authorized:
		return true, nil
	case report.State != memberapi.StateWaiting || v.Contents == memberapi.ContentsData:
		return false, fmt.Errorf("the volume of %s is not empty any more", step.Name)
	default:
		return false, nil
	}
}

// buildPeerList returns the initial cluster configuration for the joining learner, including the learner itself.
func buildPeerList(members etcd.Members, learner action.AuthorizeLearner) []memberapi.Peer {
	var peerList []memberapi.Peer
	for _, m := range members {
		name := m.Name
		if m.ID == learner.ID {
			name = learner.Name
		}
		for _, url := range m.PeerURLs {
			peerList = append(peerList, memberapi.Peer{Name: name, PeerURL: url})
		}
	}
	return peerList
}

// promote promotes a learner to a voter. The etcd leader decides whether the learner has caught up.
func (a *Actor) promote(ctx context.Context, s *Scope, step action.Promote) error {
	m, _, err := a.fetchMember(ctx, s, step.Name, step.ID)
	if err != nil || !m.IsLearner {
		return err // If the member is already a voter, there is nothing to do.
	}
	return wrapEtcdError(s.Etcd.Promote(ctx, step.ID))
}
