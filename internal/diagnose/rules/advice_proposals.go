package rules

import (
	"cmp"

	"kstate/model"
)

// A Proposer returns possible remedies for findings of one kind, best first. Package audit tests
// the proposals on a simulated cluster. Each Rule lists its Proposers in Remedies, and most build
// them from the adapters in this file, such as each and only.
type Proposer func(adv *adviser, findings []*model.Finding) []Proposal

// A Proposal is a candidate remedy for one or more findings.
type Proposal struct {
	Plan

	// For is the finding that the plan is meant for. If it is nil, the plan is offered to every
	// finding in the group that it resolves.
	For *model.Finding

	// LastResort restricts the plan to findings that have no harmless fix yet. It is set if the plan
	// does several things at once, or is one of many that would have to be simulated.
	LastResort bool

	// Proven means that the plan is safe by construction. If no simulation can confirm that it helps,
	// it is still offered, as an untested remedy.
	Proven bool

	// Named overrides the kind of a plan that isn't simulated. Set it if the kinds of the plan's
	// steps don't convey its purpose.
	Named model.RemedyKind
}

// maxOneByOne is how many findings of one kind get plans of their own. For the others, the operator
// can run "kstate why".
const maxOneByOne = 20

// usualRemedies help with most problems of a partition or of a pending request.
var usualRemedies = []Proposer{startBrokers, anotherController}

// Proposals returns the candidate remedies for a group of findings, which must be one of the groups
// returned by GroupForRemedies.
func (adv *adviser) Proposals(findings []*model.Finding) []Proposal {
	return adv.withholdPremature(adv.propose(findings))
}

// propose runs the Proposers of the findings' rule, unless a condition of the whole cluster or of
// the controller calls for different advice.
func (adv *adviser) propose(findings []*model.Finding) (proposals []Proposal) {
	first := findings[0]
	rule := Of(first)
	isRolledBack := len(adv.rolledBack()) > 0

	proposers := rule.Remedies
	switch {
	case isRolledBack && !first.Is(ZooKeeperRolledBack):
		// The usual remedies would rely on znodes that are out of date.
		seeController := seeWhy(model.Subject{Kind: model.ControllerSubject})
		proposers = []Proposer{fixed(seeController.withTextAppended(" first, because ZooKeeper's data has been rolled back"))}
	case !isRolledBack && len(adv.rolledForward()) > 0:
		// The repair of a rollback is half done. A new controller alone would stop its partitions.
		proposers = []Proposer{fixed(adv.finishRollForward())}
	case awaitsController(first):
		proposers = []Proposer{awaitController}
	case adv.delayOf(first) != noDelay:
		return adv.adviseOnDelay(findings)
	case adv.pasted(), adv.view.KRaft && first.Partition != "":
		// Neither pasted tool output nor a KRaft cluster can be simulated.
		proposers = []Proposer{each((*adviser).adviseByState)}
	}

	for _, proposer := range proposers {
		for _, p := range proposer(adv, findings) {
			// A simulation has no KRaft controller. Of the plans that would be simulated, keep only the
			// znode edits, and offer them untested.
			if adv.view.KRaft && p.Triable() {
				if p.Kind() != EditZnode {
					continue
				}
				p.Plan = p.withoutTrial()
			}
			proposals = append(proposals, p)
		}
	}

	if rule.Advice != "" {
		proposals = append(proposals, Proposal{Plan: byHand("%s", rule.Advice)})
	}
	return proposals
}

// each returns a Proposer that calls plansFor on each finding in turn. The Proposer stops once it
// has plans for maxOneByOne findings.
func each(plansFor func(adv *adviser, f *model.Finding) []Plan) Proposer {
	return func(adv *adviser, findings []*model.Finding) (proposals []Proposal) {
		tooMany := len(findings) > maxOneByOne
		served := 0
		for _, f := range findings {
			plans := plansFor(adv, f)
			if len(plans) == 0 {
				continue
			}
			for _, plan := range plans {
				proposals = append(proposals, Proposal{Plan: plan, For: f, LastResort: tooMany})
			}

			served++
			if served == maxOneByOne {
				break
			}
		}
		return proposals
	}
}

// eachTopicAndBroker is like the function each, but is for plans that cover all of a topic's
// replicas on one broker. It first handles one finding per (topic, broker) pair, so that a single
// large topic can't exhaust the maxOneByOne limit.
func eachTopicAndBroker(plansFor func(adv *adviser, f *model.Finding) []Plan) Proposer {
	return func(adv *adviser, findings []*model.Finding) []Proposal {
		var first, rest []*model.Finding
		seen := map[model.Subject]bool{}
		for _, f := range findings {
			pair := model.Subject{Topic: partitionOf(f).Topic, Broker: *f.Broker}
			if seen[pair] {
				rest = append(rest, f)
			} else {
				first = append(first, f)
			}
			seen[pair] = true
		}
		return each(plansFor)(adv, append(first, rest...))
	}
}

