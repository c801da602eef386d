package rules

import (
	"cmp"

	"kstate/model"
)

// A Proposer returns possible remedies for findings of one kind, best first. Package audit tests
// the proposals on a simulated cluster.
type Proposer func(adv *adviser, same []*model.Finding) []Proposal

// A Proposal is a candidate remedy for one or more findings.
type Proposal struct {
	Plan
	For *model.Finding // nil if it is for all whose goal it reaches
	// LastResort is only for findings without a harmless fix: it does several things, or is one of many trials.
	LastResort bool
	// Proven tells that it is safe by construction. If no copy can confirm that it helps, it is given as not tested.
	Proven bool
	// Named is the kind of a plan that is not tried, if the kinds of its steps do not say what it is for.
	Named model.RemedyKind
}

// maxOneByOne is how many findings of a kind get plans of their own. kstate why has them for any other.
const maxOneByOne = 20

// usualRemedies help with most that is wrong with a partition or a request.
var usualRemedies = []Proposer{startBrokers, anotherController}

// Proposals returns the candidate remedies for a group of findings, which must be one of the groups
// returned by GroupForRemedies.
func (adv *adviser) Proposals(same []*model.Finding) []Proposal {
	return adv.withholdPremature(adv.propose(same))
}

func (adv *adviser) propose(same []*model.Finding) (out []Proposal) {
	rule := Of(same[0])
	proposers := rule.Remedies
	switch {
	case len(adv.rolledBack()) > 0 && !same[0].Is(ZooKeeperRolledBack): // they would go by znodes that are wrong
		proposers = []Proposer{fixed(seeWhy(model.Subject{Kind: model.ControllerSubject}).adding(" first, because ZooKeeper's data has " +
			"been rolled back"))}
	case len(adv.rolledBack()) == 0 && len(adv.rolledForward()) > 0: // a new controller alone would stop these partitions
		proposers = []Proposer{fixed(adv.finishRollForward())}
	case awaitsController(same[0]):
		proposers = []Proposer{awaitController}
	case adv.delayOf(same[0]) != noDelay:
		return adv.adviseOnDelay(same)
	case adv.pasted(), adv.view.KRaft && same[0].Partition != "":
		proposers = []Proposer{each((*adviser).adviseByState)}
	}
	for _, propose := range proposers {
		for _, p := range propose(adv, same) {
			if adv.view.KRaft && p.Triable() { // a copy has no KRaft controller
				if p.Kind() != EditZnode {
					continue
				}
				p.Plan = p.withoutTrial()
			}
			out = append(out, p)
		}
	}
	if rule.Advice != "" {
		out = append(out, Proposal{Plan: byHand("%s", rule.Advice)})
	}
	return out
}

// each returns a Proposer that calls the given function on each finding in turn. The Proposer stops
// once it has plans for maxOneByOne findings.
func each(plans func(adv *adviser, f *model.Finding) []Plan) Proposer {
	return func(adv *adviser, same []*model.Finding) (out []Proposal) {
		served := 0
		for _, f := range same {
			list := plans(adv, f)
			for _, plan := range list {
				out = append(out, Proposal{Plan: plan, For: f, LastResort: len(same) > maxOneByOne})
			}
			served += min(len(list), 1)
			if served == maxOneByOne {
				break
			}
		}
		return out
	}
}

// eachTopicAndBroker is like the function each, but is for plans that cover all of a topic's
// replicas on one broker. It first handles one finding per (topic, broker) pair, so that a single
// large topic can't exhaust the maxOneByOne limit.
func eachTopicAndBroker(plans func(adv *adviser, f *model.Finding) []Plan) Proposer {
	return func(adv *adviser, same []*model.Finding) []Proposal {
		var first, rest []*model.Finding
		seen := map[model.Subject]bool{}
		for _, f := range same {
			pair := model.Subject{Topic: partitionOf(f).Topic, Broker: *f.Broker}
			if seen[pair] {
				rest = append(rest, f)
			} else {
				first = append(first, f)
			}
			seen[pair] = true
		}
		return each(plans)(adv, append(first, rest...))
	}
}

// eachPartition returns a Proposer that calls the given function on each finding's partition,
// skipping partitions that have no assignment. It stops once it has plans for maxOneByOne findings.
func eachPartition(plans func(*adviser, model.TopicPartition, *model.Partition) []Plan) Proposer {
	return each(func(adv *adviser, f *model.Finding) []Plan {
		tp := partitionOf(f)
		if p := adv.view.Partition(tp); p != nil && p.Assignment != nil {
			return plans(adv, tp, p)
		}
		return nil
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

// removeItsZnode is a Proposer for a znode that only has to go.
var removeItsZnode = each(func(adv *adviser, f *model.Finding) []Plan { return []Plan{adv.remove(f.Path)} })

// anotherController is a Proposer that suggests moving the controller to another broker. It doesn't
// suggest a move if no other broker could take over.
func anotherController(adv *adviser, same []*model.Finding) []Proposal {
	if !adv.hasSuccessor() || adv.status().ID < 0 {
		return nil
	}
	if same[0].Is(ReassignmentTargetMissing) && adv.predates24() { // unlike its copy, such a controller takes up the move again
		return nil
	}
	plan, ok := adv.movingForWork(moveController(), same)
	if !ok {
		return nil
	}
	for _, f := range same {
		if f.Partition != "" && adv.doubtfulWriters(partitionOf(f)) != nil && adv.inSyncIsUp(partitionOf(f)) {
			return nil // a copy's controller may write it; letElect opens it first
		}
		if f.Is(StaleDeleteMarker) {
			plan = plan.noting(adv.logsMayRemain(f.Topic))
		}
		if f.Is(OfflinePartition) {
			plan.caveat = cmp.Or(plan.caveat, adv.hiddenLogDir(adv.view.Partition(partitionOf(f))))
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
		if id != adv.status().ID {
			return []Plan{adv.restart(id).adding(", %s", effect)}
		}
	}
	return nil
}

// noticesRestarts reports whether the controller can detect broker restarts. It reads all broker
// registrations together, so a single unparsable one makes it miss every change.
// Kafka: KafkaController.processBrokerChange.
func (adv *adviser) noticesRestarts() bool { return len(adv.undecodable(model.BrokerZnode)) == 0 }

// whenOnline returns a Rule.Goal that requires the finding's partition to be online. If the
// callback is non-nil, it must return true as well.
func whenOnline(also func(after *knownCluster, tp model.TopicPartition, p *model.Partition) bool) func(*knownCluster, *model.Finding) bool {
	return func(after *knownCluster, f *model.Finding) bool {
		tp := partitionOf(f)
		p := after.view.Partition(tp)
		return p != nil && p.Assignment != nil && p.Leadership != nil && p.State == model.OnlinePartition && (also == nil || also(after, tp, p))
	}
}

// znodeGone is a Rule.Goal that requires the finding's znode to have been deleted.
func znodeGone(after *knownCluster, f *model.Finding) bool { return !after.lookup(f.Path).Exists }
