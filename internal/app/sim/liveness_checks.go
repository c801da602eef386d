package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A livenessCheck examines a cluster that has come to rest after its faults, with all processes
// running. It collects violations of the rules that docs/dev/sim.md lists as LIVE1 to LIVE8. Some
// dead ends, from which Kafka doesn't recover either, are recognized and counted on the spot.
type livenessCheck struct {
	s        *Sim
	active   *controller
	view     *model.View // the active controller's in-memory state
	problems []problem
}

// A problem is a defect that remains after the cluster has come to rest.
type problem struct {
	topic string // or wholeCluster
	text  string
}

const wholeCluster = ""

// findProblems runs all liveness checks. It also fills s.deadEndByTopic.
func (s *Sim) findProblems() []problem {
	clear(s.deadEndByTopic)
	lc := &livenessCheck{s: s}
	lc.active = lc.checkActiveController()
	if lc.active == nil {
		return lc.problems
	}

	lc.view = lc.active.eng.View()
	lc.checkPartitions()
	lc.checkDeletions()
	lc.checkReassignments()
	lc.checkBrokerMetadata()
	lc.checkAgainstFailover()
	lc.checkFreeNames()
	return lc.problems
}

func (lc *livenessCheck) addf(topic, format string, args ...any) {
	lc.problems = append(lc.problems, problem{topic: topic, text: fmt.Sprintf(format, args...)})
}

// checkActiveController checks that exactly one controller is active and that /controller names it.
// It returns that controller, or nil.
func (lc *livenessCheck) checkActiveController() *controller {
	var active []*controller
	for _, c := range lc.s.controllers {
		if c.eng.IsActive() {
			active = append(active, c)
		}
	}

	registered := lc.s.registeredController()
	if len(active) != 1 || active[0].id != registered {
		lc.addf(wholeCluster, "LIVE1: %v are active, /controller names %d", active, registered)
		return nil
	}
	return active[0]
}

func (lc *livenessCheck) checkPartitions() {
	for _, topic := range lc.s.topics() {
		assignment, ok := lc.s.assignment(topic)
		if !ok || lc.view.IsQueued(topic) {
			continue
		}
		for _, p := range assignment.Partitions {
			lc.checkPartition(model.TP(topic, p.Partition), p.Replicas)
		}
	}
}

// checkPartition checks that a partition is online and has a leader that knows its role.
func (lc *livenessCheck) checkPartition(tp model.TopicPartition, replicas []int32) {
	if len(replicas) == 0 {
		lc.recordDeadEnd(reassignmentOfEarlierTopic, tp.Topic)
		return
	}
	stored, _, ok := lc.s.partitionState(tp)
	if !ok {
		lc.addf(tp.Topic, "LIVE2: %s has no state, its replicas are %v", tp, replicas)
		return
	}

	isAssigned := func(id int32) bool { return slices.Contains(replicas, id) }
	if !slices.ContainsFunc(stored.ISR, isAssigned) {
		lc.recordDeadEnd(reassignmentDroppedISR, tp.Topic)
		return
	}

	// The controller doesn't elect a leader for a partition that it takes to be online.
	state := lc.view.PartitionState(tp)
	cached := lc.view.Leadership(tp)
	leaderless := stored.Leader == model.NoLeader && cached != nil && cached.Leader == model.NoLeader
	if leaderless && state == model.OnlinePartition && lc.s.phase != restarted {
		lc.recordDeadEnd(reassignmentDroppedLeader, tp.Topic)
		lc.s.sawDroppedLeader = true
		return
	}

	if !slices.Contains(stored.ISR, stored.Leader) { // any member could lead, because all brokers are up
		lc.addf(tp.Topic, "LIVE2: %s is not led though %v live: %s", tp, stored.ISR, stored)
		return
	}
	if state != model.OnlinePartition {
		lc.addf(tp.Topic, "LIVE2: %s is in %s: %s", tp, state, stored)
	}

	replica, hosted := lc.s.node(stored.Leader).hostedReplica(tp)
	if !hosted || replica.Leader != stored.Leader || replica.LeaderEpoch != stored.LeaderEpoch {
		lc.addf(tp.Topic, "LIVE3: broker %d does not lead %s in epoch %d, but follows %d in epoch %d (offline: %t)",
			stored.Leader, tp, stored.LeaderEpoch, replica.Leader, replica.LeaderEpoch, replica.Offline)
	}
}

// recordDeadEnd counts a dead end, and lets it explain the topic's other problems.
func (lc *livenessCheck) recordDeadEnd(deadEnd, topic string) {
	lc.s.countDeadEnd(deadEnd)
	lc.s.deadEndByTopic[topic] = deadEnd
}

