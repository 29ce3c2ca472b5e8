package server

import (
	"bytes"
	"cmp"
	"crypto/hkdf"
	"crypto/sha256"
	"fmt"
	"io"
	"os"

	"go.etcd.io/etcd/server/v3/embed"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
)

// defaultTokenSeconds is the lifetime that etcd gives a simple token if auth-token-ttl is zero.
const defaultTokenSeconds = 300

func (c Config) readTokenKey() ([]byte, error) {
	key, err := os.ReadFile(c.TLSFile(pki.KeyTokenKey))
	if err == nil && !pki.IsTokenKey(key) {
		err = fmt.Errorf("%s is too short", pki.KeyTokenKey)
	}
	return key, err
}

func (s *Server) hasTokenKeyChanged() bool {
	if !s.config.JWT {
		return false
	}
	mounted, err := s.config.readTokenKey()
	return err == nil && !bytes.Equal(mounted, s.tokenKey)
}

// setJWT makes etcd sign its tokens. The caller closes the result after etcd has started.
//
// The signing key depends on the cluster ID, which every restore changes. A restore lowers the auth revision, and etcd
// accepts a token with a higher one even after its user's password has changed.
func setJWT(e *embed.Config, mountedKey []byte, cluster etcd.ClusterID) (io.Closer, error) {
	key, err := hkdf.Key(sha256.New, mountedKey, nil, fmt.Sprintf("jwt %d", uint64(cluster)), sha256.Size)
	if err != nil {
		return nil, err
	}
	reader, writer, err := os.Pipe() // etcd needs a file name, and the key must not reach the volume.
	if err != nil {
		return nil, err
	}
	defer func() { _ = writer.Close() }()
	if _, err := writer.Write(key); err != nil {
		_ = reader.Close()
		return nil, err
	}
	e.AuthToken = fmt.Sprintf("jwt,sign-method=HS256,priv-key=/dev/fd/%d,ttl=%ds", reader.Fd(), cmp.Or(e.AuthTokenTTL, defaultTokenSeconds))
	return reader, nil
}
