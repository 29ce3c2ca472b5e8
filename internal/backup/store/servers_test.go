//go:build stores

package store

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/sas"

	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/storeserver"
)

// testMisconfiguration verifies the errors for a wrong CA, host name, bucket or URL scheme.
// Some servers create a missing bucket on the first write.
func testMisconfiguration(t *testing.T, fixture storeFixture, createsBuckets bool) {
	t.Run("untrusted certificate", func(t *testing.T) {
		o := fixture.options
		files := map[string]string{}
		creds, err := readCredentials(o.Credentials)
		must(t, err)
		for name := range creds {
			files[name] = creds.get(name)
		}
		files[fileCA] = string(newCertificate(t).CA)
		o.Credentials = newSecretDir(t, files)
		assertAllOperationsFail(t, o, UntrustedCertificate)
	})
	t.Run("certificate of another host", func(t *testing.T) {
		o := fixture.options
		o.Endpoint = strings.Replace(o.Endpoint, "127.0.0.1", "localhost", 1)
		assertAllOperationsFail(t, o, UntrustedCertificate)
	})
	t.Run("wrong bucket", func(t *testing.T) {
		o := fixture.options
		o.URL = strings.Replace(o.URL, "bucket", "not-there", 1)
		if createsBuckets { // a backup starts with Check, so it does not create a mistyped bucket
			fixture.assertError(t, storeFixture{options: o}.openStore(t).Check(t.Context()), WrongBucket)
			return
		}
		assertAllOperationsFail(t, o, WrongBucket)
	})
	t.Run("TLS for plain text", func(t *testing.T) {
		s := fixture.openStore(t, func(o *Options) { o.Endpoint = strings.Replace(o.Endpoint, "https", "http", 1) })
		if err := s.Check(t.Context()); err == nil {
			t.Error("no error")
		}
	})
}

// testProxy uses a store under a name that only the proxy resolves.
func testProxy(t *testing.T, fixture storeFixture) {
	proxy, _ := startProxy(t)
	fixture.options.Endpoint = strings.Replace(fixture.options.Endpoint, "127.0.0.1", proxiedHost, 1)
	scheme, _, _ := strings.Cut(fixture.options.Endpoint, ":")
	t.Run("proxy of the environment", func(t *testing.T) {
		t.Setenv(strings.ToUpper(scheme)+"_PROXY", proxy)
		testObjects(t, fixture)
		t.Setenv("NO_PROXY", proxiedHost)
		fixture.assertError(t, fixture.openStore(t).Check(t.Context()), Unreachable, Interrupted)
	})
	t.Run("proxy of the Secret", func(t *testing.T) {
		fixture.options = addSecretKey(t, fixture.options, scheme+"-proxy", proxy)
		testLarge(t, fixture)
	})
}

// writePEMFiles writes a server's certificate and key to files, and returns their paths.
func writePEMFiles(t *testing.T, cert *storeserver.Certificate) (certificate, key string) {
	t.Helper()
	dir := newSecretDir(t, map[string]string{"tls.crt": string(cert.Cert), "tls.key": string(cert.Key)})
	return filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
}

func startVersityGW(t *testing.T, root, tmpfs string, cert *storeserver.Certificate, flags ...string) storeFixture {
	t.Helper()
	port := freeport.Port(t)
	args := append([]string{storeserver.FindBinary(t, "versitygw"), "--port", "127.0.0.1:" + port, "--quiet"}, flags...)
	scheme, ca := "http", ""
	if cert != nil {
		certificate, key := writePEMFiles(t, cert)
		scheme, ca = "https", string(cert.CA)
		args = append(args, "--cert", certificate, "--key", key)
	}
	startServer(t, port, tmpfs, []string{"ROOT_ACCESS_KEY_ID=" + canaryKey, "ROOT_SECRET_ACCESS_KEY=" + canarySecret}, append(args, "posix", root)...)
	return storeFixture{
		options:  Options{URL: "s3://bucket/deep/prefix", Endpoint: scheme + "://127.0.0.1:" + port, Credentials: newSecretDir(t, s3SecretFiles(ca))},
		canaries: canaries,
	}
}

func newS3Root(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	must(t, os.Mkdir(filepath.Join(root, "bucket"), 0o755))
	return root
}

