package memberapi

// WALReaderCommonName is the common name of the client certificate that may request PathWAL, and nothing else.
const WALReaderCommonName = "quorate-wal-reader"

// PathWAL serves entries of the write-ahead log. GET with a raftlog.Query as URL parameters: raftlog.Page.
const PathWAL = "/v1/wal"
