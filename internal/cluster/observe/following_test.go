package observe

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// listener keeps what an observer tells.
type listener struct {
	mu     sync.Mutex
	events []Event
}

func (l *listener) told(e Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.events = append(l.events, e)
}

// find waits for an event of which the condition holds.
func (l *listener) find(t *testing.T, what string, holds func(Event) bool) Event {
	t.Helper()
	var found Event
	wait.For(t, "the event: "+what, func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		i := slices.IndexFunc(l.events, holds)
		if i >= 0 {
			found = l.events[i]
		}
		return i >= 0
	})
	return found
}

// withController is a stage with a broker in the role that never does anything.
func withController(t *testing.T) (*stage, *listener) {
	t.Helper()
	l := &listener{}
	s := newStageWith(t, func(o *Observer) {
		o.out.onEvent = l.told
		o.checks.timeouts = state.Timeouts{StuckAfter: time.Second}
		o.checks.period = 20 * time.Millisecond
	})
	s.write(server.Create("/isr_change_notification", nil, 0)) // before the controller, or it would have no watch there
	session, _ := s.store.CreateSession(time.Hour)
	if r, _ := s.store.Apply(session, server.Create("/controller", []byte(`{"version":1,"brokerid":1,"timestamp":"1"}`), server.Ephemeral)); r.Code != server.OK {
		t.Fatal(r.Code)
	}
	s.await("the controller", func(f *model.Frame) bool { return f.Controller.Status == "active" })
	return s, l
}

func TestAControllerThatDoesNotAnswer(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		path, data string
		act        func(s *stage)
		answer     func(s *stage)
		reason     string
	}{
		"deletion": {path: "/admin/delete_topics/t", reason: "has not deleted t",
			answer: func(s *stage) { s.set("/brokers/topics/t/partitions/0/state", leaderless) }},
		"election": {path: "/admin/preferred_replica_election", data: `{"version":1,"partitions":[]}`, reason: "has not run the requested preferred election",
			answer: func(s *stage) { s.write(server.Delete("/admin/preferred_replica_election", -1)) }},
		"notification": {path: "/isr_change_notification/isr_change_0000000001", data: `{"version":1,"partitions":[]}`, reason: "has not read /isr_change_notification",
			answer: func(s *stage) { s.write(server.Delete("/isr_change_notification/isr_change_0000000001", -1)) }},
		"topic": {path: "/brokers/topics/new", data: `{"version":1,"partitions":{"0":[1]}}`, reason: "has not brought all partitions of new online",
			answer: func(s *stage) {
				s.write(server.Create("/brokers/topics/new/partitions", nil, 0))
				s.write(server.Create("/brokers/topics/new/partitions/0", nil, 0))
				s.write(server.Create("/brokers/topics/new/partitions/0/state", []byte(`{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`), 0))
			}},
		"dead broker": {act: func(s *stage) { s.write(server.Delete("/brokers/ids/2", -1)) }, reason: "has not moved leadership off dead broker 2",
			answer: func(s *stage) {
				s.set("/brokers/topics/t/partitions/1/state", `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`)
			}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, l := withController(t)
			if c.act != nil {
				c.act(s)
			} else {
				s.write(server.Create(c.path, []byte(c.data), 0))
			}
			s.await("the alarm", func(f *model.Frame) bool { return strings.Contains(f.Alert, c.reason) })
			e := l.find(t, "the alarm", func(e Event) bool { return e.Type == NotAnsweringEvent && e.What == "on" })
			if !strings.Contains(e.Reason, c.reason) || *e.Controller != 1 || e.Zxid == 0 || e.At == 0 {
				t.Errorf("told %+v", e)
			}
			c.answer(s)
			s.await("it is over", func(f *model.Frame) bool { return f.Alert == "" })
			l.find(t, "the end", func(e Event) bool { return e.Type == NotAnsweringEvent && e.What == "off" })
		})
	}
}

// What a controller may leave for long is no silence.
func TestWhatIsNoSilence(t *testing.T) {
	t.Parallel()
	s, l := withController(t)
	// What the controller must do is done before it could be asked for.
	s.set("/brokers/topics/t/partitions/1/state", `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`)
	s.write(server.Delete("/brokers/ids/2", -1))
	s.set("/brokers/topics/t/partitions/0/state", leaderless)
	s.set("/brokers/topics/t/partitions/1/state", leaderless)
	s.write(server.Create("/admin/delete_topics/t", nil, 0))                                          // waits for broker 2
	s.write(server.Create("/brokers/topics/dead", []byte(`{"version":1,"partitions":{"0":[2]}}`), 0)) // no replica is live
	s.write(server.Create("/admin/reassign_partitions", []byte(`{"version":1,"partitions":[]}`), 0))  // may take hours
	s.await("the deletion is waiting", func(f *model.Frame) bool { return f.Following.Deletions["t"].State == "waiting" })
	e := l.find(t, "the deletion is waiting", func(e Event) bool { return e.Type == DeletionEvent && e.State == "waiting" })
	if len(e.BlockedBy) != 1 || e.BlockedBy[0] != "broker:2" {
		t.Errorf("told %+v", e)
	}
	begin := time.Now()
	s.await("twice the limit is over", func(f *model.Frame) bool {
		if f.Alert != "" {
			t.Fatalf("alarm: %s", f.Alert)
		}
		return time.Since(begin) > 2*time.Second
	})
}

