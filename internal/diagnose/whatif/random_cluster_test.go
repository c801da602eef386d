package whatif

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file generates the random clusters on which seeded tests compare a partial Copy with a full one.

// The size of a random cluster. Brokers are numbered from 1, and topics are named t0, t1 and so on.
const (
	randomBrokers = 6
	randomTopics  = 6
)

const (
	currentControllerEpoch = 3
	laterControllerEpoch   = 9
)

// anyCluster returns a random cluster whose controller is broker 1. It is mostly healthy, but has a
// few of the conditions that make a controller act or fail.
func anyCluster(r *rand.Rand) *state.Snapshot {
	g := &clusterGenerator{rand: r, snap: state.NewSnapshot(""), offline: map[string][]int32{}}
	for _, path := range znode.PersistentPaths() {
		g.put(path, nil)
	}
	const version, controllerID, timestamp, noKRaftEpoch = 2, 1, 1, -1
	g.putEphemeral(znode.ControllerPath, znode.EncodeController(version, controllerID, timestamp, noKRaftEpoch))
	g.put(znode.ControllerEpochPath, fmt.Append(nil, currentControllerEpoch))

	g.addBrokers()
	for i := range randomTopics {
		g.addTopic(i)
	}

	broker1WasQueried := g.oneIn(3)
	if broker1WasQueried {
		answer := &state.BrokerAnswer{Epoch: 1, Contact: state.Answered, Offline: g.offline}
		g.snap.Brokers = state.BrokerAnswers{At: 1, Brokers: map[int32]*state.BrokerAnswer{1: answer}}
	}
	return g.snap
}

// A clusterGenerator holds the state of one anyCluster call.
type clusterGenerator struct {
	rand    *rand.Rand
	snap    *state.Snapshot
	live    []int32            // registered brokers
	offline map[string][]int32 // partitions in a failed log directory of broker 1, by topic
}

func (g *clusterGenerator) oneIn(n int) bool { return g.rand.IntN(n) == 0 }

func (g *clusterGenerator) anyBroker() int32 { return 1 + g.rand.Int32N(randomBrokers) }

func (g *clusterGenerator) put(path string, data []byte) {
	g.snap.Apply(model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: 1}})
}

func (g *clusterGenerator) putEphemeral(path string, data []byte) {
	g.snap.Apply(model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: 1, EphemeralOwner: 1}})
}

// addBrokers registers broker 1 and most of the others. Sometimes it finalizes a feature that the
// last broker doesn't support.
func (g *clusterGenerator) addBrokers() {
	var features map[string]model.VersionRange
	if g.oneIn(8) {
		features = map[string]model.VersionRange{"f": {Min: 1, Max: 1}}
		const finalized = `{"version":2,"status":1,"features":{"f":{"min_version_level":1,"max_version_level":1}}}`
		g.put(znode.FeaturePath, []byte(finalized))
	}

	for id := int32(1); id <= randomBrokers; id++ {
		isDown := id > 1 && g.oneIn(6)
		if isDown {
			continue
		}
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}
		broker := &model.Broker{Endpoints: []model.Endpoint{endpoint}}
		if id < randomBrokers {
			broker.Features = features
		}
		const version, noJMXPort, timestamp = 5, -1, 0
		g.putEphemeral(znode.BrokerIDPath(id), znode.EncodeBroker(broker, version, noJMXPort, timestamp))
		g.live = append(g.live, id)
	}
}

// addTopic adds topic number i, with one to five partitions.
func (g *clusterGenerator) addTopic(i int) {
	name := fmt.Sprint("t", i)
	topic := znode.TopicAssignment{ID: model.Uuid{1, byte(i)}}
	for n := range int32(1 + g.rand.IntN(5)) {
		topic.Partitions = append(topic.Partitions, g.addPartition(model.TP(name, n)))
	}
	hasBadID := g.oneIn(15)
	if hasBadID {
		noID, idOfT0 := model.Uuid{}, model.Uuid{1, 0}
		topic.ID = pickOne(g.rand, noID, idOfT0)
	}
	g.put(znode.TopicPath(name), znode.EncodeTopic(topic))

	g.addTopicOddity(name)
}

// An oddity is a named condition, and how often the generator draws it relative to the others in its list.
type oddity struct {
	name   string
	weight int
	add    func()
}

// addOneOf draws one of the oddities, and adds it.
func (g *clusterGenerator) addOneOf(oddities []oddity) {
	total := 0
	for _, o := range oddities {
		total += o.weight
	}

	roll := g.rand.IntN(total)
	for _, o := range oddities {
		if roll < o.weight {
			o.add()
			return
		}
		roll -= o.weight
	}
}

