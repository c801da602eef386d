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

const maxNamed = 10 // partitions that a price names

// harm is what steps cost the cluster, now or after the next change of the controller.
type harm struct {
	erased   []string // Kafka's own topics that are deleted
	losses   []whatif.Loss
	hidden   []whatif.Defiance      // ZooKeeper looks well, and these replicas don't follow it
	stranded []model.TopicPartition // have a follower that can't catch up
	refusing []model.TopicPartition // refuse producers with acks=all
	alone    []model.TopicPartition // are left with one replica in sync, and nobody knows how many they need
}

func harmOf(d *whatif.Difference, before *model.View) harm {
	h := harm{erased: keep(d.Erased, model.IsInternalTopic), losses: d.Losses, hidden: d.Defiant, stranded: d.Stranded, refusing: d.Refusing}
	for _, p := range d.Unsure {
		if p.InSync == 1 && len(keep(before.Partition(p.TopicPartition).ISR(), before.IsLive)) > 1 {
			h.alone = append(h.alone, p.TopicPartition)
		}
	}
	return h
}

// keep returns a new list with the items that are wanted.
func keep[T any](list []T, wanted func(T) bool) (out []T) {
	for _, x := range list {
		if wanted(x) {
			out = append(out, x)
		}
	}
	return out
}

// to is the harm to one partition.
func (h *harm) to(tp model.TopicPartition) harm {
	same := func(other model.TopicPartition) bool { return other == tp }
	return harm{
		losses:   keep(h.losses, func(l whatif.Loss) bool { return l.TopicPartition == tp }),
		hidden:   keep(h.hidden, func(d whatif.Defiance) bool { return d.TopicPartition == tp }),
		stranded: keep(h.stranded, same),
		refusing: keep(h.refusing, same),
		alone:    keep(h.alone, same),
	}
}

// less compares by the worst first.
func (h *harm) less(other *harm) bool { return slices.Compare(h.counts(), other.counts()) < 0 }

func (h *harm) counts() []int {
	emptied := keep(h.losses, func(l whatif.Loss) bool { return l.All })
	return []int{len(h.erased), len(emptied), len(h.losses), len(h.hidden), len(h.refusing), len(h.alone)}
}

// price writes the harm into a remedy. That may name losses already, which a copy of some topics can't show.
func (h *harm) price(r *model.Remedy) {
	var words []string
	say := func(level model.Harm, text string) { r.Harm, words = max(r.Harm, level), append(words, text) }
	for _, topic := range h.erased {
		say(model.LosesOffsets, topic+" is deleted: "+rules.IfDeleted(topic))
	}
	if r.Price != "" {
		say(r.Harm, r.Price)
	}
	emptied, cut := keep(h.losses, func(l whatif.Loss) bool { return l.All }), keep(h.losses, func(l whatif.Loss) bool { return !l.All })
	unseen := without(r.Loses, namesOf(h.losses))
	if emptied != nil {
		say(model.LosesAll, "all records are lost: "+model.FirstOf(namesOf(emptied), maxNamed, ", ")+whereLost(emptied))
	}
	switch {
	case unseen != nil && r.Price == "":
		say(model.LosesRecords, "records are lost: "+model.FirstOf(append(namesOf(cut), unseen...), maxNamed, ", "))
	case cut != nil:
		say(model.LosesRecords, "records are lost: "+model.FirstOf(namesOf(cut), maxNamed, ", ")+whereLost(cut))
	}
	lost := append(namesOf(h.losses), unseen...)
	for _, topic := range []string{model.GroupMetadataTopic, model.TransactionStateTopic} {
		if slices.ContainsFunc(lost, func(name string) bool { tp, _ := model.ParseTopicPartition(name); return tp.Topic == topic }) {
			say(model.LosesOffsets, rules.IfDamaged(topic))
		}
	}
	if h.hidden != nil {
		var list []model.TopicPartition
		for _, d := range h.hidden {
			list = append(list, d.TopicPartition)
		}
		say(model.HarmsWrites, "brokers refuse the controller for "+model.FirstOf(slices.Compact(list), maxNamed, ", ")+", which ZooKeeper then no longer shows")
	}
	if h.stranded != nil { // it had no leader before, so nothing gets worse
		say(model.Harmless, "followers stay out of sync until you raise the state's leader epoch above that of their logs, and move the controller: "+model.FirstOf(h.stranded, maxNamed, ", "))
	}
	if h.refusing != nil {
		say(model.HarmsWrites, "producers with acks=all are then refused: "+model.FirstOf(h.refusing, maxNamed, ", "))
	}
	if h.alone != nil {
		say(model.HarmsWrites, "only one replica is then in sync, too few if min.insync.replicas is 2: "+model.FirstOf(h.alone, maxNamed, ", "))
	}
	r.Price, r.Loses = strings.Join(words, "; "), lost[:min(len(lost), maxNamed)]
	r.More = len(lost) - len(r.Loses)
}

// whereLost says on whose disks the records were, and how many they are at least.
func whereLost(losses []whatif.Loss) string {
	var on []int32
	var atLeast int64
	for i := range losses {
		on, atLeast = append(on, losses[i].On...), atLeast+losses[i].AtLeast
	}
	on = slices.Compact(slices.Sorted(slices.Values(on)))
	where := "on " + state.NameBrokers(on)
	switch {
	case on == nil:
		return ""
	case atLeast == 0 && !losses[0].All:
		return fmt.Sprintf(" (the newest, %s)", where)
	case atLeast > 0:
		return fmt.Sprintf(" (at least %d, %s)", atLeast, where)
	}
	return fmt.Sprintf(" (%s)", where)
}

func namesOf(losses []whatif.Loss) (names []string) {
	for i := range losses {
		names = append(names, losses[i].TopicPartition.String())
	}
	return without(names, nil)
}

// without lists each of the names once, but not the others.
func without(names, others []string) []string {
	seen := setOf(others)
	return keep(names, func(name string) bool {
		first := !seen[name]
		seen[name] = true
		return first
	})
}
