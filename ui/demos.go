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
	deleting string // the topic of deletionDemo, until it is gone
	electing bool   // the election of electionDemo is being stepped
	over     bool   // its steps have all been taken
}

func (d *dashboard) inDemo(x demo) bool { return d.demo != nil && d.demo.demo == x }

// demoIsStarting tells that a demo waits for its new lab.
func (d *dashboard) demoIsStarting() bool { return d.demo != nil && !d.demo.begun }

// deletionDemoRuns tells that the deletion of the first demo is under way, or about to be.
func (d *dashboard) deletionDemoRuns() bool { return d.inDemo(deletionDemo) && !d.demo.over }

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
	if x == deletionDemo {
		d.show(&d.graphs)
	} else {
		d.show(&d.home)
	}
}

// advanceDemo takes a demo on. It ends when the operator turns away.
func (d *dashboard) advanceDemo() {
	switch f, run := d.frame, d.demo; {
	case run == nil || f.Past != nil:
	case !run.begun:
		d.beginDemo()
	case run.over && !d.showsSteps():
		d.demo = nil
	case run.over:
	case run.deleting != "" && !f.Cluster().KnowsTopic(run.deleting), run.electing && d.electionIsTold():
		run.over = true
		d.sendCommand(model.Continue{})
	case run.demo == electionDemo && !run.electing && d.dialogs.len() == 0:
		d.demo = nil
	}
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
		d.showDeletion()
	case electionDemo:
		d.showElection()
	}
}

// demoHint says which key takes the demo on; nil if there is none, or a dialog says it.
func (d *dashboard) demoHint() line {
	f, run := d.frame, d.demo
	if run == nil {
		return nil
	}
	title := span{heading, "Demo " + itoa(int(run.demo)+1) + " of 3: "}
	press := func(key, does string) line {
		return line{title, {strong, "press "}, {keyName, key}, {strong, " " + does}}
	}
	switch stepped := d.deletionDemoRuns() || run.electing && !run.over; {
	case d.offersNextDemo():
		return press("enter", "for the next demo: "+lowerFirst(demoMenu(f)[run.demo+1].name))
	case !run.begun:
		return line{title, {faint, "starting a new lab …"}}
	case stepped && !d.showsSteps():
		return press("4", "to return to the steps")
	case run.demo == deletionDemo && d.showsSteps():
		return press("→", "for the controller's next step, until the topic is gone")
	case run.electing && d.showsSteps():
		return press("→", "to write the choice and tell the brokers")
	case run.demo != productionDemo || f.Scenario == nil || !f.Scenario.Ready:
		return nil
	case f.Scenario.Reached:
		return line{{heading, "That was the last demo; "}, {keyName, "x"}, {plain, " lists all. Try: "}, {strong, ownCluster}}
	}
	return press("2", "for the worst topics, w for the cause, f for the fix")
}

// showDeletion pauses the controller, and deletes the topic with the most replicas.
func (d *dashboard) showDeletion() {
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
	d.sendCommand(model.Pause{})
	d.sendCommand(model.DeleteTopic{Topic: largest.Name})
}

// electionTopic gives each broker some partitions to lead.
const electionTopic = "payments"

// showElection restarts a broker first, so that there is something to elect.
func (d *dashboard) showElection() {
	f := d.frame
	live := f.Cluster().Brokers()
	if len(live) < 2 {
		open(newElection)(d)
		return
	}
	d.sendCommand(model.CreateTopic{Topic: electionTopic, Partitions: 6 * len(live), ReplicationFactor: min(usualFactor, len(live))})
	says := question{name: "Restarting broker " + itoa(live[0].ID),
		lines: []string{"It hands its leaders to the other brokers.", "When it is back, an election can return them."}}
	d.applyOutcome(outcome{open: &restarting{question: says, before: live[0]}})
}

// restarting restarts a broker once electionTopic is online. When the broker is back and in sync, it gives way to
// the election.
type restarting struct {
	question
	before model.Broker
	begun  bool
}

func (r *restarting) follow(d *dashboard) {
	f, id := d.frame, r.before.ID
	if t := f.Cluster().Topic(electionTopic); !r.begun && t != nil && t.PartitionCounts[model.OnlinePartition] > 0 {
		r.begun = true
		d.sendCommand(model.RestartBroker{Broker: id})
	}
	if b := brokerOf(f, id); b == nil || b.State != model.BrokerLive || b.Epoch == r.before.Epoch {
		return
	}
	for _, p := range allPartitions(f, nil) {
		if slices.Contains(p.Assignment.Replicas, id) && !slices.Contains(p.ISR(), id) {
			return
		}
	}
	if f.Attention != nil && f.Attention.UnderReplicated == 0 { // the election begins on what the findings call for
		e := electionOf(d, undecided, model.Scope{})
		e.message = span{heading, "Demo 2 of 3: broker " + itoa(id) + " has restarted; press s to step through the election"}
		d.applyOutcome(outcome{close: 1, open: e})
	}
}
