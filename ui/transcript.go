package ui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/facts"
)

// A transcript plays the demos on an off-screen dashboard by simulating the operator's keypresses.
// The code in transcript_text.go prints the dashboard's output as text.
type transcript struct {
	d      *dashboard
	ctx    context.Context
	frames <-chan model.Frame
	out    io.Writer
	err    error // the first one; after it, nothing is awaited or printed
}

// demoTimeout keeps a script from hanging if the lab fails. A wait normally takes less than a second.
const demoTimeout = 2 * time.Minute

func printDemos(ctx context.Context, o Options) error {
	t := &transcript{d: newDashboard(o.Do, o.Zone, nil), ctx: ctx, frames: o.Frames, out: o.Transcript}
	t.d.resize(transcriptWidth, 40)
	if !t.await("the lab", t.d.hasFrame) {
		return t.err
	}
	if t.d.frame.Mode != model.LabMode {
		return errors.New("the demos need a lab")
	}
	t.print("", "This cluster is simulated: kstate's controller runs against an embedded ZooKeeper and simulated brokers.")
	t.playDeletion()
	t.playElection()
	t.playOutage()
	t.print("", "")
	t.print("", "To open the dashboard, run kstate in a terminal (not piped, and not with TERM=dumb).")
	t.print("", "To watch your own cluster (read-only), run "+ownCluster)
	return t.err
}

// await takes frames until a condition holds. It returns false after an error.
func (t *transcript) await(what string, holds func() bool) bool {
	timeout := time.After(demoTimeout)
	for t.err == nil && !holds() {
		select {
		case f, ok := <-t.frames:
			if !ok {
				t.err = fmt.Errorf("the lab ended while the demo waited for %s", what)
				break
			}
			t.d.setFrame(&f)
		case <-timeout:
			t.err = fmt.Errorf("the demo waited %v for %s, and gave up", demoTimeout, what)
		case <-t.ctx.Done():
			t.err = context.Cause(t.ctx)
		}
	}
	return t.err == nil
}

// press draws first, because a dialog accepts an answer only to what it has shown.
func (t *transcript) press(key rune) {
	t.d.draw()
	t.d.press(tea.KeyPressMsg{Code: key, Text: string(key)})
}

// start begins a demo, and waits until it is ready for a key.
func (t *transcript) start(x demo, isReady func() bool) bool {
	t.print("", "")
	t.print("", x.title()+demoMenu(t.d.frame)[x].name)
	if t.err == nil {
		t.d.startDemo(x)
	}
	return t.await("its cluster", func() bool { return !t.d.demoIsStarting() && isReady() })
}

func (t *transcript) playDeletion() {
	if !t.start(deletionDemo, t.d.demoWaitsForS) {
		return
	}
	t.fact("Cluster", sizeText(t.d.frame))
	t.fact("Request", "delete topic "+t.d.demo.deleting)
	t.stepToEnd()
	t.fact("Result", t.d.deletionOutcome().Text())
}

func (t *transcript) playElection() {
	d := t.d
	var dialog *election
	hasPreview := func() bool {
		dialog, _ = d.dialogs.top().(*election)
		return dialog != nil && dialog.forecast != nil && dialog.forecast.run != nil
	}
	if !t.start(electionDemo, hasPreview) {
		return
	}
	t.fact("Cluster", "broker "+itoa(d.demo.broker)+" has restarted; "+leaderCountsText(d.frame))
	t.fact("Preview", dialog.forecast.outcome.Text()+dialog.forecast.risk.Text())
	t.stepToEnd()
	t.fact("Result", leaderCountsText(d.frame))
}

// stepToEnd answers the demo's dialog with s. It then prints each step once its forecast is there, and takes it.
func (t *transcript) stepToEnd() {
	d := t.d
	run := d.demo
	canGoOn := func() bool {
		isHeld := d.frame.Run == model.Paused && !d.steps.hasInFlight() && !d.steps.isFastForwarding()
		return run.over || (isHeld && d.frame.Forecast != nil)
	}
	t.press('s')
	for n := 1; t.await("the next step", canGoOn) && !run.over; n++ {
		t.printStep(n)
		d.stepForward(d.stepSize)
	}
}

func (t *transcript) playOutage() {
	d := t.d
	hasFix := func() bool {
		f := d.frame
		return f.Scenario != nil && f.Scenario.Ready && hasCurrentFindings(f) && d.fixable() != nil
	}
	if !t.start(productionDemo, hasFix) {
		return
	}
	t.printConcern(d.fixable())
	t.press('f')
	t.press('y')
	hasRecovered := func() bool { return d.frame.Scenario.Reached && isInSync(d.frame) && hasCurrentFindings(d.frame) }
	if !t.await("the recovery", hasRecovered) {
		return
	}
	t.fact("Result", d.healthText())
	if d.frame.Attention.NotPreferred > 0 {
		t.fact("Next", "run a preferred election, as in demo 2, to move leadership back to the broker")
	}
}

// hasCurrentFindings reports whether the findings, which are made in the background, have caught up with the controller.
func hasCurrentFindings(f *model.Frame) bool {
	a := f.Attention
	if a == nil || a.View == nil || a.Trying {
		return false
	}
	for tp := range facts.AllPartitions(f, nil) {
		judged := a.View.Leadership(tp)
		current := f.Cluster().Leadership(tp)
		if judged == nil || current == nil || judged.Leader != current.Leader || !slices.Equal(judged.ISR, current.ISR) {
			return false
		}
	}
	return true
}
