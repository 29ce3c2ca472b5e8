package binaries

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

// OfficialURL is the base URL of Kubernetes' release binaries: https://kubernetes.io/releases/download/#binaries.
const OfficialURL = "https://dl.k8s.io/release"

// ErrChecksum means that a download does not match its published SHA-256.
var ErrChecksum = errors.New("wrong checksum")

func (i Installer) downloadRelease(ctx context.Context, prefix string) error {
	if err := os.MkdirAll(filepath.Join(prefix, "bin"), 0o755); err != nil {
		return err
	}
	for _, name := range Names {
		url := fmt.Sprintf("%s/v%s/bin/%s/%s/%s", strings.TrimSuffix(i.ReleaseURL, "/"), i.Release.Official, runtime.GOOS, runtime.GOARCH, name)
		if err := i.downloadBinary(ctx, url, filepath.Join(prefix, "bin", name)); err != nil {
			return errors.Join(err, os.RemoveAll(prefix))
		}
	}
	return nil
}

// downloadBinary makes the file executable only after it has matched the checksum at url.sha256.
func (i Installer) downloadBinary(ctx context.Context, url, path string) error {
	var wantChecksum strings.Builder
	if err := download(ctx, url+".sha256", &wantChecksum, 2*sha256.Size, 30*time.Second); err != nil {
		return err
	}
	fmt.Fprintln(i.Out, "downloading", url)
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	hash := sha256.New()
	if err := errors.Join(download(ctx, url, io.MultiWriter(file, hash), 1<<30, 15*time.Minute), file.Close()); err != nil {
		return err
	}
	if hex.EncodeToString(hash.Sum(nil)) != wantChecksum.String() {
		return fmt.Errorf("%w for %s, so it was deleted. Run the command again, or set KUBERNETES_RELEASE_URL to another mirror", ErrChecksum, url)
	}
	return os.Chmod(path, 0o755)
}

// download copies at most maxBytes of url to out.
func download(ctx context.Context, url string, out io.Writer, maxBytes int64, timeout time.Duration) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := (&http.Client{Timeout: timeout}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s", url, response.Status)
	}
	_, err = io.Copy(out, io.LimitReader(response.Body, maxBytes))
	return err
}
