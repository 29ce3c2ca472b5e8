package server

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hkdf"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/embed"
	"google.golang.org/grpc/metadata"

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

// screenToken rejects the simple tokens, of the form RANDOM.INDEX, that etcd mishandles:
//
//   - One without its random part. During a rollout between the two kinds of token, a login at a member with JWT makes
//     the other members accept ".INDEX".
//   - One with a raft index that the cluster has not reached, because it is forged or older than a restore. etcd would wait
//     for that index, so the client would never log in again. It would also keep the index in a map that each write scans.
func (s *Server) screenToken(ctx context.Context) error {
	random, suffix, hasDot := strings.Cut(tokenOf(ctx), ".")
	if !hasDot {
		return nil
	}
	if random == "" {
		return rpctypes.ErrGRPCInvalidAuthToken
	}
	if index, err := strconv.ParseUint(suffix, 10, 64); err == nil && index > s.Server.AppliedIndex() && s.Server.AuthStore().IsAuthEnabled() {
		if s.Server.LinearizableReadNotify(ctx) != nil { // This member may only be behind.
			return rpctypes.ErrGRPCTimeout
		}
		if index > s.Server.AppliedIndex() {
			return rpctypes.ErrGRPCInvalidAuthToken
		}
	}
	return nil
}

// tokenOf returns the token that etcd uses for a request, or "".
func tokenOf(ctx context.Context) string {
	for _, field := range []string{rpctypes.TokenFieldNameGRPC, rpctypes.TokenFieldNameSwagger} {
		if tokens := metadata.ValueFromIncomingContext(ctx, field); len(tokens) > 0 {
			return strings.TrimPrefix(tokens[0], "Bearer ")
		}
	}
	return ""
}
