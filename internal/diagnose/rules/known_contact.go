package rules

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// This file finds brokers that are registered but out of contact with the rest of the cluster. Such
// a broker may advertise an unreachable address, have stale metadata, fail to respond, keep dropping
// out, or run too old a release. The file also recognizes brokers that are merely busy or starting.

// A localAddress is an advertised endpoint that is reachable only from the broker's own machine.
type localAddress struct {
	broker int32
	model.Endpoint
	interBroker bool // the controller and the followers connect to this endpoint
}

// addressOf formats an endpoint as host:port.
func addressOf(e model.Endpoint) string { return net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))) }

func (a localAddress) String() string {
	if a.interBroker {
		return fmt.Sprintf("broker %d advertises %s, which no other machine can reach", a.broker, addressOf(a.Endpoint))
	}
	return fmt.Sprintf("broker %d advertises %s for listener %s, which clients on other machines cannot reach",
		a.broker, addressOf(a.Endpoint), model.Printable(a.Listener))
}

// findLocalAddresses returns the local-only address of each broker that advertises one.
func (c *knownCluster) findLocalAddresses() map[int32]localAddress {
	// The name of the inter-broker listener may be inferred rather than known.
	interBrokerListener := c.znodes.Config().Listener()

	byBroker := map[int32]localAddress{}
	for id, address := range state.LocalAddresses(c.view, interBrokerListener) {
		byBroker[id] = localAddress{broker: id, Endpoint: address.Endpoint, interBroker: address.InterBroker}
	}
	return byBroker
}

// localInterBrokerAddress reports whether other brokers can't connect to the broker because it
// advertises a local-only inter-broker address. If so, it also returns the address.
func (c *knownCluster) localInterBrokerAddress(id int32) (localAddress, bool) {
	address := c.localAddresses()[id]
	return address, address.interBroker
}

