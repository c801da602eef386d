package drill

import (
	"maps"
	"slices"

	"kstate/model"
)

// This file compares kstate's diagnosis with the truth. kstate must report an outage for each
// partition that rejects writes and for none that accepts them, and must not blame innocent brokers.

// outageKinds are the kinds of findings that say that a partition rejects writes.
var outageKinds = []string{
	"offline-partition",
	"partition-not-initialized",
	"under-min-isr",
	"leader-not-serving",
	"high-watermark-stuck",
}

// diagnose runs kstate audit, check and why topic, and checks their results against the cluster.
func (r *round) diagnose() *inspection {
	var commands []commandLine
	for _, topic := range r.readState().topics {
		commands = append(commands, cmdWhyTopic(topic))
	}
	commands = append(commands, cmdCheck, cmdAuditText)
	seen := r.inspect(commands...)
	r.logf("audit: %v", seen.results[cmdAuditText])

	for _, tp := range seen.writes.partitionsWith(rejected) {
		r.checkOutageIsReported(seen, tp)
	}
	for _, tp := range seen.writes.partitionsWith(accepted) {
		r.checkNoOutageIsReported(seen, tp)
	}
	r.checkBlamedBrokers(seen)
	r.replaceAdvice(seen)
	return seen
}

// checkOutageIsReported checks that all three commands report a partition that rejects writes.
func (r *round) checkOutageIsReported(seen *inspection, tp model.TopicPartition) {
	reported := slices.ContainsFunc(seen.alarms, func(f auditFinding) bool { return explainsOutage(f, tp, seen.state) })
	r.expect(AuditSees, reported, "%v rejects writes, but audit reports only %q", tp, seen.alarms)

	check := seen.results[cmdCheck]
	r.expect(CheckSees, check.code == exitFound, "%v rejects writes, but check returns %v", tp, check)

	why := seen.results[cmdWhyTopic(tp.Topic)]
	r.expect(WhySees, why.code == exitFound, "%v rejects writes, but why returns %v", tp, why)
}

// explainsOutage reports whether f is an error about tp, one of its brokers, the controller or the
// cluster as a whole.
func explainsOutage(f auditFinding, tp model.TopicPartition, state zkState) bool {
	// kstate can't know whether clients reach a leader that it can't, so that is only a warning.
	if f.Kind == "listener-unreachable" && *f.Broker == state.partitions[tp].leader {
		return true
	}
	if f.Severity != "error" {
		return false
	}
	if f.affects(tp) {
		return true
	}
	if f.Partition != "" || f.Kind == "offline-log-dir" {
		return false // it names the partitions that it affects, and tp isn't among them
	}
	return f.Broker == nil || *f.Broker == state.controller || slices.Contains(state.partitions[tp].replicas, *f.Broker)
}

// checkNoOutageIsReported checks the audit's findings about a partition that accepts writes.
func (r *round) checkNoOutageIsReported(seen *inspection, tp model.TopicPartition) {
	for _, f := range seen.alarms {
		// A running but unregistered broker may mislead its clients. The drill can't refute that,
		// because its producers get metadata only from registered brokers.
		if f.Broker != nil && r.isResponsive(*f.Broker) && !seen.state.isLive(*f.Broker) {
			continue
		}
		reportsOutage := slices.Contains(outageKinds, f.Kind) && f.affects(tp)
		r.expect(NoFalseOutage, !reportsOutage, "%v accepts writes, but audit reports %v", tp, f)
	}
}

// checkBlamedBrokers checks that the audit blames only brokers that were involved in a fault.
func (r *round) checkBlamedBrokers(seen *inspection) {
	suspects := maps.Clone(r.disturbed)
	for _, f := range seen.alarms {
		// If a finding is about the link between two brokers, either end may be blamed.
		if len(f.Brokers) == 2 && slices.ContainsFunc(f.Brokers, r.disturbed.has) {
			suspects.add(f.Brokers...)
		}
	}

	for _, f := range seen.alarms {
		if id := f.blamedBroker(); r.isBroker(id) {
			r.expect(RightCause, suspects[id], "nothing happened to broker %d, but audit reports %v", id, f)
		}
	}
}

// endsOfHiddenCuts returns the brokers at either end of a cut link that has had no effect yet.
// kstate can't detect such a cut.
func (r *round) endsOfHiddenCuts(state zkState) set[int32] {
	if !r.brokersAgree(state) {
		return nil // stale metadata gives the fault away
	}

	// A live follower that is out of the ISR gives away the links that it needs to rejoin.
	hidden := maps.Clone(r.cuts)
	for _, p := range state.partitions {
		for _, follower := range state.onlyLive(model.Without(p.replicas, p.isr)) {
			delete(hidden, link{from: follower, to: p.leader, traffic: fetchTraffic})
			delete(hidden, link{from: follower, to: p.leader, traffic: controllerTraffic})
			delete(hidden, link{from: p.leader, to: state.controller, traffic: controllerTraffic})
		}
	}

	ends := set[int32]{}
	for l := range hidden {
		ends.add(l.from, l.to)
	}
	return ends
}

// checkHealed undoes all faults and checks that kstate then calls the cluster healthy. It checks
// nothing if Kafka itself doesn't recover.
func (r *round) checkHealed() {
	r.logf("HEAL")
	r.heal()

	seen := r.inspect()
	if r.isFullyInSync(seen.state) && seen.writes.allAccepted() {
		r.expect(HealedIsWell, seen.isHealthy(),
			"all faults are undone, but audit exits with %d and reports %q", seen.results[cmdAuditJSON].code, seen.alarms)
	}
}
