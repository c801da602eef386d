package whatif

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file generates the random clusters on which seeded tests compare a partial Copy with a full one.

// The size of a random cluster. Brokers are numbered from 1, and topics are named t0, t1 and so on.
const (
	randomBrokers = 6
	randomTopics  = 6
)

// anyCluster returns a random cluster whose controller is broker 1. It is mostly healthy, but has a
// few of the conditions that make a controller act or fail.
func anyCluster(r *rand.Rand) *state.Snapshot {
	g := &clusterGenerator{rand: r, snap: state.NewSnapshot(""), offline: map[string][]int32{}}
	for _, path := range model.PersistentPaths() {
		g.put(path, nil)
	}
	g.putEphemeral(model.ControllerPath, model.EncodeController(2, 1, 1, -1))
	g.put(model.ControllerEpochPath, []byte("3"))

	g.addBrokers()
	for i := range randomTopics {
		g.addTopic(i)
	}

	if g.oneIn(3) {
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
		g.put(model.FeaturePath, []byte(finalized))
	}

	for id := int32(1); id <= randomBrokers; id++ {
		if id > 1 && g.oneIn(6) {
			continue // the broker is down
		}
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}
		broker := &model.Broker{Endpoints: []model.Endpoint{endpoint}}
		if id < randomBrokers {
			broker.Features = features
		}
		g.putEphemeral(model.BrokerIDPath(id), model.EncodeBroker(broker, 5, -1, 0))
		g.live = append(g.live, id)
	}
}

// addTopic adds topic number i, with one to five partitions.
func (g *clusterGenerator) addTopic(i int) {
	name := fmt.Sprint("t", i)
	topic := model.TopicAssignment{ID: model.Uuid{1, byte(i)}}
	for n := range int32(1 + g.rand.IntN(5)) {
		topic.Partitions = append(topic.Partitions, g.addPartition(model.TP(name, n)))
	}
	if g.oneIn(15) {
		topic.ID = model.Uuid{byte(g.rand.IntN(2))} // no ID, or the same ID as t0
	}
	g.put(model.TopicPath(name), model.EncodeTopic(topic))

	// Give about a third of the topics something unusual.
	configPath := model.TopicConfigPath(name)
	statePath := model.TopicPartitionStatePath(model.TP(name, 0))
	switch g.rand.IntN(60) {
	case 0, 1, 2, 3, 4, 5:
		g.put(configPath, model.EncodeConfig(map[string]string{model.UncleanSetting: "true"}))
	case 6, 7, 8, 9, 10, 11:
		g.put(configPath, model.EncodeConfig(map[string]string{"min.insync.replicas": "2"}))
	case 12, 13: // an invalid config
		g.put(configPath, model.EncodeConfig(map[string]string{"retention.ms": "soon"}))
	case 14, 15, 16:
		g.put(model.DeleteTopicPath(name), nil)
	case 17: // a malformed znode
		path := pickOne(g.rand, model.TopicPath(name), statePath)
		g.put(path, []byte(pickOne(g.rand, "{", "{}")))
	case 18: // an unreadable znode
		path := pickOne(g.rand, configPath, statePath, model.TopicPartitionsPath(name))
		g.snap.Apply(model.Znode{Path: path, Err: "NoAuth"})
	}
}

// addPartition chooses one to three replicas for tp, usually writes its state znode, and returns
// its assignment.
func (g *clusterGenerator) addPartition(tp model.TopicPartition) model.PartitionAssignment {
	var assignment model.ReplicaAssignment
	shuffled := g.rand.Perm(randomBrokers)
	for _, index := range shuffled[:1+g.rand.IntN(3)] {
		assignment.Replicas = append(assignment.Replicas, int32(index+1))
	}
	leadership := g.anyLeadership(assignment.Replicas)

	// Give about a tenth of the partitions something unusual.
	switch g.rand.IntN(200) {
	case 0, 1, 2:
		assignment = assignment.ReassignTo([]int32{g.anyBroker()})
	case 3, 4, 5: // the leader may not be a replica
		leadership.Leader = g.anyBroker()
	case 6, 7, 8: // an ISR member may not be a replica
		leadership.ISR = model.Distinct(append(slices.Clone(leadership.ISR), g.anyBroker()))
	case 9: // newer than the controller's own epoch
		leadership.ControllerEpoch = 9
	case 10:
		assignment.Replicas = []int32{}
	case 11, 12:
		g.put(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{tp}))
	case 13, 14:
		const request = `{"version":1,"partitions":[{"topic":%q,"partition":%d,"replicas":[2,1]}]}`
		g.put(model.ReassignPartitionsPath, fmt.Appendf(nil, request, tp.Topic, tp.Partition))
	case 15, 16, 17, 18, 19, 20:
		g.offline[tp.Topic] = append(g.offline[tp.Topic], tp.Partition)
	}

	if !g.oneIn(40) {
		g.put(model.TopicPartitionStatePath(tp), model.EncodePartitionState(leadership))
	}
	return model.PartitionAssignment{Partition: tp.Partition, ReplicaAssignment: assignment}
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
	return model.LeaderIsrAndControllerEpoch{LeaderAndIsr: current, ControllerEpoch: 3}
}

func pickOne[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }
