package member

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

func withCheapPasswords(c *server.Config) {
	c.Plaintext, c.Options = memberapi.PlaintextWithPassword, append(c.Options, "bcrypt-cost=4")
}

// logInOnce returns the token of a user with the password "secret".
func (p *pod) logInOnce(user string) string {
	c := p.httpClients()["HTTP/1.1"]
	c.logIn(user)
	return c.token
}

// tryToken makes a linearizable read, so the member has applied all earlier changes of users when it answers.
func (p *pod) tryToken(token string) error {
	_, err := pb.NewKVClient(p.dialWithoutCert()).Range(metadata.AppendToOutgoingContext(p.t.Context(), "token", token), &pb.RangeRequest{Key: []byte("k")})
	return err
}

func requireTokenValid(token string, pods ...*pod) {
	for _, p := range pods {
		p.t.Helper()
		must(p.t, p.tryToken(token))
	}
}

func requireTokenInvalid(token string, pods ...*pod) {
	for _, p := range pods {
		p.t.Helper()
		if err := p.tryToken(token); !strings.Contains(fmt.Sprint(err), "invalid auth token") {
			p.t.Errorf("%s answers an invalid token with %v", p.config.Name, err)
		}
	}
}

// TestTokenSurvives verifies that a token is valid on every member for as long as its user has the same password.
func TestTokenSurvives(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3, withCheapPasswords, withSettings("log-level=debug"))
	p, ctx := pods[0], t.Context()
	p.enablePasswords()
	root := etcdClient(t, pods...)
	addAdmin := func(name string) {
		p.succeed(root.UserAdd(ctx, name, "secret"))
		p.succeed(root.UserGrantRole(ctx, name, "root"))
	}
	addAdmin("once")
	token := p.logInOnce("once")
	requireTokenValid(token, pods...)

	for _, restarted := range pods {
		restarted.restart()
		requireTokenValid(token, restarted)
	}
	joined := newMember(t, pods, withCheapPasswords)
	joined.start()
	joinAsVoter(t, pods, joined)
	pods = append(pods, joined)
	requireTokenValid(token, joined)

	busy, stop := context.WithCancel(metadata.AppendToOutgoingContext(ctx, "token", token))
	var writers sync.WaitGroup
	for _, member := range pods {
		kv := pb.NewKVClient(member.dialWithoutCert())
		writers.Go(func() {
			for busy.Err() == nil {
				if _, err := kv.Put(busy, &pb.PutRequest{Key: []byte("k")}); err != nil && busy.Err() == nil {
					t.Errorf("a write fails while other users change: %v", err)
					return
				}
			}
		})
	}
	for i := range 10 {
		addAdmin(fmt.Sprint("neighbour-", i))
	}
	p.succeed(root.UserDelete(ctx, "app"))
	stop()
	writers.Wait()

	restored, snapshot := []*pod{newPod(t, p.cas, "demo-0", withCheapPasswords)}, takeSnapshot(t, p)
	restored[0].start()
	restoreInto(t, restored, restored, snapshot, snapshot.restoreOptions())
	requireTokenValid(token, restored...)

	p.succeed(root.UserChangePassword(ctx, "once", "secret"))
	requireTokenInvalid(token, pods...)
	later := p.logInOnce("once")
	requireTokenValid(later, pods...)
	requireTokenInvalid(later, restored...) // It has an auth revision that the restored cluster has not reached.
	p.succeed(root.UserDelete(ctx, "once"))
	requireTokenInvalid(later, pods...)
	addAdmin("once")
	requireTokenInvalid(later, pods...)

	for _, member := range pods {
		if _, signature, _ := strings.Cut(token, "."); strings.Contains(member.logs.String(), signature) {
			t.Errorf("%s has logged a token", member.config.Name)
		}
	}
}

// TestForgedTokens verifies that a changed token and the token of another cluster are invalid, and that a token has no password hash.
func TestForgedTokens(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withCheapPasswords)
	p.enablePasswords()
	token := p.logInOnce("root")
	encoded, signature, _ := strings.Cut(token, ".")
	payload, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || strings.Contains(string(payload), "$2a$") {
		t.Errorf("the token contains %q, %v", payload, err)
	}
	requireTokenValid(token, p)
	requireTokenValid("Bearer "+token, p)
	for i := range payload {
		payload[i] ^= 1
		requireTokenInvalid(base64.RawURLEncoding.EncodeToString(payload)+"."+signature, p)
		payload[i] ^= 1
	}
	for _, forged := range []string{encoded, encoded + ".", "." + signature, ".1", token + "A"} {
		requireTokenInvalid(forged, p)
	}

	foreign, snapshot := newCluster(t, 1, withCheapPasswords), takeSnapshot(t, p)
	restoreInto(t, foreign, foreign, snapshot, snapshot.restoreOptions())
	requireTokenInvalid(token, foreign...) // It has the same passwords, but another key.
}

// TestTokenKeyReplaced verifies that a new key ends all tokens and their streams, without a restart.
func TestTokenKeyReplaced(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withCheapPasswords, func(c *server.Config) { c.CheckInterval = 200 * time.Millisecond })
	p.enablePasswords()
	token := p.logInOnce("root")
	stream := startRawWatch(metadata.AppendToOutgoingContext(t.Context(), "token", token), t, p.dialWithoutCert(), "k")
	p.succeed(stream.Recv())
	must(t, os.WriteFile(p.config.TLSFile("token.key"), []byte(rand.Text()+rand.Text()), 0o600))
	if _, err := stream.Recv(); !strings.Contains(fmt.Sprint(err), "have changed") {
		t.Errorf("the stream has %v", err)
	}
	requireTokenInvalid(token, p)
	requireTokenValid(p.logInOnce("root"), p)
}

// TestWatchAfterTokenExpiry verifies that auth-token-ttl ends a token, and that an open stream still gets new watches as its user.
func TestWatchAfterTokenExpiry(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withCheapPasswords, withSettings("auth-token-ttl=3"))
	p.enablePasswords()
	root, ctx := p.etcd(), t.Context()
	p.succeed(root.RoleAdd(ctx, "app"))
	p.succeed(root.RoleGrantPermission(ctx, "app", "/app/", "/app0", clientv3.PermissionType(clientv3.PermRead)))
	p.succeed(root.UserGrantRole(ctx, "app", "app"))
	c := newEtcdClient(t, clientv3.Config{Username: "app", Password: "secret"}, p)
	watch := func(key string) error {
		response := <-c.Watch(ctx, key, clientv3.WithCreatedNotify())
		return response.Err()
	}
	must(t, watch("/app/first"))
	younger := p.logInOnce("root")
	waitFor(t, "the expiry of the token", func() bool { return strings.Contains(fmt.Sprint(p.tryToken(younger)), "invalid auth token") })
	must(t, watch("/app/second"))
	if err := watch("/other"); !strings.Contains(fmt.Sprint(err), "permission denied") {
		t.Errorf("a watch of another prefix has %v", err)
	}
	p.succeed(c.Get(ctx, "/app/first"))
}

// TestLongAuthNames verifies that a name which etcd's database cannot store does not reach the log.
func TestLongAuthNames(t *testing.T) {
	t.Parallel()
	c := newSingleMember(t).httpClients()["HTTP/1.1"]
	for _, path := range []string{"/v3/auth/user/add", "/v3/auth/role/add"} {
		c.requireRefusal(path, `{"name":"`+strings.Repeat("n", 32<<10+1)+`"}`, "too large")
		c.requireOK(path, `{"name":"`+strings.Repeat("n", 32<<10)+`"}`, "revision")
	}
}
