package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// Proposer proposes what may help against findings of one kind. Package audit tries that.
type Proposer func(c *Checker, same []*model.Finding) []Proposal

// Proposal is something that may help against many findings at once.
type Proposal struct {
	model.Advice
	// Single, if set, is the part that concerns one partition. It is what the operator is shown.
	Single func(tp model.TopicPartition) model.Advice
	// LastResort: it is several things, so it is only for what nothing simpler helps with.
	LastResort bool
}

// usualRemedies help with most that is wrong with a partition or a request.
var usualRemedies = []Proposer{startBrokers, anotherController}

const maxStarts = 50 // brokers of which the start is tried

// startBrokers starts each broker that is down, and then all of them.
func startBrokers(c *Checker, _ []*model.Finding) (out []Proposal) {
	down := c.downBrokers()
	together := Proposal{Advice: try("start brokers " + model.FirstOf(down, maxStarts, ",")), LastResort: true}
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
func anotherController(c *Checker, _ []*model.Finding) []Proposal {
	if len(c.facts.StartupBlockers) > 0 {
		return nil
	}
	return []Proposal{{Advice: moveController()}}
}

// electPreferred writes what its command writes, as far as the topics of the findings go.
func electPreferred(c *Checker, same []*model.Finding) []Proposal {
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
		list = append(list, needed[i].TopicPartition)
	}
	a := try("elect the preferred leaders", model.Change{Do: "create", Path: model.PreferredReplicaElectionPath, Data: new(string(model.EncodePreferredReplicaElection(list)))})
	a.Command, a.Act = "kstate elect run --strategy preferred --all", []model.Command{model.RunElection{Strategy: model.PreferredStrategy}}
	return []Proposal{{Advice: a}}
}

func electUncleanly(_ *Checker, same []*model.Finding) []Proposal {
	const do = "run an unclean election"
	var names []string
	for _, f := range same {
		names = append(names, f.Partition)
	}
	list, _ := json.Marshal(names)
	return []Proposal{{Advice: try(do, model.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: list}),
		Single: func(tp model.TopicPartition) advice { return elect(do, model.OfflineUncleanStrategy, tp) }}}
}

func cancelMoves(c *Checker, same []*model.Finding) []Proposal {
	if c.predates24() {
		return nil
	}
	const do = "cancel the move"
	targets := map[string][]int32{}
	for _, f := range same {
		targets[f.Partition] = nil // null cancels
	}
	list, _ := json.Marshal(targets)
	return []Proposal{{Advice: try(do, model.Change{Do: "reassign", Partitions: list}),
		Single: func(tp model.TopicPartition) advice { return cancelMove(do, tp) }}}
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

// WithPrerequisites puts before an advice what a real cluster needs for it, and a copy does not: no broker
// starts until the settings that stop it are gone.
func (c *Checker) WithPrerequisites(a model.Advice) model.Advice {
	if !slices.ContainsFunc(a.Steps, func(s model.Change) bool { return s.Do == "broker_up" }) {
		return a
	}
	fatal := c.stoppingBrokers()
	if len(fatal) == 0 {
		return a
	}
	var first advice
	for i := range fatal {
		removal := c.causeOf(&fatal[i]).Resumes[0]
		first.Do, first.Steps = removal.Do, append(first.Steps, removal.Steps...)
	}
	if len(fatal) > 1 {
		first.Do = fmt.Sprintf("remove the settings of %d topics with which no broker starts (kstate audit lists them)", len(fatal))
	}
	both := then(first, a)
	a.Do, a.Steps = both.Do, both.Steps
	return a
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