// addTopicOddity gives about a third of the topics something unusual.
func (g *clusterGenerator) addTopicOddity(topic string) {
	configPath := znode.TopicConfigPath(topic)
	statePath := znode.TopicPartitionStatePath(model.TP(topic, 0))

	g.addOneOf([]oddity{
		{name: "unclean elections", weight: 6, add: func() {
			g.setTopicConfig(topic, model.UncleanSetting, "true")
		}},
		{name: "higher minimum ISR", weight: 6, add: func() {
			g.setTopicConfig(topic, "min.insync.replicas", "2")
		}},
		{name: "invalid config", weight: 2, add: func() {
			g.setTopicConfig(topic, "retention.ms", "soon")
		}},
		{name: "deletion request", weight: 3, add: func() {
			g.put(znode.DeleteTopicPath(topic), nil)
		}},
		{name: "malformed znode", weight: 1, add: func() {
			path := pickOne(g.rand, znode.TopicPath(topic), statePath)
			g.put(path, []byte(pickOne(g.rand, "{", "{}")))
		}},
		{name: "unreadable znode", weight: 1, add: func() {
			path := pickOne(g.rand, configPath, statePath, znode.TopicPartitionsPath(topic))
			g.snap.Apply(model.Znode{Path: path, Err: "NoAuth", Code: model.CodeNoAuth})
		}},
		{name: "nothing", weight: 41, add: func() {}},
	})
}

func (g *clusterGenerator) setTopicConfig(topic, key, value string) {
	g.put(znode.TopicConfigPath(topic), znode.EncodeConfig(map[string]string{key: value}))
}

// addPartition chooses one to three replicas for tp, usually writes its state znode, and returns
// its assignment.
func (g *clusterGenerator) addPartition(tp model.TopicPartition) znode.PartitionAssignment {
	var assignment model.ReplicaAssignment
	shuffled := g.rand.Perm(randomBrokers)
	for _, index := range shuffled[:1+g.rand.IntN(3)] {
		assignment.Replicas = append(assignment.Replicas, int32(index+1))
	}
	leadership := g.anyLeadership(assignment.Replicas)

	// Give about a tenth of the partitions something unusual.
	g.addOneOf([]oddity{
		{name: "reassignment under way", weight: 3, add: func() {
			assignment = assignment.ReassignTo([]int32{g.anyBroker()})
		}},
		{name: "leader that may not be a replica", weight: 3, add: func() {
			leadership.Leader = g.anyBroker()
		}},
		{name: "ISR member that may not be a replica", weight: 3, add: func() {
			leadership.ISR = model.Distinct(append(slices.Clone(leadership.ISR), g.anyBroker()))
		}},
		{name: "state from a later controller", weight: 1, add: func() {
			leadership.ControllerEpoch = laterControllerEpoch
		}},
		{name: "no replicas", weight: 1, add: func() {
			assignment.Replicas = []int32{}
		}},
		{name: "election request", weight: 2, add: func() {
			g.put(znode.PreferredReplicaElectionPath, znode.EncodePreferredReplicaElection([]model.TopicPartition{tp}))
		}},
		{name: "reassignment request", weight: 2, add: func() {
			const request = `{"version":1,"partitions":[{"topic":%q,"partition":%d,"replicas":[2,1]}]}`
			g.put(znode.ReassignPartitionsPath, fmt.Appendf(nil, request, tp.Topic, tp.Partition))
		}},
		{name: "failed log directory", weight: 6, add: func() {
			g.offline[tp.Topic] = append(g.offline[tp.Topic], tp.Partition)
		}},
		{name: "nothing", weight: 179, add: func() {}},
	})

	lacksState := g.oneIn(40)
	if !lacksState {
		g.put(znode.TopicPartitionStatePath(tp), znode.EncodePartitionState(leadership))
	}
	return znode.PartitionAssignment{Partition: tp.Partition, ReplicaAssignment: assignment}
}

// anyLeadership returns a random leader and ISR. The ISR usually consists of the live replicas, but
// may lack a live one or keep a dead one.
func (g *clusterGenerator) anyLeadership(replicas []int32) model.LeaderIsrAndControllerEpoch {
	var isr []int32
	for _, id := range replicas {
		inSync := slices.Contains(g.live, id)
		if g.oneIn(8) {
			inSync = !inSync
		}
		if inSync {
			isr = append(isr, id)
		}
	}

	current := model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 2, ISR: replicas[:1]}
	if len(isr) > 0 {
		current.Leader = pickOne(g.rand, isr...)
		current.ISR = isr
	}
	return model.LeaderIsrAndControllerEpoch{LeaderAndIsr: current, ControllerEpoch: currentControllerEpoch}
}

func pickOne[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }
