//go:build unix

package cli

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"testing"
	"time"
)

// bareMultiRead returns how long it takes to read znodes with no client library and no decoding. That
// is the baseline for kstate's loading time. It sends multiRead requests of 1,000 paths, four at a time.
func bareMultiRead(t testing.TB, addr string, paths []string) time.Duration {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	responses := bufio.NewReaderSize(conn, 1<<20)

	writePacket(t, conn, encodeConnectRequest())
	skipPacket(t, responses)

	const batchSize, maxInFlight = 1000, 4
	start := time.Now()
	var xid uint32
	inFlight := 0
	for batch := range slices.Chunk(paths, batchSize) {
		xid++
		writePacket(t, conn, encodeMultiRead(xid, batch))
		inFlight++
		if inFlight == maxInFlight {
			skipPacket(t, responses)
			inFlight--
		}
	}
	for range inFlight {
		skipPacket(t, responses)
	}
	return time.Since(start)
}

func encodeConnectRequest() []byte {
	be := binary.BigEndian
	body := be.AppendUint32(nil, 0)          // protocol version
	body = be.AppendUint64(body, 0)          // last zxid seen
	body = be.AppendUint32(body, 30_000)     // session timeout in ms
	body = be.AppendUint64(body, 0)          // no session yet
	body = be.AppendUint32(body, 16)         // password length
	body = append(body, make([]byte, 16)...) // password
	return append(body, 0)                   // not read-only
}

func encodeMultiRead(xid uint32, paths []string) []byte {
	const opGetData, opMultiRead, none = 4, 22, 0xffffffff
	be := binary.BigEndian
	body := be.AppendUint32(nil, xid)
	body = be.AppendUint32(body, opMultiRead)

	for _, path := range paths {
		body = be.AppendUint32(body, opGetData)
		body = append(body, 0)             // not done
		body = be.AppendUint32(body, none) // error
		body = be.AppendUint32(body, uint32(len(path)))
		body = append(body, path...)
		body = append(body, 0) // no watch
	}

	body = be.AppendUint32(body, none) // operation
	body = append(body, 1)             // done
	return be.AppendUint32(body, none) // error
}

// writePacket writes body after its length.
func writePacket(t testing.TB, w io.Writer, body []byte) {
	length := binary.BigEndian.AppendUint32(nil, uint32(len(body)))
	if _, err := w.Write(append(length, body...)); err != nil {
		t.Fatal(err)
	}
}

func skipPacket(t testing.TB, r *bufio.Reader) {
	var length [4]byte
	if _, err := io.ReadFull(r, length[:]); err != nil {
		t.Fatal(err)
	}
	if _, err := r.Discard(int(binary.BigEndian.Uint32(length[:]))); err != nil {
		t.Fatal(err)
	}
}
