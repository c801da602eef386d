package app

import (
	"errors"
	"slices"

	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

var errNoZnodes = errors.New("no znodes are known for this moment")

// A forkPoint is the moment in a cluster's history from which a simulated copy starts. It holds the
// znodes of that moment and, if possible, a fork: a copy of the controller with its in-memory state.
// See "The past is in the history" in docs/dev/decisions.md.
type forkPoint struct {
	shown  *frame.Frame   // the frame that shows the moment
	record int            // the first record of the history after the moment
	tree   znodes.Tree    // the znodes that the copy starts with
	given  *config.Broker // the cluster's settings; may be nil

	fork    *debugger.Fork // see hasFork
	forkErr error          // why making the fork has failed; nil if none was attempted

	// lostReplicas are in failed log directories, which the controller may not know yet.
	lostReplicas map[model.Replica]bool
}

// forkPointOf returns the forkPoint for the moment that f shows. present holds the cluster's
// current znodes.
func forkPointOf(f *frame.Frame, present znodes.Tree) (*forkPoint, error) {
	o := &forkPoint{shown: f, record: f.History.End(), lostReplicas: map[model.Replica]bool{}}
	shownTree := &present
	if f.Past != nil {
		o.record = f.Past.Record
		shownTree = timeline.Znodes(f)
	}
	for _, b := range f.Brokers {
		for _, tp := range b.Lost {
			o.lostReplicas[model.Replica{TopicPartition: tp, Broker: b.ID}] = true
		}
	}

	if hasControllerToFork(f) {
		o.forkErr = o.makeFork()
	}
	if o.hasFork() {
		return o, nil
	}

	if shownTree == nil {
		return nil, errNoZnodes
	}
	o.tree = shownTree.Fork()
	return o, nil
}

// hasControllerToFork reports whether f shows a controller of kstate's that is worth forking. That
// is not so if kstate only observes the cluster, or is on standby.
func hasControllerToFork(f *frame.Frame) bool {
	otherIsController := !f.Controller.Self && f.Controller.ID >= 0
	lacksRole := otherIsController || f.OnStandby()
	onStandby := f.Mode != frame.LabMode && lacksRole && isBetweenEvents(f)
	return !f.Mode.Observes() && !onStandby
}

// makeFork forks the controller and finds the znodes that go with it. If it fails, o has no fork.
func (o *forkPoint) makeFork() (err error) {
	o.fork, err = debugger.ForkAt(o.shown.History, o.record)
	if o.fork == nil {
		return err
	}
	o.fork.Faults = o.shown.Faults
	o.fork.Held = o.shown.Held

	if err := o.reconstructZnodes(); err != nil {
		o.fork.Engine.Close()
		o.fork = nil
		return err
	}
	return nil
}

// hasFork reports whether the original's controller continues in the copy. If not, a new controller
// has to take over.
func (o *forkPoint) hasFork() bool { return o.fork != nil }

// startsPaused reports whether the copy begins paused. It does if the operator was looking at the
// past or at a paused or slowed controller, and the fork has something to do.
func (o *forkPoint) startsPaused() bool {
	f := o.shown
	runsFreely := f.Past == nil && f.Run != frame.Paused && f.Pace == 0
	if !o.hasFork() || runsFreely {
		return false
	}

	switch o.fork.Engine.At().(type) {
	case nil:
		return false
	case *model.End:
		// The event is over, so only queued events and the brokers' responses are left.
		awaitsResponse := func(c model.Channel) bool { return c.Depth > 0 }
		return f.QueueLen > 0 || slices.ContainsFunc(f.Channels, awaitsResponse)
	}
	return true
}

// topicsWithoutConfigs returns the topics whose configs are missing from a replayed journal, because
// its controller has never read them.
func (o *forkPoint) topicsWithoutConfigs() (names []string) {
	topics := o.tree.Find(znode.TopicsPath)
	if topics == nil || o.shown.Mode != frame.ReplayMode {
		return nil
	}
	for _, name := range topics.Names() {
		if o.tree.Find(znode.TopicConfigPath(name)) == nil {
			names = append(names, name)
		}
	}
	return names
}

// failureCommands returns the commands that make the copy's brokers fail like the original's.
func (o *forkPoint) failureCommands() (commands []command.Command) {
	f := o.shown
	for _, b := range f.Brokers {
		commands = append(commands, b.BrokenBy...)
		registered := o.tree.Find(znode.BrokerIDPath(b.ID)) != nil

		if f.Mode == frame.LabMode {
			// A running broker without a registration has lost its session, and will register again.
			running := b.State == history.BrokerRunning || b.State == history.BrokerLive
			if running && !registered {
				commands = append(commands, command.StartBroker{Broker: b.ID})
			}
			continue
		}

		// A real broker's silence is its own failure, unless an injected fault withholds responses.
		isSilent := func(c model.Channel) bool { return c.Broker == b.ID && c.Silent(f.Now) > 0 }
		if registered && f.Held == nil && slices.ContainsFunc(f.Channels, isSilent) {
			commands = append(commands, command.SetBehavior{Broker: b.ID, Behavior: command.Silent})
		}
	}
	return commands
}

// brokerLogs lists the logs on the brokers' disks, by broker ID. See broker.Settings.
type brokerLogs struct {
	readable map[int32][]model.TopicPartition
	lost     map[int32][]model.TopicPartition // in a failed log directory
}

// logs returns the logs that the copy's brokers start with.
func (o *forkPoint) logs() brokerLogs {
	logs := brokerLogs{readable: map[int32][]model.TopicPartition{}, lost: map[int32][]model.TopicPartition{}}
	for _, b := range o.shown.Brokers {
		logs.readable[b.ID] = make([]model.TopicPartition, 0, o.shown.View.Hosts(b.ID))
	}

	for topic, node := range o.tree.Make(znode.TopicsPath).Children() {
		assignment, _, _ := znode.DecodeTopic(znode.TopicPath(topic), node.Data)
		for _, p := range assignment.Partitions {
			// A partition without a state znode has never had a leader, and so has no logs.
			tp := model.TP(topic, p.Partition)
			if o.tree.Find(znode.TopicPartitionStatePath(tp)) != nil {
				logs.addPartition(tp, p.Replicas, o.shown.View.Partition(tp))
			}
		}
	}
	for r := range o.lostReplicas {
		logs.lost[r.Broker] = append(logs.lost[r.Broker], r.TopicPartition)
	}
	return logs
}

// addPartition adds the log of each replica that has been created and not deleted. known is the
// controller's state of the partition, and may be nil.
func (logs brokerLogs) addPartition(tp model.TopicPartition, replicas []int32, known *model.Partition) {
	if known == nil {
		known = &model.Partition{}
	}
	for _, id := range model.Distinct(replicas) {
		replica, _ := known.Replica(id)
		switch {
		case replica.OfflineDir:
			logs.lost[id] = append(logs.lost[id], tp)
		case replica.State != model.ReplicaDeletionSuccessful && replica.State != model.NewReplica:
			logs.readable[id] = append(logs.readable[id], tp)
		}
	}
}
