package embedded

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// timestampFormat is that of `kubectl logs --timestamps`.
const timestampFormat = "2006-01-02T15:04:05.000000000Z07:00"

func (w *podWorker) logFile(container string, previous bool) string {
	if previous {
		container += ".previous"
	}
	return filepath.Join(w.dir, container+".log")
}

// timestampWriter starts each line with the current time and a space.
type timestampWriter struct {
	out     io.Writer
	midLine bool
}

func (t *timestampWriter) Write(text []byte) (int, error) {
	var stamped []byte
	for line := range bytes.Lines(text) {
		if !t.midLine {
			stamped = append(time.Now().UTC().AppendFormat(stamped, timestampFormat), ' ')
		}
		stamped, t.midLine = append(stamped, line...), line[len(line)-1] != '\n'
	}
	_, err := t.out.Write(stamped)
	return len(text), err
}

// selectLines applies TailLines, SinceTime and Timestamps to the output of a timestampWriter.
func selectLines(log []byte, options *corev1.PodLogOptions) []byte {
	lines := slices.Collect(bytes.Lines(log))
	if options.TailLines != nil {
		lines = lines[max(0, len(lines)-int(*options.TailLines)):]
	}
	var selected []byte
	for _, line := range lines {
		timestamp, text, _ := bytes.Cut(line, []byte(" "))
		if options.SinceTime != nil && string(timestamp) < options.SinceTime.UTC().Format(timestampFormat) {
			continue
		}
		if options.Timestamps {
			text = line
		}
		selected = append(selected, text...)
	}
	return selected
}

// parseLogOptions reads a query that the API server has validated. It converts sinceSeconds to SinceTime.
func parseLogOptions(query url.Values) *corev1.PodLogOptions {
	parseInt := func(name string) *int64 {
		if n, err := strconv.ParseUint(query.Get(name), 10, 63); err == nil {
			return new(int64(n))
		}
		return nil
	}
	options := &corev1.PodLogOptions{
		Follow: query.Get("follow") == "true", Previous: query.Get("previous") == "true", Timestamps: query.Get("timestamps") == "true",
		TailLines: parseInt("tailLines"), LimitBytes: parseInt("limitBytes"),
	}
	if since, err := time.Parse(time.RFC3339, query.Get("sinceTime")); err == nil {
		options.SinceTime = &metav1.Time{Time: since}
	} else if seconds := parseInt("sinceSeconds"); seconds != nil {
		options.SinceTime = &metav1.Time{Time: time.Now().Add(-time.Duration(*seconds) * time.Second)}
	}
	return options
}

func (w *podWorker) serveLogs(out http.ResponseWriter, request *http.Request) {
	options := parseLogOptions(request.URL.Query())
	status := w.containerStatus(request.PathValue("container"))
	// While a container waits for its restart, the previous run is the newest one.
	file, err := os.Open(w.logFile(status.Name, options.Previous && status.State.Waiting == nil))
	if err != nil {
		http.Error(out, fmt.Sprintf("container %q in pod %q has no such log yet", status.Name, w.pod().Name), http.StatusBadRequest)
		return
	}
	defer file.Close()
	var pending bytes.Buffer
	for limit := ptr.Deref(options.LimitBytes, math.MaxInt64); limit > 0; options.TailLines = nil {
		current := w.containerStatus(status.Name)
		follow := options.Follow && !options.Previous && current.State.Running != nil && current.ContainerID == status.ContainerID
		_, _ = pending.ReadFrom(file)
		completeBytes := pending.Len()
		if follow {
			completeBytes = bytes.LastIndexByte(pending.Bytes(), '\n') + 1
		}
		written, _ := io.CopyN(out, bytes.NewReader(selectLines(pending.Next(completeBytes), options)), limit)
		if limit -= written; !follow || http.NewResponseController(out).Flush() != nil {
			return
		}
		select {
		case <-request.Context().Done():
			return
		case <-time.After(100 * time.Millisecond):
		}
	}
}
