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
		Explain: func(e *explainer, _ *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = true, nil
			for _, told := range term.First(e.rolledBack(), FewLines) {
				x.Evidence = append(x.Evidence, says(e.anyAnswering(), "%s", describeBelief(&told)), e.stateEvidence(told.TopicPartition()))
			}
		},
		Remedies: only((*adviser).rollForward), BeyondCopies: true,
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
		Remedies: only(func(adv *adviser, _ *model.Finding) Plan {
			return adv.finishRollForward().noting("a broker that restarts before the znodes exist stops serving the topic; if nobody needs the topic, delete it afterwards")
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
		Explain: func(_ *explainer, f *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = true, append(x.Evidence, says(*f.Broker, "it answers at %s", f.Address))
		},
		Remedies: []Proposer{startItself}, BeyondCopies: true, // see stopZombies
		Goal: func(after *knownCluster, f *model.Finding) bool { return after.view.IsLive(*f.Broker) },
	},
}

func partitionsOfBeliefs(beliefs []state.Belief) (list []model.TopicPartition) {
	for i := range beliefs {
		list = append(list, beliefs[i].TopicPartition())
	}
	return list
}

// findRolledBack is sorted. Once the controller has changed a restored state, the brokers report that instead of their
// higher epoch. It still shows if its ISR has a replica that a reassignment has deleted since the backup.
func (c *knownCluster) findRolledBack() []state.Belief {
	list := c.znodes.AheadOfZnodes()
	for _, told := range c.znodes.Disputes() {
		l := c.view.Leadership(told.TopicPartition())
		if told.Epoch <= l.LeaderEpoch && c.hasDeletedReplica(&told, l.ISR) && !c.isCredible(&told) {
			list = append(list, told)
		}
	}
	slices.SortFunc(list, func(a, b state.Belief) int { return a.TopicPartition().Compare(b.TopicPartition()) })
	return list
}

// isCredible is false for a leader and an ISR that the controller has derived from a restored state.
func (c *knownCluster) isCredible(told *state.Belief) bool {
	return !c.hasDeletedReplica(told, told.ISR)
}

// hasDeletedReplica tells that one of these brokers is no replica to the controller, and is not seen to have a log.
func (c *knownCluster) hasDeletedReplica(told *state.Belief, ids []int32) bool {
	return slices.ContainsFunc(model.Without(ids, told.Replicas), func(id int32) bool {
		_, found := c.answers().Log(id, told.TopicPartition())
		return !found
	})
}

// ifRolledBack is the field Because of what follows from that.
func (r *finder) ifRolledBack() string {
	if len(r.rolledBack()) == 0 {
		return ""
	}
	return rollbackRoot
}

// servedAnyway tells that the brokers have a leader from a later epoch than the znode's.
func (c *knownCluster) servedAnyway(tp model.TopicPartition) bool {
	ahead := c.rolledBack()
	i, found := slices.BinarySearchFunc(ahead, tp, func(b state.Belief, tp model.TopicPartition) int { return b.TopicPartition().Compare(tp) })
	return found && ahead[i].Leader != model.NoLeader && c.isCredible(&ahead[i])
}

func (c *knownCluster) missingTopics() []string {
	return slices.DeleteFunc(slices.Clone(c.answers().Symptoms.MissingTopics), c.view.KnowsTopic)
}

// mayBeServed tells that a log which the znodes don't assign may be in use all the same.
func (r *finder) mayBeServed(tp model.TopicPartition, log state.Log) bool {
	orphan := r.facts.Snapshot != nil && r.view.Partition(tp) == nil && r.facts.Snapshot.Znodes.Find(model.TopicPartitionPath(tp)) != nil
	return orphan || slices.Contains(r.answers().Symptoms.MissingTopics, tp.Topic) || len(r.rolledBack()) > 0 && !log.Unserved
}

func (c *knownCluster) isZombie(id int32) bool { return c.znodes.Zombie(id) != nil }

// absence is what brokers without a registration are.
func (c *knownCluster) absence(ids ...int32) string {
	if slices.ContainsFunc(ids, c.runsUnregistered) {
		return "not registered"
	}
	if slices.ContainsFunc(ids, c.illegible) {
		return "registered in a form that cannot be read"
	}
	return "down"
}

// stopZombies is what a plan needs first if it starts brokers that are running. To a copy they are down already.
func (adv *adviser) stopZombies(p Plan) (first Plan) {
	for _, id := range p.Brokers(model.ActionStart, model.ActionStartEmpty) {
		if adv.isZombie(id) {
			find := findCause(id, "the network to ZooKeeper, its login there, or long garbage collections", serverLog)
			first = then(first, stop(id), find, repairNetwork(fmt.Sprintf("make sure that broker %d can reach ZooKeeper", id), id)).
				noting("where another broker leads by now, it drops what it has accepted with acks=1 since")
		}
	}
	return first
}
