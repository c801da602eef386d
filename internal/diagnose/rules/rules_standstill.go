package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/term"
	"kstate/model"
)

// Kinds of findings about followers for which waiting does not help.
const (
	FollowerNotFetching Kind = "follower-not-fetching"
	LogNotReplicating   Kind = "log-not-replicating"
	ISRNotExpanding     Kind = "isr-not-expanding"
)

var standstillRules = []Rule{
	standstillRule(FollowerNotFetching, "asked: a follower is out of sync, and came no closer to one leader between two looks. It is slow, unless it got no records and its server.log names the network, TLS, authentication or an ACL"),
	standstillRule(LogNotReplicating, "asked: some logs of a follower stand still, while it fetches others from the same leader. It is slow, unless its server.log shows that its log or the leader's is damaged"),
	standstillRule(ISRNotExpanding, "asked: a follower has caught up, and the leader does not add it to the ISR. Usually the leader can't reach the controller"),
}

func standstillRule(kind Kind, means string) Rule {
	return Rule{
		Kind: kind, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: means, BeyondCopies: true,
		Cluster: func(r *finder) {
			for _, b := range r.blockages().list {
				if b.kind == kind {
					f := model.Finding{Broker: &b.ends[0], Brokers: b.ends, Reported: &model.Reported{Partitions: partitionNames(b.partitions)}}
					headline, details := r.describeBlockage(b)
					detailed(r.add(f, "%s", headline), ": %s", details)
				}
			}
		},
		Root: func(f *model.Finding) string { return blockageRoot(kind, f.Brokers) },
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			b := e.blockages().byRoot[rootName(f)]
			x.Evidence = e.logEndEvidence(b.partitions[0])
		},
		Remedies: []Proposer{each(func(adv *adviser, f *model.Finding) []Plan { return adv.curesOf(adv.blockages().byRoot[rootName(f)]) })},
	}
}

// blockage is one reason for which followers of one leader stay out of sync.
type blockage struct {
	kind       Kind
	ends       []int32 // of the connection; the first opens it
	leader     int32
	followers  []int32
	partitions []model.TopicPartition
	copies     bool // a log of the follower grows, so it is only slow
}

type blockages struct {
	list      []*blockage
	byRoot    map[string]*blockage
	byReplica map[model.Replica]*blockage
}

// blockageRoot ends in the broker that the finding is about, as all roots do.
func blockageRoot(kind Kind, ends []int32) string {
	if kind == ISRNotExpanding {
		return rootOf(kind, ends[0])
	}
	return fmt.Sprintf("%s:%d:%d", kind, ends[1], ends[0])
}

func (c *knownCluster) findBlockages() blockages {
	all := blockages{byRoot: map[string]*blockage{}, byReplica: map[model.Replica]*blockage{}}
	for _, seen := range c.answers().Symptoms.Standstills {
		b := c.classifyStandstill(seen)
		if b == nil {
			continue
		}
		root := blockageRoot(b.kind, b.ends)
		if all.byRoot[root] == nil {
			all.byRoot[root] = b
			all.list = append(all.list, b)
		}
		b = all.byRoot[root]
		b.followers = model.Distinct(append(b.followers, seen.Follower))
		b.partitions = append(b.partitions, seen.TopicPartition())
		if log, _ := c.answers().Log(seen.Follower, seen.TopicPartition()); log.Growth > 0 {
			b.copies = b.kind == FollowerNotFetching
		}
		all.byReplica[model.Replica{TopicPartition: seen.TopicPartition(), Broker: seen.Follower}] = b
	}
	for _, b := range all.list {
		slices.SortFunc(b.partitions, model.TopicPartition.Compare)
		b.partitions = slices.Compact(b.partitions)
	}
	return all
}

