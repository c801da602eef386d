package migrate

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/config"
	"kstate/model"
)

// KRaft controllers accept a broker in ZooKeeper mode only if its inter.broker.protocol.version equals their
// metadata.version, which is chosen when they are formatted. This file compares the two.
// Kafka: ClusterControlManager.registerBroker.

// protocol returns the broker's inter.broker.protocol.version, or model.NoIBP. n may be nil.
func (n *Node) protocol() model.InterBrokerProtocol {
	if n == nil || !n.runsInZooKeeperMode() {
		return model.NoIBP
	}
	protocol, err := model.ParseInterBrokerProtocol(n.Settings[config.Protocol])
	if err != nil {
		return model.NoIBP
	}
	return protocol
}

// metadataVersionIn returns the metadata.version that a controller reports, or model.NoIBP.
func metadataVersionIn(versions *kmsg.ApiVersionsResponse) model.InterBrokerProtocol {
	for _, feature := range versions.FinalizedFeatures {
		// Level 1 is 3.0-IV1. Kafka: MetadataVersion.featureLevel.
		protocol := model.IBP_3_0_IV0 + model.InterBrokerProtocol(feature.MaxVersionLevel)
		if feature.Name == "metadata.version" && protocol >= model.IBP_3_4_IV0 && protocol <= model.LatestIBP {
			return protocol
		}
	}
	return model.NoIBP
}

// quorumProtocol returns the active controller's metadata.version, or model.NoIBP.
func (b *statusBuilder) quorumProtocol() model.InterBrokerProtocol {
	for _, c := range b.Quorum.Controllers {
		if c.Active {
			return c.metadataVersion
		}
	}
	return model.NoIBP
}

// countProtocols counts the brokers by their protocol, as far as it is known.
func (b *statusBuilder) countProtocols() map[model.InterBrokerProtocol]int {
	counts := map[model.InterBrokerProtocol]int{}
	for _, node := range b.Nodes {
		counts[node.protocol()]++
	}
	delete(counts, model.NoIBP)
	return counts
}

// commonProtocol returns the protocol of the most brokers, or model.NoIBP. A tie goes to the newer one,
// because raising a broker's protocol is always supported.
func (b *statusBuilder) commonProtocol() model.InterBrokerProtocol {
	counts := b.countProtocols()
	common := model.NoIBP
	for _, protocol := range slices.Sorted(maps.Keys(counts)) {
		if counts[protocol] >= counts[common] {
			common = protocol
		}
	}
	return common
}

// neededProtocol returns the protocol that every broker must have, or model.NoIBP.
func (b *statusBuilder) neededProtocol() model.InterBrokerProtocol {
	if protocol := b.quorumProtocol(); protocol != model.NoIBP {
		return protocol
	}
	return b.commonProtocol()
}

// brokersWithOtherProtocol returns the sorted IDs of the brokers that are known to lack neededProtocol.
func (b *statusBuilder) brokersWithOtherProtocol() []int32 {
	needed := b.neededProtocol()
	ids := slices.Sorted(maps.Keys(b.Nodes))
	return slices.DeleteFunc(ids, func(id int32) bool {
		protocol := b.Nodes[id].protocol()
		return protocol == model.NoIBP || protocol == needed
	})
}

// quorumFitsNoBroker reports whether the controllers were formatted for a protocol that no broker has.
func (b *statusBuilder) quorumFitsNoBroker() bool {
	return len(b.Nodes) > 0 && len(b.brokersWithOtherProtocol()) == len(b.Nodes)
}
