package engine_test

import (
	"fmt"
	"maps"
	"slices"

	"pgregory.net/rapid"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file generates the random histories that histories_test.go and fork_test.go play on a simulation (see
// simulation_test.go). A history is a config and a list of moves.

// A move is one action in a history. kind is a key of moves or faultMoves. x, y and z are random numbers from
// which the action derives its arguments: x a broker or replica list, y a topic, and z a partition. If runAfter
// is set, the controller finishes its work before the next move.
type move struct {
	kind     string
	x, y, z  int
	runAfter bool
}

func (m move) String() string {
	return fmt.Sprintf("%s(%d,%d,%d) %t", m.kind, m.x, m.y, m.z, m.runAfter)
}

var historyBrokers = []int32{1, 2, 3, 4}

func (m move) broker() int32 { return historyBrokers[m.x%4] }
func (m move) topic() string { return fmt.Sprintf("topic-%d", m.y%4) }
func (m move) tp() model.TopicPartition {
	return model.TP(m.topic(), int32(m.z%3))
}

// pickReplicas derives a list of one to four distinct brokers from the random number n.
func pickReplicas(n int) []int32 {
	left := slices.Clone(historyBrokers)
	count := 1 + n%4
	var out []int32
	for n /= 4; len(out) < count; n /= 5 {
		i := n % len(left)
		out = append(out, left[i])
		left = slices.Delete(left, i, i+1)
	}
	return out
}

// moves can happen in every history.
var moves = map[string]func(*simulation, move){
	"create topic": func(s *simulation, m move) {
		if !s.exists(model.TopicPath(m.topic())) && !s.exists(model.DeleteTopicPath(m.topic())) {
			s.putTopic(m.topic(), pickReplicas(m.x), pickReplicas(m.x+m.z))
		}
	},
	"grow topic": func(s *simulation, m move) { s.addPartitions(m.topic(), pickReplicas(m.x)) },
	"mark for deletion": func(s *simulation, m move) {
		if m.x%2 == 0 || s.exists(model.TopicPath(m.topic())) {
			s.markForDeletion(m.topic())
		}
	},
	"kill broker": func(s *simulation, m move) {
		if s.isUp(m.broker()) {
			s.killBroker(m.broker())
		}
	},
	"start broker": func(s *simulation, m move) {
		if !s.isUp(m.broker()) {
			s.startBroker(m.broker())
		}
	},
	"bounce broker": func(s *simulation, m move) {
		if s.isUp(m.broker()) {
			s.bounceBroker(m.broker())
		}
	},
	"endpoint changes": func(s *simulation, m move) {
		if s.isUp(m.broker()) {
			s.apply(server.Set(model.BrokerIDPath(m.broker()), brokerData(m.broker(), int32(10_000+m.z)), server.AnyVersion))
		}
	},
	"shut down broker": func(s *simulation, m move) {
		s.send(&model.ControlledShutdown{BrokerID: m.broker(), BrokerEpoch: s.brokerEpoch(m.broker())})
	},
	"reassign by request": func(s *simulation, m move) {
		s.send(reassignRequest(m.tp(), pickReplicas(m.x)))
	},
	"cancel reassignment": func(s *simulation, m move) {
		s.send(cancelReassignmentRequest(m.tp()))
	},
	"reassign by znode": func(s *simulation, m move) {
		s.putReassignmentZnode(m.tp(), pickReplicas(m.x))
	},
	"elect by client": func(s *simulation, m move) {
		a := &model.ElectLeaders{Type: model.ElectionType(m.x % 2), Partitions: []model.TopicPartition{m.tp()}}
		if m.x%5 == 0 {
			a.Partitions = nil
		}
		s.send(a)
	},
	"elect by znode": func(s *simulation, m move) {
		s.run()
		if s.engine.View().Leadership(m.tp()) != nil { // without one, every new controller would fail
			s.putElectionZnode(m.tp())
			s.run()
		}
	},
	"elect by operator": func(s *simulation, m move) {
		s.world.Push(&model.OperatorElects{
			Strategy:   model.Strategies[m.x%5],
			Partitions: []model.TopicPartition{m.tp(), model.TP(m.topic(), 0)},
		})
	},
	"balance leaders": func(s *simulation, m move) { s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"}) },
	"unclean allowed for topic": func(s *simulation, m move) {
		s.setTopicConfig(m.topic(), "unclean.leader.election.enable", fmt.Sprint(m.x%3 > 0))
		if m.x%3 > 0 {
			s.world.Push(&model.UncleanEnabled{Topic: m.topic()})
		}
	},
	"unclean by default": func(s *simulation, m move) {
		if m.x%4 == 0 {
			s.world.Push(&model.UncleanEnabled{})
		}
	},
	"propose ISR": func(s *simulation, m move) {
		p := s.engine.View().Partition(m.tp())
		if p == nil || p.Leadership == nil || p.Assignment == nil {
			return
		}
		isr := []int32{p.Leadership.Leader}
		for i, b := range p.Assignment.Replicas {
			if b != p.Leadership.Leader && (m.x>>i)%2 == 0 {
				isr = append(isr, b)
			}
		}
		s.proposeISR(m.tp(), isr)
	},
	"catch up all replicas": func(s *simulation, m move) {
		s.run()
		catchUpAllReplicas(s)
	},
	"force ISR into znode": func(s *simulation, m move) {
		if p := s.engine.View().Partition(m.tp()); p != nil && p.Leadership != nil && p.Assignment != nil && len(p.Assignment.Replicas) > 0 {
			s.writeISRAsLeader(m.tp(), p.Assignment.Replicas[:1+m.x%len(p.Assignment.Replicas)])
		}
	},
	"disk fails": func(s *simulation, m move) {
		s.offlineDirs[model.Replica{TopicPartition: m.tp(), Broker: m.broker()}] = true
		s.notifyLogDirFailure(m.broker())
	},
	"errors on deletion":    func(s *simulation, m move) { s.deletionErrors[m.broker()] = model.ErrKafkaStorageError },
	"no errors on deletion": func(s *simulation, m move) { delete(s.deletionErrors, m.broker()) },
	"hold responses":        func(s *simulation, m move) { s.holdResponses = true },
	"release a response": func(s *simulation, m move) {
		if len(s.heldRequests) > 0 {
			held := s.heldRequests[m.x%len(s.heldRequests)]
			s.releaseOldestResponse(held.Broker)
		}
	},
	"release all responses": func(s *simulation, m move) { s.releaseAllResponses() },
	"new session":           func(s *simulation, m move) { s.failOver() },
	"move the controller": func(s *simulation, m move) {
		s.apply(server.Delete(model.ControllerPath, server.AnyVersion))
	},
	"create topic by request": func(s *simulation, m move) {
		topic := newTopic(m.topic(), int32(1+m.x%3), int16(1+m.z%4))
		s.send(&model.CreateTopics{Mutation: shortTimeout, Topics: []model.NewTopic{topic}})
	},
	"delete by request": func(s *simulation, m move) {
		s.send(&model.DeleteTopics{Mutation: shortTimeout, Version: 6, Topics: []model.TopicOrID{{Topic: m.topic()}}})
	},
	"grow topic by request": func(s *simulation, m move) {
		s.send(&model.CreatePartitions{
			Mutation: shortTimeout,
			Topics:   []model.GrownTopic{{Topic: m.topic(), Count: int32(2 + m.x%3)}},
		})
	},
	"producer ids": func(s *simulation, m move) {
		s.send(&model.AllocateProducerIDs{BrokerID: m.broker(), BrokerEpoch: s.brokerEpoch(m.broker())})
	},
	"list reassignments": func(s *simulation, m move) { s.send(&model.ListPartitionReassignments{All: true}) },
}

// faultMoves happen only in histories with faults.
var faultMoves = map[string]func(*simulation, move){
	"topic vanishes":  func(s *simulation, m move) { s.deleteZnode(model.TopicPath(m.topic())) },
	"state vanishes":  func(s *simulation, m move) { s.deleteZnode(model.TopicPartitionStatePath(m.tp())) },
	"marker vanishes": func(s *simulation, m move) { s.deleteZnode(model.DeleteTopicPath(m.topic())) },
	"state is overwritten": func(s *simulation, m move) {
		path := model.TopicPartitionStatePath(m.tp())
		data, _, ok := s.readZnode(path)
		epoch, _, there := s.readZnode(model.ControllerEpochPath)
		l, present, err := model.DecodePartitionState(path, data)
		if ok && there && present && err == nil {
			l.Leader = 1
			l.ISR = []int32{1, 2}
			l.LeaderEpoch += 10
			l.ControllerEpoch, _ = model.DecodeControllerEpoch(model.ControllerEpochPath, epoch)
			s.apply(server.Set(path, model.EncodePartitionState(l), server.AnyVersion))
		}
	},
	"another controller": func(s *simulation, m move) { s.electRival() },
	"foreign controller stops": func(s *simulation, m move) {
		if s.rivalSession != 0 {
			s.store.Expire(s.rivalSession)
			s.rivalSession = 0
		}
	},
	"call fails":       callFails,
	"call fails again": callFails,
}

// callFails makes a later call fail.
func callFails(s *simulation, m move) {
	all := failureModes()
	mode := all[m.x%len(all)]
	s.setFault(&callFault{callNumber: 1 + m.y%12, act: func(call *model.Call) *model.Result {
		if !mode.canFail(call) {
			return nil
		}
		return mode.fail(s, call, m.z%len(call.Ops))
	}})
}

// genHistory returns a generator of histories. Moves are drawn by their sorted names, so renaming one can change
// the histories of a given seed.
func genHistory(faults bool) *rapid.Generator[randomHistory] {
	names := sortedNames(moves)
	// Listing a move again makes it more likely.
	names = append(names,
		"create topic", "create topic", "kill broker", "start broker",
		"release a response", "mark for deletion", "catch up all replicas", "reassign by request",
	)
	if faults {
		names = append(names, sortedNames(faultMoves)...)
	}

	genMove := rapid.Custom(func(t *rapid.T) move {
		n := rapid.IntRange(0, 999)
		return move{
			kind:     rapid.SampledFrom(names).Draw(t, "what"),
			x:        n.Draw(t, "x"),
			y:        n.Draw(t, "y"),
			z:        n.Draw(t, "z"),
			runAfter: rapid.Bool().Draw(t, "rest"),
		}
	})
	return rapid.Custom(func(t *rapid.T) randomHistory {
		config := rapid.SampledFrom(sortedNames(historyConfigs)).Draw(t, "with")
		minMoves := rapid.SampledFrom([]int{1, 30}).Draw(t, "at least")
		return randomHistory{config: config, moves: rapid.SliceOfN(genMove, minMoves, 80).Draw(t, "moves")}
	})
}

func sortedNames[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// historyConfigs are the configurations with which histories are played.
var historyConfigs = map[string]func(*engine.Config){
	"defaults":          func(*engine.Config) {},
	"protocol 2.6":      func(cfg *engine.Config) { cfg.IBP = model.IBP_2_6_IV0 },
	"protocol 1.0":      func(cfg *engine.Config) { cfg.IBP = model.IBP_1_0_IV0 },
	"deletion disabled": func(cfg *engine.Config) { cfg.DeleteTopicEnable = false },
	"balancer":          func(cfg *engine.Config) { cfg.AutoRebalance = true },
	"not a broker":      runningAsOutsider,
}

// randomHistory is a history and its configuration.
type randomHistory struct {
	config string
	moves  []move
}

var shortTimeout = model.Mutation{TimeoutMillis: 100}

// Values of the faults argument of genHistory and playHistory.
const (
	withFaults    = true
	withoutFaults = false
)
