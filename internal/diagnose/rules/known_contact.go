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

// localAddress is an endpoint that only the broker's own machine can reach.
type localAddress struct {
	broker int32
	model.Endpoint
	interBroker bool // the controller and followers use it
}

// addressOf is an endpoint as host:port.
func addressOf(e model.Endpoint) string { return net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))) }

func (a localAddress) String() string {
	if a.interBroker {
		return fmt.Sprintf("broker %d advertises %s, which no other machine can reach", a.broker, addressOf(a.Endpoint))
	}
	return fmt.Sprintf("broker %d advertises %s for listener %s, which clients on other machines cannot reach", a.broker, addressOf(a.Endpoint), model.Printable(a.Listener))
}

func (c *knownCluster) findLocalAddresses() map[int32]localAddress {
	found := map[int32]localAddress{}
	for id, a := range state.LocalAddresses(c.view, c.interBrokerListener()) {
		found[id] = localAddress{id, a.Endpoint, a.InterBroker}
	}
	return found
}

// interBrokerListener may be a guess.
func (c *knownCluster) interBrokerListener() string {
	return c.znodes.Config().Listener()
}

// outOfReach tells whether the other brokers can't connect to this one, by its address.
func (c *knownCluster) outOfReach(id int32) (localAddress, bool) {
	a := c.localAddresses()[id]
	return a, a.interBroker
}

// unreachableHosts are the addresses of the brokers with a replica of a topic that the controller
// can't tell to delete it. The controller does reach its own broker.
func (c *knownCluster) unreachableHosts(topic string) (out []localAddress) {
	if len(c.localAddresses()) == 0 {
		return nil
	}
	for _, id := range c.hosts(topic) {
		if a, cut := c.outOfReach(id); cut && id != c.status().ID {
			out = append(out, a)
		}
	}
	return out
}

// isStale leaves out a broker that only lacks the news of a controller which is known not to work, or is held.
func (c *knownCluster) isStale(id int32) bool {
	if _, other := c.znodes.OtherController(id); other && c.znodes.StaleOn(id) == nil {
		return c.controllerTrouble() == "" && !c.znodes.Timing().Supervised
	}
	return c.znodes.IsStale(id)
}

// BusyFor is how long a healthy broker may take to work through the controller's requests.
const BusyFor = 30 * time.Second

// mayBeBusy reports whether a broker's metadata is stale, but everything that it has missed is only seconds old.
func (c *knownCluster) mayBeBusy(id int32) bool {
	if c.facts.Written == nil || !c.isStale(id) || slices.Contains(c.facts.LongStale, id) || c.missedReturnRoot(id) != "" {
		return false
	}
	isOld := func(path string) bool {
		age, known := c.znodes.Age(max(c.facts.Written(path), c.znodes.RegisteredAt(id)))
		return !known || age >= BusyFor
	}
	if _, other := c.znodes.OtherController(id); other && isOld(model.ControllerPath) {
		return false
	}
	return !slices.ContainsFunc(c.znodes.StaleOn(id), func(b state.ReportedPartition) bool {
		return isOld(model.TopicPartitionStatePath(b.TopicPartition()))
	})
}

// BusyBrokers lists the brokers whose stale metadata may only mean that they are busy. Time alone changes the list.
func (c *knownCluster) BusyBrokers() []int32 {
	return slices.DeleteFunc(c.answers().IDs(), func(id int32) bool { return !c.mayBeBusy(id) })
}

// answers is what the brokers have said. A controller's memory has nothing of it.
func (c *knownCluster) answers() state.BrokerAnswers {
	return c.znodes.BrokerAnswers()
}

// answer is state.Cluster.Answer.
func (c *knownCluster) answer(id int32) *state.BrokerAnswer {
	return c.znodes.Answer(id)
}

func (c *knownCluster) stopped(id int32) bool { return slices.Contains(c.facts.Stopped, id) }

