package broker

import (
	"testing"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// set replaces the behavior of broker 1.
func (l *lab) set(x Behavior) {
	l.t.Helper()
	l.broker(1).SetBehavior(x)
}

// reply is a call that is under way.
type reply struct {
	resp kmsg.Response
	err  error
}

func (p *peer) start(req kmsg.Request) <-chan reply {
	out := make(chan reply, 1)
	go func() {
		resp, err := p.call(req)
		out <- reply{resp, err}
	}()
	return out
}

func (l *lab) peer(id int32) *peer {
	l.t.Helper()
	p, err := l.dial(id)
	if err != nil {
		l.t.Fatal(err)
	}
	return p
}

// A silent broker does what the controller asks, and answers when it is silent no
// more. Clients are answered all the time.
func TestSilent(t *testing.T) {
	l := newLab(t, oldLabOptions{brokers: []int32{1}})
	l.set(Behavior{Mode: model.Silent})
	lead := func(p int32) kmsg.Request {
		return request{7, 5, -1}.leaderAndISR(state{tp: model.TP("t", p), leader: 1, replicas: []int32{1}, isr: []int32{1}})
	}
	first, second := l.peer(1).start(lead(0)), l.peer(1).start(lead(1))
	l.await("both requests", func() bool { return l.count(1, Received, keyLeaderAndISR) == 2 })
	if l.hosted(1, model.TP("t", 0)).Leader != 1 || l.hosted(1, model.TP("t", 1)).Leader != 1 {
		t.Error("a request is not carried out")
	}
	l.call(1, kmsg.NewPtrMetadataRequest())
	select {
	case <-first:
		t.Error("the first is answered")
	case <-second:
		t.Error("the second is answered")
	default:
	}
	l.set(Behavior{})
	for _, answer := range []<-chan reply{first, second} {
		if r := <-answer; r.err != nil {
			t.Error(r.err)
		}
	}
}

func TestHeldAnswerOfAClosedConnection(t *testing.T) {
	l := newLab(t, oldLabOptions{brokers: []int32{1}})
	l.set(Behavior{Mode: model.Silent})
	p := l.peer(1)
	if err := p.send(request{4, 5, -1}.stopReplica(stopEntry{t0, -2, true})); err != nil {
		t.Fatal(err)
	}
	l.await("the request", func() bool { return l.count(1, Received, keyStopReplica) == 1 })
	p.conn.Close()
	l.await("the end of it", func() bool { return l.count(1, Unanswered, keyStopReplica) == 1 })
}

func TestRefusing(t *testing.T) {
	l := newLab(t, oldLabOptions{brokers: []int32{1}})
	old := l.peer(1)
	if _, err := old.call(kmsg.NewPtrMetadataRequest()); err != nil {
		t.Fatal(err)
	}
	l.set(Behavior{Mode: model.Refusing})
	if _, err := old.call(kmsg.NewPtrMetadataRequest()); err == nil {
		t.Error("an old connection is served")
	}
	if _, err := l.tryCall(1, kmsg.NewPtrMetadataRequest()); err == nil {
		t.Error("a new connection is served")
	}
	l.set(Behavior{})
	l.call(1, kmsg.NewPtrMetadataRequest())
}

func TestControllerCut(t *testing.T) {
	l := newLab(t, oldLabOptions{brokers: []int32{1, 2}})
	l.metadata(1, 2)
	client, controller := l.peer(1), l.peer(1)
	if _, err := controller.call(request{8, 5, -1}.updateMetadata(9, nil)); err != nil {
		t.Fatal(err)
	}
	l.metadata(1, 2)
	if _, err := client.call(kmsg.NewPtrMetadataRequest()); err != nil {
		t.Fatal(err)
	}
	l.lead(state{tp: t0, id: idA, leader: 1, isr: []int32{1}, replicas: []int32{1, 2}}, 1, 2)
	a := l.next() // on its way when the cut comes
	l.set(Behavior{ControllerCut: true})
	if _, err := controller.call(request{8, 5, -1}.updateMetadata(9, nil)); err == nil {
		t.Error("the controller's old connection is served")
	}
	if _, err := l.tryCall(1, request{8, 5, -1}.updateMetadata(9, nil)); err == nil {
		t.Error("the controller's new connection is served")
	}
	if _, err := client.call(kmsg.NewPtrMetadataRequest()); err != nil {
		t.Errorf("a client is not served: %v", err)
	}
	l.await("the broken request", func() bool { return l.count(1, Returned, keyAlterPartition) == 1 })
	a.answer <- nil
	l.set(Behavior{})
	_, answer := l.nextAlter()
	answer(0)
	l.await("the ISR", func() bool { return len(l.hosted(1, t0).ISR) == 2 })
}

func TestObserverMayCallTheCluster(t *testing.T) {
	c := New(Config{})
	defer c.Close()
	seen := make(chan Event, 10)
	var b *Broker
	c.cfg.Observe = func(e Event) {
		b.Snapshot()
		b.SetBehavior(Behavior{Mode: model.Refusing})
		seen <- e
	}
	b, err := c.Add(1, Settings{})
	if err != nil {
		t.Fatal(err)
	}
	c.update(func() { b.emit(Event{Kind: Started}); b.emit(Event{Kind: Stopped}) })
	if a, b := <-seen, <-seen; a.Kind != Started || b.Kind != Stopped {
		t.Errorf("saw %s, %s", a.Kind, b.Kind)
	}
}
