//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/tier"
)

// TestStoreServer verifies the S3 fixture of the backup tests. Pods reach it by name over TLS. It can reject requests,
// fill up, slow down and go down, and it keeps its data throughout.
func TestStoreServer(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds, tier.Kubelets, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStoreServer("store")
	directClient, podClient := st.client(), st.inClusterClient()
	content := bytes.Repeat([]byte("quorate "), 32<<10) // 256 KiB

	eventually(t, mediumTimeout, "a pod writes", func(ctx context.Context) error { return podClient.Write(ctx, "daily/a.db", content) })
	must(t, directClient.Write(callContext(t), "other", content))
	must(t, directClient.Delete(callContext(t), "other"))
	st.assertOnlyObject(directClient, "daily/a.db", content)

	must(t, st.dataDir().FlipBit(storeBucket, "daily/a.db", 100, 0))
	damagedContent := slices.Clone(content)
	damagedContent[100] ^= 1
	st.assertOnlyObject(directClient, "daily/a.db", damagedContent)
	must(t, directClient.Tamper(callContext(t), "daily/a.db", 100, 0))
	st.assertOnlyObject(podClient, "daily/a.db", content)

	wrongKeySecret := st.createModifiedSecret("wrong", func(d map[string][]byte) { d[secretAccessKey] = []byte("wrong") })
	assertS3Error(t, "a wrong key", "SignatureDoesNotMatch", st.clientWithSecret(wrongKeySecret).Write(callContext(t), "new", nil))
	untrustedCert, err := storeserver.NewCertificate("stranger")
	must(t, err)
	untrustedSecret := st.createModifiedSecret("untrusted", func(d map[string][]byte) { d[secretCA] = untrustedCert.CA })
	err = st.clientWithSecret(untrustedSecret).Write(callContext(t), "new", nil)
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); !ok {
		t.Errorf("with an untrusted CA: %v", err)
	}

	release := st.fillVolume(1 << 20)
	assertS3Error(t, "a full store", "InsufficientStorage", directClient.Write(callContext(t), "large", make([]byte, 8<<20)))
	release()
	must(t, directClient.Write(callContext(t), "large", make([]byte, 8<<20)))
	must(t, directClient.Delete(callContext(t), "large"))

	st.reconfigure(withStoreReadOnly(true))
	assertS3Error(t, "a read-only store", "AccessDenied", st.client().Write(callContext(t), "new", nil))
	st.assertOnlyObject(st.client(), "daily/a.db", content)

	st.reconfigure(withStoreDown(true))
	if err := podClient.Write(callContext(t), "new", nil); err == nil {
		t.Error("a store that is down accepts a write")
	}
	const rate = 128 << 10
	st.reconfigure(withStoreDown(false), withStoreReadOnly(false), withStoreRate(rate))
	var startTime time.Time
	eventually(t, mediumTimeout, "a pod writes slowly", func(ctx context.Context) error {
		startTime = time.Now()
		return podClient.Write(ctx, "slow", content)
	})
	// The rate limit applies after a burst of 16 KiB.
	if elapsed, minDuration := time.Since(startTime), time.Second*(256-16)/128; elapsed < minDuration {
		t.Errorf("256 KiB at 128 KiB per second took %s", elapsed)
	}
	st.reconfigure(withStoreRate(0))
	must(t, st.client().Delete(callContext(t), "slow"))
	st.assertOnlyObject(st.client(), "daily/a.db", content)
}

// assertOnlyObject checks that the store has exactly one object, with the given key and content.
func (st *store) assertOnlyObject(c *storeserver.Client, key string, content []byte) {
	st.t.Helper()
	objects, err := c.List(callContext(st.t), "")
	must(st.t, err)
	if len(objects) != 1 || objects[0].Key != key || objects[0].Size != int64(len(content)) {
		st.t.Errorf("%s has %+v", st.url(""), objects)
	}
	got, err := c.Read(callContext(st.t), key)
	must(st.t, err)
	if !bytes.Equal(got, content) {
		st.t.Errorf("%s is not as it should be: %d bytes", key, len(got))
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
