package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file decides whether a registered broker is working. One that isn't has a fault: it doesn't respond,
// can't be reached, is stopping or has stale metadata. The file also recognizes brokers that have only just
// started.

// wasSeenToStop reports whether a broker was seen to stop but is still registered.
func (c *knownCluster) wasSeenToStop(id int32) bool { return slices.Contains(c.facts.Stopped, id) }

// condition returns the broker's condition. See state.Cluster.Condition.
func (c *knownCluster) condition(id int32) state.Condition { return c.znodes.Condition(id) }

// brokerFault returns the kind of finding that reports why a registered broker isn't working, or
// "" if there is none.
func (c *knownCluster) brokerFault(id int32) Kind {
	if c.answer(id) == nil {
		return ""
	}

	switch condition := c.condition(id); {
	case condition == state.BrokerUnknown:
		return ""
	case c.znodes.ShuttingDown(id) != state.No:
		return BrokerStopping
	case condition == state.BrokerSilent && c.answer(id).Contact == state.Silent:
		return BrokerSilent
	case condition == state.BrokerSilent:
		return ListenerUnreachable
	case condition == state.BrokerCutOffFromController && c.isStale(id):
		return BrokerMetadataStale
	}
	return ""
}

// hungOrFirewalled reports whether connections to a silent broker time out. The two causes are
// indistinguishable, because a hung process looks like a firewall once its listen backlog is full.
func (c *knownCluster) hungOrFirewalled(id int32) bool {
	return c.condition(id) == state.BrokerSilent && c.answer(id).ConnectTimedOut()
}

// hearsController reports whether the broker's responses show that the controller's requests reach it.
func (c *knownCluster) hearsController(id int32) bool {
	return c.condition(id) == state.BrokerUp && c.answers().Knows(id, state.AboutLeaders)
}

// mayLead returns an assessment of whether the broker is fit to lead partitions. See
// state.Cluster.MayLead.
func (c *knownCluster) mayLead(id int32) state.Fitness {
	return c.znodes.MayLead(id)
}

// objection returns the reason that the broker must not become tp's leader, or "" if there is none.
// See state.Cluster.ReplicaMayLead.
func (c *knownCluster) objection(tp model.TopicPartition, id int32) string {
	return c.znodes.ReplicaMayLead(tp, id).Objection()
}

// firstFaultRoot returns the Finding.Because value (the root cause) for the first broker in ids
// that is registered but not working, or "" if there is none.
func (c *knownCluster) firstFaultRoot(ids ...int32) string {
	for _, id := range ids {
		fault := c.brokerFault(id)
		if fault == BrokerMetadataStale {
			// If the controller missed the broker's restart, the controller is the root cause.
			return cmp.Or(c.missedReturnRoot(id), rootOf(fault, c.staleReportedUnder(id)))
		}
		if fault != "" {
			return rootOf(fault, id)
		}
	}
	return ""
}

// cannotHandOver returns the partitions that would block a broker's controlled shutdown because it
// leads them and no other replica is in sync. Kafka: KafkaController.doControlledShutdown.
func (c *knownCluster) cannotHandOver(id int32) (partitions []model.TopicPartition) {
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leader() == id && len(p.Assignment.Replicas) > 1 && len(p.ISR()) == 1 {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

// justStarted reports whether a broker registered recently and tp's state hasn't changed since
// then. If so, the broker can't have dropped out of tp's ISR after it started.
func (c *knownCluster) justStarted(id int32, tp model.TopicPartition) bool {
	if c.facts.Written == nil {
		return false
	}
	writtenAt := c.facts.Written(znode.TopicPartitionStatePath(tp))
	return writtenAt < c.znodes.RegisteredAt(id) && c.znodes.IsNewlyRegistered(id)
}

// awaitsRole reports whether a newly started broker may still be waiting for the controller before
// it serves tp. A broker loads its logs before it registers, but serves them only after handling
// its first LeaderAndIsr request.
func (c *knownCluster) awaitsRole(id int32, tp model.TopicPartition) bool {
	log, _ := c.answers().Log(id, tp)
	if !log.Unserved || c.facts.Created == nil || !c.znodes.IsNewlyRegistered(id) {
		return false
	}
	createdAt := c.facts.Created(znode.TopicPartitionStatePath(tp))
	return createdAt < c.znodes.RegisteredAt(id)
}

// isStarting reports whether a broker has just started and isn't yet in sync with any other broker.
func (c *knownCluster) isStarting(id int32) bool {
	if !c.znodes.IsNewlyRegistered(id) || c.replication().synced[id] {
		return false
	}
	return slices.ContainsFunc(c.workloadOf(id).lagging, func(tp model.TopicPartition) bool {
		return c.justStarted(id, tp)
	})
}
