package drill

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// This file checks that of several remedies for a finding, the first loses no records and stops no writes if any of
// them manages that (LeastHarmFirst).
//
// What kstate says about a remedy's harm proves nothing, so the drill measures it. If a remedy has done harm, the
// round is played again on a new cluster for each other remedy that was on offer. The operator takes that one as a
// detour, and then follows the first advice as usual. The order was wrong if a detour cures a finding that the harmful
// remedy cured too, and leads to a healthy cluster without any harm.

// A turn is one remedy that the operator has followed.
type turn struct {
	followed remedy
	others   []remedy    // what the operator could have done instead
	cured    set[string] // the alarms that were gone afterwards; see finding.subject
	harm     string      // the first harm that it did, or ""
}

// A detour replaces the first advice at one turn of a round.
type detour struct {
	turn   int
	remedy string // as remedy.key gives it
}

// takeTurn follows a remedy, diagnoses the cluster again, and records the effects.
func (r *round) takeTurn(fix remedy, before *inspection) (after *inspection) {
	others := r.alternativesTo(fix, before)
	if r.detour != nil && r.detour.turn == len(r.turns) {
		if i := slices.IndexFunc(others, func(other remedy) bool { return other.key() == r.detour.remedy }); i >= 0 {
			fix = others[i]
			r.assumeLostDisks(fix)
		}
	}

	r.writable = before.writes.partitionsWith(accepted)
	r.turns = append(r.turns, turn{followed: fix, others: others})
	r.follow(fix)

	after = r.diagnose()
	r.noteRejectedWrites(after.writes)
	r.turns[len(r.turns)-1].cured = subjectsOf(before.alarms).minus(subjectsOf(after.alarms))
	return after
}

// assumeLostDisks makes the operator keep treating the disks as lost that a remedy's condition calls so.
func (r *round) assumeLostDisks(fix remedy) {
	for _, c := range fix.When {
		if c.Fact == "disk-lost" {
			r.diskless.add(c.Broker)
		}
	}
}

// alternativesTo returns the other remedies on offer. They include the cases whose condition doesn't hold, because a
// wrong condition can hide the harmless remedy.
func (r *round) alternativesTo(fix remedy, seen *inspection) (others []remedy) {
	listed := set[string]{fix.key(): true}
	for _, advised := range seen.audit.Advice {
		for other := &advised; other != nil; other = other.Else {
			if !listed[other.key()] && r.isValidRemedy(other, seen.state) && other.isMeasurable() {
				listed.add(other.key())
				others = append(others, *other)
			}
		}
	}
	return others
}

var loopbackAddress = regexp.MustCompile(`127\.0\.0\.1:\d+`)

// key identifies a remedy across clusters, whose addresses differ.
func (r remedy) key() string { return loopbackAddress.ReplaceAllString(r.String(), "") }

// isMeasurable reports whether the drill can follow a remedy and see its harm. The harm of a lower
// min.insync.replicas would show only at the next failure.
func (r remedy) isMeasurable() bool {
	needsPerson := func(c condition) bool { return c.Fact == otherFact }
	if slices.ContainsFunc(r.When, needsPerson) || slices.ContainsFunc(r.Order, step.needsPerson) {
		return false
	}
	return r.changesSomething() && !strings.Contains(r.String(), "min.insync.replicas=")
}

// noteHarm records that the operator's latest remedy, if there was one, has done harm.
func (r *round) noteHarm(format string, args ...any) {
	if len(r.turns) == 0 {
		return
	}
	if latest := &r.turns[len(r.turns)-1]; latest.harm == "" {
		latest.harm = fmt.Sprintf(format, args...)
		r.logf("HARM %s", latest.harm)
	}
}

// noteRejectedWrites records harm if a partition that accepted writes before the latest remedy rejects them now.
func (r *round) noteRejectedWrites(writes writeOutcomes) {
	for _, tp := range r.writable {
		if writes[tp] == rejected {
			r.noteHarm("%v rejected writes", tp)
		}
	}
}

// writeWhileStopped tests what producers meet while a remedy has a broker stopped.
func (r *round) writeWhileStopped() { r.noteRejectedWrites(r.writeAll(r.settle())) }

func (t turn) didHarm() bool { return t.harm != "" }

// checkOrder plays the detours around the first remedy that has done harm. Real clusters take too long to start.
func (r *round) checkOrder(plan Plan) {
	number := slices.IndexFunc(r.turns, turn.didHarm)
	if _, isSimulated := r.cluster.(simulatedCluster); !isSimulated || number < 0 {
		return
	}

	harmful := r.turns[number]
	for _, other := range harmful.others {
		replay := newRound(r.t, r.site, r.kstate, plan.brokers())
		replay.detour = &detour{turn: number, remedy: other.key()}
		replay.playIncident(plan)
		replay.repair()
		r.logf("DETOUR %v\n%sEND OF DETOUR", other, &replay.diary)

		r.expect(LeastHarmFirst, !replay.didBetterThan(harmful),
			"after %v, %s; but %v does no harm", harmful.followed, harmful.harm, other)
	}
}

// didBetterThan reports whether the round's detour has cured one of the same findings, and nothing went wrong.
func (r *round) didBetterThan(harmful turn) bool {
	if r.detour.turn >= len(r.turns) || !r.endedWell || slices.ContainsFunc(r.turns, turn.didHarm) {
		return false
	}

	taken := r.turns[r.detour.turn]
	curesTheSame := len(taken.cured.minus(harmful.cured)) < len(taken.cured)
	return taken.followed.key() == r.detour.remedy && curesTheSame
}

// subject identifies a finding across audits, in which its text may differ.
func (f auditFinding) subject() string {
	if f.Broker == nil {
		return fmt.Sprint(f.Kind, " ", f.Partition)
	}
	return fmt.Sprint(f.Kind, " ", f.Partition, " ", *f.Broker)
}

func subjectsOf(findings []auditFinding) set[string] {
	subjects := set[string]{}
	for _, f := range findings {
		subjects.add(f.subject())
	}
	return subjects
}
