package shadow

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file is the life of an engine: it takes over, with the tree as it is, and ends when
// the cluster has another controller.

// startEngine lets an engine take over. It is quiet if the real controller took over long ago;
// if that one has just taken over, what the engine does is reported.
func (f *follower) startEngine(quiet bool) bool {
	id, epoch, _ := f.controller()
	cfg := engine.DefaultConfig(id)
	cfg.AutoRebalance, cfg.DeleteTopicEnable, cfg.IBP, cfg.InterBrokerListener = false, !f.deletionDisabled, f.protocol(), f.listener()
	cfg.BrokerConfig = engine.WithDynamicSettings(nil, id, f.znodeData)
	f.startEngineWith(cfg, epoch, quiet)
	return true
}

func (f *follower) startEngineWith(cfg engine.Config, epoch int32, quiet bool) {
	if f.engine = engine.New(cfg); !f.adopting {
		f.engine.OmitStateRequests()
	}
	f.shortenTakeover(quiet)
	f.term, f.began, f.quiet, f.electing, f.broken, f.restartAt, f.started = epoch, true, quiet, true, "", 0, f.now
	// A request that is still pending stays early: the new engine has yet to come to it.
	maps.DeleteFunc(f.early, func(topic string, _ bool) bool {
		return !quiet || f.changes.oldestOf(model.DeleteTopicPath(topic)) == nil
	})
	f.removed = map[string]bool{}
	if markers := f.tree.Find(model.DeleteTopicsPath); quiet && markers != nil {
		for topic := range markers.Children() {
			f.early[topic] = true
		}
	}
	f.engine.Accept(model.TimedInput{At: f.now, Of: &model.Started{}})
}

// maxListedReplicas is the number of replicas up to which a takeover is told in full. Its records take about as much
// memory as the cluster.
const maxListedReplicas = 750_000

// shortenTakeover spares a new engine what is decoded already, and the steps that nobody will see.
func (f *follower) shortenTakeover(quiet bool) {
	large := f.decoded != nil && f.decoded.ReplicaCounts[model.OnlineReplica] > f.maxListedReplicas
	if f.decoded != nil {
		f.engine.ShareWith(f.decoded)
	}
	if f.adopting || !quiet && !large {
		return
	}
	ahead := f.changes.topics()
	f.engine.Resume(func(topic string) bool { return ahead[topic] })
	if !quiet {
		f.tell(model.Info, "the cluster is large, so the steps of the new controller leave out the replicas that stay online")
	}
}

// stopEngine ends the engine, and all that it waits for.
func (f *follower) stopEngine() {
	if f.engine == nil {
		return
	}
	f.engine.Close()
	f.engine, f.await, f.quiet, f.held, f.reread, f.verify, f.phantom, f.restartAt = nil, nil, false, nil, nil, nil, nil, 0
	f.event = currentEvent{}
	f.watches = znodes.Watches{}
	f.restartAt = f.now + 1_000 // unless there is a new controller before
}

// planRestart lets the engine start again when its event has ended.
func (f *follower) planRestart() {
	if f.restartAt != 0 {
		return
	}
	if f.now-f.started > 10*f.pause {
		f.pause = restartMillis
	}
	f.restartAt = f.now
	if soon := f.started + f.pause; f.now < soon {
		f.restartAt = soon
		f.pause = min(2*f.pause, maxRestartMillis)
	}
}

func (f *follower) restartEngine() {
	f.stopEngine()
	f.startEngine(true)
}

// breakOff ends an engine that could not take over or that resigned. Another one is tried
// later.
func (f *follower) breakOff() {
	why := "the engine resigned"
	if err := f.engine.TakeoverError(); err != nil {
		why = err.Error()
	}
	f.brokenAt = ""
	if bad, ok := errors.AsType[*model.DecodeError](f.engine.TakeoverError()); ok {
		f.brokenAt = bad.Path
	}
	f.stopEngine()
	f.broken, f.news.BrokeOff = why, true
	f.restartAt = f.now + max(f.pause, 1_000)
	f.pause = min(2*f.pause, maxRestartMillis)
	f.tell(model.Warn, "kstate shows the znodes, but cannot follow the controller: "+why)
}

// protocol is what the controller probably has.
func (f *follower) protocol() model.InterBrokerProtocol {
	protocol, _ := state.InferTree(&f.tree).Protocol() // an inferred one is valid
	return protocol
}

// listener is one that most brokers have. Nobody is called on it.
func (f *follower) listener() string {
	var brokers []model.Broker
	if ids := f.tree.Find(model.BrokerIDsPath); ids != nil {
		for name, b := range ids.Children() {
			if reg, err := model.DecodeBroker(model.BrokerIDsPath+"/"+name, b.Data); err == nil {
				brokers = append(brokers, reg.Broker)
			}
		}
	}
	return model.CommonListener(brokers)
}

// forwardConfigChange tells the engine what the real controller learns from a changed config. Nobody
// sees the server.properties of that one.
func (f *follower) forwardConfigChange(p *pendingChange) {
	if p.ref.Kind != model.ConfigEntityZnode {
		return
	}
	cfg := f.engine.Config()
	if news := model.UncleanChange(p.ref, cfg.ID, model.IsOn(cfg.BrokerConfig[model.UncleanSetting]), false, f.znodeData); news != nil {
		f.engine.Accept(model.TimedInput{At: f.now, Of: news})
	}
}

