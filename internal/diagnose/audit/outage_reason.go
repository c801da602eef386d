package audit

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file turns the predicted effects of stopping brokers into the verdict of an Outage, and
// words its Reason.

// maxNamedInReason is the number of partitions that a list in a reason names at most.
const maxNamedInReason = 12

// shortList joins the first few partitions with commas, for use in a reason.
func shortList(partitions []string) string { return text.FirstOf(partitions, maxNamedInReason, ", ") }

// judgeUnregistered completes o for brokers of which none is registered.
func (a *Result) judgeUnregistered(o *Outage) {
	responding := filter(o.Brokers, func(id int32) bool { return a.Cluster.Zombie(id) != nil })
	if len(responding) > 0 && a.Cluster.AllRunWithoutZooKeeper() {
		o.Reason = model.NameBrokers(responding) + " may be serving clients without ZooKeeper, " +
			"and no registered broker can take over. Restore the connection to ZooKeeper first"
		return
	}

	o.Safe = true
	switch {
	case slices.ContainsFunc(o.Brokers, a.Cluster.View().RunsUnregistered):
		o.Reason = "the controller already treats " + model.NameBrokers(o.Brokers) + " as down"
	case len(o.Brokers) == 1:
		o.Reason = fmt.Sprintf("broker %d is already down", o.Brokers[0])
	default:
		o.Reason = "they are already down"
	}
}

// setVerdict lists the affected partitions in o, and sets o.Reason to the worst of the effects. It
// marks o as safe if there is no harmful effect.
func (o *Outage) setVerdict(effects *whatif.Difference) {
	o.Offline = append(o.Offline, whatif.Names(effects.Offline)...)
	o.Refusing = append(o.Refusing, whatif.Names(effects.Refusing)...)
	o.Lost = append(o.Lost, whatif.Names(effects.Lost)...)

	switch {
	case effects.NoController != nil:
		o.Reason = "no other broker could become the controller: " + effects.NoController.Error()
	case len(effects.Lost) > 0:
		o.Reason = partitionsWould("lose records", o.Lost) + whatif.Condition(effects.Losses)
	case len(effects.Guessed) > 0:
		o.Reason = fmt.Sprintf(
			"%s could get a leader that is missing records, because ZooKeeper has lost the ISR for %s. See kstate audit",
			text.Plural(len(effects.Guessed), "partition"), text.FirstOf(effects.Guessed, maxNamedInReason, ", "))
	case len(effects.Offline) > 0:
		o.Reason = partitionsWould("go offline", o.Offline)
	case len(effects.Refusing) > 0:
		o.Reason = partitionsWould("reject acks=all writes", o.Refusing)
	case effects.NeverIdle:
		o.Reason = whatif.NeverIdle + ". See kstate audit"
	default:
		o.Safe = true
		o.Reason = "every online partition will keep a leader and enough in-sync replicas"
	}
}

// partitionsWould returns a reason such as "2 partitions would go offline: t-0, t-1".
func partitionsWould(effect string, partitions []string) string {
	return fmt.Sprintf("%s would %s: %s", text.Plural(len(partitions), "partition"), effect, shortList(partitions))
}

// explainClientEffects adds to o how consumer groups and transactions would be affected if the
// outage hits partitions of Kafka's internal topics.
func (a *Result) explainClientEffects(o *Outage, effects *whatif.Difference) {
	unwritable := slices.Concat(effects.Offline, effects.Refusing)
	for _, topic := range []string{model.GroupMetadataTopic, model.TransactionStateTopic} {
		inTopic := func(tp model.TopicPartition) bool { return tp.Topic == topic }
		if n := len(filter(unwritable, inTopic)); n > 0 {
			o.Clients = append(o.Clients, rules.EffectOfUnwritable(a.Cluster.View().Topic(topic), n))
		}
		if slices.ContainsFunc(effects.Lost, inTopic) {
			o.Clients = append(o.Clients, rules.EffectOfLostRecords(topic))
		}
	}

	for _, effect := range o.Clients {
		o.Reason += "; " + effect
	}
}

// explainIfWaitingWontHelp records in o the partitions for which stopping the brokers will never be
// safe, even with all replicas in sync. Without this warning, a script might wait forever for a
// safe verdict.
func (a *Result) explainIfWaitingWontHelp(o *Outage, effects *whatif.Difference) {
	v := a.Cluster.View()
	minISR := a.Cluster.MinISR()

	var noneLeft, tooFewLeft []string
	for _, tp := range slices.Concat(effects.Offline, effects.Refusing) {
		remaining := model.Without(v.Assignment(tp).Target(), o.Brokers)
		switch {
		case len(remaining) == 0:
			noneLeft = append(noneLeft, tp.String())
		case minISR.TakesWritesWith(v, tp, remaining).Obstacle == state.TooFewInSync:
			tooFewLeft = append(tooFewLeft, tp.String())
		}
	}
	o.Never = append(noneLeft, tooFewLeft...)

	switch {
	case len(noneLeft) > 0:
		o.Reason += ". Waiting will not help: no other broker has a replica of " + shortList(noneLeft)
	case len(tooFewLeft) > 0:
		o.Reason += fmt.Sprintf(". Waiting will not help: the other brokers have fewer replicas than %s for %s",
			config.MinISR, shortList(tooFewLeft))
	}
}

// qualifySafeVerdict extends o.Reason with the partitions that a verdict of "safe" doesn't cover.
func (a *Result) qualifySafeVerdict(o *Outage) {
	if len(o.Ignored) > 0 {
		o.Reason = "apart from " + shortList(o.Ignored) + ", " + o.Reason
	}
	if n := a.Cluster.Health().UnderMinISR; n > 0 {
		o.Reason += fmt.Sprintf(", except for %s already below the minimum", text.Plural(n, "partition"))
	}
}
