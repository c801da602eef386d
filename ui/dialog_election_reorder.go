package ui

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// A drainTarget identifies the brokers or rack to drain, as entered by the operator or specified by
// a remedy. The zero value means that no target is set.
type drainTarget struct {
	brokers []int32
	rack    string
}

func (t drainTarget) isSet() bool { return t.brokers != nil || t.rack != "" }

// nameTarget previews a drain of t, and scrolls the list to its first broker.
func (e *election) nameTarget(t drainTarget) {
	e.named = t
	if len(t.brokers) > 0 {
		e.brokers.choose(t.brokers[0])
	}
	e.forget()
}

// move returns the command for a method that reorders replicas.
func (e *election) move() model.MoveLeaders {
	c := model.MoveLeaders{Goal: e.chosen().goal, Scope: e.scopes[*e.scope()]}
	switch {
	case c.Goal == model.NamedLeader:
		c.Leader = e.broker
		c.Unclean = true // the preview shows a loss before it is confirmed
	case c.Goal != model.DrainLeaders:
	case e.named.isSet():
		c.Brokers = e.named.brokers
		c.Rack = e.named.rack
	default:
		c.Brokers = []int32{e.broker}
	}
	return c
}

// restorable are the drained brokers that the next restore gives their leaders back.
func restorable(f *model.Frame, drained []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(drained), func(id int32) bool {
		if f.Attention != nil {
			if drain, known := f.Attention.Drained[id]; known {
				return drain.Later != ""
			}
		}
		return f.SavedOrder == nil || !slices.ContainsFunc(f.SavedOrder.Partitions, func(p model.SavedPartition) bool { return p.Replicas[0] == id })
	})
}

// takePlan is take for the methods that reorder.
func (e *election) takePlan(f *model.Frame) {
	p := f.LeaderPreview
	if p == nil || p == e.asked.plan {
		return
	}
	want := e.move()
	if got := &p.Command; got.Goal == want.Goal && got.Scope == want.Scope && got.Leader == want.Leader && got.Rack == want.Rack && slices.Equal(got.Brokers, want.Brokers) {
		e.show(forecastOfPlan(f, p))
	}
}

// drainForm asks for several brokers or a rack.
func (e *election) drainForm() dialog {
	return &form{name: "Drain", yes: "preview", about: []string{"Name the brokers or a rack."},
		fields: []formField{newField("brokers", model.JoinIDs(e.named.brokers), "like 1,2").pickingBrokers(), newField("rack", e.named.rack, "")},
		build: func(d *dashboard, v []string) (_ model.Command, err error) {
			var ids []int32
			switch {
			case v[0] == "" && v[1] == "":
				err = errors.New("enter a broker or a rack")
			case v[0] != "":
				if ids, err = brokerIDs(v[0]); err == nil {
					err = knownBrokers(d, ids)
				}
			}
			if err == nil {
				e.nameTarget(drainTarget{ids, v[1]})
			}
			return nil, err
		}}
}

func forecastOfPlan(f *model.Frame, p *model.LeaderPlan) *forecast {
	c := &forecast{what: p.What, warnings: p.Warnings}
	if p.Refused != "" {
		c.outcome = line{{bad, "Not possible: " + p.Refused + "."}}
		return c
	}
	for _, b := range p.Brokers {
		c.leaders = append(c.leaders, panes.LeaderCount(b.Broker, b.Before, b.After))
	}
	for i := range p.Changes {
		switch x := &p.Changes[i]; {
		case x.Unclean:
			c.noteLoss(f.Cluster(), x.TopicPartition)
		case x.Moves():
			c.checkLeader(f, x.TopicPartition, x.Leader)
		}
	}
	tally, reordered := c.addChanges(p)
	for _, s := range p.Skips {
		tally[model.CannotChange] += len(s.Partitions)
		c.add(forecastGroup{effect: model.CannotChange, reason: model.Plural(len(s.Partitions), "partition") + ": " + s.Why,
			waitsFor: model.NoBroker, count: len(s.Partitions), rows: numbers{0, len(s.Partitions)}, row: func(f *model.Frame, i int) forecastRow {
				leader := f.Cluster().Partition(s.Partitions[i]).Leader()
				return forecastRow{TopicPartition: s.Partitions[i], from: leader, to: leader, why: []line{{{plain, s.Why}}}}
			}}, func(i int) string { return s.Partitions[i].Topic })
	}
	if len(p.Changes) == 0 {
		c.outcome = line{{strong, "No leaders would change: " + p.Outcome + "."}}
		return c
	}
	c.outcome, c.verb = line{{strong, tally.String() + " "}}, "move "+model.Plural(tally.Changes(), "leader")
	if reordered > 0 {
		c.outcome = append(c.outcome, span{plain, "Replicas will be reordered for " + model.Plural(reordered, "partition") + "; no data will be copied. "})
	}
	if tally.Changes() == 0 {
		c.verb = "reorder"
	}
	run := p.Command
	run.Unclean = tally[model.ChangesUncleanly] > 0 // it is planned again when it runs, and must not lose more than was shown
	c.run = run
	c.judge(f)
	return c
}

// addChanges adds a group for those that lose records, that get another leader, and that only get another order.
func (c *forecast) addChanges(p *model.LeaderPlan) (tally model.ElectionTally, reordered int) {
	var byEffect [len(tally)][]*model.LeaderChange
	for i := range p.Changes {
		x, effect := &p.Changes[i], model.ElectsAgain
		switch {
		case x.Unclean:
			effect = model.ChangesUncleanly
		case x.Moves():
			effect = model.ChangesLeader
		case !x.Reorders():
			effect = model.CannotChange
		}
		byEffect[effect] = append(byEffect[effect], x)
		if x.Reorders() {
			reordered++
		}
	}
	for effect, list := range byEffect {
		g := forecastGroup{effect: model.ElectionEffect(effect), waitsFor: model.NoBroker, count: len(list), rows: numbers{0, len(list)},
			row: func(_ *model.Frame, i int) forecastRow { return changeRow(list[i]) }}
		if g.effect == model.ElectsAgain {
			g.title = "Same leader, new order"
		} else {
			tally[effect] = len(list)
		}
		if list != nil {
			c.add(g, func(i int) string { return list[i].Topic })
		}
	}
	return tally, reordered
}

func changeRow(x *model.LeaderChange) forecastRow {
	row := forecastRow{TopicPartition: x.TopicPartition, from: x.OldLeader, to: x.Leader, detail: "replicas " + model.JoinIDs(x.From)}
	add := func(st style, text string) { row.why = append(row.why, line{{st, text}}) }
	if x.Reorders() {
		row.detail += " → " + model.JoinIDs(x.To)
		add(plain, words.Sentence(row.detail))
		add(plain, fmt.Sprintf("Broker %d will become the first replica, so the automatic balancer will prefer it.", x.To[0]))
	}
	switch {
	case x.Unclean:
		add(bad, fmt.Sprintf("Broker %d is not in sync: %s.", x.Leader, cmp.Or(x.Loss, "any records it is missing will be lost")))
	case x.Election != 0 && x.Moves():
		add(plain, fmt.Sprintf("Broker %d is in sync, so a preferred election will make it the leader.", x.Leader))
	}
	return row
}
