package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// remarks are what is wrong with a partition that is available.
func (c *Checker) remarks(e *model.Explanation, tp model.TopicPartition, p *model.Partition) {
	l, a := p.Leadership, p.Assignment
	say := func(x model.Cause) { e.Causes = append(e.Causes, x) }
	if c.view.IsQueued(tp.Topic) {
		say(c.topicDeleting(tp.Topic))
	}
	if l.ControllerEpoch > c.view.Epoch && !c.noEpoch() {
		x := model.Cause{What: "state-from-newer-controller-epoch", Evidence: []model.Evidence{c.stateEvidence(tp)}}
		c.newerEpoch(&x, p)
		say(x)
	}
	if !c.view.IsReplicaOnline(l.Leader, tp, false) {
		say(model.Cause{What: state.LeaderNotLive, Subject: fmt.Sprintf("its leader, broker %d, is offline, and the controller has not replaced it yet", l.Leader), Evidence: c.offlineReplicas(tp, []int32{l.Leader})})
	}
	if len(l.ISR) > 0 && !slices.Contains(l.ISR, l.Leader) {
		say(model.Cause{What: "leader-not-in-isr", Subject: "its leader is not in the ISR", Evidence: []model.Evidence{c.stateEvidence(tp)}, Resumes: advise("elect another leader")})
	}
	if l.Recovery == model.Recovering {
		say(model.Cause{What: "leader-recovering", Subject: "records were lost in an unclean election", Evidence: []model.Evidence{c.stateEvidence(tp)}, Resumes: advise("wait until the leader has recovered")})
	}
	c.replication(tp, p, say)
	if p.Reassigning {
		say(c.moving(tp, p))
	}
	if len(a.Replicas) > 0 && !model.HasPreferredLeader(a, l) {
		say(c.notPreferred(tp, p))
	}
}

// replication tells whether enough replicas are in sync.
func (c *Checker) replication(tp model.TopicPartition, p *model.Partition, say func(model.Cause)) {
	l := p.Leadership
	var lagging, absent []int32
	for _, id := range p.Assignment.Origin() {
		switch {
		case slices.Contains(l.ISR, id) || slices.Contains(lagging, id) || slices.Contains(absent, id):
		case c.view.IsReplicaOnline(id, tp, false):
			lagging = append(lagging, id)
		default:
			absent = append(absent, id)
		}
	}
	blockedBy, fixes, outages := c.outages(tp, absent)
	for _, id := range lagging {
		fixes = append(fixes, waitFor(id))
	}
	text, from := c.setting(tp.Topic, l.Leader, minISRConfig, "1")
	least, err := strconv.Atoi(strings.TrimSpace(text))
	if c.znodes == nil || !c.znodes.Release().Lacks(model.IBP_3_7_IV0) {
		least = min(least, len(p.Assignment.Replicas))
	}
	if err == nil && len(l.ISR) < least {
		say(model.Cause{What: "under-min-isr", Subject: fmt.Sprintf("producers with acks=all are refused: it has %s in sync and needs %d", model.Plural(len(l.ISR), "replica"), least),
			Evidence: []model.Evidence{c.stateEvidence(tp), from}, BlockedBy: blockedBy, Resumes: append(slices.Clone(fixes), c.setSetting(fmt.Sprintf("set min.insync.replicas of the topic to %d; fewer copies then protect new records", len(l.ISR)), tp.Topic, minISRConfig, strconv.Itoa(len(l.ISR))))})
	}
	if len(lagging)+len(absent) > 0 || len(l.ISR) < len(p.Assignment.Origin()) {
		x := model.Cause{What: "under-replicated", Subject: fmt.Sprintf("it has only %d of %s in sync", len(l.ISR), model.Plural(len(p.Assignment.Origin()), "replica")),
			Evidence: append([]model.Evidence{c.stateEvidence(tp)}, outages...), BlockedBy: blockedBy, Resumes: fixes}
		if out := slices.Concat(absent, lagging); len(out) > 0 {
			x.Subject += ", without " + brokers(out)
		}
		say(x)
	}
}

// moving is the cause that a partition is being reassigned.
func (c *Checker) moving(tp model.TopicPartition, p *model.Partition) model.Cause {
	missing, lagging := c.notThere(tp, p)
	x := model.Cause{What: "reassignment-in-progress", Evidence: []model.Evidence{c.assignmentEvidence(tp, p), c.stateEvidence(tp)}, Resumes: c.moveResumes(tp, p),
		Subject: "its move to " + brokers(p.Assignment.Target())}
	switch {
	case len(p.Assignment.Target()) == 0:
		x.Subject, x.Resumes = "it is being removed from all its brokers", []advice{c.withoutMove(tp)}
	case p.State != model.OnlinePartition:
		x.Subject += " waits until the partition has a leader"
	case len(missing) > 0:
		blockedBy, _, outages := c.outages(tp, missing)
		x.What, x.BlockedBy = "reassignment-target-missing", blockedBy
		x.Subject += " is stuck without " + brokers(missing)
		x.Evidence = append(x.Evidence, outages...)
	case len(lagging) > 0:
		x.Subject += " waits for " + brokers(lagging) + " to catch up"
		if limits := c.throttle(tp, p); limits != nil {
			x.What = "reassignment-throttled"
			x.Subject += ", and the copying is throttled"
			x.Evidence = append(x.Evidence, limits...)
			x.Resumes = append(unthrottle(p, lagging), x.Resumes...)
		}
	default:
		x.What = "reassignment-complete-in-isr"
		x.Subject = "the controller has not noticed that " + x.Subject + " is done"
	}
	return x
}

