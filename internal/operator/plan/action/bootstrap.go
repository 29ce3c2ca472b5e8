package action

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// BeginBootstrap records a new bootstrap token, which allows exactly these volumes to form a cluster.
type BeginBootstrap struct {
	Members []state.BootstrapMember
	// Restore names the snapshot that is staged on every volume. It is nil for an empty cluster.
	Restore  *memberapi.Restore
	Timeline NewTimeline
}

func (a BeginBootstrap) describe() Description {
	target := joinVolumes(a.Members)
	switch {
	case a.Restore == nil:
	case a.Timeline.RaiseRevision:
		target += fmt.Sprintf(" with %.8s", a.Restore.SHA256)
	default:
		target += fmt.Sprintf(" with exactly %.8s", a.Restore.SHA256)
	}
	return Description{Name: "BeginBootstrap", Target: target, AllowCached: true}
}

// ResumeBootstrap records an unfinished bootstrap that is stored on the volumes but missing from the status.
type ResumeBootstrap struct {
	Token   string
	Members []state.BootstrapMember
}

func (a ResumeBootstrap) describe() Description {
	return Description{Name: "ResumeBootstrap", Target: a.Token + " " + joinVolumes(a.Members), AllowCached: true}
}

// AuthorizeVolumes sends the recorded bootstrap to the agents of these members, which then start etcd.
type AuthorizeVolumes struct{ Members []etcd.MemberName }

func (a AuthorizeVolumes) describe() Description {
	return Description{Name: "AuthorizeVolumes", Target: list.Join(a.Members), Members: a.Members, AllowCached: true}
}

// RecordFormed records the cluster ID and its timeline in the status. A formed cluster is never bootstrapped again on these volumes.
type RecordFormed struct {
	ClusterID etcd.ClusterID
	// Timeline is zero if no agent reports it.
	Timeline timeline.Record
	// AwaitsDataChoice is the new value of state.Record.AwaitsDataChoice.
	AwaitsDataChoice bool
}

func (a RecordFormed) describe() Description {
	return Description{Name: "RecordFormed", Target: a.ClusterID.String(), AllowCached: true}
}

// ConfirmFormed notifies the agents of these members that the cluster is formed. Only then do they serve clients.
type ConfirmFormed struct {
	ClusterID etcd.ClusterID
	Members   []etcd.MemberName
}

func (a ConfirmFormed) describe() Description {
	return Description{
		Name:        "ConfirmFormed",
		Target:      a.ClusterID.String() + " to " + list.Join(a.Members),
		Members:     a.Members,
		AllowCached: true,
	}
}

// FailBootstrap records that the bootstrap with this token has failed.
type FailBootstrap struct {
	Token   string
	Members []state.BootstrapMember
}

func (a FailBootstrap) describe() Description {
	return Description{Name: "FailBootstrap", Target: a.Token + " " + joinVolumes(a.Members), AllowCached: true}
}

// DiscardBootstrap asks the agents of these members to wipe the data of a failed bootstrap.
type DiscardBootstrap struct {
	Token   string
	Members []etcd.MemberName
}

func (a DiscardBootstrap) describe() Description {
	return Description{
		Name:    "DiscardBootstrap",
		Target:  a.Token + " on " + list.Join(a.Members),
		Members: a.Members,
	}
}

// ForgetBootstrap removes a failed bootstrap from the status after all of its volumes are wiped.
type ForgetBootstrap struct{}

func (ForgetBootstrap) describe() Description {
	return Description{Name: "ForgetBootstrap", AllowCached: true}
}

// SendSnapshot starts the Job that copies a backup to these volumes.
type SendSnapshot struct{ Members []state.BootstrapMember }

func (a SendSnapshot) describe() Description {
	return Description{Name: "SendSnapshot", Target: joinVolumes(a.Members), AllowCached: true}
}

// DeleteSendJob deletes the Job that SendSnapshot started, so that the backup is copied again.
type DeleteSendJob struct{}

func (DeleteSendJob) describe() Description {
	return Description{Name: "DeleteSendJob", AllowCached: true}
}
