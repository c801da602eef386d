package wire

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// largeMetadata is a request of more than 200 KB.
func largeMetadata() *kmsg.MetadataRequest {
	q := kmsg.NewPtrMetadataRequest()
	name := strings.Repeat("x", 20_000)
	q.Topics = slices.Repeat([]kmsg.MetadataRequestTopic{{Topic: &name}}, 10)
	return q
}

func (m *memoryPool) state() (used int64, waiting bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.used, m.freed != nil
}

// slowly sends the beginning of a request, and then nothing more.
func slowly(c *client, size int) {
	c.t.Helper()
	begin := make([]byte, 4+smallFrameSize)
	binary.BigEndian.PutUint32(begin, uint32(size))
	if _, err := c.c.Write(begin); err != nil {
		c.t.Fatal(err)
	}
}

// All clients together get only so much memory for large requests. Whoever holds it can't
// keep out small requests, nor those of brokers, and has to hurry when others wait.
func TestLargeRequestsShareTheirMemory(t *testing.T) {
	ts := newTestServer(t, func(o *ServerOptions) { o.QueuedBytes = 100_000 })
	c := ts.connect()
	if a := ask[*kmsg.MetadataResponse](c, largeMetadata(), 9); len(a.Topics) != 1 {
		t.Errorf("a request above the limit must get through when it is alone: %+v", a)
	}
	slow := ts.connect()
	slowly(slow, 1_000_000)
	until(t, "the slow request has its memory", func() bool { used, _ := ts.clientPool.state(); return used == 1_000_000 })
	second := largeMetadata()
	c.send(second, 9, 7)
	until(t, "the next request waits", func() bool { _, waiting := ts.clientPool.state(); return waiting })
	ts.clientPool.mu.Lock()
	for s := range ts.clientPool.receiving {
		if !s.deadlineShortened {
			t.Error("the slow client need not hurry")
		}
	}
	ts.clientPool.mu.Unlock()

	ask[*kmsg.MetadataResponse](ts.connect(), kmsg.NewPtrMetadataRequest(), 9)
	alter := kmsg.NewPtrAlterPartitionRequest()
	for p := range int32(10_000) {
		alter.Topics = append(alter.Topics, kmsg.AlterPartitionRequestTopic{Topic: "a", Partitions: []kmsg.AlterPartitionRequestTopicPartition{{Partition: p}}})
	}
	broker := ts.connect()
	broker.send(alter, 0, 1)
	question := take(t, ts.asked, "AlterPartition of a broker")
	if used, _ := ts.brokerPool.state(); used < smallFrameSize {
		t.Errorf("a request needs its memory until it is answered, but has %d bytes", used)
	}
	ts.Reply(&model.Reply{RequestID: question.ID, Response: &model.AlterPartitionResponse{}})
	broker.receive(alter, 1)

	slow.c.Close()
	c.receive(second, 7)
	for _, m := range []*memoryPool{&ts.clientPool, &ts.brokerPool} {
		until(t, "all memory is given back", func() bool { used, _ := m.state(); return used == 0 })
	}
}

// Who may not act as a broker gets no memory of the brokers.
func TestOnlyBrokersUseTheBrokersMemory(t *testing.T) {
	ts := newTestServer(t, func(o *ServerOptions) {
		o.Rules = func() *security.Rules { return security.NewRules(nil, nil, false) }
		o.QueuedBytes = 1
	})
	c := ts.connect()
	begin := make([]byte, 4+smallFrameSize)
	binary.BigEndian.PutUint32(begin, 1_000_000)
	binary.BigEndian.PutUint16(begin[4:], 56) // AlterPartition
	if _, err := c.c.Write(begin); err != nil {
		t.Fatal(err)
	}
	until(t, "the request has memory", func() bool { used, _ := ts.clientPool.state(); return used == 1_000_000 })
	if used, _ := ts.brokerPool.state(); used != 0 {
		t.Errorf("%d bytes of the brokers' memory are used", used)
	}
}
