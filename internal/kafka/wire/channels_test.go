package wire

import (
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/model"
)

// channels makes Channels to one fake broker and the stream of what they report.
func channels(t *testing.T, b *oldFakeBroker, change func(*Options)) (*Channels, chan *model.Responded, chan error) {
	t.Helper()
	inputs, failures := make(chan *model.Responded, 100), make(chan error, 1000)
	opt := Options{
		ControllerID: 1001, Listener: "INTERNAL", Dialer: b.dial, RetryPause: time.Millisecond,
		OnInput: func(s model.Input) { inputs <- s.(*model.Responded) },
		OnFailure: func(id int32, err error) {
			if id == 1 {
				failures <- err
			}
		},
		Now: func() int64 { return 1000 },
	}
	if change != nil {
		change(&opt)
	}
	c := NewChannels(opt)
	t.Cleanup(func() {
		c.Close()
		noGoroutinesLeft(t)
	})
	return c, inputs, failures
}

func linkUp(t *testing.T, c *Channels, id int32) {
	t.Helper()
	if err := c.Link(brokerWith(id), true); err != nil {
		t.Fatal(err)
	}
}

func send(t *testing.T, c *Channels, id int32, r model.ControlRequest) {
	t.Helper()
	if err := c.Send(id, r); err != nil {
		t.Fatal(err)
	}
}

func TestRequestsGoOneByOneInOrder(t *testing.T) {
	b := newFakeBroker(t)
	c, inputs, _ := channels(t, b, nil)
	linkUp(t, c, 1)
	const n = 20
	for i := range int32(n) {
		send(t, c, 1, numbered(i))
	}
	conn := take(t, b.conns, "connection")
	for i := range int32(n) {
		f := conn.frame()
		if got := f.number(t); got != i || f.key != 5 || f.version != 3 || f.correlationID != i+1 {
			t.Fatalf("request %d: number %d, %+v", i, got, f)
		}
		if len(conn.frames) > 0 {
			t.Fatalf("a second request is in flight beside request %d", i)
		}
		s := c.Snapshot()
		if len(s) != 1 || s[0].Depth != int(n-i) || s[0].Head != numbered(i).String() || s[0].HeadSince != 1000 || !s[0].Connected || s[0].Sent != n || s[0].Broker != 1 {
			t.Fatalf("at request %d: %+v", i, s)
		}
		conn.answer(f, model.KafkaError(i))
		in := take(t, inputs, "answer")
		if in.Broker != 1 || in.Response.Error != model.KafkaError(i) || in.Request.(*model.StopReplicaRequest).Entries[0].Partition != i {
			t.Fatalf("answer %d is %+v", i, in)
		}
	}
	if s := c.Snapshot(); s[0].Depth != 0 || s[0].Head != "" {
		t.Errorf("at the end: %+v", s)
	}
	if len(b.conns) != 0 {
		t.Error("more than one connection was opened")
	}
}

// What Kafka's timer of a channel says. The request in flight has waited from when
// it was queued until the one before it was answered.
func TestWhatWaitsInAQueue(t *testing.T) {
	var now atomic.Int64
	b := newFakeBroker(t)
	c, inputs, _ := channels(t, b, func(o *Options) { o.Now = now.Load })
	linkUp(t, c, 1)
	if s := c.Snapshot(); s[0].Depth != 0 || s[0].Waited != 0 {
		t.Errorf("of an empty channel: %+v", s)
	}
	for i, at := range []int64{1000, 1200, 1700} {
		now.Store(at)
		send(t, c, 1, numbered(int32(i)))
	}
	conn := take(t, b.conns, "connection")
	now.Store(2000)
	for i, want := range []struct {
		size          int
		waited, since int64
	}{{3, 0, 1000}, {2, 800, 2000}, {1, 800, 2500}} {
		f := conn.frame()
		if s := c.Snapshot(); s[0].Depth != want.size || s[0].Waited != want.waited || s[0].HeadSince != want.since {
			t.Errorf("at request %d: %d wait, it waited %d, head since %d; want %+v", i, s[0].Depth, s[0].Waited, s[0].HeadSince, want)
		}
		conn.answer(f, model.ErrNone)
		take(t, inputs, "answer")
		now.Add(500)
	}
	if s := c.Snapshot(); s[0].Depth != 0 || s[0].Waited != 0 {
		t.Errorf("at the end: %+v", s)
	}
}

func TestLinkDownDropsWhatIsQueued(t *testing.T) {
	b := newFakeBroker(t)
	c, inputs, _ := channels(t, b, nil)
	linkUp(t, c, 1)
	linkUp(t, c, 1) // changes nothing
	for i := range int32(3) {
		send(t, c, 1, numbered(i))
	}
	old := take(t, b.conns, "connection")
	f := old.frame()
	if err := c.Link(brokerWith(1), false); err != nil {
		t.Fatal(err)
	}
	if old.answer(f, model.ErrNone) {
		t.Log("the answer was still written; it must not be passed on")
	}
	if err := c.Send(1, numbered(7)); err == nil || !strings.Contains(err.Error(), "StopReplica to broker 1 was not sent") {
		t.Errorf("sending without a channel: %v", err)
	}
	if s := c.Snapshot(); len(s) != 0 {
		t.Errorf("channels: %+v", s)
	}
	linkUp(t, c, 1) // the broker bounced
	send(t, c, 1, numbered(8))
	conn := take(t, b.conns, "connection")
	f = conn.frame()
	if n := f.number(t); n != 8 {
		t.Errorf("the new channel sends request %d", n)
	}
	conn.answer(f, model.ErrStaleBrokerEpoch)
	if in := take(t, inputs, "answer"); in.Response.Error != model.ErrStaleBrokerEpoch {
		t.Errorf("answer %+v", in)
	}
	old.ended()
	if len(inputs) != 0 {
		t.Errorf("an answer of the dropped channel came: %+v", <-inputs)
	}
}

