package probe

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

// startOldBroker serves versions without tagged fields. fill completes the answer to each request but ApiVersions.
func startOldBroker(t *testing.T, fill func(net.Conn, kmsg.Request, kmsg.Response)) (address string) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	go func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			go serveOldBroker(conn, fill)
		}
	}()
	return ln.Addr().String()
}

func serveOldBroker(conn net.Conn, fill func(net.Conn, kmsg.Request, kmsg.Response)) {
	defer conn.Close()
	for {
		var size uint32
		if binary.Read(conn, binary.BigEndian, &size) != nil {
			return
		}
		frame := make([]byte, size)
		if _, err := io.ReadFull(conn, frame); err != nil {
			return
		}
		q := kmsg.RequestForKey(int16(binary.BigEndian.Uint16(frame)))
		q.SetVersion(int16(binary.BigEndian.Uint16(frame[2:])))
		a := q.ResponseKind()
		if versions, ok := a.(*kmsg.ApiVersionsResponse); ok {
			for key, newest := range map[kmsg.Key]int16{kmsg.ApiVersions: 3, kmsg.Metadata: 8, kmsg.ListOffsets: 5, kmsg.DescribeLogDirs: 1} {
				versions.ApiKeys = append(versions.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: newest})
			}
		} else {
			q.ReadFrom(frame[10+binary.BigEndian.Uint16(frame[8:]):]) // after the client id
			fill(conn, q, a)
		}
		body := a.AppendTo(slices.Clone(frame[4:8]))
		conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...))
	}
}

func greetOldBroker(t *testing.T, fill func(net.Conn, kmsg.Request, kmsg.Response)) *broker {
	r := &round{Prober: &Prober{Channel: security.Channel{Protocol: security.Plaintext}}}
	b := r.newBrokerAt(1, startOldBroker(t, fill))
	t.Cleanup(b.close)
	r.greet(t.Context(), b)
	if b.Contact != state.Answered {
		t.Fatal(b.Err)
	}
	return b
}

func TestOldBrokerIsAskedOnlyAboutLogsThatItServes(t *testing.T) {
	const served, unserved, absent = 0, 1, 2
	var asked atomic.Int32
	b := greetOldBroker(t, func(_ net.Conn, q kmsg.Request, a kmsg.Response) {
		switch q := q.(type) {
		case *kmsg.DescribeLogDirsRequest:
			logs := []kmsg.DescribeLogDirsResponseDirTopicPartition{{Partition: served}, {Partition: unserved, OffsetLag: -1}}
			a.(*kmsg.DescribeLogDirsResponse).Dirs = []kmsg.DescribeLogDirsResponseDir{{Topics: []kmsg.DescribeLogDirsResponseDirTopic{{Topic: "t", Partitions: logs}}}}
		case *kmsg.ListOffsetsRequest:
			for _, p := range q.Topics[0].Partitions {
				asked.Add(1)
				if p.Partition != served {
					t.Errorf("it is asked about partition %d", p.Partition)
				}
			}
		}
	})
	all := []model.TopicPartition{model.TP("t", served), model.TP("t", unserved), model.TP("t", absent)}
	b.findOffsets(t.Context(), offsetQueriesAt(all, earliestOffset))
	b.askLogEnds(t.Context(), []partitionQuery{{all[0], 0}, {all[1], 0}, {all[2], 0}})
	if asked.Load() != 2 {
		t.Errorf("it gets %d questions; gaps: %v", asked.Load(), b.Gaps)
	}
}

func TestOldBrokerIsAskedAboutInternalTopicsOnlyOnceItHasMetadata(t *testing.T) {
	for _, informed := range []bool{false, true} {
		var named atomic.Bool
		b := greetOldBroker(t, func(_ net.Conn, q kmsg.Request, a kmsg.Response) {
			named.Store(len(q.(*kmsg.MetadataRequest).Topics) > 0)
			if informed {
				a.(*kmsg.MetadataResponse).Brokers = []kmsg.MetadataResponseBroker{{NodeID: 1}}
			}
		})
		a := b.metadata(t.Context(), metadataRequest([]string{model.GroupMetadataTopic, "t"}))
		if a == nil || named.Load() != informed || (!informed && len(a.Topics) != 2) {
			t.Errorf("informed: %t, named: %t, answer: %+v", informed, named.Load(), a)
		}
	}
}

func TestSlowerBootstrapServerMayFinishItsAnswer(t *testing.T) {
	asked := make(chan struct{})
	waited := make(chan error, 1)
	slow := startOldBroker(t, func(conn net.Conn, _ kmsg.Request, _ kmsg.Response) {
		close(asked)
		conn.SetReadDeadline(time.Now().Add(time.Second))
		_, err := conn.Read(make([]byte, 1))
		waited <- err
	})
	fast := startOldBroker(t, func(net.Conn, kmsg.Request, kmsg.Response) { <-asked })
	r, _ := roundOf(&Prober{Channel: security.Channel{Protocol: security.Plaintext}, Bootstrap: []string{slow, fast}, ContactTimeout: time.Minute}, 1, 0)
	if _, err := r.listenerOfBootstrap(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := <-waited; !isTimeout(err) {
		t.Errorf("kstate has left before the answer: %v", err)
	}
}
