package action

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// ValidateSpec starts a pod that checks whether the new image accepts the new configuration.
type ValidateSpec struct {
	// TemplateHash is the hash of the desired pod template.
	TemplateHash string
}

func (a ValidateSpec) describe() Description {
	return Description{Name: "ValidateSpec", Target: a.TemplateHash, AllowCached: true, Deferrable: true}
}

// UpdateTemplate updates the pod template of the StatefulSet. No pod restarts, because the update strategy is OnDelete.
type UpdateTemplate struct {
	// TemplateHash is the hash of the desired pod template.
	TemplateHash string
}

func (a UpdateTemplate) describe() Description {
	return Description{Name: "UpdateTemplate", Target: a.TemplateHash, Deferrable: true}
}

// ValidateImage starts a pod that checks whether the operator's member image runs with the cluster's spec.
type ValidateImage struct{ Image string }

func (a ValidateImage) describe() Description {
	return Description{Name: "ValidateImage", Target: a.Image, AllowCached: true, Deferrable: true, Background: true}
}

// UpdateImage writes the validated member image to the pod template. No pod restarts.
type UpdateImage struct{ Image string }

func (a UpdateImage) describe() Description {
	return Description{Name: "UpdateImage", Target: a.Image, Deferrable: true, Background: true}
}

// UpdatePod changes the labels, annotations and resources of a running pod without a restart.
type UpdatePod struct{ Name etcd.MemberName }

func (a UpdatePod) describe() Description {
	return Description{
		Name:        "UpdatePod",
		Target:      string(a.Name),
		Members:     []etcd.MemberName{a.Name},
		AllowCached: true,
		Deferrable:  true,
	}
}

// RestartMember evicts the pod of a member. An eviction respects the PodDisruptionBudget, so a rollout and a node drain
// never stop two members at once.
type RestartMember struct {
	Name etcd.MemberName
	ID   etcd.MemberID
}

func (a RestartMember) describe() Description {
	return Description{Name: "RestartMember", Target: memberTarget(a.Name, a.ID), Members: []etcd.MemberName{a.Name}}
}

// RecreatePods deletes pods in which no voter runs, so that the StatefulSet creates them again.
type RecreatePods struct{ Members []etcd.MemberName }

func (a RecreatePods) describe() Description {
	return Description{Name: "RecreatePods", Target: list.Join(a.Members), Members: a.Members}
}

// ForceDeletePod deletes a pod without a grace period, after a live read has confirmed that its Node no longer exists.
type ForceDeletePod struct{ Name etcd.MemberName }

func (a ForceDeletePod) describe() Description {
	return Description{Name: "ForceDeletePod", Target: string(a.Name), Members: []etcd.MemberName{a.Name}}
}
