//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"

	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/freeport"
)

// applicationKinds lists the programs of an applicationSet. client names the program's row in clientsPage.
var applicationKinds = []struct {
	name, client string
	start        func(*application)
}{
	{"traefik", "Traefik", (*application).startTraefik},
	{"seaweedfs", "SeaweedFS", (*application).startSeaweedFS},
	{"patroni", "Patroni", (*application).startPatroni},
	{"node", "Node.js", (*application).startNode},
	{"json", "APISIX", (*application).startJSONClient},
}

var (
	// exampleTLSPart matches the lines of an example from its comment "For TLS" to the next empty line.
	exampleTLSPart = regexp.MustCompile(`(?m)^.* For TLS.*\n(.+\n?)*`)
	// exampleLogin matches the lines of an example with the username or the password.
	exampleLogin = regexp.MustCompile(`(?m)^.*ETCD_(USERNAME|PASSWORD).*\n`)
)

// example returns the named code block of clientsPage, without the parts that the page tells this application to omit.
func (a *application) example(name string) string {
	a.t.Helper()
	text := clientExample(a.t, name, a.secretDir())
	if !a.hasTLS {
		text = exampleTLSPart.ReplaceAllString(text, "")
	}
	username, password := a.user.login()
	if password == "" {
		text = exampleLogin.ReplaceAllString(text, "")
	}
	return strings.NewReplacer("$(ETCD_USERNAME)", username, "$(ETCD_PASSWORD)", password, "demo-client", a.cluster.name+"-client").Replace(text)
}

// setLoginVariables passes the user's name and password, if it has one, in the environment variables with this prefix.
func (a *application) setLoginVariables(prefix string) {
	if username, password := a.user.login(); password != "" {
		a.env = append(a.env, prefix+"_USERNAME="+username, prefix+"_PASSWORD="+password)
	}
}

// readValue returns a function that finds the watched value in the response to a GET request.
func readValue(url string) func(context.Context) (string, error) {
	pattern := regexp.MustCompile(`probe-(\d+)`)
	return func(ctx context.Context) (string, error) {
		text, err := callApplication(ctx, http.MethodGet, url, "")
		if match := pattern.FindStringSubmatch(text); match != nil {
			return match[1], err
		}
		return "", errors.Join(err, errors.New("the response has no value"))
	}
}

// startTraefik probes a middleware in Traefik's API. Traefik never writes, and by default applies changes only every two seconds.
func (a *application) startTraefik() {
	a.t.Helper()
	var args []string
	must(a.t, yaml.Unmarshal([]byte(a.example("traefik")), &args))
	address := freeport.Address(a.t)
	// Without a default certificate, Traefik generates an RSA key for every change, which takes longer than the gaps to be measured.
	defaults := a.writeFile("defaults.yml",
		fmt.Sprintf("tls: {stores: {default: {defaultCertificate: {certFile: %[1]s/tls.crt, keyFile: %[1]s/tls.key}}}}", a.secretDir()))
	args = append([]string{
		testEnv.repoPath("bin", ".traefik", "bin", "traefik"), "--entrypoints.traefik.address=" + address, "--api.insecure", "--log.nocolor",
		"--providers.providersThrottleDuration=100ms", "--global.checkNewVersion=false", "--global.sendAnonymousUsage=false",
		"--providers.file.filename=" + defaults, "--providers.file.watch=false",
	}, args...)
	traefik, readSeen := a.start(a.name, args...), readValue("http://"+address+"/api/http/middlewares/"+a.name+"@etcd")
	a.probeWatch("traefik/http/middlewares/"+a.name+"/addPrefix/prefix", "/probe-%s", readSeen)
	// Traefik gives up for good if its first login times out, which happens on a busy machine.
	eventually(a.t, longTimeout, a.name+" has connected", func(ctx context.Context) error {
		if log, _ := os.ReadFile(a.logPath(a.name)); strings.Contains(string(log), "failed to Connect to KV store: context deadline exceeded") {
			a.t.Logf("restarting %s, which logged:\n%s", a.name, log)
			_ = traefik.Process.Kill()
			_ = traefik.Wait()
			traefik = a.start(a.name, args...)
		}
		return errorOf(readSeen(ctx))
	})
}

// startSeaweedFS probes uploads of files that are small enough to be stored in etcd. SeaweedFS does not watch.
func (a *application) startSeaweedFS() {
	a.t.Helper()
	a.writeFile("filer.toml", a.example("filer.toml"))
	a.setLoginVariables("WEED_ETCD")
	port := freeport.Port(a.t)
	args := []string{
		testEnv.repoPath("dist", "weed"), "-logtostderr", "server", "-ip=" + a.address, "-dir=.", "-master.telemetry=false", "-master.volumeSizeLimitMB=16",
		"-filer", "-filer.port=" + port, "-filer.saveToFilerLimit=1024", "-filer.localSocket=filer.sock",
	}
	for _, flag := range []string{"filer.port.grpc", "master.port", "master.port.grpc", "volume.port", "volume.port.grpc"} {
		args = append(args, "-"+flag+"="+freeport.Port(a.t))
	}
	a.start(a.name, args...)
	url := "http://" + a.address + ":" + port + "/" + a.name + "/"
	a.probeWrites(func(ctx context.Context, value string) error {
		return errorOf(callApplication(ctx, http.MethodPut, url+value, value))
	})
}

