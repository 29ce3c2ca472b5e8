//go:build etcd35

package etcdline

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"os"

	"go.etcd.io/etcd/pkg/v3/crc"
	"go.etcd.io/etcd/server/v3/wal/walpb"
)

// etcd 3.5 does not export its WAL decoder. This decoder reads the same format, and the tests verify that it gives the
// same results as the decoder of later release lines.

const (
	sectorBytes      = 512 // a disk writes one sector atomically
	frameHeaderBytes = 8   // the length field before each record
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// frameDecoder reads the records of the segments one after the other.
type frameDecoder struct {
	segments []*os.File
	reader   *bufio.Reader // reads segments[0]; nil before its first read
	size     int64         // size of segments[0]
	offset   int64         // end of the last valid record in segments[0]
	sum      hash.Hash32
}

// NewWALDecoder returns a decoder for the segments of a write-ahead log.
func NewWALDecoder(segments []*os.File) WALDecoder {
	return &frameDecoder{segments: segments, sum: crc.New(0, castagnoli)}
}

func (d *frameDecoder) LastCRC() uint32 { return d.sum.Sum32() }

func (d *frameDecoder) UpdateCRC(previous uint32) { d.sum = crc.New(previous, castagnoli) }

// Next returns io.EOF at the end of the last segment, and io.ErrUnexpectedEOF if the last record is incomplete.
func (d *frameDecoder) Next() (WALRecord, error) {
	for len(d.segments) > 0 {
		length, err := d.readLength()
		if err == nil && length != 0 {
			return d.readRecord(length)
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return WALRecord{}, err
		}
		d.segments, d.reader = d.segments[1:], nil // the preallocated rest of a segment is zero
	}
	return WALRecord{}, io.EOF
}

// readLength returns the length field of the next record. It starts reading the segment if necessary.
func (d *frameDecoder) readLength() (int64, error) {
	if d.reader == nil {
		stat, err := d.segments[0].Stat()
		if err != nil {
			return 0, fmt.Errorf("size of segment: %w", err)
		}
		d.reader, d.size, d.offset = bufio.NewReader(d.segments[0]), stat.Size(), 0
	}
	var length int64
	err := binary.Read(d.reader, binary.LittleEndian, &length)
	return length, err
}

// readRecord reads a record and its padding to a multiple of eight bytes. The top byte of length holds the padding
// size, and its top bit is set if there is padding.
func (d *frameDecoder) readRecord(length int64) (WALRecord, error) {
	size, padding := length&(1<<56-1), int64(0)
	if length < 0 {
		padding = length >> 56 & 7
	}
	if size+padding > d.size-d.offset {
		return WALRecord{}, fmt.Errorf("a record of %d bytes reaches beyond its segment: %w", size, io.ErrUnexpectedEOF)
	}
	content := make([]byte, size+padding)
	if _, err := io.ReadFull(d.reader, content); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return WALRecord{}, io.ErrUnexpectedEOF
	} else if err != nil {
		return WALRecord{}, fmt.Errorf("read segment: %w", err)
	}
	var r walpb.Record
	err := r.Unmarshal(content[:size])
	if err == nil && r.Type != CRCRecord {
		_, _ = d.sum.Write(r.Data) // a hash never fails
		err = r.Validate(d.sum.Sum32())
	}
	if err != nil {
		if d.isTorn(content) {
			return WALRecord{}, io.ErrUnexpectedEOF
		}
		return WALRecord{}, err
	}
	d.offset += frameHeaderBytes + size + padding
	return WALRecord{Kind: r.Type, Data: r.Data, CRC: r.Crc}, nil
}

// isTorn reports whether a record of the last segment has a sector that was never written.
func (d *frameDecoder) isTorn(content []byte) bool {
	if len(d.segments) != 1 {
		return false
	}
	for offset := d.offset + frameHeaderBytes; len(content) > 0; {
		n := min(int(sectorBytes-offset%sectorBytes), len(content))
		if len(bytes.Trim(content[:n], "\x00")) == 0 {
			return true
		}
		content, offset = content[n:], offset+int64(n)
	}
	return false
}
