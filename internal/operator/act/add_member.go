package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// addLearner adds a member for an empty volume that waits. One learner at a
// time, and never a second member at one peer URL.
func (a *Actor) addLearner(ctx context.Context, s *Scope, step action.AddLearner) error {
	if want := peerURL(s, step.Name); step.PeerURL != want {
		return fmt.Errorf("the peer URL of %s is %s, not %s", step.Name, want, step.PeerURL)
	}
	members, err := a.memberList(ctx, s)
	if err != nil {
		return err
	}
	if m, ok := members.ByPeerURL(step.PeerURL); ok {
		return fmt.Errorf("the member list already shows %s at %s", m.ID, step.PeerURL)
	}
	if learners := members.Learners(); len(learners) > 0 {
		return fmt.Errorf("the member list still shows the learner %s", learners[0].ID)
	}
	report, err := a.reportAgain(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if !waitsOnEmptyVolume(report, step.Name, step.VolumeID) {
		return fmt.Errorf("the volume of %s is not the empty one that was seen", step.Name)
	}
	_, err = s.Etcd.AddLearner(ctx, step.PeerURL)
	return retryable(err)
}

// waitsOnEmptyVolume reports whether a member waits on that very volume, and nothing was ever authorized on it.
func waitsOnEmptyVolume(report *memberapi.Report, name etcd.MemberName, volume string) bool {
	v := report.Volume
	return report.Member == name && report.State == memberapi.StateWaiting && v.ID == volume && v.Contents == memberapi.ContentsEmpty && v.Authorization == nil
}

// authorizeLearner authorizes an empty volume as a learner that was added and never started.
// Which volume gets the ID is recorded before the agent hears of it: the same
// ID on a second volume would be a member that forgot what it acknowledged.
func (a *Actor) authorizeLearner(ctx context.Context, s *Scope, step action.AuthorizeLearner) error {
	if last := s.Cluster.Status.Joining; last != nil && last.ID == step.ID.String() && last.VolumeID != step.VolumeID {
		return fmt.Errorf("%s was given to volume %s of %s already", step.ID, last.VolumeID, last.Name)
	}
	m, members, err := a.listed(ctx, s, step.Name, step.ID)
	if err != nil {
		return err
	}
	if !m.IsLearner || m.Started() {
		return fmt.Errorf("the member list shows %s as a voter or as started", step.ID)
	}
	if begun, err := a.joinable(ctx, s, step); err != nil || begun {
		return err
	}
	request := memberapi.JoinRequest{VolumeID: step.VolumeID, MemberID: step.ID, Members: peers(members, step)}
	if err := request.ClusterID.UnmarshalText([]byte(s.Cluster.Status.ClusterID)); err != nil {
		return err
	}
	joining := &v1alpha1.Joining{Name: string(step.Name), ID: step.ID.String(), VolumeID: step.VolumeID}
	if err := a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Joining = joining }); err != nil {
		return err
	}
	// The claim changes before its volume gets data. A deletion that an earlier operator has sent for
	// the empty volume names the resourceVersion from before, and fails however late it arrives.
	if err := a.annotateClaimOf(ctx, s, step.Name, v1alpha1.AnnotationJoining, step.ID.String()); err != nil {
		return err
	}
	_, err = a.Agents.Client(s.Agents[step.Name]).Join(ctx, request)
	if answered(err) {
		return err
	}
	return notYetf("%s: %w", step.Name, err) // it may have heard, and then goes on by itself
}

// joinable asks the agent once more whether its volume may bear the member: the
// empty one that was seen, or the same one that has heard of it already and was
// cut short. One that has begun needs nothing.
func (a *Actor) joinable(ctx context.Context, s *Scope, step action.AuthorizeLearner) (begun bool, err error) {
	report, err := a.reportAgain(ctx, s, step.Name)
	if err != nil {
		return false, err
	}
	v := report.Volume
	heard := v.Authorization != nil && v.Authorization.MemberID == step.ID
	switch {
	case report.Member != step.Name || v.ID != step.VolumeID || v.Authorization != nil && !heard:
		return false, fmt.Errorf("the volume of %s is not the one that was seen", step.Name)
	case report.State != memberapi.StateWaiting && heard:
		return true, nil
	case report.State != memberapi.StateWaiting || v.Contents == memberapi.ContentsData:
		return false, fmt.Errorf("the volume of %s is not empty any more", step.Name)
	default:
		return false, nil
	}
}

// peers lists the cluster as the new member shall know it, itself included.
func peers(members etcd.Members, joins action.AuthorizeLearner) []memberapi.Peer {
	var all []memberapi.Peer
	for _, m := range members {
		name := m.Name
		if m.ID == joins.ID {
			name = joins.Name
		}
		for _, url := range m.PeerURLs {
			all = append(all, memberapi.Peer{Name: name, PeerURL: url})
		}
	}
	return all
}

// promote makes a learner a voter. Whether it has caught up is for the leader
// to say.
func (a *Actor) promote(ctx context.Context, s *Scope, step action.Promote) error {
	m, _, err := a.listed(ctx, s, step.Name, step.ID)
	if err != nil || !m.IsLearner {
		return err // a voter already: there is nothing to do
	}
	return retryable(s.Etcd.Promote(ctx, step.ID))
}
