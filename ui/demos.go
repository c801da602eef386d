package ui

import (
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/panes"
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

func (x demo) title() string { return "Demo " + text.Itoa(int(x)+1) + " of 3: " }

// resetCommand returns the command that gives a demo its new lab.
func (x demo) resetCommand() command.Command {
	if x == productionDemo {
		return command.ResetLab{Scenario: panes.ProductionScenario}
	}
	return command.ResetLab{Plain: true}
}

// A demoScript is the part of a guided demo that differs from the other demos. Each has its own file.
type demoScript interface {
	// begin is called once, when the demo's lab is ready.
	begin(d *dashboard)
	// advance is called for each later frame (snapshot of the cluster) that shows the present, until the
	// script calls finishDemo.
	advance(d *dashboard)
	// hint returns the line that tells the operator how to go on.
	hint(d *dashboard) line
}

func (x demo) newScript() demoScript {
	switch x {
	case deletionDemo:
		return &deletionScript{}
	case electionDemo:
		return &electionScript{}
	default:
		return &outageScript{}
	}
}

// A demoRun is a demo in progress. It resets the lab, waits until the new cluster is ready, and then
// follows the demo's script.
type demoRun struct {
	demo
	script       demoScript
	stage        demoStage
	resetsBefore int // Frame.Resets before the demo's own reset, to recognize the new lab
}

type demoStage uint8

const (
	demoStarting demoStage = iota // the new lab isn't ready yet
	demoPlaying                   // the script is running
	demoFinished                  // the operator has stepped to the end of the deletion or the election
)

// demoIsStarting reports whether a demo is waiting for its new lab.
func (d *dashboard) demoIsStarting() bool { return d.demo != nil && d.demo.stage == demoStarting }

// startDemo runs an entry of the welcome menu.
func (d *dashboard) startDemo(x demo) {
	if x == moreExercises {
		open(newScenarioMenuDialog)(d)
		return
	}

	d.sendCommand(command.LookAt{Record: command.Now})
	d.sendCommand(x.resetCommand())
	d.awaitDemo(x)
}

// awaitDemo prepares the dashboard for a demo whose new lab has been requested.
func (d *dashboard) awaitDemo(x demo) {
	d.demo = &demoRun{demo: x, script: x.newScript(), resetsBefore: d.frame.Resets}
	d.home.selectedDemo = x + 1 // the welcome menu will offer the next entry

	// Restore the defaults of the Step tab.
	d.steps = stepQueue{}
	d.stepSize = model.PhaseGrain
	d.index.Follow(d.frame, "", false)
	d.graphs.selected = panes.GraphItem{}

	if x == productionDemo {
		d.show(&d.home)
	} else {
		d.show(&d.graphs)
	}
}

// advanceDemo is called for each frame. A demo stands still while the screen shows the past.
func (d *dashboard) advanceDemo() {
	if d.demo == nil || d.frame.Past != nil {
		return
	}

	switch d.demo.stage {
	case demoStarting:
		d.beginDemoIfReady()
	case demoPlaying:
		d.demo.script.advance(d)
	case demoFinished:
		if !d.narratesSteps() { // the operator has left the steps
			d.demo = nil
		}
	}
}

// beginDemoIfReady starts the demo's script, once its new lab is ready.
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

	// The production demo's scenario sets itself up. The other demos need a running, healthy cluster.
	if run.demo != productionDemo {
		if f.Run == frame.Paused { // the lab was started with --paused
			d.sendCommand(command.Continue{})
			return
		}
		if !demoClusterIsOnline(f) {
			return
		}
	}

	run.stage = demoPlaying
	run.script.begin(d)
}

// demoClusterIsOnline reports whether the lab's controller has brought all partitions online and is idle.
func demoClusterIsOnline(f *frame.Frame) bool {
	if !f.Controller.Self || f.PendingStep != nil || awaitsBrokerResponse(f) {
		return false
	}
	cluster := f.Cluster()
	online := cluster.PartitionCounts[model.OnlinePartition]
	return online > 0 && online >= cluster.PartitionCount()
}

// finishDemo is called by a script after the demo's last step. It lets the controller run again.
func (d *dashboard) finishDemo() {
	d.demo.stage = demoFinished
	d.sendCommand(command.Continue{})
}
