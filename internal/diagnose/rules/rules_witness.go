package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/term"
	"kstate/model"
)

// Kinds of findings in which the brokers prove ZooKeeper wrong.
const (
	ZooKeeperRolledBack Kind = "zookeeper-rolled-back"
	TopicOnlyOnBrokers  Kind = "topic-only-on-brokers"
	ZombieBroker        Kind = "zombie-broker"
)

const rollbackRoot = "zookeeper"

var witnessRules = []Rule{
	{
		Kind: ZooKeeperRolledBack, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers,
		Means: "asked: the brokers have higher leader epochs than the znodes, as after a restore from a backup. They would ignore a new controller, so all other advice waits",
		Cluster: func(r *finder) {
			if list := partitionsOfBeliefs(r.rolledBack()); list != nil {
				f := r.add(model.Finding{Reported: &model.Reported{Partitions: partitionNames(list)}}, "ZooKeeper's data is older than what the brokers know")
				detailed(f, ", as if restored from a backup: they have higher leader epochs for %s, and a new controller would stop the writes there", NamePartitions(list))
			}
		},
		Root: func(*model.Finding) string { return rollbackRoot },
		Explain: func(c *Checker, _ *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = true, nil
			for _, told := range term.First(c.rolledBack(), FewLines) {
				x.Evidence = append(x.Evidence, says(c.anyAnswering(), "%s", describeBelief(&told)), c.stateEvidence(told.TopicPartition()))
			}
		},
		Remedies: only((*Checker).rollForward), BeyondCopies: true,
	},
	{
		Kind: TopicOnlyOnBrokers, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.TopicNames,
		Means: "asked: the brokers serve a topic that ZooKeeper lacks. No controller elects leaders for it", Many: "topics are served, and missing in ZooKeeper",
		Cluster: func(r *finder) {
			for _, topic := range r.missingTopics() {
				f := r.add(model.Finding{Topic: topic, Because: r.ifRolledBack()}, "the brokers serve %s, which ZooKeeper lacks", topic)
				detailed(f, ": its znodes were deleted, or ZooKeeper was restored from an older backup")
			}
		},
		Remedies: only(func(_ *Checker, f *model.Finding) Plan {
			return restoreTopics(f.Topic).noting("a broker that restarts before that stops serving it; if nobody needs the topic, delete it afterwards")
		}),
		BeyondCopies: true,
	},
	{
		Kind: ZombieBroker, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers,
		Means: "asked: a broker answers without a registration, and may still take writes. kstate needs its address, from `--bootstrap-server` or an earlier answer",
		Cluster: func(r *finder) {
			for _, z := range r.answers().Symptoms.Zombies {
				if !r.isZombie(z.Broker) {
					continue
				}
				leads := listPartitions(z.Leads)
				f := r.add(model.Finding{Broker: &z.Broker, Reported: &model.Reported{Address: z.Address, Partitions: partitionNames(leads)}},
					"broker %d is running, but not registered in ZooKeeper", z.Broker)
				if leads != nil {
					detailed(f, ": it still acts as the leader of %s, and records that it accepts with acks=1 may be lost", NamePartitions(leads))
				}
			}
		},
		Root: brokerAsRoot,
		Explain: func(_ *Checker, f *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = true, append(x.Evidence, says(*f.Broker, "it answers at %s", f.Address))
		},
		Remedies: []Proposer{startItself}, BeyondCopies: true, // see stopZombies
		Goal: func(after *Checker, f *model.Finding) bool { return after.view.IsLive(*f.Broker) },
	},
}

func partitionsOfBeliefs(beliefs []state.Belief) (list []model.TopicPartition) {
	for i := range beliefs {
		list = append(list, beliefs[i].TopicPartition())
	}
	return list
}

// ifRolledBack is the field Because of what follows from that.
func (c *Checker) ifRolledBack() string {
	if len(c.rolledBack()) == 0 {
		return ""
	}
	return rollbackRoot
}

