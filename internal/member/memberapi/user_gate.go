package memberapi

// UserGate makes the members of a new timeline serve only Quorate, because the data may have outdated users, or no
// authentication. It is part of the Authorization until a FormedRequest removes it.
type UserGate struct {
	// Operator is the common name in the certificate with which the operator and its Jobs connect to etcd. The name
	// root is served too, so that a certificate of the user can be reissued with it.
	Operator string `json:"operator"`
}
