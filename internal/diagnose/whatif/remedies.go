package whatif

import (
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

const (
	maxTried    = 2000 // partitions on which remedies are tried
	maxFixes    = 3    // remedies for one finding
	manyNotices = 10   // that a working controller never leaves unread
	maxStarts   = 50   // brokers of which the start is tried
	maxLosses   = 10   // partitions that are named as losing records
)

// attempt is something that may help.
type attempt struct {
	words   string
	command func(f *model.Finding) string // nil if there is none
	act     func(c *Copy) error
	screen  func(about model.Subject) []model.Command // the same for the cluster itself
	only    []string                                  // kinds of findings that it can help with; nil for all
	each    bool                                      // the command is for one partition, although all are tried together
	many    bool                                      // it is more than one thing, so it is only for what nothing else helps with
	cures   []string                                  // kinds that go if it succeeds: the copy has them never
}

// Remedies finds out what helps. It does each thing on a copy, and notes with each finding
// what reaches its goal: a partition is online, a topic is deleted, a request is done. What
// loses nothing comes first. It tries that on a copy of the topics in question, and on at most
// 2,000 partitions; the findings about others get no remedy.
func Remedies(f *state.Snapshot, s *state.Cluster, list []model.Finding) {
	if !s.View().KRaft { // the copy has no KRaft controller
		together(f, list)
	}
	oneByOne(f, s, list)
	for i := range list {
		slices.SortStableFunc(list[i].Fix, func(a, b model.Remedy) int { return min(len(a.Loses), 1) - min(len(b.Loses), 1) })
	}
}

// together tries what can help with many findings at once.
func together(f *state.Snapshot, list []model.Finding) {
	now, err := Adopt(slice(f, list))
	if err != nil {
		return // nobody can tell what the present controller would do
	}
	defer now.Close()
	least := now.present.settings.MinISR()
	for _, a := range attempts(list) {
		after := now.Fork()
		if err := a.act(after); err != nil { // it can't be done, so it does not help
			after.Close()
			continue
		}
		lost := Names(Compare(now, after).Lost)
		loses := setOf(lost)
		for i := range list {
			x := &list[i]
			harmless := slices.ContainsFunc(x.Fix, func(r model.Remedy) bool { return len(r.Loses) == 0 })
			if len(x.Fix) == maxFixes || a.many && harmless || a.only != nil && !slices.Contains(a.only, x.Kind) {
				continue
			}
			cured := slices.Contains(a.cures, x.Kind) && after.engine.IsActive()
			if !cured && (!reached(after, x, least) || reached(now, x, least)) {
				continue
			}
			r := model.Remedy{Do: a.words, Act: a.screen(x.About()), Loses: lost[:min(len(lost), maxLosses)], More: max(0, len(lost)-maxLosses)}
			if a.each {
				if r.Loses, r.More = nil, 0; loses[x.Partition] {
					r.Loses = []string{x.Partition}
				}
			}
			if a.command != nil {
				r.Command = a.command(x)
			}
			x.Fix = append(x.Fix, r)
		}
		after.Close()
	}
}

// maxExplained is how many findings are explained one by one.
const maxExplained = 20

// takesAll are the findings that a whole explanation is about: each of its causes is a cause of
// the finding.
var takesAll = map[string]bool{"deletion-blocked": true, "offline-partition": true, "partition-not-initialized": true, "broker-down": true, "state-from-newer-controller-epoch": true}

// oneByOne takes what kstate why advises, for those findings that nothing has helped with.
func oneByOne(f *state.Snapshot, s *state.Cluster, list []model.Finding) {
	var stops []state.ZnodeError
	for i := range list {
		if list[i].Kind == "controller-cannot-start" {
			stops = append(stops, state.ZnodeError{Path: list[i].Path})
		}
	}
	left := maxExplained
	for i := range list {
		x := &list[i]
		if x.Fix != nil || x.Severity == model.SeverityInfo && x.Kind != "reassignment-throttled" || x.Because != "" {
			continue
		}
		if left--; left < 0 {
			return
		}
		e, err := explainWith(f, s, stops, x.About())
		if err != nil {
			continue
		}
		for j := range e.Causes {
			c := &e.Causes[j]
			same := c.What == x.Kind && (x.Path == "" || len(c.Evidence) > 0 && c.Evidence[0].Path == x.Path)
			if x.Fix == nil && (same || c.Holds && takesAll[x.Kind]) {
				x.Fix = c.Fix[:min(len(c.Fix), maxFixes)]
			}
		}
	}
}

// Names are the names of partitions, as in orders-0.
func Names(list []model.TopicPartition) []string {
	var out []string
	for _, tp := range list {
		out = append(out, tp.String())
	}
	return out
}

// slice leaves out the topics that no finding is about, those that keep every controller from
// starting, and others if there are too many. It keeps each topic that can lose records.
func slice(f *state.Snapshot, list []model.Finding) *state.Snapshot {
	wanted, risky, blamed := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i := range list {
		x := &list[i]
		if x.Kind == "controller-cannot-start" {
			blamed[x.Path] = true
			continue
		}
		if tp, err := model.ParseTopicPartition(x.Partition); err == nil && x.Partition != "" {
			wanted[tp.Topic] = true
			risky[tp.Topic] = risky[tp.Topic] || x.Kind == "unclean-election-imminent"
		}
		wanted[x.Topic] = true
		wanted[model.ParsePath(x.Path).Topic] = true
	}
	left := maxTried
	if topics := f.Znodes.Find(model.TopicsPath); topics != nil {
		for topic, n := range topics.Children() {
			if left <= 0 && !risky[topic] || blamed[model.TopicPath(topic)] {
				wanted[topic] = false
			}
			if partitions := n.Child("partitions"); wanted[topic] && partitions != nil {
				left -= partitions.Len()
			}
		}
	}
	out := f.OnlyTopics(func(topic string) bool { return wanted[topic] })
	for path := range blamed {
		out.Znodes.Remove(path)
	}
	return out
}

// attempts lists what may help with these findings, the most harmless first.
func attempts(list []model.Finding) []attempt {
	var out []attempt
	var down []model.Change
	has := map[string][]model.TopicPartition{}
	for i := range list {
		x := &list[i]
		tp, _ := model.ParseTopicPartition(x.Partition)
		has[x.Kind] = append(has[x.Kind], tp)
		if x.Kind == "broker-down" {
			down = append(down, model.Change{Do: "broker_up", Broker: *x.Broker})
		}
	}
	do := func(steps ...model.Change) func(*Copy) error {
		return func(c *Copy) error { return c.Change(steps...) }
	}
	always := func(c ...model.Command) func(model.Subject) []model.Command {
		return func(model.Subject) []model.Command { return c }
	}
	for _, s := range down[:min(len(down), maxStarts)] {
		out = append(out, attempt{words: fmt.Sprintf("start broker %d", s.Broker), act: do(s), screen: always(model.StartBroker{Broker: s.Broker})})
	}
	if len(down) > 1 {
		var ids []int32
		for _, s := range down {
			ids = append(ids, s.Broker)
		}
		out = append(out, attempt{words: "start brokers " + model.FirstOf(ids, maxStarts, ","), act: do(down...), screen: always(commandsOf(nil, down)...), many: true})
	}
	if has["leader-not-preferred"] != nil && has["preferred-election-pending"] == nil && has["preferred-election-unparsable"] == nil {
		out = append(out, attempt{words: "elect the preferred leaders", act: electAllPreferred, only: []string{"leader-not-preferred"},
			screen:  always(model.RunElection{Strategy: model.PreferredStrategy}),
			command: func(*model.Finding) string { return "kstate elect run --strategy preferred --all" }})
	}
	if has["topic-id-missing"] == nil && has["topic-znode-will-be-overwritten"] == nil && has["controller-cannot-start"] == nil { // otherwise the new controller does harm, or there is none
		out = append(out, attempt{words: "move the controller to another broker", act: do(model.Change{Do: "delete", Path: model.ControllerPath}),
			screen:  always(model.MoveController{}),
			command: func(*model.Finding) string { return "kstate controller move" }, cures: []string{"controller-not-draining", "controller-watch-lost", "reassignment-complete-in-isr"}})
	}
	if tps := has["reassignment-target-missing"]; tps != nil {
		out = append(out, attempt{words: "cancel the move", act: cancel(tps), only: []string{"reassignment-target-missing"}, each: true,
			screen: func(s model.Subject) []model.Command {
				return []model.Command{model.Reassign{TopicPartition: model.TP(s.Topic, s.Partition), Cancel: true}}
			},
			command: func(x *model.Finding) string {
				return "kstate reassign --cancel" + flagsOf(x) + " --bootstrap-server ..."
			}})
	}
	if tps := has["offline-partition"]; tps != nil {
		out = append(out, attempt{words: "run an unclean election", act: elect(model.UncleanElection, tps), only: []string{"offline-partition"}, each: true,
			screen: func(s model.Subject) []model.Command {
				return []model.Command{model.RunElection{Strategy: model.OfflineUncleanStrategy, Scope: model.Scope{Subject: s}}}
			},
			command: func(x *model.Finding) string {
				return "kstate elect run --strategy unclean" + flagsOf(x) + " --bootstrap-server ..."
			}})
	}
	return out
}

// electAllPreferred writes what kstate elect run --strategy preferred --all writes.
func electAllPreferred(c *Copy) error {
	v := c.engine.View()
	needed, _ := state.ToElect(v, model.PreferredStrategy, engine.PartitionsOf(v, model.Subject{}))
	var tps []model.TopicPartition
	for i := range needed {
		tps = append(tps, needed[i].TopicPartition)
	}
	return c.Write([]model.Op{{Kind: model.OpCreate, Path: model.PreferredReplicaElectionPath, Data: model.EncodePreferredReplicaElection(tps)}})
}

func elect(kind model.ElectionType, tps []model.TopicPartition) func(*Copy) error {
	return func(c *Copy) error {
		_, err := c.Ask(&model.ElectLeaders{Type: kind, Partitions: tps})
		return err
	}
}

func cancel(tps []model.TopicPartition) func(*Copy) error {
	return func(c *Copy) error {
		ask := &model.AlterPartitionReassignments{}
		for _, tp := range tps {
			ask.Partitions = append(ask.Partitions, model.ReassignmentTarget{TopicPartition: tp, Cancel: true})
		}
		_, err := c.Ask(ask)
		return err
	}
}

// reached tells whether the goal of a remedy is reached: not only that the finding has gone,
// because that also happens if the topic is deleted.
func reached(c *Copy, x *model.Finding, least func(topic string, p *model.Partition) int) bool {
	v := c.engine.View()
	if !c.engine.IsActive() {
		return false
	}
	if x.Partition == "" {
		switch x.Kind {
		case "broker-down":
			return v.IsLive(*x.Broker)
		case "deletion-blocked":
			t := v.Topic(x.Topic)
			return t == nil || !t.Known
		case "preferred-election-pending", "preferred-election-unparsable", "isr-notifications-pending", "stale-delete-marker":
			names, _, code := c.store.Children(x.Path)
			return code == model.CodeNoNode || x.Count >= manyNotices && len(names) == 0
		}
		return false
	}
	tp, _ := model.ParseTopicPartition(x.Partition)
	p := v.Partition(tp)
	if p == nil || p.Assignment == nil || p.Leadership == nil {
		return false
	}
	online := led(v, p)
	switch x.Kind {
	case "offline-partition", "partition-not-initialized", "unclean-election-imminent", "isr-empty":
		return online
	case "under-replicated":
		return online && len(p.Leadership.ISR) >= len(p.Assignment.Origin())
	case "under-min-isr":
		return online && len(p.Leadership.ISR) >= least(tp.Topic, p)
	case "leader-not-preferred":
		return online && model.HasPreferredLeader(p.Assignment, p.Leadership)
	case "reassignment-target-missing", "reassignment-complete-in-isr":
		return online && !p.Reassigning
	case "isr-member-down":
		return online && !slices.ContainsFunc(p.Leadership.ISR, func(id int32) bool { return !v.IsLive(id) })
	case "state-from-newer-controller-epoch":
		return p.Leadership.ControllerEpoch <= v.Epoch
	}
	return false
}

func flagsOf(x *model.Finding) string {
	tp, _ := model.ParseTopicPartition(x.Partition)
	return model.PartitionFlags(tp)
}
