package shadow

import (
	"errors"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// The tracker infers the steps of a cluster's real controller by running a copy of it, the engine, on the same znodes.

// An engineRun holds an engine and all the state that is discarded with it. An engine starts from
// the tracker's znode tree and runs until the cluster elects another controller or the engine loses
// track of the real one. The zero value means that no engine is running.
type engineRun struct {
	engine  *engine.Engine
	watches znodes.Watches // that the engine has set on the tree
	release model.Release  // what the znodes showed of the cluster's release when the engine started

	// electing is true until the engine has won its election. Until then it is shown the znodes as they were before
	// the real controller won: no /controller, and the previous epoch.
	electing bool
	// catchingUp is true while the engine catches up with a controller that took over long ago. Its steps are not
	// reported then, and its writes are not compared with the real controller's.
	catchingUp  bool
	hiddenPaths map[string]bool // paths that the engine has deleted while quiet; they stay in the tree, hidden from it

	awaited      *awaitedCall // writes that wait for the real controller's; nil if there are none
	event        currentEvent
	stopReplicas stopReplicaRequests
	rereader     stateRereader
}

func (r *engineRun) isRunning() bool { return r.engine != nil }

// startEngine starts an engine with the real controller's inferred config. If quiet is true, the
// engine is catching up with a long-running controller, so its failover steps are not reported.
func (tr *tracker) startEngine(quiet bool) {
	id, epoch, _ := tr.controller()
	cfg := engine.DefaultConfig(id)
	cfg.AutoRebalance = false // the real timer cannot be seen, so its elections are inferred from their writes
	cfg.DeleteTopicEnable = !tr.assumptions.deletionDisabled
	inferred := state.InferTree(&tr.tree)
	cfg.IBP, _ = inferred.Protocol() // only a configured protocol can be invalid
	cfg.InterBrokerListener = tr.listener()
	cfg.BrokerConfig = engine.WithDynamicSettings(nil, id, tr.znodeData)
	if quiet {
		tr.reportLostDeletions(tr.cannotResume)
	}
	tr.startEngineWith(cfg, epoch, quiet)
	tr.run.release = inferred.Release()
}

// startEngineWith starts an engine with the given config as the controller for the given epoch.
func (tr *tracker) startEngineWith(cfg engine.Config, epoch int32, quiet bool) {
	tr.run = engineRun{engine: engine.New(cfg), electing: true, catchingUp: quiet, hiddenPaths: map[string]bool{}}
	if !tr.forSimulation { // only a simulation has brokers that get LeaderAndIsr and UpdateMetadata
		tr.run.engine.OmitStateRequests()
	}
	tr.shortenTakeover(quiet)
	if epoch != tr.epoch || !tr.hadEngine { // no later write can prove them any more
		clear(tr.missed.dropped)
	}
	if epoch != tr.epoch {
		tr.deletions.unqueueAll()
	}
	tr.epoch = epoch
	tr.hadEngine = true
	tr.obstacle = obstacle{}
	tr.restarts.recordStart(tr.clock.now)
	tr.assumptions.resetForNewEngine(&tr.tree, &tr.changes, quiet)
	tr.sendInput(&model.Started{})
}

// maxListedReplicas is the number of replicas up to which every step of a takeover is reported. The records of
// those steps take about as much memory as the cluster itself.
const maxListedReplicas = 750_000

// shortenTakeover speeds up a new engine's initial failover by letting it reuse znodes that are
// already decoded. If the failover won't be reported (quiet) or the cluster is large, the engine
// also skips the transitions of replicas that stay online. It never skips them in a simulation or
// for a topic with queued changes.
func (tr *tracker) shortenTakeover(quiet bool) {
	large := tr.decoded != nil && tr.decoded.ReplicaCounts[model.OnlineReplica] > tr.maxListedReplicas
	if tr.decoded != nil {
		tr.run.engine.ShareWith(tr.decoded)
	}
	if tr.forSimulation || !quiet && !large {
		return
	}
	ahead := tr.changes.topics()
	tr.run.engine.Resume(func(topic string) bool { return ahead[topic] }) // skips those transitions in all other topics
	if !quiet {
		tr.out.notify(tr.clock.now, model.Info, "the cluster is large, so the steps of the new controller leave out the replicas that stay online")
	}
}

// stopEngine stops the running engine, if any, discards its pending work and schedules a restart.
func (tr *tracker) stopEngine() {
	if tr.run.engine == nil {
		return
	}
	tr.dropEvent()
	tr.run.engine.Close()
	tr.run = engineRun{}
	tr.restarts.planAt(tr.clock.now + restartDelayMillis)
}

func (tr *tracker) restartEngine() {
	tr.stopEngine()
	tr.startEngine(true)
}

// stopFailedEngine stops an engine that has resigned or failed to take over, and schedules another
// attempt. It normally notifies the operator. It stays silent if the engine failed only because the
// real controller didn't make a proposed write.
func (tr *tracker) stopFailedEngine() {
	if tr.run.event.abandoned { // it has failed on codeNotWritten, and the next engine will not await that write
		tr.stopEngine()
		return
	}
	tr.obstacle = obstacle{reason: "the engine resigned"}
	err := tr.run.engine.TakeoverError()
	if err != nil {
		tr.obstacle.reason = err.Error()
	}
	if bad, ok := errors.AsType[*model.DecodeError](err); ok {
		tr.obstacle.path = bad.Path
	}
	tr.stopEngine()
	tr.restarts.planAfterFailure(tr.clock.now)
	tr.out.notifyCannotFollow(tr.clock.now, tr.obstacle.reason)
}

// listener returns the name of the listener that the most brokers have in common. The engine's
// config requires one, although the engine never connects to it.
func (tr *tracker) listener() string {
	var brokers []model.Broker
	if ids := tr.tree.Find(model.BrokerIDsPath); ids != nil {
		for name, b := range ids.Children() {
			if reg, err := model.DecodeBroker(model.BrokerIDsPath+"/"+name, b.Data); err == nil {
				brokers = append(brokers, reg.Broker)
			}
		}
	}
	return model.CommonListener(brokers)
}

// forwardConfigChange notifies the engine if the config change p enables or disables unclean leader
// election. This is necessary because the real controller learns of the change from its broker, not
// through a watch. The broker's server.properties is unknown, so the setting is assumed to be
// disabled there.
func (tr *tracker) forwardConfigChange(p *pendingChange) {
	if p.ref.Kind != model.ConfigEntityZnode {
		return
	}
	cfg := tr.run.engine.Config()
	wasOn := model.IsOn(cfg.BrokerConfig[model.UncleanSetting])
	const onInServerProperties = false
	if change := model.UncleanChange(p.ref, cfg.ID, wasOn, onInServerProperties, tr.znodeData); change != nil {
		tr.sendInput(change)
	}
}

// znodeData returns the data of the znode at path in the tracker's tree, or nil if it doesn't exist.
func (tr *tracker) znodeData(path string) []byte {
	if z := tr.tree.Find(path); z != nil {
		return z.Data
	}
	return nil
}

// sendInput passes an input to the engine, stamped with the tracker's current time.
func (tr *tracker) sendInput(in model.Input) {
	tr.run.engine.Accept(model.TimedInput{At: tr.clock.now, Of: in})
}
