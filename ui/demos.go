package ui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
)

// A demo identifies an entry in the welcome menu of the lab, which is kstate's simulated cluster.
// The first three entries are guided demos that show kstate's main uses, one after another.
type demo int

const (
	deletionDemo demo = iota
	electionDemo
	productionDemo
	moreExercises
	demoCount
)

func (x demo) title() string { return "Demo " + itoa(int(x)+1) + " of 3: " }

// A demoRun tracks the progress of a running demo.
type demoRun struct {
	demo
	resets   int    // of the lab before; the demo begins when the next one is ready
	begun    bool   // it has
	asks     bool   // its question is open
	deleting string // the topic of deletionDemo, until it is gone
	broker   int32  // that restarts in electionDemo
	epoch    int64  // of that broker, before
	act      act    // of electionDemo
	repaired bool   // the cluster of productionDemo is
	over     bool   // its steps have all been taken
}

// An act is one stage of the leader election demo (electionDemo).
type act uint8

const (
	brokerRestarts act = iota + 1
	brokerIsBack
	brokerIsElected
)

// inAct tells that the screen shows the present of an act.
func (d *dashboard) inAct(x act) bool { return d.demo != nil && d.demo.act == x && d.frame.Past == nil }

// demoWaitsForS reports whether the dialog that a demo has opened is on the screen.
func (d *dashboard) demoWaitsForS() bool {
	e, elects := d.dialogs.top().(*election)
	return d.demo != nil && (d.demo.asks || (elects && d.inAct(brokerIsBack) && e.chosen().strategy == model.PreferredStrategy))
}

// demoKey returns the name of a key, but lets → confirm the dialog of a demo: the operator is about to step with it.
func (d *dashboard) demoKey(k tea.KeyPressMsg) string {
	if k.String() == "right" && d.demoWaitsForS() {
		return stepThroughKey.Key
	}
	return k.String()
}

// demoIsStarting tells that a demo waits for its new lab.
func (d *dashboard) demoIsStarting() bool { return d.demo != nil && !d.demo.begun }

// offersNextDemo tells that a demo has been stepped to its end, and enter starts the next.
func (d *dashboard) offersNextDemo() bool {
	return d.demo != nil && d.demo.over && d.frame.Past == nil && d.view == &d.graphs && !d.graphs.hasSelection()
}

// reset is the command that gives a demo its new lab.
func (x demo) reset() model.Command {
	if x == productionDemo {
		return model.ResetLab{Scenario: panes.ProductionScenario}
	}
	return model.ResetLab{Plain: true}
}

func (d *dashboard) startDemo(x demo) {
	if x == moreExercises {
		open(newExercisePicker)(d)
		return
	}
	d.sendCommand(model.LookAt{Record: model.Now})
	d.sendCommand(x.reset())
	d.awaitDemo(x)
}

// awaitDemo is called once the demo's lab has been asked for.
func (d *dashboard) awaitDemo(x demo) {
	d.demo = &demoRun{demo: x, resets: d.frame.Resets}
	d.home.demo = x + 1
	d.steps = stepQueue{}
	d.stepSize = model.EffectGrain
	d.following.Follow(d.frame, "", false)
	d.graphs.selected = panes.GraphItem{}
	if x == productionDemo {
		d.show(&d.home)
	} else {
		d.show(&d.graphs)
	}
}

// advanceDemo takes a demo on. It ends when the operator turns away.
func (d *dashboard) advanceDemo() {
	switch f, run := d.frame, d.demo; {
	case run == nil || f.Past != nil:
	case !run.begun:
		d.beginDemo()
	case run.asks && d.dialogs.len() == 0: // it was cancelled
		d.demo = nil
		d.show(&d.home)
	case run.over && !d.narratesSteps():
		d.demo = nil
	case run.asks, run.over:
	case d.isDeleted(run.deleting), run.act >= brokerIsBack && d.electionIsTold():
		run.over = true
		d.sendCommand(model.Continue{})
	case run.act == brokerRestarts && hasRestarted(f, run) && f.At == nil && isInSync(f):
		run.act = brokerIsBack
		if d.dialogs.len() == 0 && d.showsSteps() {
			d.dialogs.push(electionOf(d, methodOf(model.PreferredStrategy, 0), model.Scope{}))
		}
	case run.demo == productionDemo && !run.repaired && isRecovering(f):
		run.repaired = true
		if !d.showsSteps() { // Home shows the recovery, unless the operator steps through it
			d.show(&d.home)
		}
	}
}

// isDeleted goes by the steps, because a controller that loses its session forgets all topics too.
func (d *dashboard) isDeleted(topic string) bool {
	x, ok := d.following.Deletion(d.frame, topic)
	return ok && x.Stage == story.Deleted
}

func hasRestarted(f *model.Frame, run *demoRun) bool {
	b := f.Cluster().Broker(run.broker)
	return b != nil && b.Epoch != run.epoch
}

// isRecovering reports whether the operator has started the broker that productionDemo has killed.
func isRecovering(f *model.Frame) bool {
	isDown := func(b model.BrokerStatus) bool { return !facts.IsUp(&b) }
	return f.Scenario != nil && f.Scenario.Ready && !slices.ContainsFunc(f.Brokers, isDown)
}

// isInSync tells that no partition is under-replicated, and that the findings know it: V begins on what they call for.
func isInSync(f *model.Frame) bool {
	for _, p := range facts.AllPartitions(f, nil) {
		if p.IsUnderReplicated() {
			return false
		}
	}
	return f.Attention != nil && f.Attention.UnderReplicated == 0
}

