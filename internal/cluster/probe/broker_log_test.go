package probe

// kstate's requests must cause no warnings or errors in a broker's log. These tests check, against
// a fake broker of an old release, that kstate avoids the requests that would.

import (
	"encoding/binary"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// Before Kafka 2.6, a broker logs an error if kstate asks for offsets in a log that it doesn't serve.
func TestOldBrokerIsAskedOnlyAboutServedLogs(t *testing.T) {
	served := model.TP("t", 0)
	unserved := model.TP("t", 1) // on disk, but the broker does not serve it
	absent := model.TP("t", 2)

	logs := kmsg.DescribeLogDirsResponseDirTopic{
		Topic: "t",
		Partitions: []kmsg.DescribeLogDirsResponseDirTopicPartition{
			{Partition: served.Partition},
			{Partition: unserved.Partition, OffsetLag: -1},
		},
	}
	var offsetQueries atomic.Int32
	b := connectToOldBroker(t, func(_ net.Conn, req kmsg.Request, resp kmsg.Response) {
		switch req := req.(type) {
		case *kmsg.DescribeLogDirsRequest:
			dir := kmsg.DescribeLogDirsResponseDir{Topics: []kmsg.DescribeLogDirsResponseDirTopic{logs}}
			resp.(*kmsg.DescribeLogDirsResponse).Dirs = []kmsg.DescribeLogDirsResponseDir{dir}
		case *kmsg.ListOffsetsRequest:
			for _, p := range req.Topics[0].Partitions {
				offsetQueries.Add(1)
				checkEqual(t, "partition in ListOffsets", p.Partition, served.Partition)
			}
		}
	})

	// Both ways to query offsets must leave out all but the served log.
	b.findOffsets(t.Context(), offsetQueriesAt([]model.TopicPartition{served, unserved, absent}, earliestOffset))
	b.askLogEnds(t.Context(), []partitionQuery{
		{TopicPartition: served},
		{TopicPartition: unserved},
		{TopicPartition: absent},
	})

	if got := offsetQueries.Load(); got != 2 {
		t.Errorf("got %d offset queries, want 2, one for each call; failed queries: %v", got, b.Gaps)
	}
}

// Before Kafka 2.8, a broker tries to create an internal topic that it doesn't know. It logs an error
// if it has no metadata from a controller yet.
func TestOldBrokerIsAskedAboutInternalTopicsOnlyOnceItHasMetadata(t *testing.T) {
	t.Run("without metadata", func(t *testing.T) {
		var noBrokers []kmsg.MetadataResponseBroker

		resp, askedForTopics := queryInternalAndOrdinaryTopic(t, noBrokers)

		checkEqual(t, "broker was asked for topics", askedForTopics, false)
		checkEqual(t, "topics that kstate filled in itself", len(resp.Topics), 2)
	})
	t.Run("with metadata", func(t *testing.T) {
		_, askedForTopics := queryInternalAndOrdinaryTopic(t, []kmsg.MetadataResponseBroker{{NodeID: 1}})

		checkEqual(t, "broker was asked for topics", askedForTopics, true)
	})
}

// queryInternalAndOrdinaryTopic gets the metadata of two topics from an old broker whose cache lists
// the given brokers. It also reports whether the last request to that broker named any topic.
func queryInternalAndOrdinaryTopic(t *testing.T, cached []kmsg.MetadataResponseBroker) (*kmsg.MetadataResponse, bool) {
	t.Helper()
	var askedForTopics atomic.Bool
	b := connectToOldBroker(t, func(_ net.Conn, req kmsg.Request, resp kmsg.Response) {
		askedForTopics.Store(len(req.(*kmsg.MetadataRequest).Topics) > 0)
		resp.(*kmsg.MetadataResponse).Brokers = cached
	})

	resp := b.metadata(t.Context(), metadataRequest([]string{model.GroupMetadataTopic, "t"}))
	if resp == nil {
		t.Fatalf("got no metadata; failed queries: %v", b.Gaps)
	}
	return resp, askedForTopics.Load()
}

// kstate uses the first bootstrap server that responds, but must not hang up on the others.
func TestSlowerBootstrapServerMayFinishItsResponse(t *testing.T) {
	// The slow server takes a second, during which it notices if the connection is closed.
	slowHasRequest := make(chan struct{})
	slowReadError := make(chan error, 1)
	slow := startOldBroker(t, func(conn net.Conn, _ kmsg.Request, _ kmsg.Response) {
		close(slowHasRequest)
		conn.SetReadDeadline(time.Now().Add(time.Second))
		_, err := conn.Read(make([]byte, 1))
		slowReadError <- err
	})

	// The fast server responds as soon as the slow one is busy.
	fast := startOldBroker(t, func(net.Conn, kmsg.Request, kmsg.Response) { <-slowHasRequest })
	prober := &Prober{
		Channel:        security.Channel{Protocol: security.Plaintext},
		Bootstrap:      []string{slow, fast},
		ContactTimeout: time.Minute,
	}

	if _, err := newTestRound(prober, clusterSize{brokers: 1}).listenerOfBootstrap(t.Context()); err != nil {
		t.Fatal(err)
	}

	if err := <-slowReadError; !isTimeout(err) {
		t.Errorf("the slow server's read ended with %v, want a timeout on an open connection", err)
	}
}

// oldBrokerVersions has the newest version of each request that the fake broker accepts. None of
// them needs tagged fields in the response header.
var oldBrokerVersions = []kmsg.ApiVersionsResponseApiKey{
	{ApiKey: kmsg.ApiVersions.Int16(), MaxVersion: 3},
	{ApiKey: kmsg.Metadata.Int16(), MaxVersion: 8},
	{ApiKey: kmsg.ListOffsets.Int16(), MaxVersion: 5},
	{ApiKey: kmsg.DescribeLogDirs.Int16(), MaxVersion: 1},
}

// A requestHandler fills in the fake broker's response to any request but ApiVersions.
type requestHandler func(net.Conn, kmsg.Request, kmsg.Response)

// connectToOldBroker starts a fake broker and makes first contact with it.
func connectToOldBroker(t *testing.T, handle requestHandler) *broker {
	t.Helper()
	r := &round{Prober: &Prober{Channel: security.Channel{Protocol: security.Plaintext}}}
	b := r.newBrokerAt(1, 0, startOldBroker(t, handle))
	t.Cleanup(b.close)

	r.greet(t.Context(), b)
	if b.Contact != state.Answered {
		t.Fatal(b.Err)
	}
	return b
}

func startOldBroker(t *testing.T, handle requestHandler) (address string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })

	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go serveOldBroker(conn, handle)
		}
	}()
	return listener.Addr().String()
}

