package hostile

import (
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Agent lies to every call of the control protocol.
type Agent struct {
	Lie Lie
	// Elsewhere is the URL to which Elsewhere leads.
	Elsewhere string
	// Member is the one as which it reports.
	Member etcd.MemberName
}

// ServeHTTP implements http.Handler.
func (a Agent) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch a.Lie {
	case Silent:
		<-r.Context().Done()
	case Bomb:
		w.Header().Set("Content-Encoding", "gzip")
		_, _ = w.Write(bomb())
	case Endless:
		_, _ = w.Write([]byte(`{"message":"`))
		flood(w, r, []byte(strings.Repeat("a", 1<<20)), 0)
	case Trickle:
		flood(w, r, []byte(" "), time.Second)
	case Many:
		_, _ = w.Write([]byte(`{"listed":[` + strings.Repeat("{},", 1<<20) + `{}]}`))
	case Few:
		_, _ = w.Write([]byte(`{"listed":[` + strings.Repeat("{},", 20<<10) + `{}]}`))
	case Elsewhere:
		http.Redirect(w, r, a.Elsewhere, http.StatusTemporaryRedirect)
	case Header:
		w.Header().Set("X", strings.Repeat("a", 8<<20))
	case Shout:
		w.WriteHeader(http.StatusConflict)
		_, _ = w.Write([]byte(`{"message":` + quoted() + `}`))
	default:
		_ = json.NewEncoder(w).Encode(memberapi.Report{Member: a.Member, State: memberapi.StateRunning})
	}
}

// quoted is what is shouted as JSON, the invalid UTF-8 as it is.
func quoted() string {
	return `"` + strings.NewReplacer("\x1b", `\u001b`, "\r", `\r`, "\n", `\n`).Replace(shouted) + `"`
}
