package runner

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"kstate/internal/debugger"
	"kstate/internal/timeline"
	"kstate/internal/znodes"
	"kstate/model"
)

// origin is where another future begins. A lab can't have the controller's memory, because its brokers
// are others. So a new controller takes over the znodes, and the rest is done again; see decision 015.
type origin struct {
	tree   znodes.Tree
	view   *model.View // of the same moment as the tree
	shown  *model.View // the controller's memory on the screen; nil if it is not known
	record int
	busy   bool // the controller was at work

	// What is done after the takeover, in this order. The tree is from before that.
	failures  []model.Command // break brokers as they were broken
	moves     []model.Reassign
	deletions []string
	unmarked  []string // of these, the ones whose marker somebody has removed

	// cause sets off again what the controller was doing; nil if it can't. The tree is from before it.
	cause  func(*debugger.Session)
	step   model.Pattern // before which the lab pauses
	passed int           // how many like steps come before it
}

// originOf is that of a frame. present are the znodes of the present.
func originOf(f *model.Frame, present znodes.Tree) (*origin, error) {
	moment := func(n int) (*model.Frame, *znodes.Tree) {
		if n == f.History.End() {
			return f, new(present.Fork())
		}
		if f := timeline.FrameAt(f, f.History, n); f != nil {
			return f, timeline.Znodes(f)
		}
		return nil, nil
	}
	_, ends := f.At.(*model.End)
	o := &origin{view: f.View, record: f.History.End(), busy: f.At != nil && !ends && !f.Mode.Beside()}
	if f.Controller.Self {
		o.shown = f.View
	}
	if f.Past != nil {
		o.record = f.Past.Record
	}
	_, t := moment(o.record)
	if t == nil {
		return nil, errors.New("this past has no znodes")
	}
	goesOn := f.QueueLen > 0 || slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 })
	if o.tree = t.Fork(); o.busy || ends && goesOn {
		o.findCause(f, moment)
	}
	broken := o.findFailures(f, t)
	if !o.waits() && !f.Mode.Beside() {
		o.findMoves(broken)
		o.findDeletions()
	}
	return o, nil
}

// findCause goes back to the last event that was not a broker's response.
func (o *origin) findCause(f *model.Frame, moment func(int) (*model.Frame, *znodes.Tree)) {
	h, begin, step := f.History, o.record, f.At
	text := step.String()
	if _, logs := step.(*model.Log); logs { // the rest may have epochs, which are others in the copy
		text, _, _ = strings.Cut(text, ":")
	}
	for o.step = model.Pattern(text); !beginsWork(step); {
		if begin--; begin < h.First {
			return
		}
		step = h.Record(begin).Step
		if step != nil && (step != f.At || f.Run != model.Waiting) && o.step.In(step.String()) { // a call that waits is recorded already
			o.passed++
		}
	}
	end := begin
	for end+1 < h.End() && h.Record(end+1).EventSeq != 0 {
		end++
	}
	before, base := moment(begin)
	if _, after := moment(end); base != nil && after != nil {
		if o.cause = causeOf(step.(*model.Begin).Event.Event, before.View, base, after); o.cause != nil {
			o.tree, o.view = *base, before.View
		}
	}
}

func beginsWork(s model.Step) bool {
	b, ok := s.(*model.Begin)
	if !ok {
		return false
	}
	switch b.Event.Event.(type) {
	case *model.LeaderAndIsrResponseReceived, *model.UpdateMetadataResponseReceived, *model.TopicDeletionStopReplicaResponseReceived:
		return false
	}
	return true
}

// causeOf is how to make an event happen again, or nil. The other arguments are those of undo.
func causeOf(e model.Event, known *model.View, t, after *znodes.Tree) func(*debugger.Session) {
	switch e := e.(type) {
	case *model.OperatorElection:
		return func(s *debugger.Session) {
			s.Input(&model.OperatorElects{Strategy: e.Strategy, Partitions: e.Partitions})
		}
	case *model.ApiPartitionReassignment:
		return func(s *debugger.Session) { s.Ask(e.Request) }
	case *model.ReplicaLeaderElection:
		if e.Request != nil {
			return func(s *debugger.Session) { s.Ask(e.Request) }
		}
	}
	if commands := undo(e, known, t, after); commands != nil {
		return func(s *debugger.Session) { s.Do(model.Sequence{Commands: commands}) }
	}
	return nil
}

