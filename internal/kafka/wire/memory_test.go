package wire

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// Large requests take their memory from a limited pool: one for all clients, and one for the
// requests that only brokers send. These tests use the rig in server_helpers_test.go. The number
// passed to send and roundTrip is the request's version.

// A client that hogs the pool must not block small requests or those of brokers, and gets a
// deadline once another client is waiting.
func TestLargeRequestsShareMemoryPool(t *testing.T) {
	server := startServer(t, func(o *ServerOptions) { o.QueuedBytes = 100_000 })
	client := server.connect(t)

	// A request above the limit is admitted if it is the only one.
	response := roundTrip[*kmsg.MetadataResponse](client, newLargeMetadataRequest(), 9)
	checkEqual(t, "number of topics", len(response.Topics), 1)

	// A slow client fills the pool, so the next large request has to wait.
	slowClient := server.connect(t)
	slowClient.beginHugeRequest(kmsg.Produce)
	waitForPoolUsage(t, &server.clientPool, hugeRequestSize)
	blocked := client.send(newLargeMetadataRequest(), 9)
	waitUntil(t, "a request waits for memory", server.clientPool.hasWaiter)
	if !server.clientPool.allDeadlinesShortened() {
		t.Error("the slow client's deadline was not shortened")
	}

	// A small request still gets through.
	roundTrip[*kmsg.MetadataResponse](server.connect(t), kmsg.NewPtrMetadataRequest(), 9)

	// So does a broker's large request, which keeps its memory until the response is sent.
	broker := server.connect(t)
	sent := broker.send(newLargeAlterPartitionRequest(), 0)
	asked := server.nextRequest(t)
	if used := server.brokerPool.usedBytes(); used < smallFrameSize {
		t.Errorf("the pending request holds %d bytes, want at least %d", used, smallFrameSize)
	}
	server.replyTo(asked, &model.AlterPartitionResponse{})
	receive[*kmsg.AlterPartitionResponse](broker, sent)

	// When the slow client leaves, the waiting request proceeds and all memory is released.
	slowClient.conn.Close()
	receive[*kmsg.MetadataResponse](client, blocked)
	waitForPoolUsage(t, &server.clientPool, 0)
	waitForPoolUsage(t, &server.brokerPool, 0)
}

func TestBrokerPoolRequiresClusterActionPermission(t *testing.T) {
	server := startServer(t, withACLs(t, ""), func(o *ServerOptions) { o.QueuedBytes = 1 })

	server.connect(t).beginHugeRequest(kmsg.AlterPartition)

	waitForPoolUsage(t, &server.clientPool, hugeRequestSize)
	checkEqual(t, "bytes used in the brokers' pool", server.brokerPool.usedBytes(), 0)
}

// newLargeMetadataRequest returns a request of more than 200 KB, which names one topic ten times.
func newLargeMetadataRequest() *kmsg.MetadataRequest {
	name := strings.Repeat("x", 20_000)
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = slices.Repeat([]kmsg.MetadataRequestTopic{{Topic: &name}}, 10)
	return request
}

func newLargeAlterPartitionRequest() *kmsg.AlterPartitionRequest {
	request := kmsg.NewPtrAlterPartitionRequest()
	for partition := range int32(10_000) {
		request.Topics = append(request.Topics, kmsg.AlterPartitionRequestTopic{
			Topic:      "a",
			Partitions: []kmsg.AlterPartitionRequestTopicPartition{{Partition: partition}},
		})
	}
	return request
}

const hugeRequestSize = 1_000_000

// beginHugeRequest announces a request of hugeRequestSize bytes, and sends just enough of it to
// make the server reserve the memory.
func (c *testClient) beginHugeRequest(key kmsg.Key) {
	c.t.Helper()
	start := make([]byte, lengthSize+smallFrameSize)
	binary.BigEndian.PutUint32(start, hugeRequestSize)
	binary.BigEndian.PutUint16(start[lengthSize:], uint16(key))
	c.writeRaw(start)
}

func waitForPoolUsage(t *testing.T, pool *memoryPool, wantBytes int64) {
	t.Helper()
	waitUntil(t, "the pool's usage is as expected", func() bool { return pool.usedBytes() == wantBytes })
}

func (m *memoryPool) usedBytes() int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.used
}

func (m *memoryPool) hasWaiter() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.freed != nil
}

func (m *memoryPool) allDeadlinesShortened() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for r := range m.receiving {
		if !r.deadlineShortened {
			return false
		}
	}
	return true
}
