package client

import (
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

func TestANodeOnlyReads(t *testing.T) {
	b := &scriptedBroker{script: []model.KafkaError{model.ErrNone}}
	c := b.client(t)
	n, err := c.At(c.bootstrap[0])
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	creating := kmsg.NewPtrMetadataRequest()
	creating.AllowAutoTopicCreation = true
	for _, q := range []kmsg.Request{kmsg.NewPtrElectLeadersRequest(), kmsg.NewPtrAlterPartitionAssignmentsRequest(), creating} {
		_, err := n.Request(t.Context(), q)
		if _, stopped := errors.AsType[*ReadOnlyError](err); !stopped {
			t.Errorf("%s: %v", kmsg.NameForKey(q.Key()), err)
		}
	}
	if sent := b.changes.Load(); sent != 0 {
		t.Errorf("%d changes have reached the broker", sent)
	}
	if _, err := n.Request(t.Context(), kmsg.NewPtrMetadataRequest()); err != nil || n.Traffic() == 0 {
		t.Errorf("a read: %v, %d bytes", err, n.Traffic())
	}
}

func TestAReadOnlyClientSendsNoChange(t *testing.T) {
	b := &scriptedBroker{script: []model.KafkaError{model.ErrNone}}
	open := b.client(t)
	c, err := NewReadOnly(open.bootstrap, open.channel)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.ClusterID(t.Context()); err != nil {
		t.Errorf("a read: %v", err)
	}
	_, err = c.ElectLeaders(t.Context(), model.PreferredElection, []model.TopicPartition{model.TP("t", 0)}, time.Minute)
	if _, stopped := errors.AsType[*ReadOnlyError](err); !stopped || b.changes.Load() != 0 {
		t.Errorf("%v; %d changes have reached the broker", err, b.changes.Load())
	}
}

func TestANodeSendsNoMetadataRequestThatCouldCreateATopic(t *testing.T) {
	c := (&scriptedBroker{alwaysCreates: true}).client(t)
	n, err := c.At(c.bootstrap[0])
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	if response, err := n.Request(t.Context(), kmsg.NewPtrMetadataRequest()); err == nil {
		t.Errorf("it was sent with version %d", response.GetVersion())
	}
}

type discardingConn struct{ net.Conn }

func (discardingConn) Write(p []byte) (int, error) { return len(p), nil }

func TestTheGateTakesOnlyOneWholeRequest(t *testing.T) {
	request := func(key kmsg.Key) []byte { return []byte{0, 0, 0, 2, 0, byte(key)} }
	for name, c := range map[string]struct {
		frame  []byte
		passes bool
	}{
		"a read":                 {request(kmsg.Metadata), true},
		"a change behind a read": {slices.Concat(request(kmsg.Metadata), request(kmsg.DeleteTopics)), false},
		"an empty frame":         {[]byte{0, 0, 0, 0}, false},
	} {
		_, err := readOnlyConn{discardingConn{}, new(atomic.Int64)}.Write(c.frame)
		if (err == nil) != c.passes {
			t.Errorf("%s: %v", name, err)
		}
	}
}
