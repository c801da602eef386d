package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A remedy that stops a broker is held against what kstate check --if-down asks. Either a harmless start comes
// first, or the remedy names what clients meet while the broker is down.

// A downtime describes how clients are affected while some brokers are stopped one at a time.
type downtime struct {
	stopped  []int32
	offline  []model.TopicPartition
	refusing []model.TopicPartition // take writes with acks=all now, and not then
	alone    []model.TopicPartition // keep one replica in sync, and nobody knows how many they need
}

func (d *downtime) partitions() []model.TopicPartition {
	return slices.Concat(d.offline, d.refusing, d.alone)
}

// period returns a phrase that describes the downtime, such as "while broker 3 is stopped". If only one
// broker is stopped, the phrase names it to avoid confusion with any dead broker that the plan starts.
func (d *downtime) period() string {
	if len(d.stopped) == 1 {
		return "while " + brokers(d.stopped) + " is stopped"
	}
	return "while a broker is stopped"
}

// costs describes the certain effects of the downtime on clients, worst first.
func (d *downtime) costs() (list []string) {
	if d.offline != nil {
		list = append(list, NamePartitions(d.offline)+" will be offline "+d.period())
	}
	if d.refusing != nil {
		list = append(list, "acks=all writes to "+NamePartitions(d.refusing)+" will be rejected "+d.period())
	}
	return list
}

// doubts returns a warning about partitions that will have only one in-sync replica during the
// downtime, or nil if there are none. Whether this affects clients depends on min.insync.replicas,
// which is unknown for these partitions.
func (d *downtime) doubts() []string {
	if d.alone == nil {
		return nil
	}
	return []string{d.period() + ", " + NamePartitions(d.alone) + " will have only one in-sync replica, " +
		"which is too few if min.insync.replicas is 2"}
}

func (d *downtime) clauses() []string { return append(d.costs(), d.doubts()...) }

// downtimeOf returns how clients would be affected when p stops brokers. If p waits for a broker to
// catch up, that broker counts as in sync.
func (adv *adviser) downtimeOf(p Plan) (d downtime) {
	stopped, awaited := adv.stoppedBy(p), p.Brokers(model.ActionWait)
	d.stopped = stopped
	for tp, partition := range neededPartitions(adv.view) {
		if !partition.IsOnline() || !overlap(partition.ISR(), stopped) {
			continue
		}
		inSync := slices.DeleteFunc(slices.Clone(partition.ISR()), func(id int32) bool { return !adv.view.IsReplicaOnline(id, tp, false) })
		for _, id := range outOfSync(partition) {
			if slices.Contains(awaited, id) {
				inSync = append(inSync, id)
			}
		}
		i := slices.IndexFunc(inSync, func(id int32) bool { return slices.Contains(stopped, id) })
		if i < 0 {
			continue
		}
		switch left := slices.Delete(inSync, i, i+1); {
		case len(left) == 0:
			d.offline = append(d.offline, tp)
		case adv.obstacle(tp, partition) != state.NoObstacle: // nothing gets worse
		default:
			d.note(tp, adv.minISR.TakesWritesWith(adv.view, tp, left), len(left))
		}
	}
	return d
}

func (d *downtime) note(tp model.TopicPartition, w state.Writable, inSync int) {
	switch {
	case w.Obstacle == state.TooFewInSync:
		d.refusing = append(d.refusing, tp)
	case w.Missing != nil && inSync == 1:
		d.alone = append(d.alone, tp)
	}
}

// WithCostOfStops adds warnings to p about how clients will be affected while the brokers it stops
// are down. A simulation doesn't reveal this, because it shows only the final state.
func (adv *adviser) WithCostOfStops(p Plan) Plan {
	if adv.stoppedBy(p) == nil {
		return p
	}
	d := adv.downtimeOf(p)
	for _, cost := range d.costs() {
		p = p.costing(model.HarmsWrites, cost)
	}
	for _, doubt := range d.doubts() {
		p = p.noting(doubt)
	}
	if id, objection := adv.objectionToStop(p); objection != "" && p.harm == model.Harmless {
		headline, _, _ := strings.Cut(objection, ": ")
		headline, _, _ = strings.Cut(headline, ". ")
		return p.costing(model.HarmsWrites, fmt.Sprintf("writes may fail until broker %d is back (kstate check --if-down %[1]d warns "+
			"that %s)", id, headline))
	}
	return p
}

// objectionToStop checks whether p's first change stops a broker that isn't safe to stop. If so, it
// returns the broker and the reason given by Facts.ObjectionToStop. Otherwise the reason is "". It
// doesn't check later steps, because an earlier change may have made them safe.
func (adv *adviser) objectionToStop(p Plan) (id int32, objection string) {
	first := slices.IndexFunc(p.actions, func(a action) bool { return !a.isReadOnly() })
	if first < 0 || adv.facts.ObjectionToStop == nil {
		return 0, ""
	}
	for _, id := range adv.stoppedBy(planOf(p.actions[first])) {
		if objection := adv.facts.ObjectionToStop(id); objection != "" {
			return id, objection
		}
	}
	return 0, ""
}

// afterHarmlessStarts prepends steps to p that start dead brokers and wait for them to catch up. It
// does so only if clients would then be less affected when p stops other brokers.
func (adv *adviser) afterHarmlessStarts(p Plan) Plan {
	if !adv.canWaitForStarts(p) {
		return p
	}
	now := adv.downtimeOf(p)
	var absent []int32
	for _, tp := range now.partitions() {
		absent = append(absent, model.Without(adv.downOf(adv.view.Assignment(tp).Origin()), absent)...)
	}
	group := adv.startGroup(slices.DeleteFunc(absent, adv.isOwnController))
	if len(group) == 0 {
		return p
	}
	if slices.ContainsFunc(group, adv.holdsLastCopy) { // that start has a case for each disk
		return p.noting(fmt.Sprintf("if you can, bring back %s first (see kstate why broker %d)", brokers(group), group[0]))
	}
	guarded := then(adv.startInOrder(group, adv.leaderlessPartitions()), awaitSync(AwaitReplica, group...), p)
	later := adv.downtimeOf(guarded)
	if slices.Equal(later.clauses(), now.clauses()) {
		return p
	}
	for _, clause := range now.clauses() {
		if !slices.Contains(later.clauses(), clause) {
			guarded = guarded.noting(fmt.Sprintf("without %s, %s", brokers(group), clause))
		}
	}
	return guarded
}

// canWaitForStarts reports whether p can delay stopping brokers until the dead brokers have started and
// caught up. It returns false if a stop is urgent or if the dead brokers couldn't catch up beforehand.
func (adv *adviser) canWaitForStarts(p Plan) bool {
	stopped := adv.stoppedBy(p)
	if stopped == nil || !adv.view.ShowsWhoIsDown() || p.Has(StartBroker, StartEmptyBroker) || p.Brokers(model.ActionStop) != nil {
		return false
	}
	return !slices.ContainsFunc(stopped, func(id int32) bool {
		return adv.unfit(id) || adv.facts.ObjectionToStop != nil && adv.facts.ObjectionToStop(id) != ""
	})
}
