package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// Kinds of findings about partitions.
const (
	OfflinePartition        Kind = model.FindingOfflinePartition
	PartitionNotInitialized Kind = model.FindingPartitionNotInitialized
	UncleanElectionImminent Kind = "unclean-election-imminent"
	UnderMinISR             Kind = model.FindingUnderMinISR
	UnderReplicated         Kind = model.FindingUnderReplicated
	MinISRAboveReplicas     Kind = "min-isr-above-replicas"
	LeaderNotPreferred      Kind = model.FindingLeaderNotPreferred
	LeaderRecovering        Kind = "leader-recovering"
	LeaderNotInISR          Kind = "leader-not-in-isr"
	ISREmpty                Kind = "isr-empty"
	ISRMemberDown           Kind = "isr-member-down"
	ISRMemberNotAssigned    Kind = "isr-member-not-assigned"
	StateZnodeUnparsable    Kind = model.FindingStateZnodeUnparsable
	StateFromNewerEpoch     Kind = "state-from-newer-controller-epoch"
	ReplicaOnMissingBroker  Kind = "replica-on-missing-broker"
	AssignmentEmpty         Kind = "assignment-empty"
	InvalidReplicaID        Kind = "invalid-replica-id"
	DuplicateReplica        Kind = "duplicate-replica"
)

