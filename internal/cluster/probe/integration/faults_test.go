package integration_test

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/zkwatch"
)

// fate is what a proxy does with a request.
type fate int

const (
	passed fate = iota
	swallowed
	disconnected
)

// startProxy returns its port.
func startProxy(t *testing.T, to model.Endpoint, decide func(kmsg.Key) fate) int32 {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	go func() {
		for {
			client, err := ln.Accept()
			if err != nil {
				return
			}
			go forward(client, net.JoinHostPort(to.Host, fmt.Sprint(to.Port)), decide)
		}
	}()
	return int32(ln.Addr().(*net.TCPAddr).Port)
}

func forward(client net.Conn, address string, decide func(kmsg.Key) fate) {
	defer client.Close()
	broker, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer broker.Close()
	go io.Copy(client, broker)
	for {
		var head [6]byte // the size and the key
		if _, err := io.ReadFull(client, head[:]); err != nil {
			return
		}
		var to io.Writer = broker
		switch decide(kmsg.Key(binary.BigEndian.Uint16(head[4:]))) {
		case disconnected:
			return
		case swallowed:
			to = io.Discard
		}
		to.Write(head[:])
		io.CopyN(to, client, int64(binary.BigEndian.Uint32(head[:]))-2)
	}
}

// askedLab has two brokers with t-0, which broker 1 leads.
type askedLab struct {
	*labtest.Lab
	prober  probe.Prober
	earlier state.BrokerAnswers // of the round before, as the dashboard passes them on
}

func startAskedLab(t *testing.T) *askedLab {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 2, Topics: []model.CreateTopic{{Topic: "t", Assignment: [][]int32{{1, 2}}}}})
	d.Online(1, 2)
	d.Settled()
	return &askedLab{Lab: d, prober: probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}, Pause: time.Millisecond, RequestTimeout: 2 * time.Second}}
}

// ask lets edit change the registration of each broker first.
func (d *askedLab) ask(edit func(*model.Broker)) *state.Cluster {
	ctx := d.T.Context()
	conn, err := source.Connect(ctx, zkwatch.Options{Servers: d.Cluster().Addr()})
	if err != nil {
		d.T.Fatal(err)
	}
	defer conn.Close()
	snap, err := source.ReadSnapshot(ctx, conn, source.ControllerZnodes)
	if err != nil {
		d.T.Fatal(err)
	}
	for _, b := range state.ClusterOf(snap).View().Brokers() {
		edit(&b)
		snap.Znodes.Edit(model.BrokerIDPath(b.ID)).Data = model.EncodeBroker(&b, 5, -1, 0)
	}
	snap.Brokers = d.earlier
	answers, err := d.prober.Ask(ctx, snap, state.ClusterOf(snap), conn.Do)
	if err != nil {
		d.T.Fatal(err)
	}
	return state.ClusterOf(snap.WithAnswers(answers))
}

func TestABrokerThatFailsMayNotLead(t *testing.T) {
	t.Parallel()
	except := func(key kmsg.Key, its, others fate) func(kmsg.Key) fate {
		return func(k kmsg.Key) fate {
			if k == key {
				return its
			}
			return others
		}
	}
	for name, c := range map[string]struct {
		leadsTo int32
		decide  func(kmsg.Key) fate
		verdict state.Verdict
		defect  state.Defect
	}{
		"well":                   {2, func(kmsg.Key) fate { return passed }, state.Yes, state.NoDefect},
		"another broker":         {1, func(kmsg.Key) fate { return passed }, state.No, state.NotConnecting},
		"closes at once":         {2, func(kmsg.Key) fate { return disconnected }, state.No, state.NotConnecting},
		"greets, and closes":     {2, except(kmsg.ApiVersions, passed, disconnected), state.No, state.NotConnecting},
		"greets, and hangs":      {2, except(kmsg.ApiVersions, passed, swallowed), state.No, state.NotAnswering},
		"hangs only at its disk": {2, except(kmsg.DescribeLogDirs, swallowed, passed), state.Undecided, state.TimingOut},
	} {
		t.Run(name, func(t *testing.T) {
			d := startAskedLab(t)
			s := d.ask(func(b *model.Broker) {
				if b.ID == 2 {
					b.Endpoints[0].Port = startProxy(t, d.Frame().View.Broker(c.leadsTo).Endpoints[0], c.decide)
				}
			})
			if f := s.MayLead(2); f.Verdict != c.verdict || f.Defect != c.defect || s.BrokerAnswers().Unasked() != "" {
				t.Errorf("%+v, by %+v", f, s.Answer(2))
			}
		})
	}
}

