package ui

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/keysource"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// usageOptions holds the flags of the usage command.
type usageOptions struct {
	uiOptions
	prefix string
	top    int
	format output.Format
}

// NewUsageCommand returns the command `kubectl quorate usage`.
func NewUsageCommand(sess *session.Session) *cobra.Command {
	var options usageOptions
	cmd := &cobra.Command{
		Use:   "usage [NAME]",
		Short: "Show which keys fill the database",
		Long: `Show which keys fill the database: sizes by prefix, by Kubernetes kind and namespace, the largest and the most
rewritten keys, and the space that defragmentation would free.

The command reads all keys at one revision, at a limited rate, and shows no values. After Ctrl-C, it prints the figures
of the keys that it has read.`,
		Example: `  kubectl quorate usage demo
  kubectl quorate usage --control-plane --prefix /registry/secrets/
  kubectl quorate usage --endpoints http://10.0.0.5:2379 -o json`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE:              func(cmd *cobra.Command, args []string) error { return runUsage(cmd.Context(), sess, args, options) },
	}
	cmd.Flags().StringVar(&options.prefix, "prefix", "", "scan only the keys with this prefix")
	cmd.Flags().IntVar(&options.top, "top", 10, "number of rows in each table; does not apply to -o")
	options.format.AddFlag(cmd)
	addTargetFlags(cmd.Flags(), &options.uiOptions)
	return cmd
}

func runUsage(ctx context.Context, sess *session.Session, args []string, options usageOptions) error {
	if options.top < 1 {
		return exit.UsageErrorf("--top must be at least 1")
	}
	if err := options.etcd.Validate(sess, args, options.controlPlane); err != nil {
		return err
	}
	out := sess.Out
	sess.Out = sess.ErrOut // Only the report goes to stdout.
	progress := output.NewProgress(sess.ErrOut, "Scanned", session.ProgressInterval)
	var latest *explorer.UsageReport
	err := scanUsage(ctx, sess, args, options, func(report explorer.UsageReport) error {
		latest = &report
		progress.Report(report.Keys, report.TotalKeys)
		return nil
	})
	progress.Erase()
	if apiErr, ok := errors.AsType[*explorer.Error](err); ok && (apiErr.Code == explorer.CodeDenied || apiErr.Code == explorer.CodeCompacted) {
		err = fmt.Errorf("%w To scan only some keys, use --prefix", err)
	}
	switch {
	case latest == nil:
	case options.format.IsStructured():
		err = cmp.Or(err, options.format.Print(out, latest))
	default:
		printUsage(out, *latest, options.top)
	}
	return err
}

func scanUsage(ctx context.Context, sess *session.Session, args []string, options usageOptions, onReport func(explorer.UsageReport) error) error {
	if options.controlPlane {
		if err := sess.LoadConfig(); err != nil {
			return err
		}
		// The pod has its own name, so that it does not replace the pod of a running ui command.
		return withControlPlanePod(ctx, sess, options.uiOptions, explorerPodName()+"-usage", func(_ *corev1.Pod, link *url.URL) error {
			return scanUsageInPod(ctx, link, options.prefix, onReport)
		})
	}
	target, err := options.etcd.ResolveOne(ctx, sess, args)
	if err != nil {
		return err
	}
	etcd, err := keysource.ConnectWithRetries(ctx, sess, target.Connect)
	if err != nil {
		return err
	}
	defer etcd.Close()
	return explorer.ScanUsage(ctx, etcd, options.prefix, onReport)
}

// scanUsageInPod signs in to the control plane's explorer and lets it scan, so that no value leaves the node.
func scanUsageInPod(ctx context.Context, link *url.URL, prefix string, onReport func(explorer.UsageReport) error) error {
	jar, _ := cookiejar.New(nil) // It cannot fail without options.
	browser := &http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	get := func(address string) (*http.Response, error) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
		if err != nil {
			return nil, err
		}
		response, err := browser.Do(request)
		if err != nil { // The outer error would show the token.
			return nil, fmt.Errorf("the explorer's pod does not answer: %w. Check that you may create pods/portforward in kube-system", errors.Unwrap(err))
		}
		return response, nil
	}
	response, err := get(link.String())
	if err != nil {
		return err
	}
	_ = response.Body.Close()
	response, err = get("http://" + link.Host + "/api/v1/targets/control-plane/usage?prefix=" + base64.RawURLEncoding.EncodeToString([]byte(prefix)))
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	return readUsageReports(response, onReport)
}

// maxReportBytes fits a report in which every name has the maximum length and is escaped.
const maxReportBytes = 32 << 20

func readUsageReports(response *http.Response, onReport func(explorer.UsageReport) error) error {
	body := &io.LimitedReader{R: response.Body, N: maxReportBytes}
	decoder := json.NewDecoder(body)
	if response.StatusCode != http.StatusOK {
		apiErr := &explorer.Error{Message: fmt.Sprintf("The explorer's pod answered with HTTP status %d. Check its --image.", response.StatusCode)}
		_ = decoder.Decode(apiErr)
		return apiErr
	}
	for ; ; body.N = maxReportBytes {
		var line struct {
			explorer.UsageReport
			Error *explorer.Error `json:"error"`
		}
		if err := decoder.Decode(&line); err != nil {
			return fmt.Errorf("the connection to the explorer's pod ended during the scan: %w. Run this command again", err)
		}
		if line.Error != nil {
			return line.Error
		}
		if err := onReport(line.UsageReport); err != nil || line.Complete {
			return err
		}
	}
}