// outOfAction is the kind of the finding that a broker is up, and of no use. It is empty if there is none.
func (c *knownCluster) outOfAction(id int32) Kind {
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

// hungOrFirewalled reports whether connecting to a broker times out while another one answers. A process that has
// stopped accepting connections looks like a firewall once its listen backlog is full.
func (c *knownCluster) hungOrFirewalled(id int32) bool {
	b := c.answer(id)
	return b != nil && b.ConnectTimedOut() && slices.ContainsFunc(c.answers().IDs(), c.answers().HasAnswered)
}

// mayLead is state.Cluster.MayLead.
func (c *knownCluster) mayLead(id int32) state.Fitness {
	return c.znodes.MayLead(id)
}

// objection says why a replica must not be made the leader; see state.Cluster.ReplicaMayLead.
func (c *knownCluster) objection(tp model.TopicPartition, id int32) string {
	return c.znodes.ReplicaMayLead(tp, id).Objection()
}

// firstOutOfAction names the first of these brokers that is up and of no use, for the field Because.
func (c *knownCluster) firstOutOfAction(ids ...int32) string {
	for _, id := range ids {
		switch kind := c.outOfAction(id); kind {
		case "":
		case BrokerMetadataStale:
			return cmp.Or(c.missedReturnRoot(id), rootOf(kind, c.staleRoot(id)))
		default:
			return rootOf(kind, id)
		}
	}
	return ""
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

// justStarted tells that a broker has registered a moment ago, and has not dropped out of a partition's ISR since.
func (c *knownCluster) justStarted(id int32, tp model.TopicPartition) bool {
	return c.facts.Written != nil && c.facts.Written(model.TopicPartitionStatePath(tp)) < c.znodes.RegisteredAt(id) &&
		c.znodes.IsNewlyRegistered(id)
}

// awaitsRole reports whether a recent start explains why a broker is not serving a log. A broker loads its logs
// before it registers, but serves them only after it has handled the controller's first LeaderAndIsr request.
func (c *knownCluster) awaitsRole(id int32, tp model.TopicPartition) bool {
	log, _ := c.answers().Log(id, tp)
	if !log.Unserved || c.facts.Created == nil || !c.znodes.IsNewlyRegistered(id) {
		return false
	}
	return c.facts.Created(model.TopicPartitionStatePath(tp)) < c.znodes.RegisteredAt(id)
}

// isStarting tells that a broker has just started, and is not in sync with any other yet.
func (c *knownCluster) isStarting(id int32) bool {
	return c.znodes.IsNewlyRegistered(id) && !c.replication().synced[id] &&
		slices.ContainsFunc(c.work(id).lagging, func(tp model.TopicPartition) bool { return c.justStarted(id, tp) })
}

// outruns tells that a broker uses a protocol that the release of another lacks. Brokers take the versions of
// their requests from that setting, and do not negotiate them. Kafka: MetadataVersion.fetchRequestVersion.
func (c *knownCluster) outruns(sender, receiver int32) bool {
	from, to := c.answer(sender), c.answer(receiver)
	if from == nil || to == nil || to.Newest == model.NoIBP {
		return false
	}
	protocol, err := model.ParseInterBrokerProtocol(from.Settings[config.Protocol])
	// A protocol above the sender's own release shows that something between, such as a proxy, hides versions.
	return err == nil && protocol > to.Newest && protocol <= from.Newest
}

func (c *knownCluster) tooNewFor(old int32) (ids []int32) {
	for _, id := range c.answers().IDs() {
		if c.outruns(id, old) {
			ids = append(ids, id)
		}
	}
	return ids
}

// tooOldToCopy finds the broker whose release keeps a follower out of sync: its leader can't read its fetches, or
// it can't read the controller's requests.
func (c *knownCluster) tooOldToCopy(p *model.Partition, follower int32) (old int32, found bool) {
	if c.outruns(follower, p.Leader()) {
		return p.Leader(), true
	}
	return follower, c.outruns(c.status().ID, follower)
}

func (c *knownCluster) protocolText(old int32) string {
	newer, b := c.tooNewFor(old), c.answer(old)
	return fmt.Sprintf("broker %d's release (%s) is too old for %s=%s on %s", old, model.Release{Oldest: b.Oldest, Newest: b.Newest},
		config.Protocol, c.answer(newer[0]).Settings[config.Protocol], brokers(newer))
}
