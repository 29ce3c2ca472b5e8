package server

import (
	"crypto/rand"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/filter/authn"
)

// checksPerKeyRead is the number of checks of the progress after which the mounted key for tokens is read again.
const checksPerKeyRead = 5

func (c Config) readTokenKey() ([]byte, error) {
	key, err := os.ReadFile(c.TLSFile(pki.KeyTokenKey))
	if err == nil && !pki.IsTokenKey(key) {
		err = fmt.Errorf("%s is too short", pki.KeyTokenKey)
	}
	return key, err
}

// SignPeerRequest signs with the mounted key, so it works before etcd has started. Without a usable key, nobody can match the result.
func (c Config) SignPeerRequest(request string) string {
	key, err := c.readTokenKey()
	if err != nil {
		return rand.Text()
	}
	return authn.SignPeerRequest(key, request)
}

// reloadTokenKey keeps the previous key if the mounted one is unusable.
func (s *Server) reloadTokenKey() {
	if key, err := s.config.readTokenKey(); err == nil {
		s.filter.Auth.SetTokenKey(key)
	}
}

// tokenTTL returns the setting auth-token-ttl, or zero if it is not set. etcd's configuration would have its default of five minutes.
func (c Config) tokenTTL() (ttl time.Duration) {
	for _, option := range c.Options {
		if value, ok := strings.CutPrefix(option, "auth-token-ttl="); ok {
			seconds, _ := strconv.Atoi(value) // EmbedConfig has validated it.
			ttl = time.Duration(seconds) * time.Second
		}
	}
	return ttl
}
