package rules

import (
	"fmt"

	"kstate/internal/config"
	"kstate/model"
)

// This file finds brokers whose Kafka release is too old for the inter-broker protocol that other brokers
// use. kstate doesn't know a broker's exact release, only the range that fits its response: BrokerAnswer.Oldest
// to BrokerAnswer.Newest. Both are expressed as protocol versions, so they can be compared with a protocol.

// sendsTooNewProtocol reports whether the sending broker's inter-broker protocol version is too new
// for the receiving broker's Kafka release. Brokers derive their request versions from the
// configured protocol instead of negotiating them. Kafka: MetadataVersion.fetchRequestVersion.
func (c *knownCluster) sendsTooNewProtocol(sender, receiver int32) bool {
	from := c.answerOf(sender)
	to := c.answerOf(receiver)
	if from == nil || to == nil || to.Newest == model.NoIBP {
		return false // a response is missing, or the receiver's release is unknown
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

// brokersTooNewFor returns the brokers whose inter-broker protocol version is too new for oldBroker.
func (c *knownCluster) brokersTooNewFor(oldBroker int32) (ids []int32) {
	for _, id := range c.answers().IDs() {
		if c.sendsTooNewProtocol(id, oldBroker) {
			ids = append(ids, id)
		}
	}
	return ids
}

// brokersTooOldFor returns the brokers whose release is too old for the protocol of any of the given brokers.
func (c *knownCluster) brokersTooOldFor(newBrokers []int32) (ids []int32) {
	for _, id := range c.answers().IDs() {
		if overlap(c.brokersTooNewFor(id), newBrokers) {
			ids = append(ids, id)
		}
	}
	return ids
}

// lowestProtocol returns the lowest inter-broker protocol that the given brokers use, and whether all have reported it.
func (c *knownCluster) lowestProtocol(ids []int32) (lowest model.InterBrokerProtocol, known bool) {
	lowest = model.LatestIBP
	for _, id := range ids {
		protocol, err := model.ParseInterBrokerProtocol(c.answerOf(id).Settings[config.Protocol])
		if err != nil {
			return model.NoIBP, false
		}
		lowest = min(lowest, protocol)
	}
	return lowest, true
}

// tooOldToReplicate returns the broker, if any, whose old Kafka release keeps a follower of p out of sync.
func (c *knownCluster) tooOldToReplicate(p *model.Partition, follower int32) (oldBroker int32, found bool) {
	leader := p.Leader()
	controller := c.controllerStatus().ID
	switch {
	case c.sendsTooNewProtocol(follower, leader):
		return leader, true // it can't parse the follower's fetch requests
	case c.sendsTooNewProtocol(controller, follower):
		return follower, true // it can't parse the controller's requests
	default:
		return 0, false
	}
}

// describeProtocolMismatch describes the mismatch between oldBroker's release and the other brokers' protocol.
// At least one broker's protocol must be too new for oldBroker.
func (c *knownCluster) describeProtocolMismatch(oldBroker int32) string {
	answer := c.answerOf(oldBroker)
	releases := model.ReleaseRange{Oldest: answer.Oldest, Newest: answer.Newest}

	newBrokers := c.brokersTooNewFor(oldBroker)
	protocol := c.answerOf(newBrokers[0]).Settings[config.Protocol]
	return fmt.Sprintf("broker %d's release (%s) is too old for %s=%s on %s",
		oldBroker, releases, config.Protocol, protocol, model.NameBrokers(newBrokers))
}
