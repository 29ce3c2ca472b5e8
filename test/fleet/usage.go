package fleet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/procfs"
)

// Usage is the resource consumption of a process.
type Usage struct {
	// AnonymousMiB is RSSMiB without the pages of the program file.
	AnonymousMiB, RSSMiB, PeakRSSMiB float64
	CPUSeconds                       float64
	OpenFiles                        int
}

// ReadUsage returns the operator's current consumption.
func (o *Operator) ReadUsage() (Usage, error) {
	proc, err := procfs.NewProc(o.cmd.Process.Pid)
	if err != nil {
		return Usage{}, errors.Join(o.ExitError(), err)
	}
	status, statusErr := proc.NewStatus()
	stat, statErr := proc.Stat()
	files, filesErr := proc.FileDescriptorsLen()
	const mib = 1 << 20
	return Usage{
		AnonymousMiB: float64(status.RssAnon) / mib, RSSMiB: float64(status.VmRSS) / mib, PeakRSSMiB: float64(status.VmHWM) / mib,
		CPUSeconds: stat.CPUTime(), OpenFiles: files,
	}, errors.Join(statusErr, statErr, filesErr)
}

// metricsAddress returns an unused address for an operator: the port of its proxy, at the fleet's own IP address.
func (f *Fleet) metricsAddress(p *Proxy) string {
	return (&net.TCPAddr{IP: net.ParseIP(f.metricsIP), Port: p.server.Listener.Addr().(*net.TCPAddr).Port}).String()
}

// ScrapeMetrics returns the operator's metrics as text.
func (o *Operator) ScrapeMetrics(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+o.fleet.metricsAddress(o.Proxy)+"/metrics", nil)
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("scrape metrics: %s: %.200s", response.Status, body)
	}
	return string(body), err
}
