package shadow

import (
	"encoding/binary"
	"errors"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// engineRun is one engine (the follower's copy of the controller) with all that ends when it does. An engine takes
// over from the follower's tree of znodes, and runs until the cluster elects another controller or the engine loses
// track of the real one. The zero value means that no engine runs.
type engineRun struct {
	engine  *engine.Engine
	watches znodes.Watches // that the engine has set on the tree

	// electing is true until the engine has won its election. Until then it is shown the znodes as they were before
	// the real controller won: no /controller, and the previous epoch.
	electing bool
	// quiet is true while the engine catches up with a controller that took over long ago. Its steps are not
	// reported then, and its writes are not compared with the real controller's.
	quiet   bool
	removed map[string]bool // paths that the engine has deleted while quiet; they stay in the tree, hidden from it

	await        *awaitedCall // writes that wait for the real controller's; nil if there are none
	event        currentEvent
	stopReplicas stopReplicaRequests
	rereader     stateRereader
}

// startEngine lets an engine take over. It is quiet if the real controller took over long ago;
// if that one has just taken over, what the engine does is reported.
func (f *follower) startEngine(quiet bool) {
	id, epoch, _ := f.controller()
	cfg := engine.DefaultConfig(id)
	cfg.AutoRebalance = false // the real timer cannot be seen, so its elections are inferred from their writes
	cfg.DeleteTopicEnable = !f.assumptions.disabled
	cfg.IBP = f.protocol()
	cfg.InterBrokerListener = f.listener()
	cfg.BrokerConfig = engine.WithDynamicSettings(nil, id, f.znodeData)
	f.startEngineWith(cfg, epoch, quiet)
}

func (f *follower) startEngineWith(cfg engine.Config, epoch int32, quiet bool) {
	f.run = engineRun{engine: engine.New(cfg), electing: true, quiet: quiet, removed: map[string]bool{}}
	if !f.adopting {
		f.run.engine.OmitStateRequests() // no broker receives them
	}
	f.shortenTakeover(quiet)
	f.epoch = epoch
	f.hadEngine = true
	f.obstacle = obstacle{}
	f.restarts.noteStart(f.clock.now)
	f.assumptions.noteEngineStart(&f.tree, &f.changes, quiet)
	f.sendInput(&model.Started{})
}

// maxListedReplicas is the number of replicas up to which a takeover is told in full. Its records take about as much
// memory as the cluster.
const maxListedReplicas = 750_000

// shortenTakeover spares a new engine what is decoded already, and the steps that nobody will see.
func (f *follower) shortenTakeover(quiet bool) {
	large := f.decoded != nil && f.decoded.ReplicaCounts[model.OnlineReplica] > f.maxListedReplicas
	if f.decoded != nil {
		f.run.engine.ShareWith(f.decoded)
	}
	if f.adopting || !quiet && !large {
		return
	}
	ahead := f.changes.topics()
	f.run.engine.Resume(func(topic string) bool { return ahead[topic] })
	if !quiet {
		f.out.notify(f.clock.now, model.Info, "the cluster is large, so the steps of the new controller leave out the replicas that stay online")
	}
}

func (f *follower) stopEngine() {
	if f.run.engine == nil {
		return
	}
	f.run.engine.Close()
	f.run = engineRun{}
	f.restarts.planAt(f.clock.now + restMillis)
}

func (f *follower) restartEngine() {
	f.stopEngine()
	f.startEngine(true)
}

func (f *follower) breakOff() {
	f.obstacle = obstacle{reason: "the engine resigned"}
	err := f.run.engine.TakeoverError()
	if err != nil {
		f.obstacle.reason = err.Error()
	}
	if bad, ok := errors.AsType[*model.DecodeError](err); ok {
		f.obstacle.path = bad.Path
	}
	f.stopEngine()
	f.restarts.planAfterFailure(f.clock.now)
	f.out.notifyBreakOff(f.clock.now, f.obstacle.reason)
}

// protocol is what the controller probably has.
func (f *follower) protocol() model.InterBrokerProtocol {
	protocol, _ := state.InferTree(&f.tree).Protocol() // only a configured protocol can be invalid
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
	cfg := f.run.engine.Config()
	if news := model.UncleanChange(p.ref, cfg.ID, model.IsOn(cfg.BrokerConfig[model.UncleanSetting]), false, f.znodeData); news != nil {
		f.sendInput(news)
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
		f.run.event = currentEvent{assumed: hasUnseenInput(s.Event.Event), confirmed: map[string]bool{}}
		_, f.run.event.standIn = s.Event.Event.(*model.OperatorElection)
	case *model.Call:
		f.performCall(s)
		return
	case *model.Send:
		f.run.stopReplicas.add(s, f.clock.now)
	case *model.Link:
		if !s.Up {
			f.run.stopReplicas.dropBroker(s.Broker.ID)
		}
	}
	f.recordStep(at)
	r := model.Result{}
	if _, ok := at.(*model.Draw); ok {
		f.lastTopicID++
		binary.BigEndian.PutUint64(r.ID[8:], f.lastTopicID) // topics without an id must get different ones
	}
	f.settle(r)
	if _, ok := at.(*model.End); ok {
		f.endEvent()
	}
}

func (f *follower) settle(r model.Result) {
	r.At = f.clock.now
	f.run.engine.Settle(r)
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
	if f.run.quiet {
		return
	}
	if f.run.event.standIn {
		at = withoutOperator(at)
	}
	r := model.Record{At: f.clock.now, EventSeq: f.run.engine.EventSeq(), Step: at, Origin: f.run.engine.Origin(0), Inferred: f.run.event.assumed}
	switch s := at.(type) {
	case *model.MovePartition:
		r.Inferred = f.isInferred(s.TopicPartition) || f.deleting(s.Topic)
	case *model.MoveReplica:
		r.Inferred = f.isInferred(s.TopicPartition) || removesReplica(s.To)
		if f.deleting(s.Topic) { // of a deletion, the znodes show only that replicas leave the ISR
			r.Inferred = s.To != model.OfflineReplica || !f.run.event.confirmed[model.TopicPartitionStatePath(s.TopicPartition)]
		}
	case *model.Mark:
		r.Inferred = s.Set != model.ToBeDeleted || s.On && f.assumptions.isEarly(s.Topic) // only this set is visible, as /admin/delete_topics
	case *model.Begin, *model.End, *model.Elect, *model.RefusePartition, *model.RefuseReplica, *model.Link:
	case *model.Call:
		if !s.Writes() {
			return
		}
		r.Inferred = false // it is reported only if the controller has made it
	case *model.Send:
		if s.Request.Kind() != model.StopReplicaKind { // other requests would flood the history
			return
		}
		r.Inferred = true
	default:
		return
	}
	f.run.event.records = append(f.run.event.records, r)
	switch at.(type) {
	case *model.Begin, *model.End:
	default:
		f.run.event.noteworthy = true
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
	if f.run.event.confirmed[model.TopicPartitionStatePath(tp)] {
		return false
	}
	return f.run.event.assumed || f.assumptions.isEarly(tp.Topic) || f.out.hasDiverged(tp)
}

// reportEventSoFar reports the steps that were kept.
func (f *follower) reportEventSoFar() {
	f.out.addRecords(f.deletions.withMissedSteps(f.run.event.records, f.clock.now)...)
	f.run.event.records = nil
}

// endEvent reports an event, unless the real controller did something else.
func (f *follower) endEvent() {
	if f.run.event.abandoned {
		f.run.event = currentEvent{}
		f.restarts.plan(f.clock.now)
		return
	}
	if f.run.event.noteworthy {
		f.reportEventSoFar()
	}
	f.run.event = currentEvent{}
}

// sendInput tells the engine that something has happened now.
func (f *follower) sendInput(in model.Input) {
	f.run.engine.Accept(model.TimedInput{At: f.clock.now, Of: in})
}

// currentEvent is the controller event that the engine is handling. Its steps are held back until a write of the real
// controller confirms them, or the event ends without being contradicted.
type currentEvent struct {
	assumed    bool            // its cause was assumed, not seen in ZooKeeper
	standIn    bool            // it replaces an unknown event of the real controller; see withoutOperator
	abandoned  bool            // the real controller did not make one of its writes, so nothing more of it is reported
	noteworthy bool            // it has a step to report besides its beginning and end
	confirmed  map[string]bool // paths that the real controller wrote as the engine proposed
	records    []model.Record  // steps that are not reported yet
}
