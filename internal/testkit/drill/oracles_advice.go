package drill

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/model"
)

// This file checks that following kstate's advice ends with a healthy cluster (AdviceEnds) that
// accepts writes (EndsWritable) and still has its acknowledged records (RecordsKept).

// maxRemedies is the number of remedies after which the cluster must be healthy.
const maxRemedies = 15

// followAdvice follows the first applicable remedy and diagnoses the cluster again, until kstate
// calls it healthy. If a remedy changes nothing, the next one is tried. Only waiting is repeated.
func (r *round) followAdvice(seen *inspection) {
	tried := set[string]{} // see attemptKey
	waits := 0             // since the cluster last changed
	hasOutwaited := false  // since then, or since the operator last acted
	for !seen.isHealthy() && len(r.followed) < maxRemedies {
		before := seen.state
		mayWait := waits < r.site.maxWaits
		fix, found := r.nextRemedy(seen, tried, mayWait)
		if !found && !mayWait {
			// Beside a fault that kstate can't see, the same advice would only begin again.
			mayEnd := r.excuseFor(AdviceEnds) == ""
			if hasOutwaited || !mayEnd || !r.saysToCheckAgain(seen) {
				break
			}
			time.Sleep(longestPatience)
			hasOutwaited = true
		}
		if !found || fix.onlyWaits() {
			waits++
		}

		if found {
			if key := r.attemptKey(fix, before); !tried[key] {
				tried.add(key)
				r.followed = append(r.followed, fix)
			}
			seen = r.takeTurn(fix, seen)
			hasOutwaited = hasOutwaited && fix.onlyWaits()
		} else {
			seen = r.diagnose()
		}

		if !seen.state.equal(before) {
			waits = 0
			hasOutwaited = false
		}
		// A later remedy may still deal with the stranded records, so excuse them all for now.
		r.checkRecords(seen, r.stranded)
	}

	r.expect(AdviceEnds, seen.isHealthy(),
		"after %v, audit exits with %d and reports %q", r.followed, seen.results[cmdAuditJSON].code, seen.alarms)
	if seen.isHealthy() {
		r.expect(EndsWritable, seen.writes.allAccepted(),
			"after %v, audit finds nothing, but writes are %v", r.followed, seen.writes)
	}
	r.checkRecords(seen, r.rescuedRecords(seen))
	r.endedWell = seen.isHealthy() && seen.writes.allAccepted()
}

// longestPatience is how long kstate assumes that a new controller or a busy broker is still at work.
const longestPatience = 30 * time.Second

// saysToCheckAgain reports whether kstate suspends its judgement for a limited time.
func (r *round) saysToCheckAgain(seen *inspection) bool {
	return slices.ContainsFunc(r.applicableRemedies(seen), func(fix remedy) bool {
		return fix.onlyWaits() && strings.Contains(fix.Order[0].Do, "check again")
	})
}

// nextRemedy returns the first applicable remedy that hasn't been tried in the current state. If
// mayWait is true, a remedy that only waits can be returned again.
func (r *round) nextRemedy(seen *inspection, tried set[string], mayWait bool) (fix remedy, found bool) {
	for _, candidate := range r.applicableRemedies(seen) {
		mayRepeat := mayWait && candidate.onlyWaits()
		if mayRepeat || !tried[r.attemptKey(candidate, seen.state)] {
			return candidate, true
		}
	}
	return remedy{}, false
}

// attemptKey identifies the use of a remedy in a particular state of the cluster.
func (r *round) attemptKey(fix remedy, state zkState) string {
	return fmt.Sprint(fix, state.live, state.deleting, state.partitions, r.passesAddresses, r.paused)
}

// A ledger lists the excuses for missing records. Any other acknowledged record must stay readable.
type ledger struct {
	// alreadyLost holds the records that no advice could have kept. When the advice began, they were
	// on no disk, or an ISR member lacked them and kstate had no way to tell.
	alreadyLost set[record]

	// stranded holds the records that were then missing from an ISR member that had come back empty.
	// No advice can return them to their partition, so it only has to rescue a copy.
	stranded set[record]

	// saved holds the records that the operator has copied to safety on kstate's advice.
	saved set[record]

	// hiddenOnAdvice holds the topics whose unfinished deletion kstate could see, until it approved a
	// controller failover that erased the evidence. Not knowing about such a deletion is no excuse.
	hiddenOnAdvice set[string]
}

func newLedger() ledger {
	return ledger{
		alreadyLost:    set[record]{},
		stranded:       set[record]{},
		saved:          set[record]{},
		hiddenOnAdvice: set[string]{},
	}
}