// testS3Server runs the tests that every S3 server must pass.
func testS3Server(t *testing.T, fixture storeFixture, cert *storeserver.Certificate) {
	runConformanceSuite(t, fixture)
	testProxy(t, fixture)
	testArchive(t, fixture)
	t.Run("wrong key", func(t *testing.T) {
		o := fixture.options
		o.Credentials = newSecretDir(t, map[string]string{fileAccessKey: canaryKey, fileSecretKey: canarySecret + "x", fileCA: string(cert.CA)})
		assertAllOperationsFail(t, o, BadCredentials, AccessDenied)
		o.Credentials = newSecretDir(t, map[string]string{fileAccessKey: "AKNOBODY", fileSecretKey: canarySecret, fileCA: string(cert.CA)})
		assertAllOperationsFail(t, o, BadCredentials, AccessDenied)
		s := storeFixture{options: o, canaries: canaries}.openStore(t)
		fixture.assertError(t, s.Check(t.Context()), BadCredentials)
	})
}

func TestSeaweedFS(t *testing.T) {
	cert := newCertificate(t)
	server := storeserver.StartSeaweedFS(t, cert, storeserver.ClientConfig{Bucket: "bucket", AccessKeyID: canaryKey, SecretAccessKey: canarySecret})
	options := Options{URL: "s3://bucket/deep/prefix", Endpoint: server.Endpoint, Credentials: newSecretDir(t, s3SecretFiles(string(cert.CA)))}
	fixture := storeFixture{options: options, canaries: canaries}
	testS3Server(t, fixture, cert)
	testMisconfiguration(t, fixture, true)
}

func TestS3(t *testing.T) {
	root := newS3Root(t)
	cert := newCertificate(t)
	fixture := startVersityGW(t, root, "", cert)
	testS3Server(t, fixture, cert)
	testMisconfiguration(t, fixture, false)
	t.Run("plain text", func(t *testing.T) {
		httpFixture := startVersityGW(t, root, "", nil)
		for name, test := range map[string]func(*testing.T, storeFixture){
			"objects": testObjects, "large": testLarge, "overwrite": testOverwrite, "interrupted": testInterrupted,
		} {
			t.Run(name, func(t *testing.T) { test(t, httpFixture) })
		}
		testProxy(t, httpFixture)
		t.Run("TLS", func(t *testing.T) {
			o := httpFixture.options
			o.Endpoint = strings.Replace(o.Endpoint, "http", "https", 1)
			assertAllOperationsFail(t, o, BadLocation)
		})
	})
	t.Run("plain text to TLS", func(t *testing.T) {
		o := fixture.options
		o.Endpoint = strings.Replace(o.Endpoint, "https", "http", 1)
		assertAllOperationsFail(t, o, BadLocation)
	})
	t.Run("read only", func(t *testing.T) {
		readOnlyFixture := startVersityGW(t, root, "", newCertificate(t), "--readonly")
		s := readOnlyFixture.openStore(t)
		if err := s.Check(t.Context()); err != nil {
			t.Error(err)
		}
		for _, size := range []int{10, 3 * partSize} {
			readOnlyFixture.assertError(t, s.PutBytes(t.Context(), "a", true, make([]byte, size)), AccessDenied, ReadOnly)
		}
	})
	t.Run("full", func(t *testing.T) {
		dir := t.TempDir()
		smallFixture := startVersityGW(t, dir, dir+"=24m", newCertificate(t))
		testStoreFull(t, smallFixture, 40<<20, StoreFull, Interrupted)
	})
}

// testStoreFull verifies that an object that does not fit is rejected, and that a smaller one can be written afterwards.
func testStoreFull(t *testing.T, fixture storeFixture, size int, want ...Reason) {
	t.Helper()
	s := fixture.openStore(t)
	fixture.assertError(t, s.PutBytes(t.Context(), "large", true, randomBytes(1, size)), want...)
	_, err := s.Stat(t.Context(), "large")
	fixture.assertError(t, err, NotFound)
	if _, err := s.AbortUploads(t.Context(), "", time.Now().Add(time.Hour)); err != nil {
		t.Error(err)
	}
	if err := s.PutBytes(t.Context(), "small", true, randomBytes(2, 1<<20)); err != nil {
		t.Errorf("the aborted upload still uses space: %v", err)
	}
}

