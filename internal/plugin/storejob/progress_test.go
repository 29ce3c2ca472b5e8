package storejob

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// timedLines fails a test if more than five seconds pass without a line.
type timedLines struct {
	t    *testing.T
	last time.Time
	text strings.Builder
}

func (l *timedLines) Write(p []byte) (int, error) {
	l.wantRecent()
	l.last = time.Now()
	return l.text.Write(p)
}

func (l *timedLines) wantRecent() {
	if silence := time.Since(l.last); silence > 5*time.Second {
		l.t.Errorf("silent for %s after:\n%s", silence, &l.text)
	}
}

func newSessionWithOutput(out io.Writer) *session.Session {
	return session.New(genericiooptions.IOStreams{Out: out, ErrOut: out})
}

// TestStartOfJobIsNeverSilent has a slow API server, and an operator that never reports its image.
func TestStartOfJobIsNeverSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out, store := &timedLines{t: t, last: time.Now()}, plugintest.NewStore("main")
		store.Status.Record.Jobs.Image = ""
		sess := newSessionWithOutput(out)
		sess.Namespace, sess.Client = "prod", interceptor.NewClient(plugintest.NewSession(t, nil, store).Client.(client.WithWatch), interceptor.Funcs{
			Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error {
				time.Sleep(8 * time.Second)
				return errors.New("the admission webhook has timed out")
			},
		})

		_, err := (&Jobs{Session: sess}).List(t.Context(), Settings{Store: store}, nil, backupformat.Selection{}, time.Minute)
		if out.wantRecent(); err == nil || !strings.Contains(err.Error(), "webhook") {
			t.Errorf("got %v after:\n%s", err, &out.text)
		}
	})
}

func TestQueryIsNeverSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &timedLines{t: t, last: time.Now()}
		printer := progressPrinter{sess: newSessionWithOutput(out)}
		for done := range int64(20) {
			time.Sleep(query.ProgressInterval)
			progress := backupformat.Progress{Step: backupformat.StepSegments, Done: done, Total: 20}
			if done >= 7 {
				progress.Trouble = "the store is throttling"
			}
			printer.print(progress)
		}

		out.wantRecent()
		if text := out.text.String(); !strings.Contains(text, "7 of 20 segments (35%). The Job is delayed") || strings.Count(text, "\n") > 8 {
			t.Errorf("printed:\n%s", text)
		}
	})
}

func TestDownloadIsNeverSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &timedLines{t: t, last: time.Now()}
		set, end := showDownload(newSessionWithOutput(out))
		set(40)
		time.Sleep(8 * time.Second)
		end()

		if want := "Downloaded 40%.\nDownloaded 40%. The store or the connection to the Job is slow.\n"; out.text.String() != want {
			t.Errorf("printed:\n%s", &out.text)
		}
	})
}
