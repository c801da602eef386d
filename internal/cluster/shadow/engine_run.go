package shadow

import (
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

// startEngine starts an engine with the settings that the real controller probably has. See engineRun for quiet.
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

// startEngineWith starts an engine with the given settings, as the controller of the given epoch.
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

// maxListedReplicas is the number of replicas up to which every step of a takeover is reported. The records of
// those steps take about as much memory as the cluster itself.
const maxListedReplicas = 750_000

// shortenTakeover saves a new engine work. The engine shares the znodes that are decoded already. If its takeover
// is not reported in full, it also skips the transitions of replicas that simply stay online, except in topics that
// have queued changes.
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

// stopEngine ends the engine, if one runs, and drops all that it was waiting for.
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

// stopFailedEngine ends an engine that could not take over or has resigned, and tells the operator. Another engine is tried
// later.
func (f *follower) stopFailedEngine() {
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

// protocol guesses the controller's inter.broker.protocol.version from the formats of the znodes.
func (f *follower) protocol() model.InterBrokerProtocol {
	protocol, _ := state.InferTree(&f.tree).Protocol() // only a configured protocol can be invalid
	return protocol
}

// listener returns the name of a listener that most brokers have. The engine needs one, but never connects to it.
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

// forwardConfigChange tells the engine if a changed config znode switches unclean leader election on or off. The
// real controller hears that from its broker, not through a watch. Its server.properties cannot be seen, and is
// assumed to leave the setting off.
func (f *follower) forwardConfigChange(p *pendingChange) {
	if p.ref.Kind != model.ConfigEntityZnode {
		return
	}
	cfg := f.run.engine.Config()
	if news := model.UncleanChange(p.ref, cfg.ID, model.IsOn(cfg.BrokerConfig[model.UncleanSetting]), false, f.znodeData); news != nil {
		f.sendInput(news)
	}
}

// znodeData returns the data of a znode in the tree, or nil if it is not there.
func (f *follower) znodeData(path string) []byte {
	if z := f.tree.Find(path); z != nil {
		return z.Data
	}
	return nil
}

// sendInput tells the engine that something has happened now.
func (f *follower) sendInput(in model.Input) {
	f.run.engine.Accept(model.TimedInput{At: f.clock.now, Of: in})
}