// servedAnyway tells that the brokers have a leader from a later epoch than the znode's.
func (c *Checker) servedAnyway(tp model.TopicPartition) bool {
	ahead := c.rolledBack()
	i, found := slices.BinarySearchFunc(ahead, tp, func(b state.Belief, tp model.TopicPartition) int { return b.TopicPartition().Compare(tp) })
	return found && ahead[i].Leader != model.NoLeader
}

func (c *Checker) missingTopics() []string {
	return slices.DeleteFunc(slices.Clone(c.answers().Symptoms.MissingTopics), c.view.KnowsTopic)
}

// mayBeServed tells that a log which the znodes don't assign may be in use all the same.
func (c *Checker) mayBeServed(tp model.TopicPartition, log state.Log) bool {
	return slices.Contains(c.answers().Symptoms.MissingTopics, tp.Topic) || len(c.rolledBack()) > 0 && !log.Unserved
}

func restoreTopics(topics ...string) Plan {
	return byHand("create the znodes of %s again in one transaction, with the topic id, replicas, leader and ISR that kafka-topics.sh --describe shows, and a higher leader epoch than the brokers have",
		model.FirstOf(topics, FewLines, ", ")).noting("zookeeper-shell.sh has no transactions: use multi in a ZooKeeper client library")
}

// rollForward brings the znodes up to what the brokers know. The old ISRs may name replicas that lack records, so it is
// not enough to restart all brokers.
func (c *Checker) rollForward(*model.Finding) Plan {
	plan := look("leave all brokers and the controller running: only their memory has the current state")
	var states []Plan
	for _, told := range c.rolledBack() {
		states = append(states, c.writeBelief(&told))
	}
	plan = then(plan, series(states, "write the leader and the ISR that the brokers have into the state znodes of %d partitions", len(states)), c.writeMovedReplicas())
	if topics := c.missingTopics(); len(topics) > 0 {
		plan = then(plan, restoreTopics(topics...))
	}
	epoch := c.write("if the brokers' state-change.log has a higher controller epoch, write that into "+model.ControllerEpochPath, model.ControllerEpochPath, nil)
	return then(plan, epoch, auditAgain())
}

// writeMovedReplicas is for the partitions that were reassigned after the backup.
func (c *Checker) writeMovedReplicas() Plan {
	moved := map[string]map[int32][]int32{}
	for _, told := range c.rolledBack() {
		if slices.Equal(told.Replicas, c.view.Assignment(told.TopicPartition()).Replicas) {
			continue
		}
		if moved[told.Topic] == nil {
			moved[told.Topic] = map[int32][]int32{}
		}
		moved[told.Topic][told.Partition] = told.Replicas
	}
	var steps []Plan
	for _, topic := range sorted(moved) {
		steps = append(steps, c.rewrite("write the replicas that the brokers have into "+model.TopicPath(topic), topic, func(n int32, a *model.ReplicaAssignment) {
			if replicas := moved[topic][n]; replicas != nil {
				*a = model.ReplicaAssignment{Replicas: replicas}
			}
		}))
	}
	return series(steps, "write the replicas that the brokers have into the znodes of %d topics", len(steps))
}

func (c *Checker) isZombie(id int32) bool { return c.znodes.Zombie(id) != nil }

// absence is what brokers without a registration are.
func (c *Checker) absence(ids ...int32) string {
	if slices.ContainsFunc(ids, c.isZombie) {
		return "not registered"
	}
	return "down"
}

// stopZombies is what a plan needs first if it starts brokers that are running. To a copy they are down already.
func (c *Checker) stopZombies(p Plan) (first Plan) {
	for _, id := range p.Brokers(model.ActionStart, model.ActionStartEmpty) {
		if c.isZombie(id) {
			first = then(first, stop(id), repairNetwork(fmt.Sprintf("make sure that broker %d can reach ZooKeeper", id), id)).
				noting("where another broker leads by now, it drops what it has accepted with acks=1 since")
		}
	}
	return first
}
