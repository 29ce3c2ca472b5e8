package shared

import (
	"html/template"
	"net/http"
	"strings"
)

// cookieName has a prefix with which browsers take the cookie from this very host alone, and over TLS.
const cookieName = "__Host-quorate-explorer"

// maxToken is about as long as a cookie may be.
const maxToken = 4000

var signIn = template.Must(template.New("").Parse(`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Quorate explorer</title><meta name="viewport" content="width=device-width, initial-scale=1"></head>
<body><main><h1>Quorate explorer</h1>
{{with .}}<p role="alert">{{.}}</p>{{end}}
<form method="post" action="/">
<p><label for="token">Kubernetes bearer token</label></p>
<p><input id="token" name="token" type="password" autocomplete="off" required autofocus></p>
<p><button>Sign in</button></p>
</form>
<p>For a service account: <code>kubectl create token NAME</code></p>
</main></body></html>
`))

// SignIn takes the token of a browser, which keeps it where no script can read it. Behind a proxy that adds the
// token to each request, nobody sees this.
func (d *Door) SignIn(w http.ResponseWriter, r *http.Request) {
	problem, status := "", http.StatusUnauthorized
	if r.Method == http.MethodPost {
		r.Body = http.MaxBytesReader(w, r.Body, 2*maxToken)
		token := strings.TrimSpace(r.PostFormValue("token"))
		_, err := d.who(r.Context(), token)
		if err == nil && len(token) > maxToken {
			problem = "This token is too long for a browser cookie. Use a service account token."
		} else if err == nil {
			// Lax, as people send each other links: no GET writes, and no other site can read an answer or frame the page.
			http.SetCookie(w, &http.Cookie{Name: cookieName, Value: token, Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode})
			http.Redirect(w, r, "/", http.StatusSeeOther)
			return
		} else {
			problem = err.Error()
		}
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
	w.WriteHeader(status)
	_ = signIn.Execute(w, problem)
}
