package app_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// electing is a lab for testing elections.
type electing struct{ *labtest.Lab }

func partition(tp model.TopicPartition) model.Scope {
	return model.Scope{Subject: model.Subject{Kind: model.PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}}
}

// preview asks for the result of an election without running it.
func (d electing) preview(s model.Strategy, scope model.Scope) *model.ElectionPreview {
	d.T.Helper()
	f := d.Frame()
	before := f.Preview
	d.Press(model.PreviewElection{Strategy: s, Scope: scope})
	f = d.Await("the preview is there", func(f *model.Frame) bool {
		p := f.Preview
		return p != nil && !isSamePreview(p, before) && p.Strategy == s && p.Scope == scope
	})
	return f.Preview
}

// elected is the effect of an election on a partition.
type elected struct {
	verdict model.Verdict
	record  model.LeaderIsrAndControllerEpoch // as written to ZooKeeper
	sent    []int32                           // brokers that got a LeaderAndIsr request with it
}

// elect runs an election and returns its effect on a partition. It returns false if the
// partition was left out.
func (d electing) elect(s model.Strategy, scope model.Scope, tp model.TopicPartition) (elected, bool) {
	d.T.Helper()
	f := d.Frame()
	from := labtest.Records(&f)
	d.Do(model.RunElection{Strategy: s, Scope: scope})
	f = d.Await("the election has ended", func(f *model.Frame) bool {
		return slices.ContainsFunc(labtest.Steps[*model.End](f, from), func(e *model.End) bool {
			return e.Event.Event.State() == model.StateManualLeaderBalance
		})
	})
	return outcomeOf(&f, from, tp)
}

// outcomeOf finds the operator's last election after a position and returns its effect.
func outcomeOf(f *model.Frame, from uint64, tp model.TopicPartition) (out elected, ok bool) {
	within := false
	for i := range f.History.N {
		r := f.History.At(i)
		if r.Position <= from {
			continue
		}
		switch s := r.Step.(type) {
		case *model.Begin:
			within = s.Event.Event.State() == model.StateManualLeaderBalance
			if within {
				out, ok = elected{}, false
			}
		case *model.End:
			within = false
		case *model.Elect:
			if within && s.TopicPartition == tp {
				out.verdict, ok = s.Verdict, true
			}
		case *model.MovePartition:
			if within && s.TopicPartition == tp {
				out.record = *s.Leadership
			}
		case *model.Send:
			if l, is := s.Request.(*model.LeaderAndIsrRequest); within && is && tells(l, tp, out.record.LeaderEpoch) {
				out.sent = append(out.sent, s.Broker)
			}
		}
	}
	slices.Sort(out.sent)
	return out, ok
}

// tells reports whether the request contains the partition with that epoch, and not as a
// new one.
func tells(r *model.LeaderAndIsrRequest, tp model.TopicPartition, epoch int32) bool {
	return slices.ContainsFunc(r.Entries, func(e model.LeaderAndIsrEntry) bool {
		return e.TopicPartition == tp && e.Leadership.LeaderEpoch == epoch && !e.IsNew
	})
}

// outcome is the expected result of an election.
type outcome struct {
	leader   int32
	isr      []int32
	recovery model.RecoveryState
	unclean  bool
	told     []int32 // live brokers that get a LeaderAndIsr request
}