// classifyStandstill is nil if it is over, or if something else explains it.
func (c *knownCluster) classifyStandstill(seen state.Standstill) *blockage {
	tp, follower := seen.TopicPartition(), seen.Follower
	if !c.znodes.Holds(seen.Observed) || c.znodes.IsDisputed(tp) {
		return nil
	}
	p := c.view.Partition(tp)
	leader, controller := p.Leader(), c.status().ID
	if c.evidentHindrance(tp, p, follower) != "" || c.answer(follower) == nil || c.answer(leader) == nil || c.outOfAction(leader) != "" {
		return nil
	}
	switch {
	case c.HasThrottle(tp.Topic) && c.znodes.Lacks(state.BrokerSettings) != nil, c.znodes.LacksOf(tp.Topic, state.TopicSettings) != nil:
		return nil // it may be throttled
	case seen.Kind == state.FetchesOthers:
		return &blockage{kind: LogNotReplicating, ends: []int32{follower, leader}, leader: leader}
	case seen.Kind != state.CaughtUp:
		return &blockage{kind: FollowerNotFetching, ends: []int32{follower, leader}, leader: leader}
	case c.controllerTrouble() != "" || c.outOfAction(controller) != "":
		return nil
	case slices.ContainsFunc(c.tasks(state.InProgress), func(t state.Task) bool { return !t.AwaitsBrokers }):
		return nil // the leader's request waits behind that work
	case leader == controller || !c.view.IsLive(controller) || !c.protocol().AlterPartition():
		return &blockage{kind: ISRNotExpanding, ends: []int32{leader}, leader: leader}
	}
	return &blockage{kind: ISRNotExpanding, ends: []int32{leader, controller}, leader: leader}
}

// blockageOf is nil unless one of these followers stands still.
func (c *knownCluster) blockageOf(tp model.TopicPartition, followers ...int32) *blockage {
	for _, id := range followers {
		if b := c.blockages().byReplica[model.Replica{TopicPartition: tp, Broker: id}]; b != nil {
			return b
		}
	}
	return nil
}

// firstBlockage is nil unless a broker stands still with some partition.
func (c *knownCluster) firstBlockage(follower int32) *blockage {
	for _, b := range c.blockages().list {
		if slices.Contains(b.followers, follower) {
			return b
		}
	}
	return nil
}

// root is the field Because of what follows from it; empty for nil.
func (b *blockage) root() string {
	if b == nil {
		return ""
	}
	return blockageRoot(b.kind, b.ends)
}

func (c *knownCluster) describeBlockage(b *blockage) (headline, details string) {
	followers, partitions := brokers(b.followers), NamePartitions(b.partitions)
	switch {
	case b.copies:
		return fmt.Sprintf("%s fetches too slowly from broker %d", followers, b.leader), "it falls further behind with " + partitions
	case b.kind == FollowerNotFetching:
		return fmt.Sprintf("%s does not fetch from broker %d, or too slowly", followers, b.leader), "it makes no progress with " + partitions
	case b.kind == LogNotReplicating:
		return fmt.Sprintf("%s does not copy %s, or too slowly", followers, partitions),
			fmt.Sprintf("it fetches other partitions from broker %d", b.leader)
	}
	details = fmt.Sprintf("%s %s caught up with %s", followers, byNumber(b.followers, "has", "have"), partitions)
	if b.leader != c.status().ID {
		details += ", so the leader may be cut off from " + c.isrWriter()
	}
	return fmt.Sprintf("broker %d does not add %s to the ISR", b.leader, followers), details
}

// isrWriter is where a leader sends a new ISR. Kafka: AlterPartitionManager.
func (c *knownCluster) isrWriter() string {
	if c.protocol().AlterPartition() {
		return fmt.Sprintf("the controller (broker %d)", c.status().ID)
	}
	return "ZooKeeper"
}

func (adv *adviser) logEndEvidence(tp model.TopicPartition) []model.Evidence {
	list := []model.Evidence{adv.stateEvidence(tp)}
	for _, id := range adv.view.Assignment(tp).Replicas {
		if end, known := adv.znodes.LogEnd(id, tp); known {
			list = append(list, says(id, "its log of %s ends at offset %d", tp, end))
		}
	}
	return list
}

// curesOf calls cureBlockage once for a blockage: each of its partitions asks.
func (adv *adviser) curesOf(b *blockage) []Plan {
	if _, known := adv.cures[b]; !known {
		adv.cures[b] = slices.Clip(adv.cureBlockage(b))
	}
	return adv.cures[b]
}

// cureBlockage has the likeliest cure first. None is tried: on a copy, every follower catches up.
func (adv *adviser) cureBlockage(b *blockage) (plans []Plan) {
	follower := b.followers[0]
	if b.copies {
		return adv.cureSlowness(b)
	}
	for _, raise := range adv.raiseLeaderEpochs(b.partitions) {
		plans = append(plans, then(findCause(follower, "a leader epoch below that of its log, or else "+connectionFaults, serverLog), raise))
	}
	if b.kind == LogNotReplicating {
		return append(plans, adv.cureLog(b)...)
	}
	if b.kind == ISRNotExpanding && b.leader != adv.status().ID {
		plans = append(plans, adv.repairISRWrites(b))
	}
	leaderFirst := b.kind == FollowerNotFetching && adv.desertedLeaders()[b.leader] && adv.firstBlockage(b.leader) == nil
	for _, id := range b.followers { // without writes, a follower that is cut off also looks as if it had caught up
		repair := repairFetching(id, b.leader)
		if leaderFirst {
			repair = then(examineLeader(b.leader), repair)
		}
		plans = append(plans, repair)
	}
	plans = append(plans, adv.electOthers(b)...)
	if b.kind == ISRNotExpanding {
		return append(plans, moveController().withoutTrial(), adv.restart(b.leader).withoutTrial())
	}
	plans = append(plans, adv.restartAfterError(follower))
	if leaderFirst { // the followers' logs may be the only whole ones
		return plans
	}
	return append(plans, replaceLogs(b))
}