var partitionRules = []Rule{
	{
		Kind: OfflinePartition, Severity: model.SeverityError, Needs: state.States,
		Means: "a partition has no live leader", Many: "partitions are offline", Label: "offline",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			switch {
			case !r.isNeeded(tp, p, model.OfflinePartition), r.servedAnyway(tp):
			case r.view.KRaft, r.pasted():
				detailed(r.add(ofPartition(tp), "%s is offline", tp), ": %s", r.leaderless(tp, p).Subject).Because = r.offlineRoot(tp, p)
			default:
				detailed(r.add(ofPartition(tp), "%s is offline", tp), ": %s", r.whyNotOnline(tp, p, r.rootWord(tp))).Because = r.lastLeaderOffline(tp, p)
			}
		},
		Logged: func(r *finder, _ *model.Frame) {
			for tp, p := range neededPartitions(r.view) {
				if p.State == model.OfflinePartition {
					r.add(ofPartition(tp), "%s is offline", tp)
				}
			}
		},
		Since: func(c *knownCluster, f *model.Finding) []string {
			if c.view.Partition(partitionOf(f)).Leader() != model.NoLeader {
				return nil // a broker that goes leaves no time
			}
			return sinceItsState(c, f)
		},
		Behind:   anyHolding,
		Remedies: []Proposer{eachPartition((*adviser).repairState), startBrokers, anotherController, gatherReplicas, electUncleanly, eachPartition((*adviser).forceElection)},
		Goal:     whenOnline(nil),
		Task: func(c *knownCluster, f *model.Finding) (state.TaskID, string) {
			tp := partitionOf(f)
			if leader := c.view.Partition(tp).Leader(); c.inSyncIsUp(tp) && leader >= 0 {
				return state.TaskID{Kind: state.ReplaceBroker, Broker: leader}, ""
			}
			return state.TaskID{}, ""
		},
		MayBeTorn: func(c *knownCluster, f *model.Finding) bool {
			tp := partitionOf(f)
			p := c.view.Partition(tp)
			certain := !slices.ContainsFunc(p.ISR(), c.view.IsLive) || p.Leader() == model.NoLeader && !c.znodes.UnstablePaths().Topic(tp.Topic)
			return !certain && tornWithItsPartition(c, f)
		},
	},
	{
		Kind: PartitionNotInitialized, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "a partition never had a leader, or its state is invalid", Many: "partitions never had a leader or have an invalid state",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if !r.isNeeded(tp, p, model.NewPartition) {
				return
			}
			f := detailed(r.add(ofPartition(tp), "%s has no leader", tp), ": %s", r.whyNotOnline(tp, p, r.rootWord(tp)))
			if r.leftover(tp) == state.NoLeftover {
				f.Because = r.firstOffline(tp, p.Assignment.Replicas)
			}
		},
		Frame:         checkUntoldLeaders,
		FrameRemedies: func(*adviser, *model.Frame, *model.Finding) []Plan { return []Plan{moveController()} },
		Behind:        anyHolding,
		Remedies:      []Proposer{eachPartition((*adviser).repairState), startBrokers, eachPartition((*adviser).createState), eachPartition((*adviser).forceElection)},
		Goal:          whenOnline(nil),
		Task: func(c *knownCluster, f *model.Finding) (state.TaskID, string) {
			if !c.znodes.IsBeingCreated(partitionOf(f)) {
				return state.TaskID{}, ""
			}
			return topicTask(state.CreateTopic, f), f.Partition + " is being created"
		},
		ManyInProgress: "partitions are being created",
		MayBeTorn:      tornUnlessExplained,
	},
	{
		Kind: UncleanElectionImminent, Severity: model.SeverityError, Needs: state.ZooKeeperMode | state.States | state.TopicSettings | state.Deletions,
		Means: "the next election will lose records, because only out-of-sync replicas are up and unclean election is enabled", Many: "partitions " +
			"will lose records in the next election",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if !r.isNeeded(tp, p, model.OfflinePartition) || len(r.onlineReplicas(tp)) == 0 {
				return
			}
			if v := r.elected(tp, model.OfflineStrategy); v != nil && v.Unclean {
				f := r.add(ofPartition(tp), "the next election will make broker %d the leader of %s and lose records", v.New.Leader, tp)
				f.Because = r.lastLeaderOffline(tp, p)
				if r.pasted() {
					detailed(f, ": unclean election is enabled but doesn't seem to be in effect. The controller may not have been "+
						"restarted since it was enabled")
				}
			}
		},
		Explain: ofItsPartition(func(e *explainer, tp model.TopicPartition, p *model.Partition, x *model.Cause) {
			x.Subject, x.Holds = "the next election will lose records"+e.loss(tp, p), true
			x.Evidence = []model.Evidence{e.stateEvidence(tp), e.settingEvidence(tp.Topic, e.status().ID, model.UncleanSetting)}
		}),
		Remedies: []Proposer{startBrokers, each(func(adv *adviser, f *model.Finding) []Plan {
			return []Plan{adv.keepUncleanOff(partitionOf(f).Topic)}
		})},
	},
	{
		Kind: StateFromNewerEpoch, Severity: model.SeverityError, Needs: state.ZooKeeperMode | state.ControllerEpoch | state.States,
		Means: "a partition's state was written in a later controller epoch, so the controller cannot change it",
		Many:  "partitions were changed in a later controller epoch, so the controller cannot change them",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if r.fromLaterEpoch(p) {
				r.add(ofZnode(model.TopicPartitionStatePath(tp)), "the controller cannot change %s: its state is from controller epoch %d, but /controller_epoch is %d", tp, p.Leadership.ControllerEpoch, r.view.Epoch)
			}
		},
		Explain:   ofItsPartition(func(e *explainer, _ model.TopicPartition, p *model.Partition, x *model.Cause) { e.newerEpoch(x, p) }),
		Behind:    causeWords(state.NewerControllerEpoch),
		Remedies:  []Proposer{raiseToHighestEpoch},
		MayBeTorn: tornWithItsPartition,
	},
	{
		Kind: UnderMinISR, Severity: model.SeverityError, Needs: state.States,
		Means: "fewer replicas are in sync than `min.insync.replicas` requires, so acks=all writes are rejected", Many: "partitions are rejecting acks=all writes", Label: "under min ISR",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if !r.isNeeded(tp, p, model.OnlinePartition) {
				return
			}
			if r.obstacle(tp, p) == state.TooFewInSync {
				f := detailed(r.add(ofPartition(tp), "%s is rejecting acks=all writes", tp), ": it has %s in sync but needs %d", model.Plural(len(p.ISR()), "replica"), r.minISR.Effective(tp.Topic, p))
				f.Because = cmp.Or(r.firstOffline(tp, outOfSync(p)), r.stallOf(tp, outOfSync(p)...).root())
			}
		},
		Since: func(c *knownCluster, f *model.Finding) []string {
			tp := partitionOf(f)
			setting := c.settings.Find(config.MinISR, tp.Topic, c.view.Partition(tp).Leader()).Path
			if setting == "" {
				return nil // server.properties may have changed at any time
			}
			return append(sinceItsState(c, f), setting)
		},
		Explain: ofItsPartition((*explainer).explainUnderMinISR),
		Goal: whenOnline(func(after *knownCluster, tp model.TopicPartition, p *model.Partition) bool {
			return after.obstacle(tp, p) != state.TooFewInSync
		}),
		Remedies: []Proposer{startBrokers, anotherController, eachPartition((*adviser).letCatchUp), raiseLowEpochs,
			eachPartition((*adviser).restartLaggards), eachPartition((*adviser).meetMinISR)},
		MayBeTorn: tornWithItsTopic,
	},
	{
		Kind: UnderReplicated, Severity: model.SeverityWarning, Needs: state.States,
		Means: "not all replicas are in sync", Many: "partitions are under-replicated", Label: "under-replicated",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if !r.isNeeded(tp, p, model.OnlinePartition) || !p.IsUnderReplicated() {
				return
			}
			out, without := outOfSync(p), ""
			if len(out) > 0 {
				without = ", missing " + brokers(out)
			}
			f := r.add(ofPartition(tp), "%s %s%s", tp, someInSync(p), without)
			f.Because = cmp.Or(r.firstOffline(tp, out), r.lagCauseRoot(tp, p, out), r.replication().root())
			r.addProgress(f, tp, out)
			if r.mayBeMoving(tp, p) {
				detailed(f, ". It has more replicas than usual, so a reassignment may still be copying it")
			}
		},
		Logged: func(r *finder, _ *model.Frame) {
			for tp, p := range neededPartitions(r.view) {
				if p.State != model.OfflinePartition && p.IsUnderReplicated() {
					r.add(ofPartition(tp), "%s was last logged with only %s in sync", tp, model.JoinIDs(p.ISR()))
				}
			}
		},
		Since:   sinceItsState,
		Explain: ofItsPartition((*explainer).explainUnderReplicated),
		Goal: whenOnline(func(_ *knownCluster, _ model.TopicPartition, p *model.Partition) bool {
			return !p.IsUnderReplicated()
		}),
		Remedies: []Proposer{startBrokers, anotherController, eachPartition((*adviser).letCatchUp), raiseLowEpochs,
			eachPartition((*adviser).restartLaggards)},
		Task: func(c *knownCluster, f *model.Finding) (state.TaskID, string) {
			// The controller takes the old replicas out of the ISR before it ends a move.
			tp := partitionOf(f)
			p := c.view.Partition(tp)
			if !p.Reassigning || c.moveOf(tp, p).stage != copied || c.firstOffline(tp, outOfSync(p)) != "" {
				return state.TaskID{}, ""
			}
			return awaitsEndOfMove(c, f)
		},
		ManyInProgress: beingReassigned,
		MayBeTorn:      tornUnlessExplained,
	},
	{
		Kind: MinISRAboveReplicas, Severity: model.SeverityWarning, Needs: state.States | state.Deletions,
		Means: "`min.insync.replicas` is greater than the number of replicas. Before Kafka 3.7, acks=all writes are rejected (info if the brokers are known to be newer)",
		Many:  "partitions have fewer replicas than min.insync.replicas",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if !r.isNeeded(tp, p, model.OnlinePartition) {
				return
			}
			have := len(p.Assignment.Replicas)
			if wanted, _ := r.minISR.Setting(tp.Topic, p.Leader()); wanted > have && have > 0 {
				f := r.add(ofPartition(tp), "%s has only %s, fewer than min.insync.replicas=%d: before Kafka 3.7, "+
					"acks=all writes are rejected", tp, model.Plural(have, "replica"), wanted)
				if r.release().Has(model.IBP_3_7_IV0) {
					f.Severity = model.SeverityInfo
				}
			}
		},
		Remedies: []Proposer{eachPartition((*adviser).meetMinISR)},
	},
	{
		Kind: LeaderRecovering, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "an unclean election has lost records (info for a single-replica partition, " +
			"where Kafka never clears the flag)", Many: "partitions have lost records in an unclean election",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if p.Leadership != nil && p.Leadership.Recovery == model.Recovering {
				f := detailed(r.add(ofLoss(tp), "%s has lost records in an unclean election", tp), "%s", r.survivingCopiesClause(tp))
				if len(p.Assignment.Origin()) == 1 { // only a change of the ISR clears the mark, so the warning would never end
					f.Severity = model.SeverityInfo
				}
			}
		},
		Since:    sinceItsState,
		Remedies: only((*adviser).salvage),
	},
	{
		Kind: LeaderNotInISR, Severity: model.SeverityError, Needs: state.ZooKeeperMode | state.States,
		Means: "the leader is not among the in-sync replicas", Many: "partitions have a leader that is not in sync",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if len(p.ISR()) > 0 && p.Leader() >= 0 && !slices.Contains(p.ISR(), p.Leader()) {
				r.add(ofPartition(tp), "the leader of %s, broker %d, is not in the ISR", tp, p.Leader())
			}
		},
		Since: sinceItsState, Advice: "elect another leader",
	},
	{
		Kind: ISREmpty, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "no replica is in sync", Many: "partitions have no in-sync replica",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if p.Leadership != nil && len(p.ISR()) == 0 {
				r.add(ofPartition(tp), "no replica of %s is in sync", tp)
			}
		},
		Since:     sinceItsState,
		Goal:      whenOnline(func(_ *knownCluster, _ model.TopicPartition, p *model.Partition) bool { return len(p.ISR()) > 0 }),
		Remedies:  []Proposer{startBrokers, anotherController, gatherReplicas, electUncleanly},
		MayBeTorn: tornWithItsTopic,
	},
	{
		Kind: ISRMemberDown, Severity: model.SeverityWarning, Needs: state.LiveBrokers | state.States,
		Means: "a replica is still in the ISR " +
			"although its broker is down", Many: "partitions have a dead broker in the ISR, stalling acks=all writes",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			for _, id := range p.ISR() {
				if id != p.Leader() && p.State == model.OnlinePartition && !r.view.IsLiveOrShuttingDown(id) && slices.Contains(p.Assignment.Replicas, id) {
					detailed(r.add(ofReplica(tp, id), "broker %d is %s and still in the ISR for %s", id, r.absence(id), tp), ": the controller has not removed it").Because = because(id)
				}
			}
		},
		Remedies: usualRemedies,
		Goal: whenOnline(func(after *knownCluster, _ model.TopicPartition, p *model.Partition) bool {
			return !slices.ContainsFunc(p.ISR(), func(id int32) bool { return !after.view.IsLive(id) })
		}),
		MayBeTorn: tornWithItsPartition,
	},
	{
		Kind: ISRMemberNotAssigned, Severity: model.SeverityError, Needs: state.ZooKeeperMode | state.States,
		Means: "an in-sync replica does not belong to the partition", Many: "in-sync replicas do not belong to their partition",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			for _, id := range model.Without(p.ISR(), p.Assignment.Replicas) {
				r.add(ofReplica(tp, id), "broker %d is in the ISR for %s but is not one of its replicas", id, tp)
			}
		},
		Since:     sinceItsState,
		MayBeTorn: tornWithItsPartition,
	},
	{
		Kind: StateZnodeUnparsable, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "a partition's state can't be read", Many: "partitions have a state that cannot be read",
		Cluster: func(r *finder) {
			for _, bad := range r.undecodable(model.PartitionStateZnode) {
				f := ofZnode(bad.Path)
				r.add(f, "the state of %s cannot be read", f.Partition)
			}
		},
		Since:    sinceItsZnode,
		Remedies: []Proposer{eachPartition((*adviser).repairState)},
	},
	{
		Kind: ReplicaOnMissingBroker, Severity: model.SeverityWarning, Needs: state.LiveBrokers,
		Means: "a replica is on a broker that is down", Many: "replicas are on brokers that are down",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			for i, id := range p.Assignment.Replicas {
				if id >= 0 && !r.view.IsLiveOrShuttingDown(id) && !r.summedUp[id] && !slices.Contains(p.Assignment.Replicas[:i], id) {
					r.add(ofReplica(tp, id), "%s has a replica on broker %d, which is %s", tp, id, r.absence(id)).Because = because(id)
				}
			}
		},
		Behind: causeWords(string(UnderReplicated), string(ISRMemberDown), string(OfflinePartition), string(ReassignmentTargetMissing), string(model.OfflineReplicas),
			BrokerNotRegistered, state.NoLiveReplica, state.NoLiveIsrMember, state.LeaderNotLive),
	},
	{
		Kind: AssignmentEmpty, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a partition has no replicas", Many: "partitions have no replicas",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			if len(p.Assignment.Replicas) == 0 {
				r.add(ofPartition(tp), "%s has no replicas", tp)
			}
		},
		Remedies: []Proposer{eachPartition((*adviser).repairState)},
	},
	{
		Kind: InvalidReplicaID, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a replica has a negative broker id", Many: "replicas have a negative broker id",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			for i, id := range p.Assignment.Replicas {
				if id < 0 && !slices.Contains(p.Assignment.Replicas[:i], id) {
					r.add(ofReplica(tp, id), "%s has a replica on broker %d, which cannot exist", tp, id)
				}
			}
		},
		Advice: "reassign the partition to brokers that exist",
	},
	{
		Kind: DuplicateReplica, Severity: model.SeverityError, Needs: state.ZooKeeperMode,
		Means: "a partition has two replicas on one broker", Many: "partitions have two replicas on one broker",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			for i, id := range p.Assignment.Replicas {
				if slices.Contains(p.Assignment.Replicas[:i], id) {
					r.add(ofPartition(tp), "%s has two replicas on broker %d", tp, id)
				}
			}
		},
		Advice: "reassign the partition to different brokers",
	},
	{
		Kind: LeaderNotPreferred, Severity: model.SeverityInfo, Needs: state.States,
		Means: "the leader is not the first replica in the list", Many: "partitions are not led by their preferred broker", Label: "not preferred",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			replicas := p.Assignment.Replicas
			if r.isNeeded(tp, p, model.OnlinePartition) && len(replicas) > 0 && p.Leader() != replicas[0] && !model.HasPreferredLeader(p.Assignment, p.Leadership) {
				r.add(ofPartition(tp), "%s is led by broker %d, not by its preferred broker %d", tp, p.Leader(), replicas[0]).Because = cmp.Or(r.firstOffline(tp, replicas[:1]), r.flapRoot(tp, replicas[0]))
			}
		},
		Since: sinceItsState, Explain: ofItsPartition((*explainer).explainNotPreferred),
		Remedies: []Proposer{startBrokers, electAllPreferred, eachPartition((*adviser).restorePreferred), anotherController},
		Goal: whenOnline(func(_ *knownCluster, _ model.TopicPartition, p *model.Partition) bool {
			return p.Leader() == p.Assignment.Replicas[0] || model.HasPreferredLeader(p.Assignment, p.Leadership)
		}),
		Task: func(c *knownCluster, f *model.Finding) (state.TaskID, string) {
			if f.Because != "" || !c.electing()[partitionOf(f)] {
				return state.TaskID{}, ""
			}
			return state.TaskID{Kind: state.HandleElection}, f.Partition + " is part of a running preferred election"
		},
		ManyInProgress: "partitions are part of a running preferred election",
		MayBeTorn:      tornWithItsPartition,
	},
}