// While an answer is passed on, dropping waits for it; afterwards none comes.
func TestLinkDownWaitsForAnAnswerBeingPassedOn(t *testing.T) {
	b := newFakeBroker(t)
	entered, release := make(chan struct{}), make(chan struct{})
	var passed atomic.Int32
	c, _, _ := channels(t, b, func(o *Options) {
		o.OnInput = func(model.Input) {
			entered <- struct{}{}
			<-release
			passed.Add(1)
		}
	})
	linkUp(t, c, 1)
	send(t, c, 1, numbered(1))
	conn := take(t, b.conns, "connection")
	conn.answer(conn.frame(), model.ErrNone)
	take(t, entered, "call of OnInput")
	down := make(chan int32)
	go func() {
		c.Link(brokerWith(1), false)
		down <- passed.Load()
	}()
	until(t, "the channel is gone", func() bool { return len(c.Snapshot()) == 0 })
	select {
	case <-down:
		t.Fatal("Link down returned while OnInput was at work")
	default:
	}
	close(release)
	if n := take(t, down, "return of Link"); n != 1 {
		t.Errorf("%d answers were passed on when Link down returned", n)
	}
}

func TestABrokerWithoutTheListenerHasNoChannel(t *testing.T) {
	c, _, _ := channels(t, newFakeBroker(t), func(o *Options) { o.Listener = "CONTROL" })
	if err := c.Link(brokerWith(1), true); err == nil || !strings.Contains(err.Error(), "no endpoint for listener CONTROL, only [INTERNAL://b:9092]") {
		t.Errorf("error %v", err)
	}
	c.Close()
	if err := c.Link(brokerWith(1), true); err == nil {
		t.Error("a channel was opened after Close")
	}
}

// The same over a socket, with a request of some megabytes.
func TestChannelOverTCP(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	b := newFakeBroker(t)
	c, inputs, _ := channels(t, b, func(o *Options) { o.Dialer = nil })
	at := ln.Addr().(*net.TCPAddr)
	to := model.Broker{ID: 1, Endpoints: []model.Endpoint{{Listener: "INTERNAL", Protocol: "PLAINTEXT", Host: at.IP.String(), Port: int32(at.Port)}}}
	if err := c.Link(to, true); err != nil {
		t.Fatal(err)
	}
	big := bigRequest(20_000)
	send(t, c, 1, big)
	send(t, c, 1, updateMetadataRequest(8))
	accepted, err := ln.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer accepted.Close()
	conn := &oldFakeConn{t: t, c: accepted, frames: make(chan fakeFrame, 100)}
	go conn.read()
	f := conn.frame()
	if want, err := encodePayload(big, nil); err != nil || f.key != 4 || f.version != 7 || !slices.Equal(f.payload[1:], want.bytes()) {
		t.Errorf("a request with key %d version %d of %d bytes came, want %d bytes, %v", f.key, f.version, len(f.payload)-1, want.size(), err)
	}
	conn.raw([]byte{0, 0, 0, 1, 0, 0, 0, 1, 0}) // no error, no topics
	if in := take(t, inputs, "answer"); in.Request != big || in.Response.Error != model.ErrNone {
		t.Errorf("answer %+v", in.Response)
	}
	f = conn.frame()
	if want, err := encodePayload(updateMetadataRequest(8), nil); err != nil || f.key != 6 || !slices.Equal(f.payload[1:], want.bytes()) {
		t.Errorf("a request with key %d came:\n%x\nwant\n%x", f.key, f.payload[1:], want.bytes())
	}
	conn.raw([]byte{0, 0, 0, 2, 0, 0, 11, 0})
	if in := take(t, inputs, "answer"); in.Response.Error != model.ErrStaleControllerEpoch {
		t.Errorf("answer %+v", in.Response)
	}
}

// However a broker bounces, the answers that come are those of the newest channel.
func TestBouncesNeverMixAnswers(t *testing.T) {
	b := newFakeBroker(t)
	var newest atomic.Int32
	var stale, answers atomic.Int32
	c, _, _ := channels(t, b, func(o *Options) {
		o.OnInput = func(s model.Input) {
			answers.Add(1)
			if s.(*model.Responded).Request.(*model.StopReplicaRequest).Entries[0].Partition != newest.Load() {
				stale.Add(1)
			}
		}
	})
	go func() {
		for conn := range b.conns {
			go func() {
				for f := range conn.frames {
					conn.answer(f, model.ErrNone)
				}
			}()
		}
	}()
	t.Cleanup(func() {
		c.Close()
		close(b.conns)
	})
	for i := range int32(300) {
		linkUp(t, c, 1)
		for range 5 {
			send(t, c, 1, numbered(i))
		}
		if before := answers.Load(); i%3 == 0 {
			until(t, "an answer comes", func() bool { return answers.Load() > before || c.Snapshot()[0].Depth == 0 })
		}
		if err := c.Link(brokerWith(1), false); err != nil {
			t.Fatal(err)
		}
		newest.Store(i + 1)
	}
	if n := stale.Load(); n != 0 || answers.Load() == 0 {
		t.Errorf("%d of %d answers came after their channel was dropped", n, answers.Load())
	}
}

func TestPlaintextIsDialedOnly(t *testing.T) {
	e := model.Endpoint{Listener: "X", Protocol: "SASL_SSL", Host: "localhost", Port: 1}
	if _, err := DialPlain(t.Context(), e); err == nil || !strings.Contains(err.Error(), "SASL_SSL") {
		t.Errorf("error %v", err)
	}
}
