package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// ProtocolUnsupported is the kind of finding about a broker that was left behind in an upgrade.
const ProtocolUnsupported Kind = "protocol-unsupported"

var protocolRules = []Rule{{
	Kind: ProtocolUnsupported, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
	Means: "asked: a broker's release is older than the `inter.broker.protocol.version` of others, so it may not understand their requests",
	Cluster: eachAnswer(func(r *finder, id int32, _ *state.BrokerAnswer) {
		if r.tooNewFor(id) != nil {
			r.add(ofBroker(id), "%s", r.protocolText(id))
		}
	}),
	Root:     kindAndBrokerAsRoot,
	Remedies: []Proposer{each(func(adv *adviser, f *model.Finding) []Plan { return adv.matchProtocols(*f.Broker) })},
}}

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
	return fmt.Sprintf("the release of broker %d (%s) is too old for %s=%s of %s", old, model.Release{Oldest: b.Oldest, Newest: b.Newest},
		config.Protocol, c.answer(newer[0]).Settings[config.Protocol], brokers(newer))
}

func (adv *adviser) matchProtocols(old int32) []Plan {
	newer := adv.tooNewFor(old)
	return []Plan{
		startByHand([]int32{old}, "upgrade broker %d to the release of %s, and restart it", old, brokers(newer)),
		startByHand(newer, "restart %s with the %s of broker %d", inTurn(newer), config.Protocol, old).asRetreat().
			noting("Kafka does not support that once the newer protocol has changed what is stored, as with topic ids"),
	}
}