// elects previews an election and runs it, and compares both with the expected outcome. It
// also checks that the leader epoch has increased.
func (d electing) elects(s model.Strategy, tp model.TopicPartition, want outcome) {
	d.T.Helper()
	before, events := d.State(tp), d.EventCount()
	p := d.preview(s, partition(tp))
	if len(p.Results) != 1 || p.Total != 1 {
		d.T.Fatalf("the preview has %d results of %d", len(p.Results), p.Total)
	}
	r := p.Results[0]
	if r.Error != model.ErrNone || r.OldLeader != before.Leader || r.Verdict.New == nil {
		d.T.Fatalf("the preview says %s %s, leader before %d", r.Error, r.Why, r.OldLeader)
	}
	got, ok := d.elect(s, partition(tp), tp)
	if !ok {
		d.T.Fatal("nothing was elected")
	}
	if got.record.Leader != want.leader || !slices.Equal(got.record.ISR, want.isr) || got.record.Recovery != want.recovery || got.verdict.Unclean != want.unclean {
		d.T.Errorf("elected %s, record %+v, want %+v", &got.verdict, got.record, want)
	}
	if got.record.LeaderEpoch != before.LeaderEpoch+1 || got.record.PartitionEpoch != before.PartitionEpoch+1 {
		d.T.Errorf("leader epoch %d, version %d after %d, %d", got.record.LeaderEpoch, got.record.PartitionEpoch, before.LeaderEpoch, before.PartitionEpoch)
	}
	if f := d.Frame(); got.record.ControllerEpoch != f.View.Epoch {
		d.T.Errorf("controller epoch %d in the record", got.record.ControllerEpoch)
	}
	if !slices.Equal(got.sent, want.told) {
		d.T.Errorf("LeaderAndIsr went to %v, want %v", got.sent, want.told)
	}
	if n := r.Verdict.New; n.Leader != got.record.Leader || !slices.Equal(n.ISR, got.record.ISR) || n.LeaderEpoch != got.record.LeaderEpoch ||
		n.Recovery != got.record.Recovery || r.Verdict.Unclean != got.verdict.Unclean || !slices.Equal(r.Verdict.Recipients, got.verdict.Recipients) {
		d.T.Errorf("previewed %s to %v, but came out %s to %v", &r.Verdict, r.Verdict.Recipients, &got.verdict, got.verdict.Recipients)
	}
	if now := d.State(tp); now.Leader != want.leader || now.LeaderEpoch != got.record.LeaderEpoch {
		d.T.Errorf("the state znode says leader %d epoch %d", now.Leader, now.LeaderEpoch)
	}
	for _, id := range want.told {
		d.Await("the broker knows the leader", func(*model.Frame) bool {
			b := d.Cluster().Cluster().Broker(id).Snapshot()
			h, hosts := b.Find(tp)
			return hosts && h.Leader == want.leader && h.LeaderEpoch >= got.record.LeaderEpoch
		})
	}
	d.Settled()
	if told := d.ToldOf(events, tp, got.record.LeaderEpoch); !slices.Equal(told, want.told) {
		d.T.Errorf("on their sockets %v got LeaderAndIsr, want %v", told, want.told)
	}
}

// passesOver previews and runs an election that must not change a partition.
func (d electing) passesOver(s model.Strategy, tp model.TopicPartition, code model.KafkaError) {
	d.T.Helper()
	d.Await("nobody is to join the ISR", func(f *model.Frame) bool { // otherwise the leader could write in the meantime
		l := f.View.Leadership(tp)
		return labtest.Idle(f) && (l.Leader == model.NoLeader || !slices.ContainsFunc(f.View.Assignment(tp).Replicas, func(id int32) bool {
			return f.View.Broker(id) != nil && !slices.Contains(l.ISR, id)
		}))
	})
	d.Settled()
	before := d.State(tp)
	r := d.preview(s, partition(tp)).Results[0]
	if r.Error != code || r.Why == "" || r.Verdict.New != nil {
		d.T.Errorf("the preview of %s on %s says %s %q, want %s", s, tp, r.Error, r.Why, code)
	}
	if got, _ := d.elect(s, partition(tp), tp); got.verdict.New != nil {
		d.T.Errorf("%s on %s: %s", s, tp, &got.verdict)
	}
	if now := d.State(tp); now.PartitionEpoch != before.PartitionEpoch {
		d.T.Errorf("the state znode of %s was written", tp)
	}
}

// followed waits until these brokers are in a partition's ISR again.
func (d electing) followed(tp model.TopicPartition, isr ...int32) {
	d.T.Helper()
	d.Await("the ISR is whole", func(f *model.Frame) bool {
		l := f.View.Leadership(tp)
		return l != nil && len(l.ISR) == len(isr) && !slices.ContainsFunc(isr, func(id int32) bool { return !slices.Contains(l.ISR, id) }) && labtest.Idle(f)
	})
	d.Settled()
}

func TestPreferredElection(t *testing.T) {
	t.Parallel()
	d := electing{labtest.StartWithScreen(t, lab.Options{Brokers: 3})}
	d.Up()
	d.Cut(1)
	d.passesOver(model.PreferredStrategy, orders0, model.ErrPreferredLeaderNotAvailable)
	d.Back(1)
	d.followed(orders0, 1, 2, 3)
	isr := d.State(orders0).ISR
	d.elects(model.PreferredStrategy, orders0, outcome{leader: 1, isr: isr, told: []int32{1, 2, 3}})
	d.passesOver(model.PreferredStrategy, orders0, model.ErrElectionNotNeeded)
	d.passesOver(model.PreferredStrategy, orders1, model.ErrElectionNotNeeded)
}

