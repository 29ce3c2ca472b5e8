package raftlog

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"slices"
)

// Fields of walpb.Record, and the values of its type.
const (
	recordType, recordCRC, recordData                                   = 1, 2, 3
	metadataRecord, entryRecord, stateRecord, crcRecord, snapshotRecord = 1, 2, 3, 4, 5
)

const (
	lengthBytes = 8   // the length field before each record
	sectorBytes = 512 // a disk writes one sector atomically
	// maxRecordBytes fits the largest request that an EtcdCluster accepts.
	maxRecordBytes = 65 << 20
)

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)

	errUnwritten  = errors.New("was never written")
	errIncomplete = errors.New("is incomplete")
	errChecksum   = errors.New("has a wrong checksum or length")
)

// recordReader reads the records of one segment into one buffer. etcd's own decoder allocates every record twice, which
// would load the garbage collector of a serving member, and etcd 3.5 does not export it.
type recordReader struct {
	reader *bufio.Reader
	offset int64 // of the next record
	crc    uint32
	buffer []byte
}

// next returns a walpb.Record, which is valid until the next call. It returns io.EOF at the end of the file, and
// errUnwritten at its preallocated rest.
func (r *recordReader) next() (message, error) {
	if err := r.fill(lengthBytes); err != nil {
		return nil, err
	}
	length := binary.LittleEndian.Uint64(r.buffer)
	size, padding := length&(1<<56-1), length>>56&7
	switch {
	case length == 0:
		return nil, errUnwritten
	case size == 0 || size > maxRecordBytes:
		return nil, errChecksum
	}
	if err := r.fill(int(size + padding)); errors.Is(err, io.EOF) {
		return nil, errIncomplete
	} else if err != nil {
		return nil, err
	}
	record := message(r.buffer[:size])
	kind, want := record.varint(recordType), uint32(record.varint(recordCRC))
	if kind == crcRecord {
		r.crc = want // It continues the checksum of the previous segment.
	}
	if r.crc = crc32.Update(r.crc, castagnoli, record.content(recordData)); r.crc != want || kind == 0 {
		return nil, r.classifyDamage()
	}
	r.offset += lengthBytes + int64(len(r.buffer))
	return record, nil
}

func (r *recordReader) fill(n int) error {
	r.buffer = slices.Grow(r.buffer[:0], n)[:n]
	_, err := io.ReadFull(r.reader, r.buffer)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errIncomplete
	}
	return err
}

// classifyDamage applies etcd's rule: a record is torn if its part of some sector is all zero.
func (r *recordReader) classifyDamage() error {
	for rest, offset := r.buffer, r.offset+lengthBytes; len(rest) > 0; {
		n := min(int(sectorBytes-offset%sectorBytes), len(rest))
		if len(bytes.TrimLeft(rest[:n], "\x00")) == 0 {
			return errIncomplete
		}
		rest, offset = rest[n:], offset+int64(n)
	}
	return errChecksum
}
