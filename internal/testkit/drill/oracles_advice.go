package drill

import (
	"fmt"
	"maps"
	"slices"
)

const maxRemedies = 15

// followAdvice does the first remedy that applies, and asks again, until kstate says that all is well. A remedy
// that has changed nothing gives way to the next. Only waiting is repeated.
func (r *round) followAdvice(l *inspection) {
	tried := set[string]{}
	for waited := 0; !l.isHealthy() && len(r.followed) < maxRemedies; {
		before, patient := l.state, waited < r.site.maxWaits
		attempt := func(x remedy) string { return fmt.Sprint(x, before.live, before.deleting, before.partitions) }
		remedies := slices.DeleteFunc(r.applicableRemedies(l), func(x remedy) bool { return tried[attempt(x)] && !(patient && x.onlyWaits()) })
		if len(remedies) == 0 && !patient {
			break
		}
		if len(remedies) == 0 || remedies[0].onlyWaits() {
			waited++
		}
		if len(remedies) > 0 {
			x := remedies[0]
			if !tried[attempt(x)] {
				r.followed = append(r.followed, x)
			}
			tried.add(attempt(x))
			r.follow(x)
		}
		if l = r.diagnose(); !l.state.equal(before) {
			waited = 0
		}
		r.checkRecords(l, r.stranded)
	}
	if r.expect(AdviceEnds, l.isHealthy(), "after %v, audit exits with %d and has %q", r.followed, l.results[cmdAuditJSON].code, l.alarms) {
		r.expect(EndsWritable, l.writes.allAccepted(), "after %v, audit finds nothing, but writes are %v", r.followed, l.writes)
	}
	r.checkRecords(l, r.rescued(l))
}

// ledger says for which acknowledged records the advice has to answer.
type ledger struct {
	alreadyLost     set[record] // were on no disk before any advice, or were missing on a replica of the ISR with no sign of that
	stranded        set[record] // were missing by then on a replica of the ISR that had come back empty
	saved           set[record] // by the operator
	announcedLosses set[string] // the partitions that some remedy has said it loses

	// wasForgottenOnAdvice has the topics whose unfinished deletion the brokers showed, until a failover that kstate
	// had called safe erased the evidence.
	hiddenOnAdvice set[string]
}

func newLedger() ledger {
	return ledger{set[record]{}, set[record]{}, set[record]{}, set[string]{}, set[string]{}}
}

// openLedger takes stock before any advice. Records are at risk if some disk has them, but the leader does not; or
// if there is no leader, and a replica that could become it lacks them.
func (r *round) openLedger(l *inspection) (atRisk bool) {
	r.alreadyLost = maps.Clone(r.acked)
	for tp, p := range l.state.partitions {
		existing := r.ackedOnDisks(tp, r.brokers...)
		maps.DeleteFunc(r.alreadyLost, func(x record, _ bool) bool { return existing[x] })
		for _, id := range p.replicas {
			own := r.ackedOnDisks(tp, id)
			if len(own) < len(existing) && (id == p.leader || !slices.Contains(l.state.live, p.leader)) {
				atRisk = true
			}
			cameBackEmpty := r.everWiped[id] && !r.diskless[id]
			hasHiddenDeletion := r.hasForgottenDeletion(tp.Topic) && !r.hiddenOnAdvice[tp.Topic]
			isHidden := hasHiddenDeletion || (cameBackEmpty && !slices.Contains(l.state.live, id))
			for x := range existing {
				switch {
				case own[x] || !slices.Contains(p.isr, id):
				case isHidden: // the znodes are those of an ordinary restart, and no broker shows an empty log
					r.alreadyLost.add(x)
				case cameBackEmpty:
					r.stranded.add(x)
				}
			}
		}
	}
	return atRisk
}

// rescued are the stranded records that were saved, or that are reported as lost while a disk still has them.
// No advice can bring them back into their partition.
func (r *round) rescued(l *inspection) set[record] {
	safe := maps.Clone(r.saved)
	for _, f := range l.pastHarm {
		for _, tp := range f.partitions() {
			maps.Copy(safe, r.ackedOnDisks(tp, r.brokers...))
		}
	}
	maps.DeleteFunc(safe, func(x record, _ bool) bool { return !r.stranded[x] })
	return safe
}

// checkRecords reads the partitions that take writes: their high watermark is past all that was acknowledged.
func (r *round) checkRecords(l *inspection, excused set[record]) {
	views := r.queryBrokers(l.state)
	for _, tp := range l.writes.partitionsWith(accepted) {
		read, err := r.cluster.read(views[0].partitions[tp].leader, tp)
		must(r.t, err)
		lost := 0
		for x := range r.acked {
			if x.tp == tp && !read[x] && !r.alreadyLost[x] && !excused[x] {
				lost++
			}
		}
		r.expect(RecordsKept, lost == 0 || r.announcedLosses[tp.String()], "after %v, %v lacks %d acknowledged records, and no remedy has said so", r.followed, tp, lost)
	}
}