func TestOfflineElection(t *testing.T) {
	t.Parallel()
	d := electing{labtest.StartWithScreen(t, lab.Options{Brokers: 3})}
	d.Up()
	d.Cut(1)
	d.Back(1)
	d.followed(orders0, 1, 2, 3)
	isr := d.State(orders0).ISR // 1 comes last now, but the order doesn't matter
	d.elects(model.OfflineStrategy, orders0, outcome{leader: 1, isr: isr, told: []int32{1, 2, 3}})

	d.lose(clicks0)
	d.passesOver(model.OfflineStrategy, clicks0, model.ErrEligibleLeadersNotAvailable)
	path := model.TopicConfigPath("clicks")
	if r, _ := d.Cluster().Store().Apply(0, server.Set(path, model.EncodeConfig(map[string]string{"unclean.leader.election.enable": "true"}), server.AnyVersion)); r.Code != server.OK {
		t.Fatalf("set %s: %s", path, r.Code)
	}
	d.elects(model.OfflineStrategy, clicks0, outcome{leader: 2, isr: []int32{2}, recovery: model.Recovering, unclean: true, told: []int32{2}})
}

// lose leaves clicks-0 without a leader: broker 1 was the last one in the ISR and is dead,
// and broker 2 is live but not in sync.
func (d electing) lose(model.TopicPartition) {
	d.T.Helper()
	d.followed(clicks0, 1, 2) // otherwise another broker might be the last one
	d.Cut(2)
	d.Cut(1)
	f := d.Back(2)
	if l := f.View.Leadership(clicks0); l.Leader != model.NoLeader || !slices.Equal(l.ISR, []int32{1}) || f.View.PartitionState(clicks0) != model.OfflinePartition {
		d.T.Fatalf("%s has leader %d, ISR %v", clicks0, l.Leader, l.ISR)
	}
}

func TestUncleanElection(t *testing.T) {
	t.Parallel()
	d := electing{labtest.StartWithScreen(t, lab.Options{Brokers: 3})}
	d.Up()
	d.lose(clicks0)
	d.passesOver(model.OfflineUncleanStrategy, orders1, model.ErrElectionNotNeeded)
	d.elects(model.OfflineUncleanStrategy, clicks0, outcome{leader: 2, isr: []int32{2}, recovery: model.Recovering, unclean: true, told: []int32{2}})
	d.passesOver(model.OfflineUncleanStrategy, clicks0, model.ErrElectionNotNeeded)
}

func TestReassignElection(t *testing.T) {
	d := electing{labtest.StartWithScreen(t, lab.Options{Brokers: 4})}
	d.Up()
	d.Cluster().Cluster().Broker(4).SetBehavior(broker.Behavior{Mode: model.Lagging})
	d.Do(model.Reassign{TopicPartition: unclean0, Target: []int32{4, 3}})
	d.Await("the move is under way", func(f *model.Frame) bool { return f.View.IsBeingReassigned(unclean0) && labtest.Idle(f) })
	d.Settled()
	// The target is 4,3. Broker 4 is not in the ISR. Broker 2 leaves, so it gets no
	// request.
	d.elects(model.ReassignStrategy, unclean0, outcome{leader: 3, isr: []int32{2, 3}, told: []int32{3, 4}})
}

func TestControlledShutdownElection(t *testing.T) {
	t.Parallel()
	d := electing{labtest.StartWithScreen(t, lab.Options{Brokers: 3})}
	d.Up()
	d.Pause()
	d.Session().Do(model.ShutDownBroker{Broker: 1})
	d.Await("the broker has asked", func(f *model.Frame) bool { return f.At != nil && strings.Contains(f.At.String(), "ControlledShutdown") })
	// The election is queued behind the shutdown, so nothing can happen between them.
	d.Do(model.RunElection{Strategy: model.ControlledShutdownStrategy, Scope: partition(orders0)})
	d.Await("the election is queued", func(f *model.Frame) bool { return f.QueueLen >= 2 })
	var f model.Frame
	for range 3 { // past the shutdown, to where the election begins
		if f = d.Step(model.EventGrain); f.At != nil && strings.Contains(f.At.String(), "OperatorElection") {
			break
		}
	}
	if !slices.Equal(f.View.ShuttingDown(), []int32{1}) {
		t.Fatalf("shutting down: %v, at %v", f.View.ShuttingDown(), f.At)
	}
	before := *f.View.Leadership(orders0)
	if before.Leader != 2 || !slices.Equal(before.ISR, []int32{2, 3}) {
		t.Fatalf("the shutdown left leader %d, ISR %v", before.Leader, before.ISR)
	}
	r := d.preview(model.ControlledShutdownStrategy, partition(orders0)).Results[0]
	f = d.Frame()
	from := labtest.Records(&f)
	d.Continue()
	f = d.Await("the election has ended", func(f *model.Frame) bool {
		got, ok := outcomeOf(f, from, orders0)
		return ok && len(got.sent) == 3
	})
	got, _ := outcomeOf(&f, from, orders0)
	if got.record.Leader != 2 || !slices.Equal(got.record.ISR, []int32{2, 3}) || got.record.LeaderEpoch != before.LeaderEpoch+1 || !slices.Equal(got.sent, []int32{1, 2, 3}) {
		t.Errorf("record %+v sent to %v, before %+v", got.record, got.sent, before)
	}
	if r.Error != model.ErrNone || r.Verdict.String() != got.verdict.String() || !slices.Equal(r.Verdict.Recipients, []int32{1, 2, 3}) {
		t.Errorf("previewed %s %s to %v, came out %s", r.Error, &r.Verdict, r.Verdict.Recipients, &got.verdict)
	}
	d.Await("the broker is gone", func(f *model.Frame) bool { return f.View.Broker(1) == nil && labtest.Idle(f) })
	d.Back(1)
	d.followed(orders0, 1, 2, 3)
	// No broker is shutting down, so the first replica leads again, and the ISR stays the
	// same.
	d.elects(model.ControlledShutdownStrategy, orders0, outcome{leader: 1, isr: d.State(orders0).ISR, told: []int32{1, 2, 3}})
}

