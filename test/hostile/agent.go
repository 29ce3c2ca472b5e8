package hostile

import (
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Agent is a malicious agent. It responds to every request of the control protocol with its attack.
type Agent struct {
	Attack Attack
	// RedirectURL is the target of the Redirect attack.
	RedirectURL string
	// Member is the name in the report that the agent returns if Attack is empty.
	Member etcd.MemberName
}

// ServeHTTP implements http.Handler.
func (a Agent) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch a.Attack {
	case NoResponse:
		<-r.Context().Done()
	case GzipBomb:
		w.Header().Set("Content-Encoding", "gzip")
		_, _ = w.Write(buildGzipBomb())
	case EndlessBody:
		_, _ = w.Write([]byte(`{"message":"`))
		writeForever(w, r, []byte(strings.Repeat("a", 1<<20)), 0)
	case SlowBody:
		writeForever(w, r, []byte(" "), time.Second)
	case HugeList:
		_, _ = w.Write([]byte(`{"localMembers":[` + strings.Repeat("{},", 1<<20) + `{}]}`))
	case DenseList:
		_, _ = w.Write([]byte(`{"localMembers":[` + strings.Repeat("{},", 20<<10) + `{}]}`))
	case Redirect:
		http.Redirect(w, r, a.RedirectURL, http.StatusTemporaryRedirect)
	case HugeHeader:
		w.Header().Set("X", strings.Repeat("a", 8<<20))
	case UnsafeError:
		w.WriteHeader(http.StatusConflict)
		_, _ = w.Write([]byte(`{"message":` + quoteUnsafeMessage() + `}`))
	default:
		_ = json.NewEncoder(w).Encode(memberapi.Report{Member: a.Member, State: memberapi.StateRunning})
	}
}

// quoteUnsafeMessage returns unsafeMessage as a JSON string. Unlike json.Marshal, it preserves the invalid UTF-8.
func quoteUnsafeMessage() string {
	return `"` + strings.NewReplacer("\x1b", `\u001b`, "\r", `\r`, "\n", `\n`).Replace(unsafeMessage) + `"`
}
