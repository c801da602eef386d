package audit

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model/finding"
)

// isDualWrite reports whether the cluster is migrating to KRaft, with a KRaft controller that still
// writes its metadata to ZooKeeper.
func (a *Result) isDualWrite() bool {
	return a.Cluster.View().KRaft && a.Cluster.Config().DualWrite
}

// ifDownInDualWrite implements IfDown for a KRaft migration in dual-write mode. A KRaft controller can't be
// simulated, so the prediction uses only the ISRs, which ZooKeeper still has up to date. That is enough,
// because the controller outlives the brokers and elects any remaining in-sync replica.
// Kafka: PartitionChangeBuilder.electAnyLeader.
func (a *Result) ifDownInDualWrite(o *Outage) (*Outage, error) {
	v := a.Cluster.View()
	for _, id := range o.Brokers {
		if v.Hosts(id) == 0 && v.Broker(id) == nil {
			const undecided = "cannot tell whether there is a broker %d: " +
				"it has no replica in ZooKeeper, and brokers in KRaft mode are not registered there"
			return nil, source.Unknown(fmt.Errorf(undecided, id))
		}
	}

	effects := stopByISR(a.Cluster, o.Brokers)
	a.dropIgnored(o, effects)
	unstable := a.unstablePathsFor(o.Brokers)
	dropUnstable(effects, unstable)

	o.setVerdict(effects)
	if o.Safe {
		a.markUnsafeIfNeededForRecovery(o)
	} else {
		a.explainClientEffects(o, effects)
		a.explainIfWaitingWontHelp(o, effects)
	}
	if !o.Safe {
		return o, nil
	}

	// The copy in ZooKeeper shows a failed broker in the ISRs until the controller has fenced it.
	if absent := a.absentBrokerBesides(o.Brokers); absent != nil {
		o.Safe = false
		o.Reason = objectionWith("another broker is already in trouble", absent).text + ". See: kstate migrate status"
		return o, nil
	}

	// The stop looks safe, but that answer stands only if nothing unknown could change it.
	if unstable != nil {
		return nil, source.Unknown(unstableError(o.Brokers, unstable))
	}
	predictVariant := func(variant state.Alternative) (*whatif.Difference, error) {
		return stopByISR(variant.Cluster, o.Brokers), nil
	}
	doubt := cmp.Or(
		a.checkFactsWereRead(o.Brokers, healthFacts),
		a.checkUnknownSettings(o, predictVariant),
		a.checkUnknownMinISR(o.Brokers, effects.Unsure),
	)
	if doubt != nil {
		return nil, source.Unknown(doubt)
	}

	a.qualifySafeVerdict(o)
	return o, nil
}

// absentBrokerBesides returns a finding about a broker that doesn't respond and isn't among those that would
// stop, or nil if there is none that counts.
func (a *Result) absentBrokerBesides(stopping []int32) *finding.Finding {
	for _, f := range a.Counted() {
		if f.Is(rules.BrokerAbsent) && !slices.Contains(stopping, *f.Broker) {
			return &f
		}
	}
	return nil
}