// znodeData is that of a znode as last seen, or nil.
func (f *follower) znodeData(path string) []byte {
	if z := f.tree.Find(path); z != nil {
		return z.Data
	}
	return nil
}

// perform carries out one step of the engine.
func (f *follower) perform(at model.Step) {
	switch s := at.(type) {
	case *model.Begin:
		f.event = currentEvent{assumed: hasUnseenInput(s.Event.Event), confirmed: map[string]bool{}}
		_, f.event.standIn = s.Event.Event.(*model.OperatorElection)
	case *model.Call:
		f.performCall(s)
		return
	case *model.Send:
		f.hold(s)
	case *model.Link:
		if !s.Up {
			f.unhold(s.Broker.ID)
		}
	}
	f.recordStep(at)
	r := model.Result{}
	if _, ok := at.(*model.Draw); ok {
		f.draws++
		binary.BigEndian.PutUint64(r.ID[8:], f.draws) // topics without an id must get different ones
	}
	f.settle(r)
	if _, ok := at.(*model.End); ok {
		f.endEvent()
	}
}

func (f *follower) settle(r model.Result) {
	r.At = f.now
	f.engine.Settle(r)
}

// hasUnseenInput tells whether an event comes from an input that cannot be seen.
func hasUnseenInput(e model.Event) bool {
	switch e := e.(type) {
	case *model.AlterPartitionReceived, *model.ControlledShutdownEvent, *model.ApiPartitionReassignment, *model.OperatorElection, *model.OperatorTransition,
		*model.TopicDeletionStopReplicaResponseReceived, *model.LeaderAndIsrResponseReceived:
		return true
	case *model.ReplicaLeaderElection:
		return e.Request != nil
	}
	return false
}

// recordStep keeps a step until it is certain that the real controller did the same.
func (f *follower) recordStep(at model.Step) {
	if f.quiet {
		return
	}
	if f.event.standIn {
		at = withoutOperator(at)
	}
	r := model.Record{At: f.now, EventSeq: f.engine.EventSeq(), Step: at, Origin: f.engine.Origin(0), Inferred: f.event.assumed}
	switch s := at.(type) {
	case *model.MovePartition:
		r.Inferred = f.isInferred(s.TopicPartition) || f.deleting(s.Topic)
	case *model.MoveReplica:
		r.Inferred = f.isInferred(s.TopicPartition) || removesReplica(s.To)
		if f.deleting(s.Topic) { // of a deletion, the znodes show only that replicas leave the ISR
			r.Inferred = s.To != model.OfflineReplica || !f.event.confirmed[model.TopicPartitionStatePath(s.TopicPartition)]
		}
	case *model.Mark:
		r.Inferred = s.Set != model.ToBeDeleted || s.On && f.early[s.Topic] // the request comes and goes with that set
	case *model.Begin, *model.End, *model.Elect, *model.RefusePartition, *model.RefuseReplica, *model.Link:
	case *model.Call:
		if !s.Writes() {
			return
		}
		r.Inferred = false // it is reported only if the controller has made it
	case *model.Send:
		if s.Request.Kind() != model.StopReplicaKind { // the others come all the time
			return
		}
		r.Inferred = true
	default:
		return
	}
	f.event.records = append(f.event.records, r)
	switch at.(type) {
	case *model.Begin, *model.End:
	default:
		f.event.noteworthy = true
	}
}

// withoutOperator is what may be reported of a step, or nil. The shadow uses the operator's election to repeat one
// whose cause it has missed, but nobody has asked for that one.
func withoutOperator(at model.Step) model.Step {
	switch s := at.(type) {
	case *model.Begin, *model.End:
		return nil
	case *model.MovePartition:
		move := *s
		move.Reason = "kstate has not seen the cause"
		if s.From == model.NewPartition {
			move.Reason = "the partition is new"
		}
		return &move
	}
	return at
}

// removesReplica is true for the states in which a log is deleted, also after a reassignment. No znode shows them.
func removesReplica(s model.ReplicaState) bool {
	switch s {
	case model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful, model.ReplicaDeletionIneligible, model.NonExistentReplica:
		return true
	}
	return false
}

func (f *follower) deleting(topic string) bool {
	return f.tree.Find(model.DeleteTopicPath(topic)) != nil
}

// isInferred: nothing in the tree confirms what the engine does with the partition. If its
// status znode was written as proposed, that is confirmation enough.
func (f *follower) isInferred(tp model.TopicPartition) bool {
	if f.event.confirmed[model.TopicPartitionStatePath(tp)] {
		return false
	}
	_, diverged := f.diverged[tp.String()]
	return f.event.assumed || f.early[tp.Topic] || diverged
}

// reportEventSoFar reports the steps that were kept.
func (f *follower) reportEventSoFar() {
	f.report(f.event.records)
	f.event.records = nil
}

// endEvent reports an event, unless the real controller did something else.
func (f *follower) endEvent() {
	if f.event.abandoned {
		f.event = currentEvent{}
		f.planRestart()
		return
	}
	if f.event.noteworthy {
		f.reportEventSoFar()
	}
	f.event = currentEvent{}
}

// String is for messages.
func (f *follower) String() string {
	return fmt.Sprintf("term %d, quiet %v, awaits %v", f.term, f.quiet, f.await != nil)
}
