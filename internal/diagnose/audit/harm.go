package audit

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

const maxNamed = 10 // partitions in Remedy.Loses

// A harm is the damage that a plan does to the cluster, either immediately or after the next
// controller failover.
type harm struct {
	erasedTopics []string // Kafka's own topics that are deleted
	losses       []whatif.Loss
	rejecting    []whatif.RejectingReplica // ZooKeeper looks well, and these replicas don't follow it
	stranded     []model.TopicPartition    // have a follower that can't catch up
	refusing     []model.TopicPartition    // refuse producers with acks=all
	singleInSync []model.TopicPartition    // are left with one replica in sync, and nobody knows how many they need

	lossesUnlessAssumed []whatif.Loss // further losses, unless the assumption is right
	assumption          state.Assumption
}

func harmOf(d *whatif.Difference, before *model.View) harm {
	h := harm{erasedTopics: filter(d.Erased, model.IsInternalTopic), losses: d.Losses, rejecting: d.Rejecting, stranded: d.Stranded, refusing: d.Refusing}
	for _, p := range d.Unsure {
		if p.InSync == 1 && len(filter(before.Partition(p.TopicPartition).ISR(), before.IsLive)) > 1 {
			h.singleInSync = append(h.singleInSync, p.TopicPartition)
		}
	}
	return h
}

// filter returns a new slice of the items in list that satisfy the given predicate.
func filter[T any](list []T, wanted func(T) bool) (out []T) {
	for _, x := range list {
		if wanted(x) {
			out = append(out, x)
		}
	}
	return out
}

// less reports whether h is less severe than other, comparing the worst kinds of harm first.
func (h *harm) less(other *harm) bool { return slices.Compare(h.counts(), other.counts()) < 0 }

func (h *harm) counts() []int {
	emptied := filter(h.losses, func(l whatif.Loss) bool { return l.All })
	return []int{len(h.erasedTopics), len(emptied), len(h.losses), len(h.lossesUnlessAssumed), len(h.rejecting), len(h.refusing), len(h.singleInSync)}
}

// possibleLosses returns the losses that aren't certain because they depend on a condition.
func (h *harm) possibleLosses() []whatif.Loss {
	return filter(h.losses, func(l whatif.Loss) bool { return !l.IsCertain() })
}

// addLossesUnlessAssumed records losses that will occur only if the given assumption is wrong. It skips
// partitions that already have a loss in h.
func (h *harm) addLossesUnlessAssumed(losses []whatif.Loss, assumption state.Assumption) {
	if more := lossesExcept(losses, partitionsOf(h.losses)); more != nil {
		h.lossesUnlessAssumed, h.assumption = append(h.lossesUnlessAssumed, more...), assumption
	}
}

// checkAvoidableLoss returns an error if p causes avoidable data loss. This happens when p starts a broker with an
// empty disk and that broker becomes a leader, so that the other replicas delete their records.
func (h *harm) checkAvoidableLoss(p rules.Plan) error {
	empty, intended := p.Brokers(model.ActionStartEmpty), setOf(p.Loses())
	for _, loss := range h.losses {
		if empty != nil && loss.All && (!intended[loss.TopicPartition] || len(model.Without(loss.On, empty)) > 0) {
			return fmt.Errorf("an empty replica would lead %s", loss.TopicPartition)
		}
	}
	return nil
}

