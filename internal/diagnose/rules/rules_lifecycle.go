package rules

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about brokers that come and go.
const (
	BrokerStopping  Kind = BrokerShuttingDown
	BrokerFlapping  Kind = "broker-flapping"
	ReplicaFlapping Kind = "replica-flapping"
)

var lifecycleRules = []Rule{
	{
		Kind: BrokerStopping, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
		Means:   "asked: a registered broker is shutting down, or may be: its replicas are offline, and nothing shows a failed disk. An error if it still leads and no longer answers",
		Cluster: eachAnswer(checkShutdown), Root: kindAndBrokerAsRoot, BeyondCopies: true,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Holds = true
			x.Evidence = append(x.Evidence, says(e.anyAnswering(), "broker %d is registered, and has offline replicas", *f.Broker))
		},
		Remedies: []Proposer{each((*adviser).finishShutdown)},
	},
	{
		Kind: BrokerFlapping, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
		Means: "only on the dashboard: a broker has registered three times or more within ten minutes",
		Cluster: func(r *finder) {
			counts := r.znodes.Flaps().Registrations
			for _, id := range sorted(counts) {
				if !r.view.IsLiveOrShuttingDown(id) && r.view.Hosts(id) == 0 { // it has been retired
					continue
				}
				f := r.add(ofBroker(id), "broker %d is flapping", id)
				detailed(f, ": it has registered %d times within %.0f minutes", counts[id], state.FlapWindow.Minutes())
			}
		},
		Root: kindAndBrokerAsRoot,
		Remedies: only(func(_ *adviser, f *model.Finding) Plan {
			return then(findCause(*f.Broker, "expired ZooKeeper sessions, long garbage collections or crashes", serverLog),
				byHand("remove that cause; give it no leaders until it stays"))
		}),
	},
	{
		Kind: ReplicaFlapping, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
		Means:   "only on the dashboard: replicas of a broker have dropped out of the ISR three times or more within ten minutes",
		Cluster: checkISRExits, Root: kindAndBrokerAsRoot,
		Remedies: only((*adviser).steadyReplicas),
	},
}

func checkShutdown(r *finder, id int32, b *state.BrokerAnswer) {
	if r.outOfAction(id) != BrokerStopping {
		return
	}
	f := r.add(ofBroker(id), "%s", r.mayLead(id).Why)
	switch kept := r.cannotHandOver(id); {
	case b.Contact != state.Answered && r.view.Leads(id) > 0:
		f.Severity = model.SeverityError
		detailed(f, ": it no longer answers, but is still registered and leads %s", model.Plural(r.view.Leads(id), "partition"))
	case b.Contact != state.Answered:
		detailed(f, ": it has handed over its partitions and no longer answers, but is still registered")
	case kept != nil:
		f.Reported = naming(kept)
		detailed(f, ", which the controller refuses: no other replica of %s is in sync", NamePartitions(kept))
	default:
		detailed(f, ": its replicas are offline, and it still answers")
	}
}

// cannotHandOver lists the partitions for which the controller refuses a broker's shutdown.
// Kafka: KafkaController.doControlledShutdown.
func (c *knownCluster) cannotHandOver(id int32) (list []model.TopicPartition) {
	for tp, p := range neededPartitions(c.view) {
		if p.Leader() == id && len(p.Assignment.Replicas) > 1 && len(p.ISR()) == 1 {
			list = append(list, tp)
		}
	}
	return list
}

func (adv *adviser) finishShutdown(f *model.Finding) []Plan {
	id := *f.Broker
	waiting := planOf(action{verb: model.ActionWait, words: fmt.Sprintf("wait until broker %d has stopped, and start it again", id), startsByHand: true})
	if kept := adv.cannotHandOver(id); kept != nil {
		waiting = waiting.noting("it stops after controlled.shutdown.max.retries; unless a follower has caught up by then, that takes " +
			NamePartitions(kept) + " offline")
	}
	progress := readLogs(fmt.Sprintf("see in the server.log of broker %d how far it has come", id), serverLog)
	force := adv.restart(id).adding(" by force if that shows no progress; it then has to recover its logs")
	plans := []Plan{waiting, then(progress, force).withoutTrial()}
	if adv.znodes.ShuttingDown(id) == state.Undecided {
		find := findCause(id, "a failed log directory, or another fatal error", serverLog)
		plans = append(plans, then(find, byHand("remove that cause first")).when("if nobody has stopped it"))
	}
	return plans
}

// flappingReplicas has the partitions whose ISR each broker keeps leaving, unless the broker itself flaps.
func (c *knownCluster) flappingReplicas() map[int32][]model.TopicPartition {
	flaps := c.znodes.Flaps()
	partitions := map[int32][]model.TopicPartition{}
	for replica := range flaps.ISRExits {
		id := replica.Broker
		if flaps.Registrations[id] == 0 && slices.Contains(c.view.Assignment(replica.TopicPartition).Replicas, id) {
			partitions[id] = append(partitions[id], replica.TopicPartition)
		}
	}
	for _, list := range partitions {
		slices.SortFunc(list, model.TopicPartition.Compare)
	}
	return partitions
}

