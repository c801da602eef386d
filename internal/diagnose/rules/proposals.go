package rules

import (
	"cmp"
	"encoding/json"
	"fmt"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// Proposer proposes what may help against findings of one kind. Package audit tries that.
type Proposer func(c *Checker, same []*model.Finding) []Proposal

// Proposal is something that may help against many findings at once.
type Proposal struct {
	model.Advice
	// Single, if set, is the part that concerns one partition. It is what the operator is shown.
	Single func(tp model.TopicPartition) model.Advice
	// Topic, if set, is the only one for whose findings it is meant.
	Topic string
	// LastResort: it is several things, so it is only for what nothing simpler helps with.
	LastResort bool
}

// usualRemedies help with most that is wrong with a partition or a request.
var usualRemedies = []Proposer{startBrokers, anotherController}

const (
	maxStarts   = 50 // brokers of which the start is tried
	maxOneByOne = 20 // topics or partitions for which something is tried that helps no others
)

// startBrokers starts each broker that is down, and then all of them.
func startBrokers(c *Checker, _ []*model.Finding) (out []Proposal) {
	down := c.downBrokers()
	together := Proposal{Advice: tryKind(StartBroker, "start "+state.NameFirstBrokers(down, maxStarts)), LastResort: true}
	for i, id := range down {
		if i < maxStarts {
			out = append(out, Proposal{Advice: startBroker(id)})
		}
		together.Steps = append(together.Steps, startBroker(id).Steps...)
	}
	if len(down) > 1 {
		out = append(out, together)
	}
	return out
}

// anotherController moves the controller, unless there would be none afterwards.
func anotherController(c *Checker, same []*model.Finding) []Proposal {
	if !c.hasSuccessor() {
		return nil
	}
	a := oldMoveController()
	for _, f := range same {
		if f.Is(OfflinePartition) {
			a.Caveat = cmp.Or(a.Caveat, c.hiddenLogDir(c.view.Partition(partitionOf(f))))
		}
	}
	return []Proposal{{Advice: a}}
}

// hasSuccessor tells whether another controller could start. A copy for findings leaves out what stops one.
func (c *Checker) hasSuccessor() bool { return len(c.facts.StartupBlockers) == 0 }

// oldElectPreferred writes what its command writes, as far as the topics of the findings go.
func oldElectPreferred(c *Checker, same []*model.Finding) []Proposal {
	var all, list []model.TopicPartition
	seen := map[string]bool{}
	for _, f := range same {
		if topic := partitionOf(f).Topic; !seen[topic] {
			seen[topic] = true
			all = append(all, engine.PartitionsOf(c.view, model.Subject{Kind: model.TopicSubject, Topic: topic})...)
		}
	}
	needed, _ := state.ToElect(c.view, model.PreferredStrategy, all)
	for i := range needed {
		if tp := needed[i].TopicPartition; !c.oldUnfit(c.view.Assignment(tp).Replicas[0]) && !leaders.IsMoving(c.view.Partition(tp)) {
			list = append(list, tp)
		}
	}
	a := tryKind(ElectPreferred, "elect the preferred leaders", model.Change{Do: "create", Path: model.PreferredReplicaElectionPath, Data: new(string(model.EncodePreferredReplicaElection(list)))})
	a.Command, a.Act = "kstate elect run --strategy preferred --all", []model.Command{model.RunElection{Strategy: model.PreferredStrategy}}
	a.Caveat = c.oldUnaskedLeaders()
	out := []Proposal{{Advice: a}}
	for _, f := range same { // that command leaves out a partition that is being moved, unless it is named
		if tp := partitionOf(f); len(out) <= maxOneByOne && leaders.IsMoving(c.view.Partition(tp)) && !c.oldUnfit(c.view.Assignment(tp).Replicas[0]) {
			out = append(out, Proposal{Advice: c.elect("elect its preferred leader", model.PreferredStrategy, tp)})
		}
	}
	return out
}

// electUncleanly begins with the partitions whose longest log Kafka would pass over.
func electUncleanly(c *Checker, same []*model.Finding) (out []Proposal) {
	var names []string
	for _, f := range same {
		if c.oldInSyncIsUp(partitionOf(f)) {
			continue
		}
		names = append(names, f.Partition)
		if len(out) == maxOneByOne || !c.answers().Asked() {
			continue
		}
		if ways := c.uncleanElections(partitionOf(f)); len(ways) > 1 {
			out = append(out, Proposal{Advice: ways[0]})
		}
	}
	if names == nil {
		return nil
	}
	list, _ := json.Marshal(names)
	return append(out, Proposal{Advice: try("", model.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: list}), Single: c.oldElectUnclean})
}

func replaceMoves(c *Checker, same []*model.Finding) (out []Proposal) {
	for _, f := range same[:min(len(same), maxOneByOne)] {
		if a, possible := c.replaceMove(partitionOf(f)); possible {
			out = append(out, Proposal{Advice: a})
		}
	}
	return out
}

func cancelMoves(c *Checker, same []*model.Finding) []Proposal {
	if c.predates24() {
		return nil
	}
	targets := map[string][]int32{}
	for _, f := range same {
		targets[f.Partition] = nil // null cancels
	}
	list, _ := json.Marshal(targets)
	return []Proposal{{Advice: try("", model.Change{Do: "reassign", Partitions: list}), Single: c.oldCancelMove}}
}

// PrerequisiteTopics are those whose settings WithPrerequisites may change. A copy needs them, or no advice
// that starts a broker could be followed on it.
func (c *Checker) PrerequisiteTopics() (topics []string) {
	for _, f := range c.stoppingBrokers() {
		topics = append(topics, f.Topic)
	}
	return topics
}

// Forbids says why a step must not be advised on this cluster, although a copy of a few topics would
// carry it out well. It is nil if nothing speaks against it.
func (c *Checker) Forbids(step *model.Change) error {
	if !step.EndsController(c.status().ID) {
		return nil
	}
	if f := c.harmByController(); f != nil {
		return fmt.Errorf("another controller would do harm: %s", f.Text)
	}
	return nil
}

// HarmByNextController are the kinds of findings that a change of the controller makes worse.
var HarmByNextController = []Kind{TopicIDMissing, TopicZnodeWillBeOverwritten}

// firstOf runs only these rules on the whole cluster, and returns their first finding.
func (c *Checker) firstOf(kinds ...Kind) *model.Finding {
	return First(c.FindingsOf(kinds...), kinds...)
}

// whenOnline is a Rule.Goal: the finding's partition has a leader that is up, and also is true of it.
func whenOnline(also func(after *Checker, tp model.TopicPartition, p *model.Partition) bool) func(*Checker, *model.Finding) bool {
	return func(after *Checker, f *model.Finding) bool {
		tp := partitionOf(f)
		p := after.view.Partition(tp)
		return p != nil && p.Assignment != nil && p.Leadership != nil && p.State == model.OnlinePartition && (also == nil || also(after, tp, p))
	}
}

// znodeGone is a Rule.Goal.
func znodeGone(after *Checker, f *model.Finding) bool { return !after.lookup(f.Path).Exists }