// describeIn fills in r's Price, Harm and loss fields with a description of h, worst harm first. The
// given partitions are those in which the plan deliberately accepts data loss.
func (h *harm) describeIn(r *model.Remedy, intended []model.TopicPartition) {
	var words []string
	own, ownHarm := r.Price, r.Harm
	say := func(level model.Harm, text string) { r.Harm, words = max(r.Harm, level), append(words, text) }
	sayOf := func(list []model.TopicPartition, level model.Harm, before, after string) {
		if len(list) > 0 {
			say(level, before+rules.NamePartitions(list)+after)
		}
	}
	for _, topic := range h.erasedTopics {
		say(model.LosesOffsets, topic+" will be deleted: "+rules.IfDeleted(topic))
	}
	unseen := distinctExcept(intended, partitionsOf(h.losses))
	if ownHarm >= model.LosesRecords {
		say(ownHarm, own)
		own, unseen = "", nil
	}
	emptied := filter(h.losses, func(l whatif.Loss) bool { return l.All })
	cut := filter(h.losses, func(l whatif.Loss) bool { return !l.All && l.IsCertain() })
	sayOf(partitionsOf(emptied), model.LosesAll, "all records in ", " will be lost"+whereLost(emptied))
	sayOf(partitionsOf(cut), model.LosesRecords, "the newest records in ", " will be lost"+whereLost(cut))
	possible := lossesExcept(h.possibleLosses(), intended)
	sayOf(partitionsOf(possible), model.LosesRecords, "records from ", " will be lost"+whatif.Condition(possible))
	sayOf(unseen, model.LosesRecords, "records from ", " may be lost")
	if perhaps := distinctExcept(partitionsOf(h.lossesUnlessAssumed), intended); perhaps != nil {
		sayOf(perhaps, model.LosesRecords, "records from ", " will be lost unless "+h.assumption.String())
	}
	lost := distinctExcept(slices.Concat(partitionsOf(h.losses), intended, partitionsOf(h.lossesUnlessAssumed)), nil)
	for _, topic := range []string{model.GroupMetadataTopic, model.TransactionStateTopic} {
		if slices.ContainsFunc(lost, func(tp model.TopicPartition) bool { return tp.Topic == topic }) {
			say(model.LosesOffsets, rules.IfDamaged(topic))
		}
	}
	if own != "" {
		say(ownHarm, own)
	}
	var hidden []model.TopicPartition
	for _, d := range h.rejecting {
		hidden = append(hidden, d.TopicPartition)
	}
	sayOf(slices.Compact(hidden), model.HarmsWrites, "brokers will reject the controller's requests for ", ", and ZooKeeper will no "+
		"longer show the problem")
	sayOf(h.refusing, model.HarmsWrites, "acks=all writes to ", " will then be rejected")
	sayOf(h.singleInSync, model.HarmsWrites, "", " will then have only one in-sync replica, which is too few if min.insync.replicas is 2")
	// These had no leader before, so nothing gets worse.
	sayOf(h.stranded, model.Harmless, "the followers of ", " will stay out of sync until you raise the leader epoch")
	r.Price, r.AllLosses = strings.Join(words, "; "), whatif.Names(lost)
	r.Loses = r.AllLosses[:min(len(lost), maxNamed)]
	r.More = len(lost) - len(r.Loses)
}

// whereLost returns a parenthetical note on which brokers stored the lost records and, if known,
// the minimum number of offsets lost. It returns "" if the brokers are unknown.
func whereLost(losses []whatif.Loss) string {
	var on []int32
	var atLeast int64
	for i := range losses {
		on, atLeast = append(on, losses[i].On...), atLeast+losses[i].AtLeast
	}
	on = slices.Compact(slices.Sorted(slices.Values(on)))
	where := "stored on " + state.NameBrokers(on)
	switch {
	case on == nil:
		return ""
	case atLeast > 0:
		return fmt.Sprintf(" (at least %d offsets, %s)", atLeast, where)
	}
	return fmt.Sprintf(" (%s)", where)
}

func partitionsOf(losses []whatif.Loss) (list []model.TopicPartition) {
	for i := range losses {
		list = append(list, losses[i].TopicPartition)
	}
	list = distinctExcept(list, nil)
	slices.SortFunc(list, model.TopicPartition.Compare)
	return list
}

func lossesExcept(losses []whatif.Loss, others []model.TopicPartition) []whatif.Loss {
	known := setOf(others)
	return filter(losses, func(l whatif.Loss) bool { return !known[l.TopicPartition] })
}

func setOf[T comparable](list []T) map[T]bool {
	set := map[T]bool{}
	for _, x := range list {
		set[x] = true
	}
	return set
}

// distinctExcept returns the distinct elements of the first slice that aren't in the second.
func distinctExcept[T comparable](names, others []T) []T {
	seen := setOf(others)
	return filter(names, func(name T) bool {
		first := !seen[name]
		seen[name] = true
		return first
	})
}