// All elections fail together at one invalid setting, so a dead leader says nothing about the controller.
func TestElectionsThatASettingBlocksAreNoSilence(t *testing.T) {
	t.Parallel()
	s, _ := withController(t)
	s.write(server.Create("/config", nil, 0))
	s.write(server.Create("/config/topics", nil, 0))
	s.write(server.Create("/config/topics/bad", []byte(`{"version":1,"config":{"unclean.leader.election.enable":"perhaps"}}`), 0))
	s.write(server.Create("/brokers/topics/bad", []byte(`{"version":1,"partitions":{"0":[2]}}`), 0))
	s.write(server.Create("/brokers/topics/bad/partitions", nil, 0))
	s.write(server.Create("/brokers/topics/bad/partitions/0", nil, 0))
	s.write(server.Create("/brokers/topics/bad/partitions/0/state", []byte(`{"controller_epoch":3,"leader":2,"version":1,"leader_epoch":0,"isr":[2]}`), 0))
	s.await("the topic is seen", func(f *model.Frame) bool { return f.View.Leadership(model.TP("bad", 0)) != nil })
	s.write(server.Delete("/brokers/ids/2", -1))
	s.await("the broker is gone", func(f *model.Frame) bool { return !f.View.IsLive(2) })
	begin := time.Now()
	s.await("twice the limit is over", func(f *model.Frame) bool {
		if f.Alert != "" {
			t.Fatalf("alarm: %s", f.Alert)
		}
		return time.Since(begin) > 2*time.Second
	})
}

// A marker that vanishes is explained, and so is a new controller.
func TestAVanishedMarkerIsExplained(t *testing.T) {
	s, l := withController(t)
	s.write(server.Create("/admin/delete_topics/t", nil, 0))
	s.await("it is queued", func(f *model.Frame) bool { return f.View.IsQueued("t") })
	s.write(server.Delete("/admin/delete_topics/t", -1))
	e := l.find(t, "the end of the request", func(e Event) bool { return e.Type == DeletionEvent && e.State == "dropped" })
	if e.Topic != "t" || e.Evidence != "inferred" || !strings.Contains(e.Reason, "delete.topic.enable") {
		t.Errorf("told %+v", e)
	}
	s.await("the notice", told("deletion of t is dropped"))
	s.write(server.Delete("/controller", -1))
	l.find(t, "the role is free", func(e Event) bool { return e.Type == ControllerEvent && e.Status == "absent" })
	s.await("the notice that there is none, after that of the start", func(f *model.Frame) bool {
		return told("there is no controller")(&model.Frame{Notices: f.Notices[1:]})
	})
	z := l.find(t, "the znode", func(e Event) bool { return e.Type == ZnodeEvent && e.Path == "/controller" && e.What == "deleted" })
	if z.Zxid == 0 {
		t.Errorf("told %+v", z)
	}
}

// What the shadow tells is in the history, in the frame and among the events.
func TestTransitionsAreTold(t *testing.T) {
	s, l := withController(t)
	records := 0
	s.await("the controller is followed", func(f *model.Frame) bool { return f.Following.On })
	s.write(server.Delete("/brokers/ids/2", -1))
	s.set("/brokers/topics/t/partitions/1/state", `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`)
	s.set("/brokers/topics/t/partitions/0/state", `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`)
	e := l.find(t, "the election", func(e Event) bool {
		return e.Type == TransitionEvent && e.What == "partition" && e.To == "OnlinePartition"
	})
	if e.Topic != "t" || *e.Partition != 1 || e.From != "OfflinePartition" || *e.Leader != 1 || e.Evidence != "observed" {
		t.Errorf("told %+v", e)
	}
	l.find(t, "the replica", func(e Event) bool {
		return e.Type == TransitionEvent && e.What == "replica" && *e.Broker == 2 && *e.Partition == 0 && e.To == "OfflineReplica"
	})
	s.await("the edge", func(f *model.Frame) bool { return f.Edges.LastReplica != nil })
	for i := range s.frame.History.N {
		if _, ok := s.frame.History.At(i).Step.(*model.MovePartition); ok {
			records++
		}
	}
	if records != 2 {
		t.Errorf("%d transitions of partitions in the history, want 2", records)
	}
}

