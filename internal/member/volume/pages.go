package volume

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"go.etcd.io/bbolt"
)

// bbolt trusts its pages: it follows a cycle until the memory is exhausted, and Tx.Check faults in a goroutine of its own.
// pageChecker therefore reads the file itself. It uses no memory map, so that a failed read differs from wrong content.
// It rejects only content on which etcd would crash. It ignores free pages, which an interrupted commit leaves in any state.

// The file format of bbolt, which is the same in every release line.
const (
	pageHeaderBytes   = 16 // ID (8), type (2), number of elements (2), number of overflow pages (4)
	elementBytes      = 16
	bucketHeaderBytes = 16 // root page (8), sequence (8). The only leaf of a bucket without a root page follows.
	metaPages         = 2
	branchPage        = 1
	leafPage          = 2
	bucketElement     = 1
)

const (
	// maxTreeDepth is far above the depth of a real tree, in which every branch has at least two children.
	maxTreeDepth = 128
	// maxDecodedBytes is the size of the largest record that is decoded. It bounds the memory of a check.
	maxDecodedBytes = 16 << 20
)

// checkScope selects the pages to check.
type checkScope int

const (
	// edgePages limits the buckets of keys and leases to the paths to their first and last leaf, which is cheap at any size.
	edgePages checkScope = iota
	// allPages includes every page in use, and decodes the record of each revision.
	allPages
)

// pageChecker checks the B+tree of a bbolt file. It needs one bit of memory for each page.
type pageChecker struct {
	file            io.ReaderAt
	scope           checkScope
	pageSize, pages uint64
	visited         []byte
}

// subtree is the place of a node in the tree.
type subtree struct {
	bucket   string
	from, to []byte // the keys are in [from, to); nil means no limit
	depth    int
}

// node is a page with its overflow pages, or the leaf of an inline bucket.
type node struct {
	page, offset, size uint64
	head               []byte // the first bytes, which save most reads
}

// element is an entry of a node. A branch's element has a child, and a leaf's has a value at an offset in the node.
type element struct {
	key                           []byte
	child, valueOffset, valueSize uint64
	isBucket                      bool
}

// checkPages returns the first damage that it finds in the file of tx, or the error of a failed read.
func checkPages(tx *bbolt.Tx, file io.ReaderAt, scope checkScope) error {
	c := pageChecker{file: file, scope: scope, pageSize: uint64(tx.DB().Info().PageSize)}
	c.pages = uint64(tx.Size()) / c.pageSize
	c.visited = make([]byte, c.pages/8+1)
	return c.checkPage(uint64(tx.Cursor().Bucket().Root()), subtree{})
}

func (c *pageChecker) checkPage(id uint64, at subtree) (err error) {
	if id < metaPages || id >= c.pages {
		return fmt.Errorf("a reference to page %d is outside the %d pages of the database", id, c.pages)
	}
	n := node{page: id, offset: id * c.pageSize, size: c.pageSize}
	if n.head, err = c.read(n, 0, c.pageSize); err != nil {
		return err
	}
	if found := binary.NativeEndian.Uint64(n.head); found != id {
		return fmt.Errorf("page %d identifies itself as page %d", id, found)
	}
	length := 1 + uint64(binary.NativeEndian.Uint32(n.head[12:]))
	if id+length > c.pages {
		return fmt.Errorf("page %d continues beyond the end of the database", id)
	}
	for page := id; page < id+length; page++ {
		if c.visited[page/8]&(1<<(page%8)) != 0 {
			return fmt.Errorf("page %d is used twice", page)
		}
		c.visited[page/8] |= 1 << (page % 8)
	}
	n.size = length * c.pageSize
	return c.checkNode(n, at)
}

func (c *pageChecker) checkNode(n node, at subtree) error {
	header, err := c.read(n, 0, pageHeaderBytes)
	if err != nil {
		return err
	}
	at.depth++
	switch kind, count := binary.NativeEndian.Uint16(header[8:]), uint64(binary.NativeEndian.Uint16(header[10:])); {
	case at.depth > maxTreeDepth:
		return fmt.Errorf("page %d is more than %d levels deep", n.page, maxTreeDepth)
	case kind == leafPage, kind == branchPage && count > 0:
		return c.checkElements(n, kind, count, at)
	default:
		return fmt.Errorf("page %d is neither a branch nor a leaf", n.page)
	}
}

