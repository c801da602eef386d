package source_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// The size of the cluster whose reads are counted.
const topics, partitions = 200, 100

func topicName(i int) string { return fmt.Sprintf("orders-%03d", i) }

// meter has a ZooKeeper in memory, and notes when it is asked for a znode.
type meter struct {
	server *server.Server
	delay  time.Duration // of each answer

	mu    sync.Mutex
	reads []time.Time
}

func newMeter(t *testing.T) *meter {
	m := &meter{}
	store := server.NewStore(server.Options{Intercept: func(r server.Request) server.Verdict {
		m.mu.Lock()
		defer m.mu.Unlock()
		for range r.Paths {
			m.reads = append(m.reads, time.Now())
		}
		return server.Verdict{}
	}})
	znodes := []server.Znode{{Path: model.BrokersPath}, {Path: model.BrokerIDsPath}, {Path: model.TopicsPath}, {Path: model.ACLPath}, {Path: "/search"}}
	replicas := []int32{1, 2, 3}
	led := model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: replicas}})
	var assignment model.TopicAssignment
	for n := range int32(partitions) {
		assignment.Partitions = append(assignment.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
	}
	for i := range topics {
		path := model.TopicPath(topicName(i))
		znodes = append(znodes, server.Znode{Path: path, Data: model.EncodeTopic(assignment)}, server.Znode{Path: path + "/partitions"})
		for n := range int32(partitions) {
			tp := model.TP(topicName(i), n)
			znodes = append(znodes, server.Znode{Path: model.TopicPartitionPath(tp)}, server.Znode{Path: model.TopicPartitionStatePath(tp), Data: led})
		}
	}
	if err := store.Load(znodes); err != nil {
		t.Fatal(err)
	}
	m.server = server.NewServer(store, server.ServerOptions{})
	t.Cleanup(func() { m.server.Close() })
	return m
}

func (m *meter) read(t *testing.T, extent source.Extent, rate int) *state.Snapshot {
	t.Helper()
	m.reads = nil
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: "127.0.0.1:2181", Dialer: m.dial, ReadRate: rate}}
	snap, err := live.Snapshot(t.Context(), extent)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

// dial connects through a line that is long, but not narrow.
func (m *meter) dial(context.Context, string, string) (net.Conn, error) {
	far, err := m.server.Dial("kstate")
	if err != nil || m.delay == 0 {
		return far, err
	}
	type packet struct {
		data []byte
		due  time.Time
	}
	client, near := net.Pipe()
	line := make(chan packet, 1<<12)
	go func() {
		defer far.Close()
		io.Copy(far, near)
	}()
	go func() {
		defer close(line)
		for buf := make([]byte, 1<<18); ; {
			n, err := far.Read(buf)
			if err != nil {
				return
			}
			line <- packet{append([]byte(nil), buf[:n]...), time.Now().Add(m.delay)}
		}
	}()
	go func() {
		defer near.Close()
		for p := range line {
			time.Sleep(time.Until(p.due))
			near.Write(p.data)
		}
	}()
	return client, nil
}

func TestAQuestionReadsWhatItNeeds(t *testing.T) {
	const others = 150 // the fixed paths, the sampled topics, and the lists of partitions without a leader
	one := func(topic string) bool { return topic == topicName(7) }
	m := newMeter(t)
	for name, c := range map[string]struct {
		extent            source.Extent
		reads, partitions int
	}{
		"everything":             {source.ControllerZnodes, topics * (3 + 2*partitions), topics * partitions},
		"one topic":              {source.Extent{Topics: one}, 3 + 2*partitions, partitions},
		"one topic among others": {source.Extent{Topics: one, Outlines: true}, topics + 2*partitions, partitions},
		"the list of topics":     {source.Extent{NoStates: true}, topics, topics * partitions},
	} {
		s := state.ClusterOf(m.read(t, c.extent, 0))
		if len(m.reads) > c.reads+others || s.View().PartitionCount() != c.partitions {
			t.Errorf("%s: %d reads for %d partitions, want at most %d for %d", name, len(m.reads), s.View().PartitionCount(), c.reads+others, c.partitions)
		}
	}
}

