package store

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/usertext"
)

// The keys of a Secret with credentials.
const (
	fileAccessKey    = "access-key-id"
	fileSecretKey    = "secret-access-key"
	fileSessionToken = "session-token"
	fileGCS          = "service-account.json"
	fileAccountName  = "account-name"
	fileAccountKey   = "account-key"
	fileSAS          = "sas-token"
	fileCA           = "ca.crt"
	// fileEndpoint pins the endpoint that the credentials are for, so that a user who references the Secret cannot
	// have them sent to another server.
	fileEndpoint = "endpoint"

	fileRegion     = backupformat.KeyRegion
	fileEncryption = "server-side-encryption"
	fileKMSKeyID   = "kms-key-id"
	fileHTTPSProxy = "https-proxy"
	fileHTTPProxy  = "http-proxy"
	fileNoProxy    = "no-proxy"
)

// maxCredentialBytes is the maximum size of a credentials file.
const maxCredentialBytes = 1 << 20

// secretFiles holds the contents of a mounted Secret, by key.
type secretFiles map[string][]byte

func readCredentials(dir string) (secretFiles, error) {
	c := secretFiles{}
	if dir == "" {
		return c, nil
	}
	for _, name := range slices.AppendSeq([]string{
		fileAccessKey, fileSecretKey, fileSessionToken, fileGCS, fileAccountName, fileAccountKey, fileSAS, fileCA, fileEndpoint,
		fileEncryption, fileKMSKeyID, fileHTTPSProxy, fileHTTPProxy, fileNoProxy, fileRegion,
	}, maps.Keys(backupformat.KeyAliases)) {
		text, err := usertext.ReadFile(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return c, newSecretError("has the unreadable key %s (%v)", name, errors.Unwrap(err))
		}
		// Provisioners write an empty session token for permanent credentials.
		value := bytes.TrimSpace(text)
		if len(value) == 0 && backupformat.KeyAliases[name] != fileSessionToken || len(value) > maxCredentialBytes {
			return c, newSecretError("has an empty or oversized key %s", name)
		}
		if err := checkValue(cmp.Or(backupformat.KeyAliases[name], name), value); err != nil {
			return c, newSecretError("has an invalid key %s: %v", name, err)
		}
		c[name] = value
	}
	c, err := backupformat.ResolveAliases(c)
	if err != nil {
		return nil, newSecretError("is ambiguous, because %v", err)
	}
	return c, nil
}

// checkValue returns an error for a value that no request could carry.
func checkValue(key string, text []byte) error {
	if key == fileCA { // loadRootCAs checks it, and names the line.
		return nil
	}
	if err := usertext.Check(text); err != nil {
		return err
	}

	mayHaveLines := key == fileGCS || key == fileAccountKey || key == fileNoProxy // JSON, base64 and a list
	if !mayHaveLines && bytes.ContainsAny(text, "\r\n") {
		return errors.New("it has more than one line")
	}
	return nil
}

// newSecretError reports a fault of the Secret that new credentials would not cure.
func newSecretError(format string, args ...any) error {
	return backupformat.Advise(&Error{Reason: BadCredentials, Message: "the store's Secret " + fmt.Sprintf(format, args...)}, advice.CorrectStoreSetting)
}

func (c secretFiles) get(name string) string { return string(c[name]) }

// getPair returns the values of two keys. It returns an error if only one of them is set.
func (c secretFiles) getPair(first, second string) (a, b string, err error) {
	a, b = c.get(first), c.get(second)
	if (a == "") != (b == "") {
		present, missing := first, second
		if a == "" {
			present, missing = second, first
		}
		return "", "", &Error{Reason: BadCredentials, Message: fmt.Sprintf("the store's Secret has %s, but lacks %s", present, missing)}
	}
	return a, b, nil
}

// newRedactor returns a replacer that removes the secret values from a message. Account
// names and certificates are not secret.
func (c secretFiles) newRedactor() *strings.Replacer {
	var secrets []string
	add := func(text string) { secrets = append(secrets, text) }
	for _, name := range []string{fileAccessKey, fileSecretKey, fileSessionToken, fileAccountKey, fileSAS} {
		add(c.get(name))
	}
	if query, err := url.ParseQuery(strings.TrimPrefix(c.get(fileSAS), "?")); err == nil {
		add(query.Get("sig"))
	}
	var account map[string]any
	if json.Unmarshal(c[fileGCS], &account) == nil {
		for _, field := range []string{"private_key", "private_key_id"} {
			if text, ok := account[field].(string); ok {
				add(text)
				for line := range strings.Lines(text) {
					add(strings.TrimSpace(line))
				}
			}
		}
	}
	proxies := c.proxyConfig()
	for _, text := range []string{proxies.HTTPSProxy, proxies.HTTPProxy} {
		if u := parseProxyURL(text); u != nil {
			password, _ := u.User.Password()
			add(password)
			add(base64.StdEncoding.EncodeToString([]byte(u.User.Username() + ":" + password)))
		}
	}
	return newRedactor(secrets)
}

// newRedactor returns a replacer that removes secrets from a text, in plain and URL-escaped form.
func newRedactor(secrets []string) *strings.Replacer {
	const redacted = "[redacted]"
	var pairs []string
	for _, text := range secrets {
		// A shorter value would match unrelated text by chance.
		if len(text) >= 6 {
			pairs = append(pairs, text, redacted, url.QueryEscape(text), redacted, url.PathEscape(text), redacted, quoteReplacer.Replace(text), redacted)
		}
	}
	return strings.NewReplacer(pairs...)
}
