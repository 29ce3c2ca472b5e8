// Package transfer has the port and the token with which the plugin reaches its Jobs through a port-forward, and the relay to an etcd.
package transfer

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"time"
)

const (
	// Port is the port on which a Job listens, on the loopback interface of its pod.
	Port = "2383"
	// IdleTimeout ends the Job of a plugin that was killed.
	IdleTimeout = 2 * time.Minute
)

// Token authenticates the plugin. Without it, the permission to forward ports would be enough to read a backup.
type Token [32]byte

// NewToken returns a random Token.
func NewToken() (t Token) {
	_, _ = rand.Read(t[:])
	return t
}

// Hash returns the value for the Job's request, which is no secret.
func (t Token) Hash() string { return fmt.Sprintf("%x", sha256.Sum256(t[:])) }
