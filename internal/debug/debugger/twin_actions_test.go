package debugger_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"kstate/internal/lab/script"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file has what can happen during the pause of the twin test. It is drawn from the lab's tables of actions,
// behaviors and faults. An entry that is added there fails TestTheTwinsKnowAllThatTheLabCanDo until it is given an
// effect here, or a reason to leave it out.

// happening is a change of a cluster, which both twins get.
type happening struct {
	text string
	do   func(*twinCluster)
}

// subjects are what a happening is about, drawn at random.
type subjects struct {
	random *rand.Rand
	broker int32
	tp     model.TopicPartition
	target []int32
}

func (s subjects) ofBroker(text string, do func(*twinCluster, int32)) happening {
	return happening{fmt.Sprintf(text, s.broker), func(c *twinCluster) { do(c, s.broker) }}
}

func (s subjects) oneOf(choices ...happening) happening { return pick(s.random, choices...) }

func asks(text string, request model.Request) happening {
	return happening{"a client asks for " + text, func(c *twinCluster) { c.sendAdminRequest(request) }}
}

func writes(path string, data []byte) happening {
	return happening{fmt.Sprintf("%s is created with %s", path, data), func(c *twinCluster) { c.createZnode(path, data) }}
}

func creates(topic string, replicas []int32) happening {
	return happening{fmt.Sprint(topic, " is created if it is missing, on ", replicas), func(c *twinCluster) { c.createTopic(topic, replicas) }}
}

func deletes(path string) happening {
	return happening{path + " is deleted", func(c *twinCluster) { c.store.Apply(0, server.Delete(path, server.AnyVersion)) }}
}

func reassignmentRequest(to model.ReassignmentTarget) model.Request {
	return &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{to}}
}

func deletion(topic string) model.Request {
	return &model.DeleteTopics{Version: 5, Mutation: model.Mutation{TimeoutMillis: 60_000}, Topics: []model.TopicOrID{{Topic: topic}}}
}

func (s subjects) setUnclean(value string) happening {
	topic := pick(s.random, s.tp.Topic, s.tp.Topic, "")
	return happening{fmt.Sprintf("unclean election of %q is set to %q", topic, value), func(c *twinCluster) { c.setUnclean(topic, value) }}
}

var (
	replication = happening{"the followers fetch, and the leaders change their ISRs", (*twinCluster).replicate}
	production  = happening{"a record is written", (*twinCluster).produce}
)

// actions are by the verbs of script.Actions.
var actions = map[string]func(subjects) happening{
	"kill": func(s subjects) happening {
		return s.oneOf(s.ofBroker("broker %d is killed", (*twinCluster).kill), s.ofBroker("broker %d loses power", (*twinCluster).cutPower))
	},
	"start": func(s subjects) happening { return s.ofBroker("broker %d starts", (*twinCluster).start) },
	"shut":  func(s subjects) happening { return s.ofBroker("broker %d shuts down", (*twinCluster).shutDown) },
	"restart": func(s subjects) happening {
		return s.ofBroker("broker %d loses power and starts", func(c *twinCluster, id int32) {
			c.cutPower(id)
			c.start(id)
		})
	},
	"expire": func(s subjects) happening {
		return s.ofBroker("broker %d gets a new session", (*twinCluster).renewSession)
	},
	"fail": func(s subjects) happening { return s.ofBroker("the disk of broker %d fails", (*twinCluster).failDisk) },
	"repair": func(s subjects) happening {
		return s.ofBroker("the disk of broker %d is repaired", func(c *twinCluster, id int32) { c.brokers[id].diskRepaired = true })
	},
	"cut":  cutOff,
	"heal": func(s subjects) happening { return s.ofBroker("broker %d is healed", (*twinCluster).heal) },
	"make": func(s subjects) happening { return drawFrom(s, model.Behaviors, behaviors) },

	"produce": func(subjects) happening { return production },
	"create": func(s subjects) happening {
		return creates(pick(s.random, "d", s.tp.Topic), s.target)
	},
	"grow": func(s subjects) happening {
		return happening{fmt.Sprint(s.tp.Topic, " gets a partition on ", s.target), func(c *twinCluster) { c.addPartition(s.tp.Topic, s.target) }}
	},
	"delete": func(s subjects) happening {
		return s.oneOf(asks("the deletion of "+s.tp.Topic, deletion(s.tp.Topic)), deletes(model.DeleteTopicPath(s.tp.Topic)),
			deletes(model.ReassignPartitionsPath), deletes(model.PreferredReplicaElectionPath))
	},
	"reassign": func(s subjects) happening {
		return asks(fmt.Sprint(s.tp, " on ", s.target), reassignmentRequest(model.ReassignmentTarget{TopicPartition: s.tp, Target: s.target}))
	},
	"cancel": func(s subjects) happening {
		return asks(fmt.Sprint("the cancellation for ", s.tp), reassignmentRequest(model.ReassignmentTarget{TopicPartition: s.tp, Cancel: true}))
	},
	"elect": func(s subjects) happening {
		kind := pick(s.random, model.PreferredElection, model.UncleanElection)
		return asks(fmt.Sprint("an election: ", kind), &model.ElectLeaders{Type: kind})
	},
	"write": func(s subjects) happening {
		move := model.PartitionReassignment{TopicPartition: s.tp, Replicas: s.target}
		h := s.oneOf(writes(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{move})),
			writes(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{s.tp})))
		return happening{h.text, func(c *twinCluster) {
			if c.state(s.tp) != nil { // as in Kafka, no controller would start with a request for a partition that never had a leader
				h.do(c)
			}
		}}
	},
	"set":   func(s subjects) happening { return s.setUnclean(pick(s.random, "true", "false")) },
	"unset": func(s subjects) happening { return s.setUnclean("") },
}