// startPatroni probes changes of the dynamic configuration while PostgreSQL is the primary, and the tags of an invented second member.
func (a *application) startPatroni() {
	a.t.Helper()
	url := "http://" + a.startPostgres(a.name, a.name, a.example("patroni")).apiAddress
	a.set.leaderLocks[a.name], a.set.patroniURLs = leaderLock{}, append(a.set.patroniURLs, url)
	a.probeWrites(func(ctx context.Context, value string) error {
		if _, err := callApplication(ctx, http.MethodGet, url+"/primary", ""); err != nil {
			return err
		}
		return errorOf(callApplication(ctx, http.MethodPatch, url+"/config", `{"probe": `+value+`}`))
	})
	member := `{"conn_url": "postgres://127.0.0.1:1/postgres", "state": "stopped", "tags": {"nofailover": true, "value": "probe-%s"}}`
	a.probeWatch(a.prefix+"members/probe", member, readValue(url+"/cluster"))
}

// nodeServer continues the example for Node.js. GET returns the watched value, and PUT writes its body.
const nodeServer = `
const [key, port] = process.argv.slice(2);
let seen = '';
const watch = () => client.watch().key(key).watcher()
  .on('put', kv => { seen = kv.value.toString(); })
  .on('disconnected', error => console.log('disconnected:', error.message))
  .on('error', error => { console.log('watch ended:', error.message); setTimeout(watch, 200); });
watch();
require('http').createServer(async (request, response) => {
  try {
    if (request.method === 'PUT') await client.put(key + '/written').value(await require('stream/consumers').text(request));
    response.end(seen);
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(port, '127.0.0.1');
`

func (a *application) startNode() {
	a.t.Helper()
	a.setLoginVariables("ETCD")
	a.env = append(a.env, "NODE_PATH="+testEnv.repoPath("dist", "etcd3", "node_modules"))
	key, port := a.prefix+a.name, freeport.Port(a.t)
	a.start(a.name, "node", a.writeFile("app.js", a.example("app.js")+nodeServer), key, port)
	url := "http://127.0.0.1:" + port
	a.probeWrites(func(ctx context.Context, value string) error {
		return errorOf(callApplication(ctx, http.MethodPut, url, value))
	})
	a.probeWatch(key, "probe-%s", readValue(url))
}

// startJSONClient runs a client in this process that never logs in again. APISIX does so only after several minutes.
func (a *application) startJSONClient() {
	a.t.Helper()
	var config *tls.Config
	if a.hasTLS {
		var err error
		config, err = tlsConfigFromSecret(a.user.secret)
		must(a.t, err)
	}
	w := &jsonWatcher{apisixClient: a.user.dialJSON(a.serviceAddress(), config), key: a.prefix + "/" + a.name}
	w.authenticate()
	w.seen.Store("")
	a.probeWrites(func(ctx context.Context, value string) error {
		return errorOf(w.postContext(ctx, "/kv/put", jsonObject{"key": b64(w.key + "/written"), "value": b64(value)}))
	})
	a.repeat(1, w.followKey)
	a.probeWatch(w.key, "%s", func(context.Context) (string, error) { return w.seen.Load().(string), nil })
}

// watchErrorLine reports an error inside a JSON watch's stream. lua-resty-etcd crashes on it.
const watchErrorLine = "the watch's stream has an error"

// jsonWatcher follows one key through the JSON API.
type jsonWatcher struct {
	*apisixClient
	key  string
	seen atomic.Value
	// nextRevision is where the next watch resumes. 0 means the current revision.
	nextRevision int64
}

// followKey reads one watch until it ends.
func (w *jsonWatcher) followKey(ctx context.Context) error {
	stream, err := w.send(ctx, http.MethodPost, "/v3/watch", jsonObject{"create_request": jsonObject{"key": b64(w.key), "start_revision": w.nextRevision}})
	if err != nil {
		return err
	}
	defer func() { _ = stream.Close() }()
	lines := bufio.NewScanner(stream)
	for lines.Scan() {
		var got gatewayResponse
		if err := json.Unmarshal(lines.Bytes(), &got); err != nil {
			return err
		}
		if err := responseError(got); err != nil {
			return fmt.Errorf("%s: %w", watchErrorLine, err)
		}
		if got.Result.Canceled { // after a restore, the revision is compacted
			w.nextRevision = 0
			return fmt.Errorf("the watch was canceled: %s", got.Result.CancelReason)
		}
		for _, event := range got.Result.Events {
			value, valueErr := base64.StdEncoding.DecodeString(event.Kv.Value)
			revision, revisionErr := strconv.ParseInt(event.Kv.ModRevision, 10, 64)
			if err := errors.Join(valueErr, revisionErr); err != nil {
				return err
			}
			w.seen.Store(string(value))
			w.nextRevision = revision + 1
		}
	}
	return lines.Err()
}
