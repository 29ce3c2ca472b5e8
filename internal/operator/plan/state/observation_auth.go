package state

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Auth is what the controller for EtcdUsers has reported. It is the zero value unless spec.auth.mode is Enabled or Disabled.
type Auth struct {
	Managed bool
	// ClusterID is the last timeline in which the users were reconciled.
	ClusterID etcd.ClusterID
	// Pending is true until authentication matches the current spec. Reason and Message give the cause, if one is known.
	Pending bool
	Reason  reason.Reason
	Message string
	Advice  []advice.Advice
	// SecretsOutdated is true if the Secret of an EtcdUser may lack the current CAs.
	SecretsOutdated bool
}

// HasUncheckedUsers reports whether the cluster may still have the users of the data that it began with, or no authentication.
func (o *Observation) HasUncheckedUsers() bool {
	return o.Auth.Managed && o.Auth.ClusterID != o.Record.ClusterID
}

// IsAuthPending reports whether authentication is not known to match the spec.
func (o *Observation) IsAuthPending() bool { return o.Auth.Pending || o.HasUncheckedUsers() }
