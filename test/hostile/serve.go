package hostile

import (
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
)

// Serve serves HTTP/1 and HTTP/2 until the listener is closed. A nil config selects plaintext.
func Serve(l net.Listener, config *tls.Config, handler http.Handler) {
	s := &http.Server{Handler: handler, TLSConfig: config, ErrorLog: log.New(io.Discard, "", 0), Protocols: &http.Protocols{}}
	s.Protocols.SetHTTP1(true)
	if config == nil {
		s.Protocols.SetUnencryptedHTTP2(true)
		_ = s.Serve(l)
		return
	}
	s.Protocols.SetHTTP2(true)
	_ = s.ServeTLS(l, "", "")
}
