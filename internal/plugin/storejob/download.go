package storejob

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"time"

	"golang.org/x/term"
	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	startTimeout    = 5 * time.Minute
	downloadTimeout = 12 * time.Hour
	// resultTimeout is how long the kubelet may take to report why a Job has closed the connection.
	resultTimeout = 15 * time.Second

	downloadFailed = "the backup cannot be downloaded"
	downloadAdvice = "The Job has the settings of the backup's own Job. Change spec.jobs of the EtcdCluster, or the rule that refuses it"
)

// Download reads the plain snapshot of a backup through a Job.
type Download struct {
	Backup *Selected
	// Dial connects to POD:PORT.
	Dial func(ctx context.Context, address string) (net.Conn, error)

	sess  session.Session
	job   *batchv1.Job
	token transfer.Token
}

// BackupNames lists the EtcdBackups that can be downloaded, for shell completion.
func BackupNames(ctx context.Context, sess *session.Session) (names []string, err error) {
	list := &v1alpha1.EtcdBackupList{}
	err = sess.List(ctx, list, client.InNamespace(sess.Namespace))
	for _, b := range list.Items {
		if IsComplete(&b) {
			names = append(names, b.Name)
		}
	}
	return names, err
}

// PrepareDownload returns the download of a backup, and creates nothing.
func PrepareDownload(sess *session.Session, b *Selected) *Download {
	d := &Download{Backup: b, Dial: etcdconn.NewPodDialer(sess, sess.Namespace), sess: *sess, token: transfer.NewToken()}
	d.sess.Out = sess.ErrOut // Progress is not the output of the command.
	selection := backupformat.Selection{Name: b.Name, Point: b.Point, AllowUnprotected: b.allowUnprotected}
	if b.Point == nil {
		selection.SHA256 = b.SHA256
	}
	selection.KeepHistory = b.keepHistory
	request := backupformat.Request{Timeout: downloadTimeout, Selection: selection, Serve: &backupformat.Query{TokenHash: d.token.Hash()}}
	d.job = b.Settings.Build(sess.Namespace, "download-backup-", request)
	return d
}

// SaveTemporary writes the snapshot to a new file that only the user can read, and returns its path. The arguments are
// those of os.CreateTemp. The file remains only if it has the SHA-256 of the selected backup, or of the Job's merge.
func (d *Download) SaveTemporary(ctx context.Context, dir, pattern string) (string, error) {
	file, err := os.CreateTemp(dir, pattern)
	if err != nil {
		return "", err
	}
	if err = d.copyTo(ctx, file); err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		_ = os.Remove(file.Name())
		return "", fmt.Errorf("%w. No file was written", err)
	}
	return file.Name(), nil
}

func (d *Download) copyTo(ctx context.Context, dst io.Writer) error {
	fmt.Fprintf(d.sess.Out, "Downloading %s.\n", d.Backup.Describe(time.Now()))
	if err := d.sess.Create(ctx, d.job); err != nil {
		return fmt.Errorf("create the Job: %w", err)
	}
	defer func() { _ = d.sess.DeleteByUID(ctx, d.job) }()
	ctx, disconnect := context.WithTimeout(ctx, downloadTimeout)
	defer disconnect()
	conn, err := d.connect(ctx)
	if err != nil {
		return err
	}
	want, err := d.awaitSnapshot(conn)
	if err != nil {
		_ = conn.Close()
		return d.explainFailure(ctx, err)
	}
	bar := &output.Bar{Terminal: io.Discard}
	if file, ok := d.sess.Out.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		bar.Terminal = file
	}
	bar.Set(0)
	err = transfer.Receive(io.MultiWriter(dst, &progress{bar: bar, size: want.Size}), conn, want)
	bar.Erase()
	_ = conn.Close()
	if _, isLocal := errors.AsType[*fs.PathError](err); err == nil || isLocal {
		return err
	}
	return d.explainFailure(ctx, err)
}

// awaitSnapshot waits until the Job can send, and returns the size and the checksum that the snapshot must have. Only the Job knows
// the checksum of a merge.
func (d *Download) awaitSnapshot(conn net.Conn) (backupformat.Content, error) {
	if d.Backup.Point == nil {
		announced, err := transfer.AwaitSnapshot(conn, func() {})
		return backupformat.Content{Size: announced.Size, SHA256: d.Backup.SHA256}, err
	}
	start := time.Now()
	return transfer.AwaitSnapshot(conn, func() {
		fmt.Fprintf(d.sess.Out, "The Job is merging the backup and %d segments of the archive (%s so far).\n",
			d.Backup.Point.Segments, time.Since(start).Round(time.Second))
	})
}

// connect waits until the Job has accepted the token. The connection is closed when ctx is done.
func (d *Download) connect(ctx context.Context) (conn net.Conn, err error) {
	wait := session.WaitOptions{Wait: true, Timeout: startTimeout}
	err = d.sess.WaitFor(ctx, wait, "The download has not started", func(pollCtx context.Context) (string, bool, error) {
		state, err := Observe(pollCtx, &d.sess, d.job, downloadAdvice)
		if state.Terminated != nil {
			if _, err = ReadResult(d.job, state.Terminated, downloadFailed); err == nil {
				err = errors.New("the connection to the Job was lost. Run the command again")
			}
			return "", false, exit.Errorf(exit.Failed, "%w", err)
		}
		if state.Running == nil {
			return state.Delay, false, err
		}
		attempt, err := d.Dial(pollCtx, net.JoinHostPort(state.Pod.Name, transfer.Port))
		if err != nil {
			return "", false, exit.Errorf(exit.Stalled, "%w", err)
		}
		context.AfterFunc(ctx, func() { _ = attempt.Close() })
		conn = attempt
		return "", transfer.Request(conn, d.token) == nil, nil // After an error, the Job does not listen yet, or its result follows.
	})
	return conn, err
}

// explainFailure returns the Job's error if it has one, because the plugin sees only that the data has ended.
func (d *Download) explainFailure(ctx context.Context, received error) error {
	cause := fmt.Errorf("%w. Run the command again", received)
	_ = d.sess.WaitFor(ctx, session.WaitOptions{Wait: true, Timeout: resultTimeout}, "", func(ctx context.Context) (string, bool, error) {
		state, err := Observe(ctx, &d.sess, d.job, downloadAdvice)
		if state.Terminated != nil {
			if result, err := ReadResult(d.job, state.Terminated, downloadFailed); err != nil && result.Reason != backupformat.Interrupted {
				cause = err
			}
		}
		return "", state.Running == nil, err
	})
	return cause
}

// progress moves a bar as bytes are written.
type progress struct {
	bar           *output.Bar
	written, size int64
}

// Write implements io.Writer.
func (p *progress) Write(chunk []byte) (int, error) {
	before := 100 * p.written / p.size
	p.written += int64(len(chunk))
	if percent := 100 * p.written / p.size; percent != before {
		p.bar.Set(int(percent))
	}
	return len(chunk), nil
}