// throttle is the evidence that the copying of a partition to its new replicas is limited.
// Kafka: ReplicationQuotaManager.
func (c *Checker) throttle(tp model.TopicPartition, p *model.Partition) []model.Evidence {
	z, ok := c.data(model.TopicConfigPath(tp.Topic))
	topic, err := model.DecodeConfig(z.Path, z.Data)
	if !ok || err != nil || p.Leadership == nil {
		return nil
	}
	var out []model.Evidence
	look := func(side string, broker int32) {
		list := strings.Split(topic[side+".replication.throttled.replicas"], ",")
		if !slices.Contains(list, "*") && !slices.Contains(list, fmt.Sprintf("%d:%d", tp.Partition, broker)) {
			return
		}
		key := side + ".replication.throttled.rate"
		rate, path := model.FindSetting(key, "", broker, func(path string) []byte { z, _ := c.data(path); return z.Data })
		if path != "" {
			out = append(out, c.at(path, fmt.Sprintf("broker %d copies at most %s bytes a second (%s)", broker, rate, key), ""))
		}
	}
	look("leader", p.Leadership.Leader)
	for _, id := range p.Assignment.Adding {
		look("follower", id)
	}
	return out
}

// unthrottle removes the limits of a move. It never ends while more is produced than they allow.
func unthrottle(p *model.Partition, lagging []int32) []advice {
	ids := append([]int32{p.Leadership.Leader}, lagging...)
	a := try("remove the limits: kafka-configs.sh --bootstrap-server ... --alter --entity-type brokers --entity-name N --delete-config leader.replication.throttled.rate,follower.replication.throttled.rate, for N = " + model.JoinIDs(ids))
	for _, id := range lagging {
		a.Steps = append(a.Steps, model.Change{Do: "catch_up", Broker: id})
	}
	return []advice{a}
}

// notThere are the targets of a reassignment that are not in sync: those that are
// offline, and those that lag.
func (c *Checker) notThere(tp model.TopicPartition, p *model.Partition) (missing, lagging []int32) {
	for _, id := range p.Assignment.Target() {
		switch {
		case p.Leadership != nil && slices.Contains(p.Leadership.ISR, id):
		case c.view.IsReplicaOnline(id, tp, false):
			lagging = append(lagging, id)
		default:
			missing = append(missing, id)
		}
	}
	return missing, lagging
}

// moveResumes is how to finish a reassignment, or to get rid of it.
func (c *Checker) moveResumes(tp model.TopicPartition, p *model.Partition) []advice {
	missing, lagging := c.notThere(tp, p)
	var out []advice
	switch {
	case p.State != model.OnlinePartition: // nobody can copy it
	case len(missing) > 0:
		start := try("start " + brokers(missing))
		for _, id := range missing {
			start.Steps = append(start.Steps, startBroker(id).Steps...)
		}
		out = append(out, start)
	case len(lagging) > 0:
		out = advise("wait for " + brokers(lagging) + " to catch up")
	default:
		out = append([]advice{moveController()}, advise("restart one of these brokers; the controller then finishes the move: "+model.IDsOrNone(p.Assignment.Target()))...)
	}
	if !c.view.IsQueued(tp.Topic) {
		out = append(out, cancelMove("cancel the move: the partition stays on "+model.IDsOrNone(p.Assignment.Origin()), tp))
	}
	return out
}

// neverBalances tells that automatic balancing is known to be off.
func (c *Checker) neverBalances() bool { return c.memory != nil && !c.memory.Config.AutoRebalance }

// notPreferred is the cause that another broker leads than the preferred one.
func (c *Checker) notPreferred(tp model.TopicPartition, p *model.Partition) model.Cause {
	head := p.Assignment.Replicas[0]
	x := model.Cause{What: "leader-not-preferred", Subject: fmt.Sprintf("broker %d is preferred", head),
		Evidence: []model.Evidence{c.stateEvidence(tp), c.assignmentEvidence(tp, p)}}
	if why := c.notElectable(tp); why != "" {
		x.Subject += ", which cannot be elected: " + why
		x.Resumes = advise(fmt.Sprintf("bring broker %d back in sync, then run a preferred election", head))
	} else {
		x.Resumes = []advice{elect("run a preferred election", model.PreferredStrategy, tp)}
		if !c.neverBalances() {
			x.Resumes = append(x.Resumes, advise("wait for automatic balancing")...)
		}
	}
	return x
}

// notElectable says why a preferred election would not elect the preferred replica;
// empty if it would.
func (c *Checker) notElectable(tp model.TopicPartition) string {
	if p := c.view.Partition(tp); c.view.KRaft && !c.view.IsLive(p.Assignment.Replicas[0]) {
		return fmt.Sprintf("broker %d is not in sync", p.Assignment.Replicas[0])
	}
	return c.preview(tp, model.PreferredStrategy).Why
}