// eachPartition returns a Proposer that calls plansFor on each finding's partition, skipping
// partitions that have no assignment. It stops once it has plans for maxOneByOne findings.
func eachPartition(plansFor func(*adviser, model.TopicPartition, *model.Partition) []Plan) Proposer {
	return each(func(adv *adviser, f *model.Finding) []Plan {
		tp := partitionOf(f)
		p := adv.view.Partition(tp)
		if p == nil || p.Assignment == nil {
			return nil
		}
		return plansFor(adv, tp, p)
	})
}

// only returns a Rule.Remedies value that proposes a single plan for each finding, built by the
// given function.
func only(plan func(adv *adviser, f *model.Finding) Plan) []Proposer {
	return []Proposer{each(func(adv *adviser, f *model.Finding) []Plan { return []Plan{plan(adv, f)} })}
}

// fixed returns a Proposer that always proposes the given plan, regardless of the cluster and the findings.
func fixed(plan Plan) Proposer {
	return func(*adviser, []*model.Finding) []Proposal { return []Proposal{{Plan: plan}} }
}

// removeItsZnode is a Proposer that suggests deleting each finding's znode.
var removeItsZnode = each(func(adv *adviser, f *model.Finding) []Plan { return []Plan{adv.remove(f.Path)} })

// anotherController is a Proposer that suggests moving the controller to another broker. It doesn't
// suggest a move if no other broker could take over.
func anotherController(adv *adviser, findings []*model.Finding) []Proposal {
	if !adv.hasSuccessor() || adv.controllerStatus().ID < 0 {
		return nil
	}

	// Before Kafka 2.4, a new controller resumes such a reassignment, though a simulated one wouldn't.
	if findings[0].Is(ReassignmentTargetMissing) && adv.predates24() {
		return nil
	}

	plan, ok := adv.decideControllerMove(moveController(), findings)
	if !ok {
		return nil
	}
	for _, f := range findings {
		// The state znode's ACL may shut out the next controller, which a simulation wouldn't show.
		// The plan from letElect repairs the ACL first.
		if f.Partition != "" && adv.doubtfulWriters(partitionOf(f)) != nil && adv.inSyncIsUp(partitionOf(f)) {
			return nil
		}

		if f.Is(StaleDeleteMarker) {
			plan = plan.withCaveat(adv.logsMayRemain(f.Topic))
		}
		if f.Is(OfflinePartition) {
			plan.caveat = cmp.Or(plan.caveat, adv.failedDirCaveat(adv.view.Partition(partitionOf(f))))
		}
	}
	return []Proposal{{Plan: plan}}
}

// restartAny returns a plan that restarts the first live broker other than the controller. Use it
// when restarting any broker will do. It returns nil if there is no such broker or the controller
// wouldn't react to the restart.
func (adv *adviser) restartAny(effect string) []Plan {
	if !adv.noticesRestarts() || adv.facts.Hold.Paused {
		return nil
	}
	for _, id := range adv.view.Live() {
		if id != adv.controllerStatus().ID {
			return []Plan{adv.restart(id).withTextAppended(", %s", effect)}
		}
	}
	return nil
}

// noticesRestarts reports whether the controller can detect broker restarts. It reads all broker
// registrations together, so a single unparsable one makes it miss every change.
// Kafka: KafkaController.processBrokerChange.
func (adv *adviser) noticesRestarts() bool { return len(adv.undecodable(model.BrokerZnode)) == 0 }

// whenOnline returns a Rule.Goal that requires the finding's partition to be online after a
// simulated remedy. If also is non-nil, it must return true as well.
func whenOnline(
	also func(after *knownCluster, tp model.TopicPartition, p *model.Partition) bool,
) func(*knownCluster, *model.Finding) bool {
	return func(after *knownCluster, f *model.Finding) bool {
		tp := partitionOf(f)
		p := after.view.Partition(tp)
		if p == nil || p.Assignment == nil || p.Leadership == nil || p.State != model.OnlinePartition {
			return false
		}
		return also == nil || also(after, tp, p)
	}
}

// znodeGone is a Rule.Goal that requires the finding's znode to have been deleted.
func znodeGone(after *knownCluster, f *model.Finding) bool { return !after.lookup(f.Path).Exists }
