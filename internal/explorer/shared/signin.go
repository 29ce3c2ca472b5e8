package shared

import (
	"html/template"
	"net/http"
	"strings"
)

// cookieName has the __Host- prefix, so browsers accept the cookie only from this exact host, and only over TLS.
const cookieName = "__Host-quorate-explorer"

// maxTokenBytes is approximately the size limit of a cookie.
const maxTokenBytes = 4000

var signInTemplate = template.Must(template.New("").Parse(`<!doctype html>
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

// SignIn serves the sign-in form, and stores a valid token in a cookie that scripts cannot read. Users never see the
// form behind a proxy that adds the token to each request.
func (a *Authenticator) SignIn(w http.ResponseWriter, r *http.Request) {
	problem, status := "", http.StatusUnauthorized
	if r.Method == http.MethodPost {
		r.Body = http.MaxBytesReader(w, r.Body, 2*maxTokenBytes)
		token := strings.TrimSpace(r.PostFormValue("token"))
		_, err := a.reviewToken(r.Context(), token)
		if err == nil && len(token) > maxTokenBytes {
			problem = "This token is too long for a browser cookie. Use a service account token."
		} else if err == nil {
			// SameSite is Lax so that shared links work. This is safe: GET requests never write, and other sites can
			// neither read a response nor frame the page.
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
	_ = signInTemplate.Execute(w, problem)
}