// startGoogle starts fake-gcs-server with a bucket. It tells clients to continue uploads at externalURL, unless that is empty.
func startGoogle(t *testing.T, cert *storeserver.Certificate, externalURL string) storeFixture {
	t.Helper()
	certificate, key := writePEMFiles(t, cert)
	port := freeport.Port(t)
	endpoint := "https://127.0.0.1:" + port
	startServer(t, port, "", nil, storeserver.FindBinary(t, "fake-gcs-server"), "-scheme", "https", "-host", "127.0.0.1", "-port", port,
		"-public-host", "127.0.0.1:"+port, "-external-url", cmp.Or(externalURL, endpoint),
		"-cert-location", certificate, "-private-key-location", key, "-filesystem-root", t.TempDir(), "-log-level", "warn")
	fixture := storeFixture{
		options: Options{
			URL: "gs://bucket/deep/prefix", Endpoint: endpoint,
			Credentials: newSecretDir(t, map[string]string{fileGCS: newServiceAccountKey(t, startTokenServer(t, cert, false)), fileCA: string(cert.CA)}),
		},
		canaries: canaries,
	}
	resp, err := newTrustingClient(t, cert).Post(endpoint+"/storage/v1/b?project=test", "application/json", strings.NewReader(`{"name":"bucket"}`))
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("make the bucket: %v", err)
	}
	_ = resp.Body.Close()
	return fixture
}

func TestGoogle(t *testing.T) {
	cert := newCertificate(t)
	fixture := startGoogle(t, cert, "")
	runConformanceSuite(t, fixture)
	testMisconfiguration(t, fixture, false)
	testProxy(t, fixture)
	testArchive(t, fixture)
	t.Run("wrong account", func(t *testing.T) {
		o := fixture.options
		o.Credentials = newSecretDir(t, map[string]string{fileGCS: newServiceAccountKey(t, startTokenServer(t, cert, true)), fileCA: string(cert.CA)})
		assertAllOperationsFail(t, o, BadCredentials)
	})
}

// startAzure starts Azurite with a container. Like a region, it refuses an API version that it does not know.
func startAzure(t *testing.T, cert *storeserver.Certificate) (storeFixture, *container.Client) {
	t.Helper()
	certificate, key := writePEMFiles(t, cert)
	port := freeport.Port(t)
	startServer(t, port, "", []string{"AZURITE_ACCOUNTS=" + azureAccount + ":" + canaryAzure},
		"node", storeserver.FindBinary(t, "azurite/node_modules/azurite/dist/src/blob/main.js"),
		"--blobHost", "127.0.0.1", "--blobPort", port, "--location", t.TempDir(), "--silent",
		"--disableTelemetry", "--disableProductStyleUrl", "--cert", certificate, "--key", key)
	fixture := storeFixture{
		options: Options{
			URL: "azblob://bucket/deep/prefix", Endpoint: "https://127.0.0.1:" + port + "/" + azureAccount,
			Credentials: newSecretDir(t, map[string]string{fileAccountName: azureAccount, fileAccountKey: canaryAzure, fileCA: string(cert.CA)}),
		},
		canaries: canaries,
	}
	return fixture, createAzureContainer(t, fixture, newTrustingClient(t, cert))
}

func TestAzure(t *testing.T) {
	cert := newCertificate(t)
	fixture, containerClient := startAzure(t, cert)
	runConformanceSuite(t, fixture)
	testMisconfiguration(t, fixture, false)
	testProxy(t, fixture)
	testArchive(t, fixture)
	t.Run("archive tier", func(t *testing.T) {
		s := fixture.openStore(t, func(o *Options) { o.Prefix = "cold" })
		mustPut(t, s, "old", []byte("old"))
		_, err := containerClient.NewBlobClient("deep/prefix/cold/old").SetTier(t.Context(), "Archive", nil)
		must(t, err)
		_, _, err = s.Get(t.Context(), "old")
		fixture.assertError(t, err, ColdStorage)
	})
	t.Run("wrong key", func(t *testing.T) {
		o := fixture.options
		o.Credentials = newSecretDir(t, map[string]string{fileAccountName: azureAccount, fileAccountKey: strings.ToUpper(canaryAzure), fileCA: string(cert.CA)})
		assertAllOperationsFail(t, o, BadCredentials, AccessDenied)
	})
	for name, permissions := range map[string]sas.ContainerPermissions{
		"read only": {Read: true, List: true},
		"all":       {Read: true, List: true, Create: true, Write: true, Delete: true},
	} {
		t.Run("signature that allows "+name, func(t *testing.T) {
			signedURL, err := containerClient.GetSASURL(permissions, time.Now().Add(time.Hour), nil)
			must(t, err)
			_, token, _ := strings.Cut(signedURL, "?")
			sasFixture := fixture
			sasFixture.options.Credentials = newSecretDir(t, map[string]string{fileSAS: token, fileCA: string(cert.CA)})
			_, signature, _ := strings.Cut(token, "sig=")
			sasFixture.canaries = append([]string{signature}, canaries...)
			if permissions.Write {
				testObjects(t, sasFixture)
				testLarge(t, sasFixture)
				return
			}
			s := sasFixture.openStore(t)
			if err := s.Check(t.Context()); err != nil {
				t.Error(err)
			}
			sasFixture.assertError(t, s.PutBytes(t.Context(), "a", true, []byte("x")), AccessDenied)
		})
	}
}

