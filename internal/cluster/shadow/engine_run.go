package shadow

import (
	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// The tracker infers the steps of a cluster's real controller by running a copy of it, the engine,
// on the same znodes. This file starts engines, and engine_stop.go stops them.

// An engineRun holds an engine and all the state that is discarded with it. An engine starts from
// the tracker's znode tree and runs until the cluster elects another controller or the engine loses
// track of the real one. The zero value means that no engine is running.
type engineRun struct {
	engine   *engine.Engine
	watches  znodes.Watches     // the watches that the engine has set on the tree
	releases model.ReleaseRange // what the znodes showed of the Kafka release when the engine started

	// electing is true until the engine has won its election. Until then it is shown the znodes as
	// they were before the real controller won: no /controller, and the previous epoch.
	electing bool

	// catchingUp is true while the engine catches up with a controller that took over long ago. Its
	// steps are not reported then, and its writes are not compared with the real controller's.
	catchingUp bool

	// hiddenPaths holds the znodes that the engine has deleted with a simulated write. They stay in
	// the tree, but the engine can't read them.
	hiddenPaths map[string]bool

	awaited      *awaitedCall // writes that wait for the real controller's; nil if there are none
	event        currentEvent
	stopReplicas stopReplicaRequests
	rereader     stateRereader
}

func (r *engineRun) isRunning() bool { return r.engine != nil }

// A startMode says what a new engine's takeover, its initial controller failover, stands for.
type startMode uint8

const (
	// reportTakeover is for a newly elected controller. The engine follows its failover step by step.
	reportTakeover startMode = iota

	// catchUp is for a controller that was already running. The engine's failover only rebuilds the
	// in-memory state, so its steps are not reported.
	catchUp
)

// startEngine starts an engine with the real controller's inferred config.
func (tr *tracker) startEngine(mode startMode) {
	id, epoch, _ := tr.controller()
	inferred := state.InferTree(&tr.tree)
	ibp, _ := inferred.Protocol() // only a configured protocol can be invalid
	cfg := tr.engineConfig(id, ibp)

	if mode == catchUp {
		tr.reportLostDeletions(tr.cannotResume)
	}
	tr.startEngineWith(cfg, epoch, mode)
	tr.run.releases = inferred.Releases()
}

// startEngineWith starts an engine with the given config as the controller for the given epoch.
func (tr *tracker) startEngineWith(cfg engine.Config, epoch int32, mode startMode) {
	tr.run = engineRun{
		engine:      engine.New(cfg),
		electing:    true,
		catchingUp:  mode == catchUp,
		hiddenPaths: map[string]bool{},
	}
	// Only a simulation has brokers that receive LeaderAndIsr and UpdateMetadata requests.
	if !tr.forSimulation {
		tr.run.engine.OmitStateRequests()
	}
	tr.shortenTakeover(mode)

	// After a failover or a lost connection, no later write can prove the discarded transitions.
	controllerChanged := epoch != tr.epoch
	if controllerChanged || !tr.hadEngine {
		clear(tr.missed.unproven)
	}
	if controllerChanged {
		tr.deletions.unqueueAll()
	}

	tr.epoch = epoch
	tr.hadEngine = true
	tr.obstacle = obstacle{}
	tr.restarts.recordStart(tr.clock.now)
	tr.assumptions.resetForNewEngine(&tr.tree, &tr.changes, mode)

	tr.sendInput(&model.Started{})
}

// maxListedReplicas is the number of replicas up to which every step of a takeover is reported. The
// records of those steps take about as much memory as the cluster itself.
const maxListedReplicas = 750_000

// shortenTakeover speeds up a new engine's initial failover by letting it reuse znodes that are
// already decoded. If the failover won't be reported or the cluster is large, the engine also skips
// the transitions of replicas that stay online. It never skips them in a simulation or for a topic
// with queued changes.
func (tr *tracker) shortenTakeover(mode startMode) {
	isLarge := false
	if tr.latestView != nil {
		isLarge = tr.latestView.ReplicaCounts[model.OnlineReplica] > tr.maxListedReplicas
		tr.run.engine.ShareWith(tr.latestView)
	}

	needsEveryStep := tr.forSimulation || (mode == reportTakeover && !isLarge)
	if needsEveryStep {
		return
	}

	changedTopics := tr.changes.topics()
	tr.run.engine.Resume(func(topic string) bool { return changedTopics[topic] })
	if mode == reportTakeover {
		tr.out.notify(tr.clock.now, model.Info,
			"the cluster is large, so the steps of the new controller leave out the replicas that stay online")
	}
}

// finishCatchingUp starts reporting the steps of an engine that was started with catchUp.
func (tr *tracker) finishCatchingUp() {
	for topic := range tr.run.engine.View().TopicsToBeDeleted.All() {
		tr.deletions.track(tr.deletionEvidence(), topic)
	}

	tr.run.catchingUp = false
	if tr.traceCallStacks {
		tr.run.engine.TraceCallStacks()
	}
}

// sendInput passes an input to the engine, stamped with the tracker's current time.
func (tr *tracker) sendInput(in model.Input) {
	tr.run.engine.Accept(model.TimedInput{At: tr.clock.now, Of: in})
}
