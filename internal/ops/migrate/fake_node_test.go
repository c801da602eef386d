package migrate

import (
	"encoding/binary"
	"io"
	"net"
	"net/netip"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
)

// startFakeNode starts a server that speaks Kafka's protocol, and returns its address. For each
// request, it calls respond to fill in an empty response of the matching type:
//
//	address := startFakeNode(t, func(_ kmsg.Request, resp kmsg.Response) {
//		if resp, ok := resp.(*kmsg.ApiVersionsResponse); ok {
//			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.Metadata)
//		}
//	})
func startFakeNode(t *testing.T, respond func(kmsg.Request, kmsg.Response)) (address string) {
	t.Helper()
	listener := mustListen(t)
	var running sync.WaitGroup
	t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})

	running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { serveRequests(conn, respond) })
		}
	})
	return listener.Addr().String()
}

// serveRequests responds to requests until the client closes the connection.
func serveRequests(conn net.Conn, respond func(kmsg.Request, kmsg.Response)) {
	defer conn.Close()
	for {
		req, correlationID, err := readFakeRequest(conn)
		if err != nil {
			return
		}
		resp := req.ResponseKind()
		respond(req, resp)
		if err := writeFakeResponse(conn, resp, correlationID); err != nil {
			return
		}
	}
}

func readFakeRequest(conn net.Conn) (req kmsg.Request, correlationID int32, err error) {
	var size [4]byte
	if _, err := io.ReadFull(conn, size[:]); err != nil {
		return nil, 0, err
	}
	frame := make([]byte, binary.BigEndian.Uint32(size[:]))
	if _, err := io.ReadFull(conn, frame); err != nil {
		return nil, 0, err
	}

	reader := kbin.Reader{Src: frame}
	req = kmsg.RequestForKey(reader.Int16())
	req.SetVersion(reader.Int16())
	correlationID = reader.Int32()
	reader.NullableString() // the client ID
	if req.IsFlexible() {
		kmsg.SkipTags(&reader)
	}
	return req, correlationID, req.ReadFrom(reader.Src)
}

func writeFakeResponse(conn net.Conn, resp kmsg.Response, correlationID int32) error {
	frame := kbin.AppendInt32(nil, correlationID)
	if resp.IsFlexible() && resp.Key() != kmsg.ApiVersions.Int16() {
		frame = append(frame, 0) // no tagged fields in the header
	}
	frame = resp.AppendTo(frame)

	size := kbin.AppendInt32(nil, int32(len(frame)))
	_, err := conn.Write(append(size, frame...))
	return err
}

// startClosingServer starts a server that sends reply to any request and then closes the connection.
// It returns the server's address.
func startClosingServer(t *testing.T, reply []byte) (address string) {
	t.Helper()
	listener := mustListen(t)
	t.Cleanup(func() { listener.Close() })

	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Read(make([]byte, 4096)) // the request doesn't matter
			_, _ = conn.Write(reply)             // the client may be gone
			conn.Close()
		}
	}()
	return listener.Addr().String()
}

func mustListen(t *testing.T) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return listener
}

// advertiseAPIs lists the given requests as supported, up to version 12.
func advertiseAPIs(resp *kmsg.ApiVersionsResponse, keys ...kmsg.Key) {
	for _, key := range keys {
		version := min(kmsg.RequestForKey(key.Int16()).MaxVersion(), 12)
		resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: version})
	}
}

// brokersAt returns the entries of a Metadata response for brokers 1, 2 and so on at these addresses.
func brokersAt(addresses ...string) []kmsg.MetadataResponseBroker {
	var brokers []kmsg.MetadataResponseBroker
	for i, address := range addresses {
		parsed := netip.MustParseAddrPort(address)
		brokers = append(brokers, kmsg.MetadataResponseBroker{
			NodeID: int32(i + 1),
			Host:   parsed.Addr().String(),
			Port:   int32(parsed.Port()),
		})
	}
	return brokers
}

// migrationStateBatch returns a batch of the metadata log that records a migration's new state.
func migrationStateBatch(offset int64, migrationState byte) []byte {
	// The frame version, the record's type and version, its only field, and no tagged fields.
	return batchWithRecord(offset, []byte{1, typeZkMigrationState, 0, migrationState, 0})
}

// noOpBatch returns a batch of the metadata log with a NoOpRecord.
func noOpBatch(offset int64) []byte {
	const noOpRecord = 20
	return batchWithRecord(offset, []byte{1, noOpRecord, 0, 0})
}

func batchWithRecord(offset int64, value []byte) []byte {
	record := kmsg.Record{Value: value}
	record.Length = int32(len(record.AppendTo(nil)) - 1) // without the length itself
	batch := kmsg.RecordBatch{FirstOffset: offset, Magic: 2, NumRecords: 1, Records: record.AppendTo(nil)}
	batch.Length = int32(len(batch.AppendTo(nil)) - 12) // without the offset and the length itself
	return batch.AppendTo(nil)
}

func newPlaintextClient(t *testing.T, address string) *client.Client {
	t.Helper()
	c, err := client.NewReadOnly([]string{address}, security.Channel{Protocol: security.Plaintext})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// skipElectionWait keeps AskQuorum from waiting for a leaderless quorum to elect a leader.
func skipElectionWait(t *testing.T) {
	original := electionTime
	electionTime = 0
	t.Cleanup(func() { electionTime = original })
}
