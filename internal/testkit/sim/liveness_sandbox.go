package sim

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// The two liveness checks in this file try something out on a cluster that has come to rest: a
// failover, and the creation of topics. They run an engine in a sandbox, which has a copy of ZooKeeper
// and no brokers, so that the simulation itself is unaffected.

// checkAgainstFailover checks that the controller's in-memory state is the same as that of a new
// controller, which has just read all znodes.
func (lc *livenessCheck) checkAgainstFailover() {
	fresh, err := lc.viewAfterFailover()
	if _, ok := engine.NeverLed(err); ok {
		lc.s.countDeadEnd(noControllerCanStart)
		return
	}
	if err != nil {
		lc.addf(wholeCluster, "LIVE7: %v", err)
		return
	}

	for topic := range lc.view.Topics() {
		for number, partition := range topic.Partitions() {
			tp := model.TP(topic.Name, number)
			freshPartition := fresh.Partition(tp)
			if freshPartition == nil || freshPartition.Assignment == nil {
				lc.addf(topic.Name, "LIVE7: a failover does not know %s", tp)
				continue
			}
			if got, want := describePartition(partition), describePartition(freshPartition); got != want {
				lc.addf(topic.Name, "LIVE7: %s: memory has %s, a failover makes %s", tp, got, want)
			}
		}
	}
	for topic := range fresh.Topics() {
		if !lc.view.KnowsTopic(topic.Name) {
			lc.addf(topic.Name, "LIVE7: memory does not know %s", topic.Name)
		}
	}
}

// viewAfterFailover starts a new controller on a copy of ZooKeeper, and returns its in-memory state
// once it is idle. Its brokers never respond.
func (lc *livenessCheck) viewAfterFailover() (*model.View, error) {
	const unusedID = 2000
	const maxSteps = 50_000

	store, err := lc.s.copyStore()
	if err != nil {
		return nil, err
	}
	sandbox := world.New(world.Options{Store: store})
	cfg := lc.active.config()
	cfg.ID = unusedID
	eng := engine.New(cfg)
	defer eng.Close()

	sandbox.Push(&model.Started{Session: sandbox.Session})
	idle := false
	for i := 0; i < maxSteps && !idle; i++ {
		step, _ := sandbox.TakeStep(eng)
		idle = step == nil
	}
	if !idle || !eng.IsActive() {
		return nil, fmt.Errorf("a new controller cannot start: %w", eng.TakeoverError())
	}
	return eng.View(), nil
}

// describePartition lists what a failover must reproduce. During a reassignment that includes no
// leader epoch, because every new controller raises it.
func describePartition(p *model.Partition) string {
	text := fmt.Sprint(p.State, *p.Assignment)
	if l := p.Leadership; l != nil {
		text += fmt.Sprint(" leader ", l.Leader, " isr ", l.ISR, " ", l.Recovery)
		if !p.Assignment.IsBeingReassigned() {
			text += fmt.Sprint(" epoch ", l.LeaderEpoch)
		}
	}
	for _, r := range p.Replicas {
		if slices.Contains(p.Assignment.Replicas, r.Broker) { // other replicas may have states left over from earlier
			text += fmt.Sprint(" ", r.Broker, ":", r.State)
		}
	}
	return text
}

// checkFreeNames checks that every topic which ZooKeeper does not have can be created. It has a copy
// of the active controller validate the request.
func (lc *livenessCheck) checkFreeNames() {
	request := &model.CreateTopics{ValidateOnly: true}
	for _, name := range lc.s.operator.topicNames {
		if !lc.s.hasZnode(znode.TopicPath(name)) {
			request.Topics = append(request.Topics, model.NewTopic{Topic: name, Partitions: 1, ReplicationFactor: 1})
		}
	}

	store, err := lc.s.copyStore()
	if err != nil {
		lc.addf(wholeCluster, "LIVE8: %v", err)
		return
	}
	fork := lc.active.eng.Fork()
	defer fork.Close()
	sandbox := world.New(world.Options{Store: store})

	sandbox.Push(&model.Asked{ID: lc.s.lastRequestID + 1, Request: request})
	for len(sandbox.Replies) == 0 {
		if step, _ := sandbox.TakeStep(fork); step == nil {
			lc.addf(wholeCluster, "LIVE8: a request to create topics gets no response")
			return
		}
	}

	response := sandbox.Replies[0].Response.(*model.CreateTopicsResponse)
	for _, t := range response.Topics {
		if t.Error != model.ErrNone {
			lc.addf(t.Topic, "LIVE8: ZooKeeper does not have %s, but creating it fails with %s", t.Topic, t.Error)
		}
	}
}

// copyStore returns a ZooKeeper with the same znodes, but without /controller.
func (s *Sim) copyStore() (*server.Store, error) {
	var znodes []server.Znode
	s.store.Walk("/", func(path string, data []byte, stat server.Stat) bool {
		builtIn := path == "/" || strings.HasPrefix(path, "/zookeeper")
		if !builtIn && path != znode.ControllerPath {
			znodes = append(znodes, server.Znode{
				Path:    path,
				Data:    data,
				Owner:   stat.EphemeralOwner,
				Version: stat.Version,
				Czxid:   stat.Czxid,
			})
		}
		return true
	})

	store := server.NewStore(server.Options{FirstZxid: 1, Now: s.clock, Random: &seededBytes{state: 1}})
	if err := store.Load(znodes); err != nil {
		return nil, fmt.Errorf("copying the tree: %w", err)
	}
	return store, nil
}
