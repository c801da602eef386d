package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about what other distributions of Kafka write.
const (
	VendorRegistration Kind = "broker-registration-of-vendor"
	DeletionFlagOff    Kind = "deletion-flag-off"
)

var vendorRules = []Rule{
	{
		Kind: VendorRegistration, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a broker is registered with a vendor-specific security protocol, such as PLAINTEXTSASL. Until that changes, neither " +
			"Apache Kafka's controller nor kstate's can start",
		Many: "brokers are registered with a protocol that only a vendor's release can read",
		Cluster: func(r *finder) {
			for _, b := range r.view.Brokers() {
				if protocol := state.VendorProtocol(&b); protocol != "" {
					r.add(model.Finding{Broker: &b.ID, Path: model.BrokerIDPath(b.ID)}, "broker %d is registered with protocol %s, which only a vendor's release can read; no Apache Kafka controller could start", b.ID, model.Printable(protocol))
				}
			}
		},
		Since: sinceItsZnode,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Evidence = []model.Evidence{e.registration(*f.Broker, e.view.Broker(*f.Broker))}
		},
		Remedies: only(func(_ *adviser, f *model.Finding) Plan {
			return startByHand([]int32{*f.Broker}, "before you upgrade to another release, restart broker %d with a standard Apache "+
				"Kafka protocol in its listeners, such as SASL_PLAINTEXT", *f.Broker)
		}),
	},
	{
		Kind: DeletionFlagOff, Severity: model.SeverityInfo, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "`/topic_deletion_flag` is false. LinkedIn's Kafka then drops topic deletion requests regardless of `delete.topic.enable`",
		Cluster: func(r *finder) {
			if r.flaggedOff() {
				r.add(ofZnode(model.TopicDeletionFlagPath), "%s is false, so LinkedIn's Kafka won't delete topics", model.TopicDeletionFlagPath)
			}
		},
		Since: sinceItsZnode,
		Remedies: only(func(adv *adviser, _ *model.Finding) Plan {
			return adv.raiseFlag().withoutTrial()
		}),
	},
}
