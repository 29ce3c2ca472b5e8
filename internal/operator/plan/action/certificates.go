package action

import (
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// IssueCertificates creates or renews the named Secrets.
type IssueCertificates struct {
	Secrets []string
	// StillValid is true if the certificates in all of these Secrets are still valid.
	StillValid bool
}

func (a IssueCertificates) describe() Description {
	return Description{Name: "IssueCertificates", Target: list.Join(a.Secrets), AllowCached: true, Deferrable: a.StillValid}
}

// IssueWALCertificate creates or renews the Secret for readers of the write-ahead log.
type IssueWALCertificate struct {
	Secret string
}

func (a IssueWALCertificate) describe() Description {
	return Description{Name: "IssueWALCertificate", Target: a.Secret, AllowCached: true, Deferrable: true}
}

// RotateAuthorities advances a CA rotation by one stage.
type RotateAuthorities struct {
	// Name distinguishes the rotation from earlier ones.
	Name string
	From state.RotationStage
}

func (a RotateAuthorities) describe() Description {
	return Description{Name: "RotateAuthorities", Target: fmt.Sprintf("%s from %s", a.Name, a.From)}
}

// ReplaceAuthorities replaces all CAs and certificates at once. It is safe only while no member runs.
type ReplaceAuthorities struct {
	// Name distinguishes the rotation from earlier ones.
	Name string
}

func (a ReplaceAuthorities) describe() Description {
	return Description{Name: "ReplaceAuthorities", Target: "for " + a.Name}
}