// undo takes out of a tree what an event was about to find, and returns the commands that bring it
// back. known is the controller's memory before the event, and after are the znodes at its end.
func undo(e model.Event, known *model.View, t, after *znodes.Tree) (redo []model.Command) {
	rewrite := func(path string) {
		if n := cmp.Or(t.Find(path), after.Find(path)); n != nil {
			redo = append(redo, model.WriteZnode{Path: path, Data: n.Data})
			t.Remove(path)
		}
	}
	switch e := e.(type) {
	case *model.ControlledShutdownEvent:
		redo = append(redo, model.ShutDownBroker{Broker: e.Request.BrokerID})
	case *model.ReplicaLeaderElection:
		rewrite(model.PreferredReplicaElectionPath)
	case *model.ZkPartitionReassignment:
		rewrite(model.ReassignPartitionsPath)
	case *model.TopicDeletion:
		for _, topic := range after.Make(model.DeleteTopicsPath).Names() {
			if !known.IsQueued(topic) && known.KnowsTopic(topic) {
				rewrite(model.DeleteTopicPath(topic))
			}
		}
	case *model.TopicChange:
		for _, topic := range after.Make(model.TopicsPath).Names() {
			if !known.KnowsTopic(topic) {
				rewrite(model.TopicPath(topic))
			}
		}
	case *model.BrokerChange:
		for _, b := range known.Brokers() {
			if path := model.BrokerIDPath(b.ID); after.Find(path) == nil {
				t.Apply(&model.Znode{Path: path, Data: model.EncodeBroker(&b, 5, -1, 0), Stat: model.Stat{EphemeralOwner: 1}})
				redo = append(redo, model.KillBroker{Broker: b.ID}, model.WriteZnode{Path: path, Delete: true})
			}
		}
		for _, name := range after.Make(model.BrokerIDsPath).Names() {
			if id, ok := model.ParseID(name); ok && known.Broker(id) == nil {
				t.Remove(model.BrokerIDPath(id))
				redo = append(redo, model.StartBroker{Broker: id})
			}
		}
	}
	return redo
}

// waits tells that the new controller does not take over until the operator lets it.
func (o *origin) waits() bool { return o.busy && o.cause == nil }

// findFailures lists what is wrong with the registered brokers. The takeover comes before that, since it tells
// them what they have.
func (o *origin) findFailures(f *model.Frame, shown *znodes.Tree) (broken []int32) {
	for _, b := range f.Brokers {
		switch path := model.BrokerIDPath(b.ID); {
		case o.tree.Find(path) == nil || shown.Find(path) == nil:
			continue
		case b.State == model.BrokerKilled:
			o.failures = append(o.failures, model.KillBroker{Broker: b.ID})
		case b.BrokenBy != nil:
			o.failures = append(o.failures, b.BrokenBy...)
		case slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Broker == b.ID && c.Silent(f.Now) > 0 }):
			o.failures = append(o.failures, model.SetBehavior{Broker: b.ID, Behavior: model.Silent})
		default:
			continue
		}
		broken = append(broken, b.ID)
	}
	return broken
}

// findMoves takes back the moves to broken brokers, which would hear of them in the takeover.
func (o *origin) findMoves(broken []int32) {
	if broken == nil || o.tree.Find(model.ReassignPartitionsPath) != nil {
		return
	}
	for t := range o.view.Topics() {
		z, found := o.tree.Znode(model.TopicPath(t.Name)), len(o.moves)
		a, _, err := model.DecodeTopic(z.Path, z.Data)
		if err != nil || o.view.IsQueued(t.Name) { // only the move keeps that topic from being deleted
			continue
		}
		for i := range a.Partitions {
			if p := &a.Partitions[i]; len(p.Adding) > 0 && len(model.Without(p.Adding, broken)) == 0 {
				o.moves = append(o.moves, model.Reassign{TopicPartition: model.TP(t.Name, p.Partition), Target: model.Without(p.Replicas, p.Removing)})
				p.ReplicaAssignment = model.ReplicaAssignment{Replicas: model.Without(p.Replicas, p.Adding)}
			}
		}
		if len(o.moves) > found {
			z.Data = model.EncodeTopic(a)
			o.tree.Apply(&z)
		}
	}
}

// findDeletions lists those that have begun. A takeover would not know how far they are, and would finish
// those that wait for a broken broker.
func (o *origin) findDeletions() {
	for topic := range o.view.TopicsWithDeletionStarted.All() {
		if o.tree.Find(model.DeleteTopicPath(topic)) == nil {
			o.unmarked = append(o.unmarked, topic)
		}
		o.tree.Remove(model.DeleteTopicPath(topic))
		o.deletions = append(o.deletions, topic)
	}
}