// checkElements checks the order of a node's keys, and its children or values.
func (c *pageChecker) checkElements(n node, kind uint16, count uint64, at subtree) error {
	onlyEdges := c.scope == edgePages && (at.bucket == string(KeyBucket) || at.bucket == "lease")
	for i := range count {
		e, err := c.readElement(n, kind, i)
		next := element{key: at.to}
		if err == nil && i+1 < count {
			next, err = c.readElement(n, kind, i+1)
		}
		switch {
		case err != nil:
		case bytes.Compare(e.key, at.from) < 0, next.key != nil && bytes.Compare(e.key, next.key) >= 0:
			err = fmt.Errorf("the keys of page %d are out of order", n.page)
		case kind == leafPage:
			err = c.checkValue(n, e, at)
		case !onlyEdges, i == 0, i == count-1:
			err = c.checkPage(e.child, subtree{at.bucket, e.key, next.key, at.depth})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *pageChecker) readElement(n node, kind uint16, index uint64) (e element, _ error) {
	offset := pageHeaderBytes + index*elementBytes
	raw, err := c.read(n, offset, elementBytes)
	if err != nil {
		return e, err
	}
	field := func(i int) uint64 { return uint64(binary.NativeEndian.Uint32(raw[4*i:])) }
	var keyOffset, keySize uint64
	if kind == branchPage {
		keyOffset, keySize, e.child = offset+field(0), field(1), binary.NativeEndian.Uint64(raw[8:])
	} else {
		e.isBucket, keyOffset, keySize, e.valueSize = field(0)&bucketElement != 0, offset+field(1), field(2), field(3)
	}
	if e.valueOffset = keyOffset + keySize; keySize == 0 || keySize > bbolt.MaxKeySize || e.valueOffset+e.valueSize > n.size {
		return e, fmt.Errorf("entry %d of page %d has an impossible size", index, n.page)
	}
	e.key, err = c.read(n, keyOffset, keySize)
	return e, err
}

func (c *pageChecker) checkValue(n node, e element, at subtree) error {
	if e.isBucket {
		return c.checkBucket(node{page: n.page, offset: n.offset + e.valueOffset, size: e.valueSize}, subtree{bucket: string(e.key), depth: at.depth})
	}
	if c.scope != allPages || at.bucket != string(KeyBucket) || e.valueSize > maxDecodedBytes {
		return nil
	}
	value, err := c.read(n, e.valueOffset, e.valueSize)
	if err != nil {
		return err
	}
	if _, err := parseFields(value); err != nil {
		return fmt.Errorf("a record in page %d cannot be decoded: %w", n.page, err)
	}
	return nil
}

func (c *pageChecker) checkBucket(value node, at subtree) error {
	header, err := c.read(value, 0, bucketHeaderBytes)
	if err != nil {
		return err
	}
	if root := binary.NativeEndian.Uint64(header); root != 0 {
		return c.checkPage(root, at)
	}
	// bbolt inlines only a leaf without buckets, so the leaf is at the maximum depth: it may have nothing below it.
	at.depth = maxTreeDepth - 1
	return c.checkNode(node{page: value.page, offset: value.offset + bucketHeaderBytes, size: value.size - bucketHeaderBytes}, at)
}

// read returns size bytes at an offset in the node.
func (c *pageChecker) read(n node, offset, size uint64) ([]byte, error) {
	switch end := offset + size; {
	case end > n.size:
		return nil, fmt.Errorf("an entry of page %d continues beyond its end", n.page)
	case end <= uint64(len(n.head)):
		return n.head[offset:end], nil
	}
	content := make([]byte, size)
	if _, err := c.file.ReadAt(content, int64(n.offset+offset)); err != nil {
		return nil, fmt.Errorf("read page %d: %w", n.page, err)
	}
	return content, nil
}