func TestKafkaZnodesLeaveOutOtherPrograms(t *testing.T) {
	snap := newMeter(t).read(t, source.KafkaZnodes, 0)
	if acls, other := snap.Znodes.Edit(model.ACLPath), snap.Znodes.Edit("/search"); acls == nil || other != nil {
		t.Errorf("Kafka's ACLs: %v; another program: %v", acls, other)
	}
}

// The server's allocations count too, because it is in this process.
func TestWhatAPartitionAllocates(t *testing.T) {
	m := newMeter(t)
	var snap *state.Snapshot
	reading, _ := cost.Allocations(func() { snap = m.read(t, source.ControllerZnodes, 0) })
	decoding, _ := cost.Allocations(func() { state.ClusterOf(snap) })
	reading, decoding = reading/(topics*partitions), decoding/(topics*partitions)
	if reading > 12 || decoding > 6 {
		t.Errorf("%d objects to read it, %d to decode it", reading, decoding)
	}
}

// The clock is simulated, and only the line takes time.
func TestRoundTripsOnALongLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, began := newMeter(t), time.Now()
		m.delay = 400 * time.Millisecond
		m.read(t, source.ControllerZnodes, 0)
		if trips := time.Since(began) / m.delay; trips > 20 {
			t.Errorf("%d round trips", trips)
		}
		time.Sleep(time.Minute) // until the line is empty
	})
}

// The clock is simulated.
func TestTheReadRateIsABound(t *testing.T) {
	const rate = 50
	synctest.Test(t, func(t *testing.T) {
		m := newMeter(t)
		m.read(t, source.Extent{Topics: func(topic string) bool { return topic < topicName(3) }}, rate)
		most := rate + rate/10 + 5 // a second, a batch, and the first looks
		if len(m.reads) < 10*most {
			t.Fatalf("only %d reads", len(m.reads))
		}
		for i := range m.reads[most:] {
			if m.reads[i+most].Sub(m.reads[i]) < time.Second {
				t.Fatalf("more than %d reads in a second, from read %d on", most, i)
			}
		}
		time.Sleep(time.Minute) // until go-zookeeper has ended
	})
}

func TestATotalIsShownOnlyWhenItIsFinal(t *testing.T) {
	board, totals := &progress.Board{}, map[int]bool{}
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: "127.0.0.1:2181", Dialer: newMeter(t).dial})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	var last zkwatch.Progress
	err = conn.Walk(progress.With(t.Context(), board), zkwatch.WalkOptions{OnProgress: func(p zkwatch.Progress) {
		if s, _ := board.Current(); p.Read < p.Found {
			totals[s.Total] = true
		}
		last = p
	}}, func(zkwatch.Znode) {})
	if err != nil || len(totals) != 2 || !totals[0] || !totals[last.Found] {
		t.Errorf("totals %v for %d znodes: %v", totals, last.Found, err)
	}
}

func TestReadsCanShareASession(t *testing.T) {
	m, dials := newMeter(t), 0
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		dials++
		return m.dial(ctx, network, address)
	}
	from, end, err := source.InOneSession(t.Context(), source.Live{ZooKeeper: zkwatch.Options{Servers: "127.0.0.1:2181", Dialer: dial}})
	if err != nil {
		t.Fatal(err)
	}
	defer end()
	for range 2 {
		if _, err := from.Snapshot(t.Context(), source.Extent{NoStates: true}); err != nil || dials != 1 {
			t.Errorf("%d connections: %v", dials, err)
		}
	}
}

func TestWhyAConnectionFailsIsShownWhileItIsTried(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	board := &progress.Board{Show: func(s progress.Status, _ bool) {
		if strings.Contains(s.What, "nobody is there") {
			cancel()
		}
	}}
	refuse := func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("nobody is there") }
	if _, err := source.Dial(progress.With(ctx, board), zkwatch.Options{Servers: "127.0.0.1:2181", Dialer: refuse}); err == nil || ctx.Err() == nil {
		t.Errorf("the reason was not shown before the end: %v", err)
	}
}