// If no controller can start, each is elected and resigns at once. None of them is called active.
func TestControllersThatDoNotStay(t *testing.T) {
	s, l := withController(t)
	for epoch := 4; epoch <= 9; epoch++ {
		s.set("/controller_epoch", strconv.Itoa(epoch))
	}
	s.await("the alarm", func(f *model.Frame) bool { return strings.Contains(f.Alert, "NO WORKING CONTROLLER") })
	if c := s.frame.Controller; c.Status != "unstable" || c.ID != -1 || c.Epoch != 9 {
		t.Errorf("controller %+v", c)
	}
	l.find(t, "the state", func(e Event) bool { return e.Type == ControllerEvent && e.Status == "unstable" })
}

func TestElectionsAreForgotten(t *testing.T) {
	var e crashLoopDetector
	for i, c := range []struct {
		at    int64
		epoch int32
		want  bool
	}{{0, 3, false}, {60_000, 4, false}, {60_500, 5, false}, {61_000, 9, true}, {69_000, 9, true}, {72_000, 9, false}} {
		if e.update(c.epoch, c.at); e.unstable != c.want {
			t.Errorf("%d: epoch %d at %d: unstable %v", i, c.epoch, c.at, e.unstable)
		}
	}
}

func TestATopicThatComesBackIsTold(t *testing.T) {
	s, l := withController(t)
	create := func(id model.Uuid) {
		s.write(server.Create("/brokers/topics/back", model.EncodeTopic(model.TopicAssignment{ID: id}), 0))
		s.await("it is there", func(f *model.Frame) bool { return f.View.KnowsTopic("back") && f.View.Topic("back").ID == id })
	}
	first, second := model.Uuid{1, 1}, model.Uuid{1, 2}
	create(first)
	s.write(server.Delete("/brokers/topics/back", -1))
	create(second)
	e := l.find(t, "the comeback", func(e Event) bool { return e.Type == RecreatedEvent })
	if e.Topic != "back" || e.From != first.String() || e.To != second.String() {
		t.Errorf("told %+v", e)
	}
	if !told("back was deleted and recreated", first.String(), second.String())(&s.frame) {
		t.Errorf("notices %+v", s.frame.Notices)
	}
}

// The shadow lets the first findings go first, but a change does not wait for them, and is not missed.
func TestAChangeStartsAShadowThatWaits(t *testing.T) {
	t.Parallel()
	l, settled := &listener{}, make(chan struct{})
	s := newStageWith(t, func(o *Observer) {
		o.out.onEvent, o.opt.FirstDiagnosis, o.opt.OnFirstInference = l.told, make(chan struct{}), func() { close(settled) }
		o.shadowLink = newShadowLink(&o.opt)
	}, server.Create("/controller", []byte(`{"version":1,"brokerid":1,"timestamp":"1"}`), server.Ephemeral))
	s.await("the shadow waits", func(f *model.Frame) bool { return strings.Contains(f.Following.Why, "catching up") })
	s.write(server.Delete("/brokers/ids/2", -1))
	s.set("/brokers/topics/t/partitions/1/state", `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`)
	s.set("/brokers/topics/t/partitions/0/state", `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`)
	l.find(t, "the election", func(e Event) bool {
		return e.Type == TransitionEvent && e.To == "OnlinePartition" && e.Evidence == "observed"
	})
	<-settled
}

// Without a screen, the last line must not be an error that is over.
func TestFollowingAgainIsTold(t *testing.T) {
	t.Parallel()
	s, _ := withController(t)
	follows := toldLast("kstate is following")
	s.await("it follows", follows)
	s.set("/brokers/topics/t", `{"version":3,"topic_id":"x!","partitions":{"0":[1,2],"1":[2,1]}}`)
	s.away.Store(true) // the engine starts anew after a lost connection
	s.server.Cut(s.conn.State().SessionID)
	s.await("the connection is lost", func(f *model.Frame) bool { return !f.Connection.Connected })
	s.away.Store(false)
	s.await("it cannot follow", told("cannot follow the controller"))
	s.set("/brokers/topics/t", cluster["/brokers/topics/t"])
	s.await("it follows again", follows)
}

func TestADeletionWhoseRequestWasNeverRead(t *testing.T) {
	var states []string
	o := New(Options{Config: state.DefaultConfig(), Reported: func(e Event) {
		if e.Type == DeletionEvent {
			states = append(states, e.State)
		}
	}})
	topic, request := model.TopicPath("t"), model.DeleteTopicPath("t")
	o.apply([]zkwatch.Change{{Path: topic, Data: []byte(`{"version":1,"partitions":{"0":[1]}}`), Stat: model.Stat{Czxid: 5, Mzxid: 5}}, {Mark: zkwatch.Synced}})
	o.apply([]zkwatch.Change{{Path: topic, Deleted: true}, {Path: request, Deleted: true}, {Path: request, Deleted: true}})
	if len(states) != 1 || states[0] != "done" || len(o.deletions.followed) > 0 {
		t.Errorf("reported %v, and follows %v", states, o.deletions.followed)
	}
}
