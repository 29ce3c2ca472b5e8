package network

import "fmt"

// Family selects the IP versions of a cluster.
type Family string

// The families a cluster can have.
const (
	IPv4 Family = "ipv4"
	IPv6 Family = "ipv6"
	Dual Family = "dual"
)

// ParseFamily returns an error unless s is "ipv4", "ipv6" or "dual".
func ParseFamily(s string) (Family, error) {
	switch f := Family(s); f {
	case IPv4, IPv6, Dual:
		return f, nil
	}
	return "", fmt.Errorf("the family %q is none of ipv4, ipv6 and dual", s)
}

// stacks lists the address layouts of the family, the preferred one first.
func (f Family) stacks() []stack {
	switch f {
	case IPv6:
		return []stack{v6}
	case Dual:
		return []stack{v4, v6}
	default:
		return []stack{v4}
	}
}
