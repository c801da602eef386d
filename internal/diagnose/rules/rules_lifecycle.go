package rules

import (
	"fmt"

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
		Means: "with `--ask-brokers`: a registered broker is, or may be, shutting down. Its replicas are offline with no sign of " +
			"a failed disk. This is an error if it is still a leader but has stopped responding",
		Cluster: eachAnswer(checkShutdown), Root: kindAndBrokerAsRoot, BeyondCopies: true,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Holds = true
			x.Evidence = append(x.Evidence, says(e.anyAnswering(), "broker %d is registered but has offline replicas", *f.Broker))
		},
		Remedies: []Proposer{each((*adviser).finishShutdown)},
	},
	{
		Kind: BrokerFlapping, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
		Means: "dashboard only: a broker has registered three times or more within ten minutes, not counting restarts after a controlled shutdown that kstate has seen",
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
			return then(findCause(*f.Broker, "expired ZooKeeper sessions, long GC pauses or crashes", serverLog),
				byHand("fix the cause, and don't move leaders to it until it is stable"))
		}),
	},
	{
		Kind: ReplicaFlapping, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
		Means:   "dashboard only: a broker's replicas have dropped out of the ISR three times or more within ten minutes",
		Cluster: checkISRExits, Root: kindAndBrokerAsRoot,
		Remedies: only((*adviser).steadyReplicas),
	},
}

func checkShutdown(r *finder, id int32, b *state.BrokerAnswer) {
	if r.brokerFault(id) != BrokerStopping {
		return
	}
	f := r.add(ofBroker(id), "%s", r.mayLead(id).Why)
	switch kept := r.cannotHandOver(id); {
	case b.Contact != state.Answered && r.view.Leads(id) > 0:
		f.Severity = model.SeverityError
		detailed(f, ": it has stopped responding but is still registered and leads %s", model.Plural(r.view.Leads(id), "partition"))
	case b.Contact != state.Answered:
		detailed(f, ": it has handed off its partitions and stopped responding, but is still registered")
	case kept != nil:
		f.Reported = naming(kept)
		detailed(f, ", but the controller won't approve it: no other replica of %s is in sync", NamePartitions(kept))
	default:
		detailed(f, ": its replicas are offline, but it is still responding")
	}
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
			f := r.add(subject, "the leader, broker %d, keeps dropping broker %d", leader, id)
			detailed(f, " from the ISR of %s: %s. It is also dropping %s", NamePartitions(list), how, brokers(others))
		case leader != model.NoLeader:
			detailed(r.add(subject, "broker %d keeps dropping out of the ISR", id), " of %s, led by broker %d: %s", NamePartitions(list), leader, how)
		default:
			detailed(r.add(subject, "broker %d keeps dropping out of the ISR", id), " of %s: %s", NamePartitions(list), how)
		}
	}
}
