package bucket

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"html"
	"io"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// index lists files in the order of S3. It reads a directory again only after that has changed.
type index struct {
	files fs.FS

	mu    sync.Mutex
	known map[string]listedDir
}

type listedDir struct {
	modTime, readAt time.Time
	// entries is sorted. The key of a directory ends with a slash.
	entries []entry
}

// entry has the element of a listing that S3 would send for a key.
type entry struct{ key, element string }

func (x *index) servePage(w io.Writer, query url.Values) error {
	limit, _ := strconv.Atoi(cmp.Or(query.Get("max-keys"), "1000"))
	p := page{prefix: query.Get("prefix"), after: query.Get("continuation-token"), isShallow: query.Get("delimiter") != "", room: limit}
	dir, _ := path.Split(p.prefix)
	if err := x.fill(&p, dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	if p.isTruncated {
		fmt.Fprintf(&p.text, "<NextContinuationToken>%s</NextContinuationToken>", html.EscapeString(p.last))
	}
	_, err := fmt.Fprintf(w, "<ListBucketResult><IsTruncated>%t</IsTruncated>%s</ListBucketResult>", p.isTruncated, p.text.Bytes())
	return err
}

// page is the request for one page of a listing, and its answer so far.
type page struct {
	prefix, after string
	isShallow     bool
	room          int

	text        bytes.Buffer
	last        string
	isTruncated bool
}

func (x *index) fill(p *page, dir string) error {
	entries, err := x.read(dir)
	if err != nil {
		return err
	}

	// The entry before the first later one may be a directory that has later keys.
	first, _ := slices.BinarySearchFunc(entries, max(p.prefix, p.after), func(e entry, key string) int { return strings.Compare(e.key, key) })
	for _, e := range entries[max(0, first-1):] {
		switch hasPrefix := strings.HasPrefix(e.key, p.prefix); {
		case p.isTruncated, !hasPrefix && e.key > p.prefix:
			return nil
		case !hasPrefix:
		case strings.HasSuffix(e.key, "/") && !p.isShallow:
			if err := x.fill(p, e.key); err != nil {
				return err
			}
		case e.key <= p.after:
		case p.room == 0:
			p.isTruncated = true
		default:
			p.text.WriteString(e.element)
			p.last, p.room = e.key, p.room-1
		}
	}
	return nil
}

// read returns the entries of a directory, which is empty or ends with a slash.
func (x *index) read(dir string) ([]entry, error) {
	const clockTick = 20 * time.Millisecond // A change within it may leave the time of the directory as it was.

	x.mu.Lock()
	defer x.mu.Unlock()

	info, err := fs.Stat(x.files, path.Clean(dir))
	if err != nil {
		return nil, err
	}
	if known := x.known[dir]; known.modTime.Equal(info.ModTime()) && known.readAt.Sub(known.modTime) > clockTick {
		return known.entries, nil
	}

	listed := listedDir{modTime: info.ModTime(), readAt: time.Now()}
	files, err := fs.ReadDir(x.files, path.Clean(dir))
	for _, file := range files {
		if info, err := file.Info(); err == nil && !strings.HasPrefix(file.Name(), ".") && file.Name() != "lost+found" {
			listed.entries = append(listed.entries, newEntry(dir, info))
		}
	}
	slices.SortFunc(listed.entries, func(a, b entry) int { return strings.Compare(a.key, b.key) })
	x.known[dir] = listed
	return listed.entries, err
}

func newEntry(dir string, info fs.FileInfo) entry {
	key := dir + info.Name()
	if info.IsDir() {
		return entry{key + "/", "<CommonPrefixes><Prefix>" + html.EscapeString(key) + "/</Prefix></CommonPrefixes>"}
	}
	return entry{key, fmt.Sprintf("<Contents><Key>%s</Key><LastModified>%s</LastModified><ETag>&quot;%032x&quot;</ETag><Size>%d</Size>"+
		"<StorageClass>STANDARD</StorageClass></Contents>",
		html.EscapeString(key), info.ModTime().UTC().Format("2006-01-02T15:04:05.000Z"), info.ModTime().UnixNano(), info.Size())}
}
