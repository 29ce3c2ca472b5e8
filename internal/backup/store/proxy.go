package store

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/http/httpproxy"
)

// proxyConfig returns the proxy settings. Each key of the Secret overrides the corresponding environment variable.
func (c secretFiles) proxyConfig() *httpproxy.Config {
	env := httpproxy.FromEnvironment()
	return &httpproxy.Config{
		HTTPSProxy: cmp.Or(c.get(fileHTTPSProxy), env.HTTPSProxy),
		HTTPProxy:  cmp.Or(c.get(fileHTTPProxy), env.HTTPProxy),
		NoProxy:    cmp.Or(c.get(fileNoProxy), env.NoProxy),
	}
}

// newProxyFunc returns the function for http.Transport.Proxy. It rejects an invalid URL, which httpproxy would ignore.
func newProxyFunc(config *httpproxy.Config) (func(*http.Request) (*url.URL, error), error) {
	for _, setting := range []struct{ key, variable, value string }{
		{fileHTTPSProxy, "HTTPS_PROXY", config.HTTPSProxy}, {fileHTTPProxy, "HTTP_PROXY", config.HTTPProxy},
	} {
		if setting.value != "" && parseProxyURL(setting.value) == nil {
			// The error does not quote the URL, which may contain a password.
			return nil, newLocationError(fmt.Sprintf("the key %s in the store's Secret, or the variable %s, is not the URL of a proxy, "+
				"such as http://HOST:PORT, or http://USER:PASSWORD@HOST:PORT with a percent-encoded password", setting.key, setting.variable))
		}
	}
	selectProxy := config.ProxyFunc()
	return func(r *http.Request) (*url.URL, error) {
		if isMetadataHost(r.URL.Hostname()) {
			return nil, nil
		}
		return selectProxy(r.URL)
	}, nil
}

// parseProxyURL returns nil if text is not the URL of a proxy. The default scheme is http.
func parseProxyURL(text string) *url.URL {
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || !slices.Contains([]string{"http", "https", "socks5", "socks5h"}, u.Scheme) {
		return nil
	}
	return u
}

// The IPv6 addresses of the metadata services. Their IPv4 addresses are link-local.
var (
	awsMetadataPrefix     = netip.MustParsePrefix("fd00:ec2::/64")
	googleMetadataAddress = netip.MustParseAddr("fd20:ce::254")
)

// isMetadataHost reports whether host serves the cloud identity of a node or pod. Through a proxy, the Job would get
// the identity of the proxy's machine.
func isMetadataHost(host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return address.IsLinkLocalUnicast() || awsMetadataPrefix.Contains(address) || address == googleMetadataAddress
	}
	return strings.EqualFold(strings.TrimSuffix(host, "."), "metadata.google.internal")
}

// tunnelError is the HTTP status with which a proxy declined to open a tunnel.
type tunnelError int

// Error implements error.
func (e tunnelError) Error() string { return fmt.Sprintf("the proxy answers HTTP %d", int(e)) }

func (e tunnelError) isDenial() bool {
	return e == http.StatusForbidden || e == http.StatusProxyAuthRequired
}

// checkTunnelResponse preserves the status of a failed CONNECT request, which net/http reports only as text.
func checkTunnelResponse(_ context.Context, _ *url.URL, _ *http.Request, response *http.Response) error {
	if response.StatusCode != http.StatusOK {
		return tunnelError(response.StatusCode)
	}
	return nil
}