var actionsLeftOut = map[string]string{
	"fill":  "a full disk changes only what the broker tells clients; fail has what follows from it",
	"move":  "it ends the pause, and is among the endings",
	"rival": "it ends the pause, and is among the endings",
}

func cutOff(s subjects) happening {
	return s.ofBroker("broker %d does not hear the controller", func(c *twinCluster, id int32) { c.brokers[id].unreachable = true })
}

func lagging(s subjects) happening {
	return s.ofBroker("broker %d stops fetching, and leaves the ISRs", func(c *twinCluster, id int32) {
		c.brokers[id].lagging = true
		c.replicate()
		c.produce()
	})
}

var behaviors = map[model.Behavior]func(subjects) happening{
	model.Well:     func(subjects) happening { return replication },
	model.Lagging:  lagging,
	model.Refusing: cutOff,
}

var behaviorsLeftOut = map[model.Behavior]string{
	model.Silent:        "the controller's later requests wait, as for a broker that is refusing",
	model.Frozen:        "it is lagging and refusing at once",
	model.Misadvertised: "only clients notice it",
	model.Denying:       "only clients notice it",
}

// faults strike the first write of a partition's state after the pause.
var faults = map[model.EffectKind]func(subjects) happening{
	model.AnswerCode: func(subjects) happening { return failsWrite(model.CodeBadVersion) },
	model.LostBefore: func(subjects) happening { return failsWrite(model.CodeConnectionLoss) },
}

var faultsLeftOut = map[model.EffectKind]string{
	model.FenceFails:     "the controller loses its role, which is among the endings",
	model.LeavesDirty:    "the controller loses its role, which is among the endings",
	model.ExpiresSession: "the controller loses its role, which is among the endings",
	model.LostAfter:      "the repeated write gets BADVERSION, as with AnswerCode",
	model.DropAnswer:     "the controller's later requests wait, as with cut",
	model.DelayAnswer:    "the controller's later requests wait, as with cut",
	model.HoldAnswer:     "the controller's later requests wait, as with cut",
	model.ErrorAnswer:    "the one error that changes a decision comes with fail",
	model.DoFirst:        "it is one of the actions, at a step; the pause is at any step",
}

func allFaults() (kinds []model.EffectKind) {
	for kind := model.AnswerCode; kind <= model.DoFirst; kind++ {
		kinds = append(kinds, kind)
	}
	return kinds
}

func failsWrite(code model.Code) happening {
	return happening{fmt.Sprint("the next write of a state gets ", code), func(c *twinCluster) {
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
func drawFrom[K comparable](s subjects, table []K, effects map[K]func(subjects) happening) happening {
	for {
		if effect := effects[pick(s.random, table...)]; effect != nil {
			return effect(s)
		}
	}
}

// drawHappening prefers some actions.
func drawHappening(s subjects, preferred []string) happening {
	switch s.random.IntN(12) {
	case 0:
		return drawFrom(s, allFaults(), faults)
	case 1, 2, 3, 4, 5:
		return drawFrom(s, preferred, actions)
	}
	return drawFrom(s, script.Actions(), actions)
}

func TestTheTwinsKnowAllThatTheLabCanDo(t *testing.T) {
	checkKnown(t, script.Actions(), actions, actionsLeftOut)
	checkKnown(t, model.Behaviors, behaviors, behaviorsLeftOut)
	checkKnown(t, allFaults(), faults, faultsLeftOut)
}

func checkKnown[K comparable](t *testing.T, table []K, effects map[K]func(subjects) happening, leftOut map[K]string) {
	for _, entry := range table {
		if (effects[entry] == nil) == (leftOut[entry] == "") {
			t.Errorf("%T %v needs either an effect on the twins, or a reason to leave it out", entry, entry)
		}
	}
	if len(effects)+len(leftOut) != len(table) {
		t.Errorf("the twins know %d entries, and the lab has %v", len(effects)+len(leftOut), table)
	}
}
