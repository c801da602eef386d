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

// A demoRun tracks the progress of a running demo. Each demo resets the lab, waits until the new
// cluster is ready, and then shows hints that say which key to press:
//   - deletionDemo offers to delete a topic, and the operator steps through the deletion.
//   - electionDemo restarts a broker, and the operator steps through the preferred leader election
//     that gives the broker its partitions back.
//   - productionDemo loads a scenario in which a broker has died, and the operator repairs it.
//
// The dashboard calls advanceDemo for each frame, and demoHint when it draws the screen.
type demoRun struct {
	demo
	resetsBefore int  // Frame.Resets before the demo's own reset, to recognize the new lab
	started      bool // the new lab is ready
	finished     bool // the operator has stepped to the end of the deletion or the election

	// For deletionDemo.
	topicToDelete string // the topic to delete
	questionOpen  bool   // the operator has yet to confirm the deletion

	// For electionDemo.
	electionStage  electionDemoStage // 0 until the broker is restarted
	broker         int32             // the broker that restarts
	oldBrokerEpoch int64             // its broker epoch before the restart

	// For productionDemo.
	repaired bool // the operator has started the dead broker
}

// An electionDemoStage is one stage of the leader election demo (electionDemo).
type electionDemoStage uint8

const (
	brokerRestarts  electionDemoStage = iota + 1 // the demo waits for the broker to rejoin the ISRs
	brokerIsBack                                 // the broker is in sync, but leads no partitions
	brokerIsElected                              // the operator is stepping through the election
)

// inElectionDemoStage reports whether the election demo is at the given stage, and the screen shows the present.
func (d *dashboard) inElectionDemoStage(stage electionDemoStage) bool {
	return d.demo != nil && d.demo.electionStage == stage && d.frame.Past == nil
}

// demoAwaitsStepKey reports whether a demo has opened a dialog in which the operator should press s, to
// step through the change.
func (d *dashboard) demoAwaitsStepKey() bool {
	if d.demo == nil {
		return false
	}
	if d.demo.questionOpen {
		return true
	}
	e, isElection := d.dialogs.top().(*leaderElectionDialog)
	return isElection && d.inElectionDemoStage(brokerIsBack) && e.method == preferredMethod
}

// demoKey returns the name of a key. In a demo's dialog it treats → as s, because the operator is
// about to step with → anyway.
func (d *dashboard) demoKey(k tea.KeyPressMsg) string {
	if k.String() == "right" && d.demoAwaitsStepKey() {
		return stepThroughKey.Key
	}
	return k.String()
}

// demoIsStarting reports whether a demo is waiting for its new lab.
func (d *dashboard) demoIsStarting() bool { return d.demo != nil && !d.demo.started }

// offersNextDemo reports whether a demo has been stepped to its end, so that enter starts the next.
func (d *dashboard) offersNextDemo() bool {
	if d.demo == nil || !d.demo.finished {
		return false
	}
	return d.frame.Past == nil && d.view == &d.graphs && !d.graphs.hasSelection()
}

// resetCommand returns the command that gives a demo its new lab.
func (x demo) resetCommand() model.Command {
	if x == productionDemo {
		return model.ResetLab{Scenario: panes.ProductionScenario}
	}
	return model.ResetLab{Plain: true}
}

// startDemo runs an entry of the welcome menu.
func (d *dashboard) startDemo(x demo) {
	if x == moreExercises {
		open(newScenarioMenuDialog)(d)
		return
	}

	d.sendCommand(model.LookAt{Record: model.Now})
	d.sendCommand(x.resetCommand())
	d.awaitDemo(x)
}