// isNeeded reports whether p is in the given state and should be checked by the rules. It returns
// false if the topic is being deleted, unless r.evenIfDoomed is set. It also returns false for an
// online or offline partition that has no leader and ISR in memory, which can happen briefly
// between two controller steps.
func (r *finder) isNeeded(tp model.TopicPartition, p *model.Partition, in model.PartitionState) bool {
	return p.State == in && (p.Leadership != nil || in == model.NewPartition) && (r.evenIfDoomed || !r.view.IsQueued(tp.Topic))
}

func outOfSync(p *model.Partition) []int32 { return model.Without(p.SyncReplicas(), p.ISR()) }

// lastLeaderOffline returns the Finding.Because value for an offline partition. It blames the first
// offline replica among the leader and the ISR.
func (r *finder) lastLeaderOffline(tp model.TopicPartition, p *model.Partition) string {
	return r.firstOffline(tp, append([]int32{p.Leader()}, p.ISR()...))
}

// checkUntoldLeaders adds a finding for each partition that has a leader in ZooKeeper even though
// kstate's own controller still considers it new. No broker has been notified of these leaders.
func checkUntoldLeaders(r *finder, f *model.Frame) {
	if !f.Controller.Self || f.At != nil || f.QueueLen > 0 || f.View.PartitionCounts[model.NewPartition] == 0 {
		return
	}
	for tp, p := range neededPartitions(f.View) {
		if p.State == model.NewPartition && r.view.PartitionState(tp) == model.OnlinePartition {
			r.add(ofPartition(tp), "%s has a leader in ZooKeeper, but the controller missed this and has not notified any broker", tp)
		}
	}
}