func (d *dashboard) electionIsTold() bool {
	e := d.election()
	return e != nil && e.Strategy == model.PreferredStrategy && e.Stage(d.frame) == story.Told
}

// beginDemo waits until the controller of the new lab has brought its partitions online.
func (d *dashboard) beginDemo() {
	f, run := d.frame, d.demo
	if f.Resets == run.resets {
		return
	}
	if d.notices.current().level == model.Info { // the reset is the demo's own business
		d.notices.dismiss()
	}
	switch v := f.Cluster(); {
	case run.demo == productionDemo:
		d.sendCommand(model.Continue{})
	case f.Run == model.Paused: // the lab was started with --paused
		d.sendCommand(model.Continue{})
		return
	case !f.Controller.Self || f.At != nil || awaitsAnswer(f) || v.PartitionCounts[model.OnlinePartition] < max(1, v.PartitionCount()):
		return
	}
	run.begun = true
	switch run.demo {
	case deletionDemo:
		d.askDemoDeletion()
	case electionDemo:
		d.restartDemoBroker()
	}
}

// demoHint says which key takes the demo on; nil if there is none.
func (d *dashboard) demoHint() line {
	f, run := d.frame, d.demo
	if run == nil {
		return nil
	}
	if _, elects := d.dialogs.top().(*election); elects && d.inAct(brokerIsBack) {
		return nil // the dialog has the instruction
	}

	title := span{heading, run.title()}
	press := func(key, does string) line {
		return line{title, {strong, "press "}, {keyName, d.canvas.KeyNames(key)}, {strong, " " + does}}
	}
	broker := "broker " + itoa(run.broker)
	switch stepped := run.demo != productionDemo && !run.over; {
	case d.offersNextDemo():
		return press("enter", "for the next demo ("+narration.LowerFirst(demoMenu(f)[run.demo+1].name)+")")
	case !run.begun:
		return line{title, {faint, "starting a new lab …"}}
	case d.demoWaitsForS():
		return press("s", "to step through it")
	case stepped && d.showsInspect() && d.pace.Held:
		return press("s", "for the next step, or 4 for the graphs")
	case run.demo != productionDemo && !d.showsSteps():
		return press("4", "to return to the steps")
	case run.demo == deletionDemo && startsDeletingReplicas(f.At): // the step before is the one that changes most
		return press("→", "for the next step, or 6 to inspect this one")
	case run.demo == deletionDemo && d.showsSteps():
		return press("→", "to step until the topic is deleted")
	case run.act > 0 && f.Past != nil:
		return press(".", "to return to the present")
	case run.act == brokerRestarts && f.Run == model.Paused:
		return press("space", "to let "+broker+" restart")
	case run.act == brokerRestarts:
		return line{title, {strong, broker + " is restarting and losing leadership …"}}
	case run.act == brokerIsBack:
		return press("V", "for an election: "+broker+" leads no partitions")
	case run.act == brokerIsElected:
		return press("→", "to apply the election result")
	case run.demo != productionDemo || f.Scenario == nil || !f.Scenario.Ready:
		return line{title, {faint, "setting up …"}}
	case f.Scenario.Reached:
		return line{{heading, "That was the last demo. "}, {plain, "Try "}, {strong, ownCluster}}
	}
	switch {
	case run.repaired && d.pace.Held:
		return press("→", "to step, or space to run to the end")
	case run.repaired:
		return line{title, {strong, "the cluster is recovering …"}}
	}
	return press("w", "for the cause, f for the fix, 2 for the worst topics")
}

func startsDeletingReplicas(s model.Step) bool {
	move, moves := s.(*model.MoveReplica)
	return moves && move.To == model.ReplicaDeletionStarted
}

// askDemoDeletion opens the dialog of D for the topic with the most replicas, so that the demo teaches the way to step
// any change. The demo ends if it is cancelled.
func (d *dashboard) askDemoDeletion() {
	var largest *model.Topic
	for t := range d.frame.Cluster().Topics() {
		if n := facts.ReplicaCount(t); n <= panes.MaxDots && (largest == nil || n > facts.ReplicaCount(largest)) {
			largest = t
		}
	}
	if largest == nil {
		d.notify(model.Info, "there is no small topic to delete; press C to create one")
		d.demo = nil
		return
	}
	const lesson = "D deletes a topic. Press s to step through the deletion."
	run := d.demo
	c := model.DeleteTopic{Topic: largest.Name}
	run.deleting = largest.Name
	run.asks = true
	d.dialogs.push(&question{name: "Demo 1 of 3", yes: "delete", lines: append(describeChange(c), lesson),
		do: outcome{close: 1, command: c, confirmed: true, then: func(*dashboard) { run.asks = false }}})
}

// restartDemoBroker takes the leaders from the broker that has the most, so that an election has something to do.
func (d *dashboard) restartDemoBroker() {
	brokers := d.frame.Brokers
	if len(brokers) < 2 {
		d.notify(model.Info, "an election needs a second broker; press S to start one")
		d.demo = nil
		return
	}
	busiest := slices.MaxFunc(brokers, func(a, b model.BrokerStatus) int { return a.Leads - b.Leads })
	d.demo.act = brokerRestarts
	d.demo.broker = busiest.ID
	d.demo.epoch = busiest.Epoch
	d.sendCommand(model.RestartBroker{Broker: busiest.ID})
}
