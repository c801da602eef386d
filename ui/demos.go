package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/story"
)

// demo is an entry of the lab's first screen. The first three show the uses of kstate, and each leads to the next.
type demo int

const (
	deletionDemo demo = iota
	electionDemo
	productionDemo
	moreExercises
	demoCount
)

// productionScenario is the shipped one that productionDemo starts.
const productionScenario = "production"

// demoRun is a demo that has been started.
type demoRun struct {
	demo
	resets   int    // of the lab before; the demo begins when the next one is ready
	begun    bool   // it has
	asks     bool   // its question is open
	deleting string // the topic of deletionDemo, until it is gone
	broker   int32  // that dies in electionDemo
	act      act    // of electionDemo
	over     bool   // its steps have all been taken
}

// act is a part of the story of electionDemo.
type act uint8

const (
	brokerDies act = iota + 1
	brokerIsDead
	brokerReturns
	brokerIsBack
	brokerIsElected
)

// inAct tells that the screen shows the present of an act.
func (d *dashboard) inAct(x act) bool { return d.demo != nil && d.demo.act == x && d.frame.Past == nil }

// demoIsStarting tells that a demo waits for its new lab.
func (d *dashboard) demoIsStarting() bool { return d.demo != nil && !d.demo.begun }

// offersNextDemo tells that a demo has been stepped to its end, and enter starts the next.
func (d *dashboard) offersNextDemo() bool {
	return d.demo != nil && d.demo.over && d.frame.Past == nil && d.view == &d.graphs && !d.graphs.hasSelection()
}

// reset is the command that gives a demo its new lab.
func (x demo) reset() model.Command {
	if x == productionDemo {
		return model.ResetLab{Scenario: productionScenario}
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
	d.graphs.selected = graphItem{}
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
	case run.over && !d.showsSteps():
		d.demo = nil
	case run.asks, run.over:
	case run.deleting != "" && !f.Cluster().KnowsTopic(run.deleting), run.act >= brokerIsBack && d.electionIsTold():
		run.over = true
		d.sendCommand(model.Continue{})
	case run.act == brokerDies && !f.Cluster().IsLiveOrShuttingDown(run.broker) && f.At == nil && !awaitsAnswer(f):
		run.act = brokerIsDead
	case run.act == brokerIsDead && f.Cluster().IsLive(run.broker): // the operator has started it
		run.act = brokerReturns
	case run.act == brokerReturns && f.Cluster().IsLive(run.broker) && f.At == nil && isInSync(f):
		run.act = brokerIsBack
	}
}

// isInSync tells that no partition is under-replicated, and that the findings know it: V begins on what they call for.
func isInSync(f *model.Frame) bool {
	for _, p := range allPartitions(f, nil) {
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
	v := f.Cluster()
	switch {
	case f.Resets == run.resets:
		return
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
		d.askDemoKill()
	}
}

// demoHint says which key takes the demo on; nil if there is none.
func (d *dashboard) demoHint() line {
	f, run := d.frame, d.demo
	if run == nil {
		return nil
	}
	title := span{heading, "Demo " + itoa(int(run.demo)+1) + " of 3: "}
	press := func(key, does string) line {
		return line{title, {strong, "press "}, {keyName, key}, {strong, " " + does}}
	}
	broker := "broker " + itoa(run.broker)
	switch stepped := run.demo != productionDemo && !run.over; {
	case d.offersNextDemo():
		return press("enter", "for the next demo: "+lowerFirst(demoMenu(f)[run.demo+1].name))
	case !run.begun:
		return line{title, {faint, "starting a new lab …"}}
	case run.asks:
		return press("s", "to step through it")
	case stepped && !d.showsSteps():
		return press("4", "to return to the steps")
	case run.demo == deletionDemo && d.showsSteps():
		return press("→", "for the next step, until the topic is gone")
	case run.act > 0 && f.Past != nil:
		return press(".", "to return to the present")
	case run.act == brokerDies && !d.pace.held:
		return line{title, {strong, broker + " dies …"}}
	case run.act == brokerDies:
		return press("→", "for each step after the death of "+broker)
	case run.act == brokerIsDead:
		return press("→", "to start "+broker+" again")
	case run.act == brokerReturns && f.Run == model.Paused && f.At != nil:
		return press("space", "to let "+broker+" catch up")
	case run.act == brokerReturns:
		return line{title, {strong, broker + " starts, and catches up …"}}
	case run.act == brokerIsBack:
		return press("V", "for an election: "+broker+" leads nothing")
	case run.act == brokerIsElected:
		return press("→", "to write the choice and tell the brokers")
	case run.demo != productionDemo || f.Scenario == nil || !f.Scenario.Ready:
		return line{title, {faint, "setting up …"}}
	case f.Scenario.Reached:
		return line{{heading, "That was the last demo. "}, {plain, "Try "}, {strong, ownCluster}}
	}
	return press("2", "for the worst topics, w for the cause, f for the fix")
}

// askDemoDeletion is about the topic with the most replicas.
func (d *dashboard) askDemoDeletion() {
	var largest *model.Topic
	for t := range d.frame.Cluster().Topics() {
		if n := replicaCount(t); n <= mostDots && (largest == nil || n > replicaCount(largest)) {
			largest = t
		}
	}
	if largest == nil {
		d.notify(model.Info, "there is no small topic to delete; C creates one")
		d.demo = nil
		return
	}
	d.demo.deleting = largest.Name
	d.askInDemo("D", "delete", model.DeleteTopic{Topic: largest.Name})
}

// askDemoKill is about the broker that leads the most.
func (d *dashboard) askDemoKill() {
	brokers := d.frame.Brokers
	if len(brokers) < 2 {
		d.notify(model.Info, "an election needs a second broker; S starts one")
		d.demo = nil
		return
	}
	d.demo.act = brokerDies
	d.demo.broker = slices.MaxFunc(brokers, func(a, b model.BrokerStatus) int { return a.Leads - b.Leads }).ID
	d.askInDemo("K", "kill", model.KillBroker{Broker: d.demo.broker})
}

// askInDemo opens the question that a key would ask, so that the demo teaches the way to step any change. The demo ends
// if it is cancelled.
func (d *dashboard) askInDemo(key, yes string, c model.Command) {
	run := d.demo
	run.asks = true
	lesson := "Whenever you press " + key + ", kstate asks like this. Press s to step through it."
	d.dialogs.push(&question{name: "Demo " + itoa(int(run.demo)+1) + " of 3", yes: yes, lines: append(describeChange(c), lesson),
		do: outcome{close: 1, command: c, confirmed: true, then: func(*dashboard) { run.asks = false }}})
}

// startDemoBroker lets the controller run while the broker returns.
func (d *dashboard) startDemoBroker() {
	d.demo.act = brokerReturns
	d.steps = stepQueue{}
	d.sendCommand(model.Continue{})
	d.sendCommand(model.StartBroker{Broker: d.demo.broker})
}
