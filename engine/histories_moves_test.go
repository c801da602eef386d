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

// This file plays random histories. Operators, brokers and clients do things in any
// order, and if wanted, there are faults as well.

// move is one thing that happens. x, y and z choose the topic, broker and so on. With
// rest, the controller finishes its work before the next move.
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

// pickReplicas is a list of 1 to 4 brokers in an order that n chooses.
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
	"create": func(s *simulation, m move) {
		if !s.exists(model.TopicPath(m.topic())) && !s.exists(model.DeleteTopicPath(m.topic())) {
			s.putTopic(m.topic(), pickReplicas(m.x), pickReplicas(m.x+m.z))
		}
	},
	"grow": func(s *simulation, m move) { s.addPartitions(m.topic(), pickReplicas(m.x)) },
	"mark": func(s *simulation, m move) {
		if m.x%2 == 0 || s.exists(model.TopicPath(m.topic())) {
			s.markForDeletion(m.topic())
		}
	},
	"kill": func(s *simulation, m move) {
		if s.isUp(m.broker()) {
			s.killBroker(m.broker())
		}
	},
	"start": func(s *simulation, m move) {
		if !s.isUp(m.broker()) {
			s.startBroker(m.broker())
		}
	},
	"bounce": func(s *simulation, m move) {
		if s.isUp(m.broker()) {
			s.bounceBroker(m.broker())
		}
	},
	"endpoint": func(s *simulation, m move) {
		if s.isUp(m.broker()) {
			s.apply(server.Set(model.BrokerIDPath(m.broker()), brokerData(m.broker(), int32(10_000+m.z)), server.AnyVersion))
		}
	},
	"shutdown": func(s *simulation, m move) {
		s.send(&model.ControlledShutdown{BrokerID: m.broker(), BrokerEpoch: s.brokerEpoch(m.broker())})
	},
	"reassign": func(s *simulation, m move) {
		s.send(reassignRequest(m.tp(), pickReplicas(m.x)))
	},
	"cancel": func(s *simulation, m move) {
		s.send(cancelReassignmentRequest(m.tp()))
	},
	"reassign by znode": func(s *simulation, m move) {
		s.putReassignmentZnode(m.tp(), pickReplicas(m.x))
	},
	"elect": func(s *simulation, m move) {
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
		s.world.Push(&model.OperatorElects{Strategy: model.Strategies[m.x%5], Partitions: []model.TopicPartition{m.tp(), model.TP(m.topic(), 0)}})
	},
	"balance": func(s *simulation, m move) { s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"}) },
	"unclean": func(s *simulation, m move) {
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
	"propose": func(s *simulation, m move) {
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
	"catch up": func(s *simulation, m move) { s.run(); catchUpAllReplicas(s) },
	"follow": func(s *simulation, m move) {
		if p := s.engine.View().Partition(m.tp()); p != nil && p.Leadership != nil && p.Assignment != nil && len(p.Assignment.Replicas) > 0 {
			s.writeISRAsLeader(m.tp(), p.Assignment.Replicas[:1+m.x%len(p.Assignment.Replicas)])
		}
	},
	"dir fails": func(s *simulation, m move) {
		s.offlineDirs[model.Replica{TopicPartition: m.tp(), Broker: m.broker()}] = true
		s.notify(model.LogDirEventNotificationPath, "log_dir_event_", model.EncodeLogDirEvent(m.broker()))
	},
	"errors":  func(s *simulation, m move) { s.deletionErrors[m.broker()] = model.ErrKafkaStorageError },
	"no more": func(s *simulation, m move) { delete(s.deletionErrors, m.broker()) },
	"hold":    func(s *simulation, m move) { s.holdResponses = true },
	"release": func(s *simulation, m move) {
		if len(s.heldRequests) > 0 {
			s.release(m.x % len(s.heldRequests))
		}
	},
	"release all": func(s *simulation, m move) { s.releaseAllResponses() },
	"new session": func(s *simulation, m move) { s.failOver() },
	"move the controller": func(s *simulation, m move) {
		s.apply(server.Delete(model.ControllerPath, server.AnyVersion))
	},
	"create by request": func(s *simulation, m move) {
		s.send(&model.CreateTopics{Mutation: model.Mutation{TimeoutMillis: 100}, Topics: []model.NewTopic{{Topic: m.topic(), Partitions: int32(1 + m.x%3), ReplicationFactor: int16(1 + m.z%4)}}})
	},
	"delete by request": func(s *simulation, m move) {
		s.send(&model.DeleteTopics{Mutation: model.Mutation{TimeoutMillis: 100}, Version: 6, Topics: []model.TopicOrID{{Topic: m.topic()}}})
	},
	"grow by request": func(s *simulation, m move) {
		s.send(&model.CreatePartitions{Mutation: model.Mutation{TimeoutMillis: 100}, Topics: []model.GrownTopic{{Topic: m.topic(), Count: int32(2 + m.x%3)}}})
	},
	"producer ids": func(s *simulation, m move) {
		s.send(&model.AllocateProducerIDs{BrokerID: m.broker(), BrokerEpoch: s.brokerEpoch(m.broker())})
	},
	"list": func(s *simulation, m move) { s.send(&model.ListPartitionReassignments{All: true}) },
}

// faultMoves happen only in histories with faults.
var faultMoves = map[string]func(*simulation, move){
	"topic vanishes":  func(s *simulation, m move) { s.deleteZnode(model.TopicPath(m.topic())) },
	"state vanishes":  func(s *simulation, m move) { s.deleteZnode(model.TopicPartitionStatePath(m.tp())) },
	"marker vanishes": func(s *simulation, m move) { s.deleteZnode(model.DeleteTopicPath(m.topic())) },
	"state is another's": func(s *simulation, m move) {
		path := model.TopicPartitionStatePath(m.tp())
		data, _, ok := s.readZnode(path)
		epoch, _, there := s.readZnode(model.ControllerEpochPath)
		l, present, err := model.DecodePartitionState(path, data)
		if ok && there && present && err == nil {
			l.Leader, l.ISR, l.LeaderEpoch = 1, []int32{1, 2}, l.LeaderEpoch+10
			l.ControllerEpoch, _ = model.DecodeControllerEpoch(model.ControllerEpochPath, epoch)
			s.apply(server.Set(path, model.EncodePartitionState(l), server.AnyVersion))
		}
	},
	"another controller": func(s *simulation, m move) { s.electRival() },
	"it goes": func(s *simulation, m move) {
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
	x := all[m.x%len(all)]
	s.setFault(&callFault{callNumber: 1 + m.y%12, act: func(c *model.Call) *model.Result {
		if !x.canHit(c) {
			return nil
		}
		return x.inject(s, c, func(i int) bool { return !x.oneOp || i == m.z%len(c.Ops) })
	}})
}

func genHistory(faults bool) *rapid.Generator[randomHistory] {
	names := sortedNames(moves)
	names = append(names, "create", "create", "kill", "start", "release", "mark", "catch up", "reassign") // these happen more often
	if faults {
		names = append(names, sortedNames(faultMoves)...)
	}
	one := rapid.Custom(func(t *rapid.T) move {
		n := rapid.IntRange(0, 999)
		return move{rapid.SampledFrom(names).Draw(t, "what"), n.Draw(t, "x"), n.Draw(t, "y"), n.Draw(t, "z"), rapid.Bool().Draw(t, "rest")}
	})
	return rapid.Custom(func(t *rapid.T) randomHistory {
		return randomHistory{rapid.SampledFrom(sortedNames(historyConfigs)).Draw(t, "with"), rapid.SliceOfN(one, rapid.SampledFrom([]int{1, 30}).Draw(t, "at least"), 80).Draw(t, "moves")}
	})
}

func sortedNames[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// historyConfigs are the configurations with which histories are played.
var historyConfigs = map[string]func(*engine.Config){
	"defaults":          func(*engine.Config) {},
	"protocol 2.6":      func(c *engine.Config) { c.IBP = model.IBP_2_6_IV0 },
	"protocol 1.0":      func(c *engine.Config) { c.IBP = model.IBP_1_0_IV0 },
	"deletion disabled": func(c *engine.Config) { c.DeleteTopicEnable = false },
	"balancer":          func(c *engine.Config) { c.AutoRebalance = true },
	"no broker":         runningAsOutsider,
}

// randomHistory is a history and its configuration.
type randomHistory struct {
	config string
	moves  []move
}