// droppedBy is the one leader of all partitions with which a broker flaps, and the other brokers that flap only
// there. It is model.NoLeader if there is no such leader.
func (c *knownCluster) droppedBy(follower int32, flapping map[int32][]model.TopicPartition) (leader int32, others []int32) {
	leader = c.sharedLeader(flapping[follower])
	if leader == model.NoLeader || leader == follower { // it has been elected since
		return model.NoLeader, nil
	}
	return leader, slices.DeleteFunc(sorted(flapping), func(id int32) bool {
		return id == follower || id == leader || c.sharedLeader(flapping[id]) != leader
	})
}

func checkISRExits(r *finder) {
	flapping := r.flappingReplicas()
	for _, id := range sorted(flapping) {
		list, most := flapping[id], 0
		for _, tp := range list {
			most = max(most, r.znodes.Flaps().ISRExits[model.Replica{TopicPartition: tp, Broker: id}])
		}
		subject := model.Finding{Broker: &id, Reported: naming(list)}
		how := fmt.Sprintf("%d times within %.0f minutes", most, state.FlapWindow.Minutes())
		switch leader, others := r.droppedBy(id, flapping); {
		case len(others) > 0:
			f := r.add(subject, "the leader, broker %d, keeps losing broker %d", leader, id)
			detailed(f, " from the ISR of %s: %s. It loses %s too", NamePartitions(list), how, brokers(others))
		case leader != model.NoLeader:
			detailed(r.add(subject, "broker %d keeps dropping out of the ISR", id), " of %s, led by broker %d: %s", NamePartitions(list), leader, how)
		default:
			detailed(r.add(subject, "broker %d keeps dropping out of the ISR", id), " of %s: %s", NamePartitions(list), how)
		}
	}
}

func (adv *adviser) steadyReplicas(f *model.Finding) Plan {
	const caution = "do not elect these replicas until they stay in sync"
	switch leader, others := adv.droppedBy(*f.Broker, adv.flappingReplicas()); {
	case len(others) > 0:
		return then(examineLeader(leader), byHand("remove that cause; "+caution))
	case leader != model.NoLeader:
		return byHand("check the disks of broker %d, its network, and the load of the leader, broker %d; "+caution, *f.Broker, leader)
	}
	return byHand("check its disks, its network and the load of its leaders; " + caution)
}

// flapRoot names the finding that a replica or its broker flaps, for the field Because; empty if neither does.
func (c *knownCluster) flapRoot(tp model.TopicPartition, id int32) string {
	switch flaps := c.znodes.Flaps(); {
	case flaps.Registrations[id] > 0:
		return rootOf(BrokerFlapping, id)
	case flaps.ISRExits[model.Replica{TopicPartition: tp, Broker: id}] > 0:
		return rootOf(ReplicaFlapping, id)
	}
	return ""
}

// anyFlaps tells that a change of all leaders might elect what flaps.
func (adv *adviser) anyFlaps() bool {
	flaps := adv.znodes.Flaps()
	return len(flaps.Registrations)+len(flaps.ISRExits) > 0
}

// justStarted tells that a broker has registered a moment ago, and has not dropped out of a partition's ISR since.
func (c *knownCluster) justStarted(id int32, tp model.TopicPartition) bool {
	return c.facts.Written != nil && c.facts.Written(model.TopicPartitionStatePath(tp)) < c.znodes.RegisteredAt(id) &&
		c.znodes.IsNewlyRegistered(id)
}

// isStarting tells that a broker has just started, and is not in sync with any other yet.
func (c *knownCluster) isStarting(id int32) bool {
	return c.znodes.IsNewlyRegistered(id) && !c.replication().synced[id] &&
		slices.ContainsFunc(c.work(id).lagging, func(tp model.TopicPartition) bool { return c.justStarted(id, tp) })
}

// awaitStart is for a broker that does not answer. It registers before it handles requests.
// Kafka: KafkaServer.startup.
func (adv *adviser) awaitStart(f *model.Finding) []Plan {
	if !adv.isStarting(*f.Broker) {
		return nil
	}
	return []Plan{wait(fmt.Sprintf("wait a minute: broker %d has only just registered, and may still be starting", *f.Broker))}
}

// registeredSince continues "registered"; it is empty if the source has no times.
func (e *explainer) registeredSince(id int32) string {
	z, _ := e.data(model.BrokerIDPath(id))
	if z.Stat.Ctime <= 0 {
		return ""
	}
	text := " since " + time.UnixMilli(z.Stat.Ctime).Format(time.DateTime)
	if age, known := e.znodes.Age(z.Stat.Ctime); known && age < time.Hour {
		text += fmt.Sprintf(" (%v ago)", age.Round(time.Second))
	}
	return text
}