// awaitDemo prepares the dashboard for a demo whose new lab has been requested.
func (d *dashboard) awaitDemo(x demo) {
	d.demo = &demoRun{demo: x, resetsBefore: d.frame.Resets}
	d.home.selectedDemo = x + 1 // the welcome menu will offer the next entry

	// Restore the defaults of the Step tab.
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

// advanceDemo takes the running demo to its next stage if the current frame calls for that. It ends
// the demo if the operator cancels its question, or leaves the steps after the last one.
func (d *dashboard) advanceDemo() {
	f := d.frame
	run := d.demo
	if run == nil || f.Past != nil {
		return
	}

	switch {
	case !run.started:
		d.beginDemoIfReady()

	case run.questionOpen && d.dialogs.len() == 0: // the question was cancelled
		d.demo = nil
		d.show(&d.home)

	case run.finished && !d.narratesSteps():
		d.demo = nil

	case run.questionOpen, run.finished:
		// Wait for the operator.

	case d.demoDeletionIsDone(), d.demoElectionIsDone():
		run.finished = true
		d.sendCommand(model.Continue{})

	case run.electionStage == brokerRestarts && run.brokerHasCaughtUp(f):
		run.electionStage = brokerIsBack
		if d.dialogs.len() == 0 && d.showsSteps() {
			d.dialogs.push(newElectionWith(d, preferredMethod, allPartitionsScope))
		}

	case run.demo == productionDemo && !run.repaired && scenarioBrokersAreUp(f):
		run.repaired = true
		if !d.showsSteps() { // Home shows the recovery, unless the operator steps through it
			d.show(&d.home)
		}
	}
}

// demoDeletionIsDone reports whether the demo's topic has been deleted. It checks the controller's
// steps and not its list of topics, because a controller that loses its session forgets all topics too.
func (d *dashboard) demoDeletionIsDone() bool {
	deletion, ok := d.following.Deletion(d.frame, d.demo.topicToDelete)
	return ok && deletion.Stage == story.Deleted
}

// brokerHasCaughtUp reports whether the broker of electionDemo has restarted and is in sync again,
// and the controller has no pending step.
func (run *demoRun) brokerHasCaughtUp(f *model.Frame) bool {
	b := f.Cluster().Broker(run.broker)
	hasRestarted := b != nil && b.Epoch != run.oldBrokerEpoch
	return hasRestarted && f.At == nil && isInSync(f)
}

// scenarioBrokersAreUp reports whether the lab's scenario has been set up and all brokers are running.
func scenarioBrokersAreUp(f *model.Frame) bool {
	isDown := func(b model.BrokerStatus) bool { return !facts.IsUp(&b) }
	return f.Scenario != nil && f.Scenario.Ready && !slices.ContainsFunc(f.Brokers, isDown)
}

// isInSync reports whether no partition is under-replicated. The findings (f.Attention) must agree,
// because the election dialog opens on the method that they call for.
func isInSync(f *model.Frame) bool {
	for _, p := range facts.AllPartitions(f, nil) {
		if p.IsUnderReplicated() {
			return false
		}
	}
	return f.Attention != nil && f.Attention.UnderReplicated == 0
}

// demoElectionIsDone reports whether the controller has sent the result of the demo's election to
// the brokers.
func (d *dashboard) demoElectionIsDone() bool {
	if d.demo.electionStage < brokerIsBack {
		return false
	}
	e := d.election()
	return e != nil && e.Strategy == model.PreferredStrategy && e.Stage(d.frame) == story.BrokersNotified
}

// beginDemoIfReady starts the demo's first stage, once its new lab is ready.
func (d *dashboard) beginDemoIfReady() {
	f := d.frame
	run := d.demo
	if f.Resets == run.resetsBefore {
		return // this is still the old lab
	}

	// The reset is part of the demo, so don't announce it.
	if d.notices.current().level == model.Info {
		d.notices.dismiss()
	}

	switch {
	case run.demo == productionDemo:
		// Make sure that the controller runs. The scenario does the rest of the set-up.
		d.sendCommand(model.Continue{})
	case f.Run == model.Paused:
		// The lab was started with --paused. Let its controller start, and check again later.
		d.sendCommand(model.Continue{})
		return
	case !demoClusterIsOnline(f):
		return
	}

	run.started = true
	switch run.demo {
	case deletionDemo:
		d.askDemoDeletion()
	case electionDemo:
		d.restartDemoBroker()
	}
}

// demoClusterIsOnline reports whether the lab's controller has brought all partitions online and is idle.
func demoClusterIsOnline(f *model.Frame) bool {
	if !f.Controller.Self || f.At != nil || awaitsBrokerResponse(f) {
		return false
	}
	cluster := f.Cluster()
	online := cluster.PartitionCounts[model.OnlinePartition]
	return online > 0 && online >= cluster.PartitionCount()
}

// demoHint returns the line that tells the operator how to go on with the running demo, or nil if
// there is none.
func (d *dashboard) demoHint() line {
	run := d.demo
	if run == nil {
		return nil
	}
	if _, isElection := d.dialogs.top().(*leaderElectionDialog); isElection && d.inElectionDemoStage(brokerIsBack) {
		return nil // the dialog has the instruction
	}

	switch {
	case d.offersNextDemo():
		next := demoMenu(d.frame)[run.demo+1]
		return d.demoKeyHint("enter", "for the next demo ("+narration.LowerFirst(next.name)+")")
	case !run.started:
		return run.statusHint(faint, "starting a new lab …")
	case d.demoAwaitsStepKey():
		return d.demoKeyHint("s", "to step through it")
	case run.demo == productionDemo:
		return d.productionDemoHint()
	case !run.finished && d.showsInspect() && d.pace.Held:
		return d.demoKeyHint("s", "for the next step, or 4 for the graphs")
	case !d.showsSteps():
		return d.demoKeyHint("4", "to return to the steps")
	case run.demo == deletionDemo:
		return d.deletionDemoHint()
	default:
		return d.electionDemoHint()
	}
}

func (d *dashboard) deletionDemoHint() line {
	// The step just before the replicas are deleted changes the most, so it is the one to inspect.
	if move, ok := d.frame.At.(*model.MoveReplica); ok && move.To == model.ReplicaDeletionStarted {
		return d.demoKeyHint("→", "for the next step, or 6 to inspect this one")
	}
	return d.demoKeyHint("→", "to step until the topic is deleted")
}

func (d *dashboard) electionDemoHint() line {
	run := d.demo
	broker := "broker " + itoa(run.broker)
	switch {
	case run.electionStage == 0:
		return run.statusHint(faint, "setting up …")
	case d.frame.Past != nil:
		return d.demoKeyHint(".", "to return to the present")
	case run.electionStage == brokerRestarts && d.frame.Run == model.Paused:
		return d.demoKeyHint("space", "to let "+broker+" restart")
	case run.electionStage == brokerRestarts:
		return run.statusHint(strong, broker+" is restarting and losing leadership …")
	case run.electionStage == brokerIsBack:
		return d.demoKeyHint("V", "for an election: "+broker+" leads no partitions")
	default:
		return d.demoKeyHint("→", "to apply the election result")
	}
}

func (d *dashboard) productionDemoHint() line {
	run := d.demo
	scenario := d.frame.Scenario
	switch {
	case scenario == nil || !scenario.Ready:
		return run.statusHint(faint, "setting up …")
	case scenario.Reached:
		return line{{heading, "That was the last demo. "}, {plain, "Try "}, {strong, observeOwnClusterCommand}}
	case run.repaired && d.pace.Held:
		return d.demoKeyHint("→", "to step, or space to run to the end")
	case run.repaired:
		return run.statusHint(strong, "the cluster is recovering …")
	default:
		return d.demoKeyHint("w", "for the cause, f for the fix, 2 for the worst topics")
	}
}

// demoKeyHint returns a hint such as "Demo 1 of 3: press s to step through it".
func (d *dashboard) demoKeyHint(key, purpose string) line {
	return line{
		{heading, d.demo.title()},
		{strong, "press "},
		{keyName, d.canvas.KeyNames(key)},
		{strong, " " + purpose},
	}
}

// statusHint returns a hint that only says what is happening.
func (run *demoRun) statusHint(st style, text string) line {
	return line{{heading, run.title()}, {st, text}}
}

// askDemoDeletion asks whether to delete a topic, as the D key does, so that the demo teaches how to
// step through any change. The demo ends if the question is cancelled.
func (d *dashboard) askDemoDeletion() {
	// Choose the largest topic for which the graphs still draw each replica.
	var largest *model.Topic
	for topic := range d.frame.Cluster().Topics() {
		replicas := facts.ReplicaCount(topic)
		if replicas > panes.MaxDots {
			continue
		}
		if largest == nil || replicas > facts.ReplicaCount(largest) {
			largest = topic
		}
	}
	if largest == nil {
		d.notify(model.Info, "there is no small topic to delete; press C to create one")
		d.demo = nil
		return
	}

	run := d.demo
	run.topicToDelete = largest.Name
	run.questionOpen = true

	deletion := model.DeleteTopic{Topic: largest.Name}
	d.dialogs.push(&question{
		name:     "Demo 1 of 3",
		yesLabel: "delete",
		lines:    append(describeChange(deletion), "D deletes a topic. Press s to step through the deletion."),
		onYes: outcome{
			close:     1,
			command:   deletion,
			confirmed: true,
			then:      func(*dashboard) { run.questionOpen = false },
		},
	})
}

// restartDemoBroker restarts the broker that leads the most partitions, so that a preferred leader
// election has something to do.
func (d *dashboard) restartDemoBroker() {
	brokers := d.frame.Brokers
	if len(brokers) < 2 {
		d.notify(model.Info, "an election needs a second broker; press S to start one")
		d.demo = nil
		return
	}

	busiest := slices.MaxFunc(brokers, func(a, b model.BrokerStatus) int { return a.Leads - b.Leads })
	d.demo.electionStage = brokerRestarts
	d.demo.broker = busiest.ID
	d.demo.oldBrokerEpoch = busiest.Epoch
	d.sendCommand(model.RestartBroker{Broker: busiest.ID})
}