// newTrustingClient returns an HTTP client that trusts the CA of cert.
func newTrustingClient(t *testing.T, cert *storeserver.Certificate) *http.Client {
	t.Helper()
	client, err := newHTTPClient(Options{StallTimeout: time.Minute}, secretFiles{fileCA: cert.CA}, new(atomic.Int64))
	must(t, err)
	return client
}

func createAzureContainer(t *testing.T, fixture storeFixture, client *http.Client) *container.Client {
	t.Helper()
	sharedKey, err := azblob.NewSharedKeyCredential(azureAccount, canaryAzure)
	must(t, err)
	containerClient, err := container.NewClientWithSharedKeyCredential(fixture.options.Endpoint+"/bucket", sharedKey,
		&container.ClientOptions{ClientOptions: azcore.ClientOptions{Transport: client, PerCallPolicies: []policy.Policy{azureVersionPolicy{}}}})
	must(t, err)
	_, err = containerClient.Create(t.Context(), nil)
	must(t, err)
	return containerClient
}

// TestConnectionLost verifies the errors when the server becomes unreachable during an upload and during a download.
func TestConnectionLost(t *testing.T) {
	fixture := startVersityGW(t, newS3Root(t), "", nil)
	relay := startFailingProxy(t, strings.TrimPrefix(fixture.options.Endpoint, "http://"), 12<<20)
	proxiedFixture := fixture
	proxiedFixture.options.Endpoint = "http://" + relay
	prefix := func(o *Options) { o.Prefix = "gone" }
	s := proxiedFixture.openStore(t, prefix)
	fixture.assertError(t, s.PutBytes(t.Context(), "large", true, randomBytes(1, 40<<20)), Interrupted, Unreachable)
	direct := fixture.openStore(t, prefix)
	_, err := direct.Stat(t.Context(), "large")
	fixture.assertError(t, err, NotFound)
	mustPut(t, direct, "large", randomBytes(1, 40<<20))
	proxiedFixture.options.Endpoint = "http://" + startFailingProxy(t, strings.TrimPrefix(fixture.options.Endpoint, "http://"), 12<<20)
	s = proxiedFixture.openStore(t, prefix)
	r, _, err := s.Get(t.Context(), "large")
	must(t, err)
	defer func() { _ = r.Close() }()
	_, err = io.Copy(io.Discard, r)
	fixture.assertError(t, err, Interrupted, Unreachable)
}

// startFailingProxy starts a TCP proxy to address that shuts down after maxBytes, and returns the proxy's address.
func startFailingProxy(t *testing.T, address string, maxBytes int64) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	context.AfterFunc(ctx, func() { _ = l.Close() })
	var transferred atomic.Int64
	copyTo := func(to, from net.Conn) {
		buffer := make([]byte, 32<<10)
		for {
			n, err := from.Read(buffer)
			limitExceeded := transferred.Add(int64(n)) > maxBytes
			if limitExceeded {
				cancel()
			}
			if _, werr := to.Write(buffer[:n]); limitExceeded || errors.Join(err, werr) != nil {
				_ = from.Close()
				_ = to.Close()
				return
			}
		}
	}
	go func() {
		for {
			clientConn, err := l.Accept()
			if err != nil {
				return
			}
			serverConn, err := net.Dial("tcp", address)
			if err != nil {
				_ = clientConn.Close()
				continue
			}
			go copyTo(serverConn, clientConn)
			go copyTo(clientConn, serverConn)
		}
	}()
	return l.Addr().String()
}