// checkDeletions checks that no deletion is unfinished, and that deleted topics are gone.
func (lc *livenessCheck) checkDeletions() {
	for topic := range lc.view.TopicsToBeDeleted.All() {
		lc.addf(topic, "LIVE4: %s is still queued for deletion (ineligible: %q): %s",
			topic, lc.view.IneligibleReason(topic), describeTopic(lc.view.Topic(topic)))
	}

	markers, _, _ := lc.s.store.Children(model.DeleteTopicsPath)
	for _, topic := range markers {
		lc.addf(topic, "LIVE4: the marker of %s is left", topic)
	}

	deleted := lc.s.operator.acceptedDeletions
	for _, topic := range slices.Sorted(maps.Keys(deleted)) {
		if czxid := lc.s.operator.topicCzxid(topic); czxid != 0 && czxid == deleted[topic] {
			lc.addf(topic, "LIVE4: the deletion of %s was acknowledged, its znode is there", topic)
		}
	}
}

func describeTopic(topic *model.Topic) string {
	if topic == nil {
		return ""
	}
	var b strings.Builder
	for number, p := range topic.Entries() {
		fmt.Fprintf(&b, "[%d %s %v %v]", number, p.State, p.Assignment, p.Replicas)
	}
	return b.String()
}

// checkReassignments checks that all reassignments and preferred elections have ended.
func (lc *livenessCheck) checkReassignments() {
	for _, topic := range lc.s.topics() {
		assignment, _ := lc.s.assignment(topic)
		for _, p := range assignment.Partitions {
			if p.IsBeingReassigned() {
				tp := model.TP(topic, p.Partition)
				stored, _, _ := lc.s.partitionState(tp)
				lc.addf(topic, "LIVE5: the reassignment of %s is not done: %+v, %s", tp, p.ReplicaAssignment, stored)
			}
		}
	}

	for _, path := range []string{model.ReassignPartitionsPath, model.PreferredReplicaElectionPath} {
		if data, _, code := lc.s.store.Get(path); code == server.OK {
			lc.addf(wholeCluster, "LIVE5: %s is there: %s", path, data)
		}
	}
}

// checkBrokerMetadata checks that the metadata cache of each broker agrees with the znodes.
func (lc *livenessCheck) checkBrokerMetadata() {
	var partitions []model.TopicPartition // the keys of stored, in a deterministic order
	stored := map[model.TopicPartition]model.LeaderIsrAndControllerEpoch{}
	for _, topic := range lc.s.topics() {
		assignment, _ := lc.s.assignment(topic)
		for _, p := range assignment.Partitions {
			tp := model.TP(topic, p.Partition)
			if state, _, ok := lc.s.partitionState(tp); ok && !lc.view.IsQueued(topic) {
				partitions = append(partitions, tp)
				stored[tp] = state
			}
		}
	}

	for _, n := range lc.s.nodes {
		known := map[model.TopicPartition]bool{}
		for _, cached := range n.replicas.Cached() {
			tp := cached.TopicPartition
			known[tp] = true
			want, exists := stored[tp]
			key := missedDeletion{broker: n.id, incarnation: n.incarnation, topic: tp.Topic}
			mayHaveMissed := lc.s.monitor.missedDeletions[key]
			switch {
			case !exists && mayHaveMissed:
				lc.s.countDeadEnd(staleMetadata)
			case !exists:
				lc.addf(tp.Topic, "LIVE6: broker %d knows %s, which is not there", n.id, tp)
			case cached.Leader != want.Leader || cached.LeaderEpoch != want.LeaderEpoch || !slices.Equal(cached.ISR, want.ISR):
				lc.addf(tp.Topic, "LIVE6: broker %d knows %s as %+v, it is %s", n.id, tp, cached, want)
			}
		}

		for _, tp := range partitions {
			if !known[tp] {
				lc.addf(tp.Topic, "LIVE6: broker %d does not know %s", n.id, tp)
			}
		}
	}
}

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
	const unusedID, maxSteps = 2000, 50_000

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

// checkFreeNames checks that every topic which ZooKeeper does not have can be created. It has a fork
// of the controller validate the request, so that the simulation itself is unaffected.
func (lc *livenessCheck) checkFreeNames() {
	request := &model.CreateTopics{ValidateOnly: true}
	for _, name := range lc.s.operator.topicNames {
		if !lc.s.hasZnode(model.TopicPath(name)) {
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
		if !builtIn && path != model.ControllerPath {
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
