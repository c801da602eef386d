package drill

import (
	"maps"
	"slices"

	"kstate/model"
)

// outageKinds are the findings which say that a partition takes no writes.
var outageKinds = []string{"offline-partition", "partition-not-initialized", "under-min-isr", "leader-not-serving", "high-watermark-stuck"}

// diagnose takes a look, and holds what kstate has found against the truth.
func (r *round) diagnose(more ...commandLine) *inspection {
	for _, topic := range r.readState().topics {
		more = append(more, cmdWhyTopic(topic))
	}
	l := r.inspect(append(more, cmdCheck, cmdAuditText)...)
	r.logf("audit: %v", l.results[cmdAuditText])
	for _, tp := range l.writes.partitionsWith(rejected) {
		r.checkOutageIsSeen(l, tp)
	}
	for _, tp := range l.writes.partitionsWith(accepted) {
		r.checkNoOutageIsClaimed(l, tp)
	}
	r.checkCauses(l)
	return l
}

func (r *round) checkOutageIsSeen(l *inspection, tp model.TopicPartition) {
	seen := slices.ContainsFunc(l.alarms, func(f finding) bool {
		general := f.Partition == "" && f.Kind != "offline-log-dir" // that lists what it affects
		concerned := f.Broker == nil || *f.Broker == l.state.controller || slices.Contains(l.state.partitions[tp].replicas, *f.Broker)
		return f.Severity == "error" && (f.affects(tp) || general && concerned)
	})
	why := l.results[cmdWhyTopic(tp.Topic)]
	r.expect(AuditSees, seen, "%v takes no write, but audit has only %q", tp, l.alarms)
	r.expect(CheckSees, l.results[cmdCheck].code == exitFound, "%v takes no write, but check gives %v", tp, l.results[cmdCheck])
	r.expect(WhySees, why.code == exitFound, "%v takes no write, but why gives %v", tp, why)
}

func (r *round) checkNoOutageIsClaimed(l *inspection, tp model.TopicPartition) {
	for _, f := range l.alarms {
		unregistered := f.Broker != nil && r.isResponsive(*f.Broker) && !slices.Contains(l.state.live, *f.Broker) // our producers don't ask it
		claimed := slices.Contains(outageKinds, f.Kind) && f.affects(tp) && !unregistered
		r.expect(NoFalseOutage, !claimed, "%v takes writes, but audit has %v", tp, f)
	}
}

func (r *round) checkCauses(l *inspection) {
	involved := maps.Clone(r.disturbed)
	for _, f := range l.alarms {
		if len(f.Brokers) == 2 && slices.ContainsFunc(f.Brokers, r.disturbed.has) { // either end of a link may be at fault
			involved.add(f.Brokers...)
		}
	}
	for _, f := range l.alarms {
		id := f.blamedBroker()
		r.expect(RightCause, !r.isBroker(id) || involved[id], "nothing has happened to broker %d, but audit has %v", id, f)
	}
}

// endsOfHiddenCuts are the brokers of cut links that have had no effect so far, so that no request could show them.
func (r *round) endsOfHiddenCuts(t zkState) set[int32] {
	if !r.brokersAgree(t) {
		return nil
	}
	hidden := maps.Clone(r.cuts)
	for _, p := range t.partitions {
		for _, behind := range model.Without(p.replicas, p.isr) {
			if slices.Contains(t.live, behind) {
				delete(hidden, link{behind, p.leader, fetchTraffic})
				delete(hidden, link{behind, p.leader, controllerTraffic})
				delete(hidden, link{p.leader, t.controller, controllerTraffic})
			}
		}
	}
	ends := set[int32]{}
	for l := range hidden {
		ends.add(l.from, l.to)
	}
	return ends
}

// checkHealed asks nothing of kstate if Kafka itself does not recover.
func (r *round) checkHealed() {
	r.logf("HEAL")
	r.heal()
	if l := r.inspect(); r.isFullyInSync(l.state) && l.writes.allAccepted() {
		r.expect(HealedIsWell, l.isHealthy(), "all is healed, but audit exits with %d and has %q", l.results[cmdAuditJSON].code, l.alarms)
	}
}