func TestElectionOnATopicAndOnABroker(t *testing.T) {
	t.Parallel()
	d := electing{labtest.StartWithScreen(t, lab.Options{Brokers: 3})}
	d.Up()
	d.Cut(1)
	d.Back(1)
	d.followed(orders0, 1, 2, 3)
	d.followed(clicks0, 1, 2)
	scope := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}}
	p := d.preview(model.PreferredStrategy, scope)
	var codes []model.KafkaError
	for _, r := range p.Results {
		codes = append(codes, r.Error)
	}
	if want := []model.KafkaError{model.ErrNone, model.ErrElectionNotNeeded, model.ErrElectionNotNeeded}; !slices.Equal(codes, want) {
		t.Errorf("the preview of the topic says %v, want %v", codes, want)
	}
	if n := d.preview(model.PreferredStrategy, model.Scope{}).Total; n != 6 {
		t.Errorf("all partitions are %d", n)
	}
	scope = model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 1}}
	if n := d.preview(model.PreferredStrategy, scope).Total; n != 5 {
		t.Errorf("broker 1 has %d partitions", n)
	}
	if got, ok := d.elect(model.PreferredStrategy, scope, orders0); !ok || got.record.Leader != 1 {
		t.Errorf("%s has leader %d", orders0, got.record.Leader)
	}
	if _, ok := d.elect(model.PreferredStrategy, scope, clicks0); ok {
		t.Errorf("%s was elected again", clicks0)
	}
	d.Do(model.DeleteTopic{Topic: "unclean"})
	d.Await("the topic is gone", func(f *model.Frame) bool { return !f.View.KnowsTopic("unclean") && labtest.Idle(f) })
	if n := d.Ask(model.RunElection{Strategy: model.PreferredStrategy, Scope: partition(model.TP("nosuch", 7))}); n.Level != model.Info {
		t.Errorf("%s", n.Text)
	}
	if r := d.preview(model.PreferredStrategy, partition(model.TP("nosuch", 7))).Results; len(r) != 1 || r[0].Error != model.ErrUnknownTopicOrPartition {
		t.Errorf("a partition that is not there: %+v", r)
	}
}

func TestPreferredElectionIsARequestExceptInScenarios(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	for event, stage := range map[string]script.Stage{
		"ReplicaLeaderElection": d.Session(),
		"OperatorElection":      debugger.ScenarioStage{Session: d.Session()},
	} {
		d.Cut(1)
		d.Back(1)
		before := d.Await("broker 1 is in sync", func(f *model.Frame) bool { return slices.Contains(f.View.Partition(orders0).ISR(), 1) })
		if _, err := stage.Execute(t.Context(), model.RunElection{Strategy: model.PreferredStrategy, Scope: partition(orders0)}); err != nil {
			t.Fatal(err)
		}
		isResult := func(n model.Notice) bool {
			return n.Seq > before.Notices.Seq() && n.Text == "1 leader changed: broker 1 now leads orders-0"
		}
		after := d.Await("the result", func(f *model.Frame) bool { return slices.ContainsFunc(f.Notices, isResult) })
		isEvent := func(b *model.Begin) bool { return strings.HasPrefix(b.Event.Event.String(), event) }
		if !slices.ContainsFunc(labtest.Steps[*model.Begin](&after, labtest.Records(&before)), isEvent) {
			t.Errorf("there was no event %s", event)
		}
	}
}