// openLedger determines which records are lost or stranded before any advice is followed. It reports
// whether other records are at risk, because the leader lacks records that some disk has. If there
// is no live leader, that applies to every replica, since any of them could be elected.
func (r *round) openLedger(seen *inspection) (atRisk bool) {
	r.alreadyLost = maps.Clone(r.acked)
	for tp, p := range seen.state.partitions {
		onAnyDisk := r.ackedOnDisks(tp, r.brokers...)
		maps.DeleteFunc(r.alreadyLost, func(rec record, _ bool) bool { return onAnyDisk[rec] })

		for _, id := range p.replicas {
			missing := onAnyDisk.minus(r.ackedOnDisks(tp, id))
			mayLead := id == p.leader || !seen.state.isLive(p.leader)
			if mayLead && len(missing) > 0 {
				atRisk = true
			}
			if p.isInSync(id) {
				r.excuseMissingFromISR(missing, tp, id, seen.state)
			}
		}
	}
	return atRisk
}

// excuseMissingFromISR adds the records that an ISR member lacks to the ledger, if there is an excuse.
func (r *round) excuseMissingFromISR(missing set[record], tp model.TopicPartition, id int32, state zkState) {
	restartedEmpty := r.everWiped[id] && !r.diskless[id]

	emptiedByDeletion := r.hasForgottenDeletion(tp.Topic) && state.isLive(state.partitions[tp].leader)
	isQueried := state.isLive(id) && !r.seesOnlyZooKeeper()

	switch {
	case len(missing) == 0:
	case r.hasForgottenDeletion(tp.Topic) && r.signsMayBeErased(tp.Topic, state):
		r.excuses.add(signsErased)
		maps.Copy(r.alreadyLost, missing)
	case restartedEmpty && !isQueried:
		r.excuses.add(emptyDiskUnseen)
		maps.Copy(r.alreadyLost, missing)
	case restartedEmpty || emptiedByDeletion:
		maps.Copy(r.stranded, missing)
	}
}

// signsMayBeErased reports whether the znodes may no longer show that a topic's deletion was withdrawn.
func (r *round) signsMayBeErased(topic string, state zkState) bool {
	switch {
	case r.hiddenOnAdvice[topic]:
		return false
	case r.lastRequestedDeletion != topic:
		return true
	}

	brokersShowNothing := r.seesOnlyZooKeeper() || r.brokersAgree(state)
	return brokersShowNothing && r.isAllRewritten(state)
}

// rescuedRecords returns the stranded records that the operator has saved, or that are still on a
// disk while kstate reports the damage to their partition.
func (r *round) rescuedRecords(seen *inspection) set[record] {
	rescued := maps.Clone(r.saved)
	for _, f := range seen.pastHarm {
		for _, tp := range f.partitions() {
			maps.Copy(rescued, r.ackedOnDisks(tp, r.brokers...))
		}
	}
	maps.DeleteFunc(rescued, func(rec record, _ bool) bool { return !r.stranded[rec] })
	return rescued
}

// checkRecords checks that consumers can read every acknowledged record, apart from the lost and
// excused ones. It reads only partitions that accept writes, because their high watermark is sure to
// be past all acknowledged records.
func (r *round) checkRecords(seen *inspection, excused set[record]) {
	responses := r.queryBrokers(seen.state)
	for _, tp := range seen.writes.partitionsWith(accepted) {
		leader := responses[0].partitions[tp].leader
		readable, err := r.cluster.read(leader, tp)
		must(r.t, err)

		lost := 0
		for rec := range r.acked {
			if rec.tp == tp && !readable[rec] && !r.alreadyLost[rec] && !excused[rec] {
				lost++
			}
		}
		if lost > 0 {
			r.noteHarm("%v lost %d records", tp, lost)
		}
		r.expect(RecordsKept, lost == 0, "after %v, %v lacks %d acknowledged records", r.followed, tp, lost)
	}

	// Nobody asks any more to delete a topic whose request was withdrawn.
	for rec := range r.acked.minus(r.alreadyLost).minus(excused) {
		hasVanished := r.deletionWasWithdrawn(rec.tp.Topic) && !slices.Contains(seen.state.topics, rec.tp.Topic)
		if hasVanished {
			r.noteHarm("%s was deleted", rec.tp.Topic)
			r.expect(RecordsKept, false, "after %v, %s is gone, although its deletion was withdrawn",
				r.followed, rec.tp.Topic)
			break
		}
	}
}
