package debugger_test

import (
	"fmt"

	"kstate/model"
)

func (s changeArgs) ofBroker(text string, do func(*twinCluster, int32)) clusterChange {
	return clusterChange{fmt.Sprintf(text, s.broker), func(c *twinCluster) { do(c, s.broker) }}
}

func (s changeArgs) oneOf(choices ...clusterChange) clusterChange { return pick(s.random, choices...) }

func asks(text string, request model.Request) clusterChange {
	return clusterChange{"a client asks for " + text, func(c *twinCluster) { c.sendAdminRequest(request) }}
}

func (s changeArgs) setUnclean(value string) clusterChange {
	topic := pick(s.random, s.tp.Topic, s.tp.Topic, "")
	return clusterChange{fmt.Sprintf("unclean election of %q is set to %q", topic, value), func(c *twinCluster) { c.setUnclean(topic, value) }}
}

// actions are by the verbs of script.Actions.
var actions = map[string]func(changeArgs) clusterChange{
	"kill": func(s changeArgs) clusterChange {
		return s.oneOf(s.ofBroker("broker %d is killed", (*twinCluster).kill), s.ofBroker("broker %d loses power", (*twinCluster).cutPower))
	},
	"start": func(s changeArgs) clusterChange { return s.ofBroker("broker %d starts", (*twinCluster).start) },
	"shut":  func(s changeArgs) clusterChange { return s.ofBroker("broker %d shuts down", (*twinCluster).shutDown) },
	"restart": func(s changeArgs) clusterChange {
		return s.ofBroker("broker %d loses power and starts", func(c *twinCluster, id int32) {
			c.cutPower(id)
			c.start(id)
		})
	},
	"expire": func(s changeArgs) clusterChange {
		return s.ofBroker("broker %d gets a new session", (*twinCluster).renewSession)
	},
	"fail": func(s changeArgs) clusterChange {
		return s.ofBroker("the disk of broker %d fails", (*twinCluster).failDisk)
	},
	"repair": func(s changeArgs) clusterChange {
		return s.ofBroker("the disk of broker %d is repaired", func(c *twinCluster, id int32) { c.brokers[id].diskRepaired = true })
	},
	"cut":  cutOff,
	"heal": func(s changeArgs) clusterChange { return s.ofBroker("broker %d is healed", (*twinCluster).heal) },
	"make": func(s changeArgs) clusterChange { return drawFrom(s, model.Behaviors, behaviors) },

	"produce": func(changeArgs) clusterChange { return produceRecords },
	"create": func(s changeArgs) clusterChange {
		return topicCreation(pick(s.random, "d", s.tp.Topic), s.replicas)
	},
	"grow": func(s changeArgs) clusterChange {
		return clusterChange{fmt.Sprint(s.tp.Topic, " gets a partition on ", s.replicas), func(c *twinCluster) { c.addPartition(s.tp.Topic, s.replicas) }}
	},
	"delete": func(s changeArgs) clusterChange {
		return s.oneOf(asks("the deletion of "+s.tp.Topic, deleteTopicRequest(s.tp.Topic)), znodeDeletion(model.DeleteTopicPath(s.tp.Topic)),
			znodeDeletion(model.ReassignPartitionsPath), znodeDeletion(model.PreferredReplicaElectionPath))
	},
	"reassign": func(s changeArgs) clusterChange {
		return asks(fmt.Sprint(s.tp, " on ", s.replicas), reassignmentRequest(model.ReassignmentTarget{TopicPartition: s.tp, Target: s.replicas}))
	},
	"cancel": func(s changeArgs) clusterChange {
		return asks(fmt.Sprint("the cancellation for ", s.tp), reassignmentRequest(model.ReassignmentTarget{TopicPartition: s.tp, Cancel: true}))
	},
	"elect": func(s changeArgs) clusterChange {
		kind := pick(s.random, model.PreferredElection, model.UncleanElection)
		return asks(fmt.Sprint("an election: ", kind), &model.ElectLeaders{Type: kind})
	},
	"write": func(s changeArgs) clusterChange {
		move := model.PartitionReassignment{TopicPartition: s.tp, Replicas: s.replicas}
		h := s.oneOf(znodeCreation(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{move})),
			znodeCreation(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{s.tp})))
		return clusterChange{h.text, func(c *twinCluster) {
			if c.state(s.tp) != nil { // as in Kafka, no controller would start with a request for a partition that never had a leader
				h.do(c)
			}
		}}
	},
	"set":   func(s changeArgs) clusterChange { return s.setUnclean(pick(s.random, "true", "false")) },
	"unset": func(s changeArgs) clusterChange { return s.setUnclean("") },
}

func cutOff(s changeArgs) clusterChange {
	return s.ofBroker("broker %d does not hear the controller", func(c *twinCluster, id int32) { c.brokers[id].unreachable = true })
}

func lagging(s changeArgs) clusterChange {
	return s.ofBroker("broker %d stops fetching, and leaves the ISRs", func(c *twinCluster, id int32) {
		c.brokers[id].lagging = true
		c.replicate()
		c.produce()
	})
}

var behaviors = map[model.Behavior]func(changeArgs) clusterChange{
	model.Well:     func(changeArgs) clusterChange { return replicateLogs },
	model.Lagging:  lagging,
	model.Refusing: cutOff,
}

// faults strike the first write of a partition's state after the pause.
var faults = map[model.EffectKind]func(changeArgs) clusterChange{
	model.AnswerCode: func(changeArgs) clusterChange { return failsWrite(model.CodeBadVersion) },
	model.LostBefore: func(changeArgs) clusterChange { return failsWrite(model.CodeConnectionLoss) },
}

func failsWrite(code model.Code) clusterChange {
	return clusterChange{fmt.Sprint("the next write of a state gets ", code), func(c *twinCluster) {
		c.world.Fault = func(call *model.Call) *model.Result {
			if !call.Writes() || call.Ops[0].Kind != model.OpSet || model.ParsePath(call.Ops[0].Path).Kind != model.PartitionStateZnode {
				return nil
			}
			c.world.Fault = nil
			failed := &model.Result{Ops: make([]model.OpResult, len(call.Ops))}
			for i := range failed.Ops {
				failed.Ops[i].Code = code
			}
			return failed
		}
	}}
}

// drawFrom draws an entry of one of the lab's tables that is not left out.
func drawFrom[K comparable](s changeArgs, table []K, effects map[K]func(changeArgs) clusterChange) clusterChange {
	for {
		if effect := effects[pick(s.random, table...)]; effect != nil {
			return effect(s)
		}
	}
}