func serveOldBroker(conn net.Conn, handle requestHandler) {
	defer conn.Close()
	for {
		frame, err := readFrame(conn)
		if err != nil {
			return
		}

		// The request header has the API key, its version, the correlation ID and the client ID.
		req := kmsg.RequestForKey(int16(binary.BigEndian.Uint16(frame[0:2])))
		req.SetVersion(int16(binary.BigEndian.Uint16(frame[2:4])))
		correlationID := frame[4:8]
		clientIDLength := binary.BigEndian.Uint16(frame[8:10])
		body := frame[10+clientIDLength:]

		resp := req.ResponseKind()
		if versions, ok := resp.(*kmsg.ApiVersionsResponse); ok {
			versions.ApiKeys = oldBrokerVersions
		} else {
			req.ReadFrom(body)
			handle(conn, req, resp)
		}
		writeFrame(conn, resp.AppendTo(slices.Clone(correlationID)))
	}
}

func readFrame(conn net.Conn) ([]byte, error) {
	var size uint32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	frame := make([]byte, size)
	_, err := io.ReadFull(conn, frame)
	return frame, err
}

func writeFrame(conn net.Conn, frame []byte) {
	size := binary.BigEndian.AppendUint32(nil, uint32(len(frame)))
	conn.Write(append(size, frame...))
}