// cureSlowness has no restart, after which the follower would be behind with all its logs.
func (adv *adviser) cureSlowness(b *blockage) []Plan {
	follower := b.followers[0]
	find := look("find out what slows broker %d: %s, which may also be the leader's. If none is at its limit, raise num.replica.fetchers", follower, slowness)
	relieve := repairNetwork("relieve that, or write less", follower, b.leader)
	return append([]Plan{then(find, relieve)}, adv.electOthers(b)...)
}

// cureLog is for a follower that fetches other partitions from the same leader, so that their connection works.
func (adv *adviser) cureLog(b *blockage) (plans []Plan) {
	follower := b.followers[0]
	if examine := adv.suspectLeadersLog(b); examine != nil {
		return append(examine, adv.restartAfterError(follower))
	}
	causes := fmt.Sprintf("damage to its log of %s or to that on broker %d", b.partitions[0], b.leader)
	if adv.hasTopicID(b.partitions[0].Topic) {
		causes += ", or a changed topic id"
	}
	find := findCause(follower, slowOr(causes), serverLog)
	for _, elect := range adv.electOthers(b) {
		plans = append(plans, then(find, elect))
	}
	return append(plans, then(find, adv.restartAfterError(follower)), replaceLogs(b))
}

func replaceLogs(b *blockage) Plan {
	follower := b.followers[0]
	return startByHand([]int32{follower}, "stop broker %d, move %s out of its log directories, and start it again", follower, NamePartitions(b.partitions)).
		when("if its server.log shows that the follower's own log is damaged")
}

// repairFetching is for a follower that gets nothing from a leader.
func repairFetching(follower, leader int32) Plan {
	repair := repairNetwork(fmt.Sprintf("remove that cause, so that broker %d can fetch from the leader, broker %d", follower, leader), follower, leader)
	return then(findCause(follower, slowOr(connectionFaults), serverLog), repair)
}

// repairISRWrites is for a leader whose changes of the ISR do not arrive.
func (adv *adviser) repairISRWrites(b *blockage) Plan {
	causes := connectionFaults
	if !adv.protocol().AlterPartition() {
		causes = "the network, its ZooKeeper session, or the version or the ACL of the state znode"
	}
	repair := repairNetwork(fmt.Sprintf("remove that cause, so that broker %d reaches %s", b.leader, adv.isrWriter()), b.ends...)
	return then(findCause(b.leader, causes, serverLog), repair)
}

// electOthers gives the first partitions of a blockage to replicas in sync that have no such trouble.
func (adv *adviser) electOthers(b *blockage) []Plan {
	var steps []Plan
	for _, tp := range term.First(b.partitions, maxCommands) {
		p := adv.view.Partition(tp)
		i := slices.IndexFunc(p.ISR(), func(id int32) bool {
			troubled := slices.ContainsFunc(adv.blockages().list, func(other *blockage) bool { return other.leader == id })
			return !troubled && adv.flapRoot(tp, id) == "" && adv.znodes.ReplicaMayLead(tp, id).Verdict == state.Yes
		})
		if i >= 0 && !p.Reassigning {
			steps = append(steps, electInSync(tp, p.ISR()[i]))
		}
	}
	if steps == nil {
		return nil
	}
	if len(b.partitions) > maxCommands {
		steps = append(steps, auditAgain().adding(" for the other partitions"))
	}
	return []Plan{then(steps...)}
}

func electInSync(tp model.TopicPartition, leader int32) Plan {
	return planOf(action{kind: ElectNamed, verb: model.ActionRun, words: fmt.Sprintf("make broker %d the leader of %s", leader, tp),
		command: kstate("elect run", option("--leader", fmt.Sprint(leader)), partitionOptions(tp)),
		screen:  []model.Command{model.MoveLeaders{Goal: model.NamedLeader, Scope: model.Scope{Subject: model.PartitionAsSubject(tp)}, Leader: leader}}})
}