// unreachableHosts returns the local-only addresses advertised by brokers that host the topic. The
// controller can't reach these brokers to delete their replicas. The result excludes the
// controller's own broker, which is always reachable.
func (c *knownCluster) unreachableHosts(topic string) (addresses []localAddress) {
	if len(c.localAddresses()) == 0 {
		return nil
	}

	for _, id := range c.topicHosts(topic) {
		if address, isLocal := c.localInterBrokerAddress(id); isLocal && id != c.controllerStatus().ID {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// isStale reports whether a broker has stale metadata. Naming the wrong controller normally counts
// as stale, with two exceptions. It doesn't count if the real controller is known to be broken, or
// if kstate itself is the controller and is idle or paused.
func (c *knownCluster) isStale(id int32) bool {
	_, namesWrongController := c.znodes.OtherController(id)
	if namesWrongController && c.znodes.StaleOn(id) == nil {
		return c.controllerTrouble() == "" && !c.znodes.Timing().Supervised
	}
	return c.znodes.IsStale(id)
}

// BusyFor is how long a healthy broker may take to work through the controller's requests.
const BusyFor = 30 * time.Second

// mayBeBusy reports whether a broker with stale metadata may simply be catching up. It returns true
// only if all the changes that the broker has missed are more recent than BusyFor.
func (c *knownCluster) mayBeBusy(id int32) bool {
	if c.facts.Written == nil || !c.isStale(id) {
		return false
	}
	if slices.Contains(c.facts.LongStale, id) || c.missedReturnRoot(id) != "" {
		return false
	}

	// A broker can't have heard of a change before it registered, so count from the later of the two.
	isRecent := func(path string) bool {
		age, known := c.znodes.Age(max(c.facts.Written(path), c.znodes.RegisteredAt(id)))
		return known && age < BusyFor
	}

	_, namesWrongController := c.znodes.OtherController(id)
	if namesWrongController && !isRecent(model.ControllerPath) {
		return false
	}
	for _, stale := range c.znodes.StaleOn(id) {
		if !isRecent(model.TopicPartitionStatePath(stale.TopicPartition())) {
			return false
		}
	}
	return true
}

// mayBeInTransit reports whether the controller wrote tp's state less than BusyFor ago, so that
// healthy brokers may not have applied it yet.
func (c *knownCluster) mayBeInTransit(tp model.TopicPartition) bool {
	leadership := c.view.Leadership(tp)
	writtenByThisController := leadership != nil && leadership.ControllerEpoch == c.view.Epoch
	if c.facts.Written == nil || !writtenByThisController || c.controllerTrouble() != "" {
		return false
	}

	age, known := c.znodes.Age(c.facts.Written(model.TopicPartitionStatePath(tp)))
	return known && age < BusyFor
}

// mayAwaitState reports whether the brokers may disagree with a state znode only because they have yet to apply it.
func (c *knownCluster) mayAwaitState(reported *state.ReportedPartition) bool {
	tp := reported.TopicPartition()
	written := c.view.Leadership(tp)

	// Only a change of the ISR keeps the leader epoch.
	isBehind := reported.Missing || reported.Epoch < written.LeaderEpoch
	hasOlderISR := reported.Epoch == written.LeaderEpoch && reported.Leader == written.Leader
	return (isBehind || hasOlderISR) && c.mayBeInTransit(tp)
}

// BusyBrokers returns the brokers whose metadata may be stale only because they are busy. The
// result can change over time even if the cluster doesn't.
func (c *knownCluster) BusyBrokers() []int32 {
	return slices.DeleteFunc(c.answers().IDs(), func(id int32) bool { return !c.mayBeBusy(id) })
}

// answers returns the brokers' responses. They are empty when checking a controller's in-memory state.
func (c *knownCluster) answers() state.BrokerAnswers {
	return c.znodes.BrokerAnswers()
}

// answer returns the broker's response, or nil if the broker wasn't queried or has stopped or
// restarted since.
func (c *knownCluster) answer(id int32) *state.BrokerAnswer {
	return c.znodes.Answer(id)
}

// wasSeenToStop reports whether a broker was seen to stop but is still registered.
func (c *knownCluster) wasSeenToStop(id int32) bool { return slices.Contains(c.facts.Stopped, id) }

// brokerFault returns the kind of finding that explains why a registered broker isn't working, or
// "" if there is none.
func (c *knownCluster) brokerFault(id int32) Kind {
	switch c.mayLead(id).Defect {
	case state.NotAnswering:
		return BrokerSilent
	case state.NotConnecting:
		return ListenerUnreachable
	case state.TimingOut:
		if c.hungOrFirewalled(id) {
			return ListenerUnreachable
		}
	case state.Stopping:
		return BrokerStopping
	case state.StaleMetadata:
		if c.isStale(id) {
			return BrokerMetadataStale
		}
	}
	return ""
}

// hungOrFirewalled reports whether connections to a broker time out while another broker responds.
// The two causes are indistinguishable, because a hung process looks like a firewall once its
// listen backlog is full.
func (c *knownCluster) hungOrFirewalled(id int32) bool {
	answer := c.answer(id)
	if answer == nil || !answer.ConnectTimedOut() {
		return false
	}
	return slices.ContainsFunc(c.answers().IDs(), c.answers().HasAnswered)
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

// flappingReplicas maps each broker to the partitions whose ISR it keeps dropping out of. It omits
// brokers whose registration is itself flapping.
func (c *knownCluster) flappingReplicas() map[int32][]model.TopicPartition {
	flaps := c.znodes.Flaps()
	byBroker := map[int32][]model.TopicPartition{}
	for replica := range flaps.ISRExits {
		id, tp := replica.Broker, replica.TopicPartition
		if flaps.Registrations[id] == 0 && slices.Contains(c.view.Assignment(tp).Replicas, id) {
			byBroker[id] = append(byBroker[id], tp)
		}
	}

	for _, partitions := range byBroker {
		slices.SortFunc(partitions, model.TopicPartition.Compare)
	}
	return byBroker
}

// droppedBy checks whether the follower keeps dropping out of the ISRs of just one leader, given the
// result of flappingReplicas. It returns that leader, or model.NoLeader if there is none. It also
// returns any other followers that have the same problem with that leader alone.
func (c *knownCluster) droppedBy(follower int32, flapping map[int32][]model.TopicPartition) (leader int32, others []int32) {
	// The follower may have become the leader since it last dropped out.
	leader = c.sharedLeader(flapping[follower])
	if leader == model.NoLeader || leader == follower {
		return model.NoLeader, nil
	}

	others = slices.DeleteFunc(sortedKeys(flapping), func(id int32) bool {
		return id == follower || id == leader || c.sharedLeader(flapping[id]) != leader
	})
	return leader, others
}

// flapRoot returns the Finding.Because value to use if the broker keeps re-registering or keeps
// leaving tp's ISR. It returns "" if neither is happening.
func (c *knownCluster) flapRoot(tp model.TopicPartition, id int32) string {
	flaps := c.znodes.Flaps()
	switch {
	case flaps.Registrations[id] > 0:
		return rootOf(BrokerFlapping, id)
	case flaps.ISRExits[model.Replica{TopicPartition: tp, Broker: id}] > 0:
		return rootOf(ReplicaFlapping, id)
	}
	return ""
}

// justStarted reports whether a broker registered recently and tp's state hasn't changed since
// then. If so, the broker can't have dropped out of tp's ISR after it started.
func (c *knownCluster) justStarted(id int32, tp model.TopicPartition) bool {
	if c.facts.Written == nil {
		return false
	}
	writtenAt := c.facts.Written(model.TopicPartitionStatePath(tp))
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
	createdAt := c.facts.Created(model.TopicPartitionStatePath(tp))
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

// protocolTooNewFor reports whether the sending broker's inter-broker protocol version is too new
// for the receiving broker's Kafka release. Brokers derive their request versions from the
// configured protocol instead of negotiating them. Kafka: MetadataVersion.fetchRequestVersion.
func (c *knownCluster) protocolTooNewFor(sender, receiver int32) bool {
	from, to := c.answer(sender), c.answer(receiver)
	if from == nil || to == nil || to.Newest == model.NoIBP {
		return false
	}
	protocol, err := model.ParseInterBrokerProtocol(from.Settings[config.Protocol])
	if err != nil {
		return false
	}

	// A protocol above the sender's own release shows that something in between, such as a proxy,
	// hides API versions. The receiver may then be newer than it appears.
	versionsAreHidden := protocol > from.Newest
	return protocol > to.Newest && !versionsAreHidden
}

// tooNewFor returns the brokers whose inter-broker protocol version is too new for oldBroker.
func (c *knownCluster) tooNewFor(oldBroker int32) (ids []int32) {
	for _, id := range c.answers().IDs() {
		if c.protocolTooNewFor(id, oldBroker) {
			ids = append(ids, id)
		}
	}
	return ids
}

// tooOldToReplicate checks whether the follower is out of sync because some broker runs too old a Kafka
// release. If so, it returns that broker and true. Either the leader can't parse the follower's
// fetch requests, or the follower can't parse the controller's requests.
func (c *knownCluster) tooOldToReplicate(p *model.Partition, follower int32) (oldBroker int32, found bool) {
	if c.protocolTooNewFor(follower, p.Leader()) {
		return p.Leader(), true
	}
	return follower, c.protocolTooNewFor(c.controllerStatus().ID, follower)
}

// protocolText describes the mismatch between oldBroker's release and the other brokers' protocol.
// The result of tooNewFor must not be empty.
func (c *knownCluster) protocolText(oldBroker int32) string {
	answer := c.answer(oldBroker)
	release := model.Release{Oldest: answer.Oldest, Newest: answer.Newest}

	newer := c.tooNewFor(oldBroker)
	protocol := c.answer(newer[0]).Settings[config.Protocol]
	return fmt.Sprintf("broker %d's release (%s) is too old for %s=%s on %s",
		oldBroker, release, config.Protocol, protocol, nameBrokers(newer))
}