func TestIfAllBrokersFailTheOtherListenersAreNamed(t *testing.T) {
	s := startAskedLab(t).ask(func(b *model.Broker) {
		other := b.Endpoints[0]
		other.Listener, other.Protocol = "SECURE", "SSL"
		b.Endpoints[0].Port = startProxy(t, other, func(kmsg.Key) fate { return disconnected })
		b.Endpoints = append(b.Endpoints, other)
	})
	if why := s.BrokerAnswers().Unasked(); !strings.Contains(why, "SECURE (SSL)") || s.MayLead(1).Objection() != "" {
		t.Errorf("%s; %+v", why, s.MayLead(1))
	}
}

func TestTheControlPlaneListenerIsLeftAlone(t *testing.T) {
	d := startAskedLab(t)
	d.Cluster().Cluster().SetProperties(map[string]string{"control.plane.listener.name": "CONTROL"})
	s := d.ask(func(b *model.Broker) {
		b.Endpoints = append(b.Endpoints, b.Endpoints[0])
		b.Endpoints[0].Listener = "CONTROL"
	})
	if b := s.Answer(1); b.Listener == "CONTROL" || b.Dirs == nil {
		t.Errorf("%+v", b)
	}
}

func TestAFollowerThatStopsFetchingAfterThePlan(t *testing.T) {
	d := startAskedLab(t)
	earlier := d.ask(func(*model.Broker) {}).BrokerAnswers()
	changes := []model.LeaderChange{{TopicPartition: model.TP("t", 0), OldLeader: 1, Leader: 2}}
	produce := model.Produce{TopicPartition: model.TP("t", 0), Records: 5, Size: 10}
	d.Do(produce)
	if why := d.prober.NotFetching(t.Context(), earlier, changes); why != "" {
		t.Error(why)
	}
	d.Do(model.SetBehavior{Broker: 2, Behavior: model.Lagging})
	d.Do(produce)
	if why := d.prober.NotFetching(t.Context(), earlier, changes); !strings.HasPrefix(why, "broker 2 has stopped fetching t-0") {
		t.Errorf("%q", why)
	}
}

func TestAHealthyBrokerGetsFiveQuestions(t *testing.T) {
	var questions atomic.Int32
	startAskedLab(t).ask(func(b *model.Broker) {
		if b.ID != 1 {
			return
		}
		b.Endpoints[0].Port = startProxy(t, b.Endpoints[0], func(key kmsg.Key) fate {
			if key != kmsg.ApiVersions {
				questions.Add(1)
			}
			return passed
		})
	})
	if n := questions.Load(); n != 5 { // its settings, logs and metadata, and ListOffsets twice
		t.Errorf("it gets %d", n)
	}
}

func TestStandInsHaveNotLostTheirRecords(t *testing.T) {
	original := startAskedLab(t)
	original.Cut(2)
	original.Settled()
	znodes := app.LabZnodes(state.SnapshotOf(original.Cluster().Store().Znodes(), nil))
	d := &askedLab{Lab: labtest.Start(t, lab.Options{Brokers: 1, Znodes: znodes}), prober: original.prober}
	d.Online(1, 1)
	d.Settled()
	for standIns, want := range map[bool]int{false: 1, true: 0} {
		d.prober.StandIns = standIns
		if empty := d.ask(func(*model.Broker) {}).BrokerAnswers().Symptoms.EmptyStarts; len(empty) != want {
			t.Errorf("with StandIns %t, these may have come back empty: %v", standIns, empty)
		}
	}
}

func TestALogIsSearchedByTimeOnceForEachRestart(t *testing.T) {
	d := startAskedLab(t)
	d.prober.RequestTimeout = time.Minute
	d.Do(model.Produce{TopicPartition: model.TP("t", 0), Records: 5, Size: 10})
	d.Cut(2)
	listOffsets := func() int32 {
		var count atomic.Int32
		d.earlier = d.ask(func(b *model.Broker) {
			b.Endpoints[0].Port = startProxy(t, b.Endpoints[0], func(key kmsg.Key) fate {
				if key == kmsg.ListOffsets {
					count.Add(1)
				}
				return passed
			})
		}).BrokerAnswers()
		return count.Load()
	}
	for range 2 {
		d.Cut(1)
		d.Back(1)
		d.Settled()
		if got := []int32{listOffsets(), listOffsets(), listOffsets()}; got[1] >= got[0] || got[2] >= got[0] {
			t.Errorf("ListOffsets requests in three rounds: %v", got)
		}
	}
}

func TestNewestTopicIsRecordedWithTheAnswers(t *testing.T) {
	c := startAskedLab(t).ask(func(*model.Broker) {})
	if got, want := c.BrokerAnswers().NewestTopic, c.TopicCzxid("t"); got == 0 || got != want {
		t.Errorf("NewestTopic is %d, want %d", got, want)
	}
}
