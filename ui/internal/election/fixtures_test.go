package election

import (
	"fmt"
	"strings"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
)

// This file has the fixtures for the package's tests. A digit selects one of the dialog's tabs. The
// dialog then requests a preview, which the test must answer:
//
//	s := open(sample.NeedsUncleanElectionFrame())
//	s.Press(preferredTab).AnswerPreview()
//	s.Press("y") // run the election
//
// On a real cluster (admin or control mode), the dialog also requests a plan, by sending the election
// command. There, y sends a Consent to that plan.

// The keys that select the dialog's tabs. The first five are Kafka's election strategies. The others
// reorder replicas.
const (
	preferredTab   = "1"
	offlineTab     = "2" // if no partition is offline, it simulates a broker's crash
	uncleanTab     = "3"
	reassignTab    = "4"
	shutdownTab    = "5" // simulates a broker's controlled shutdown
	balanceTab     = "6"
	drainTab       = "7"
	restoreTab     = "8"
	namedLeaderTab = "9"
)

var electPreferred = command.RunElection{Strategy: model.PreferredStrategy}

// tooLongWarning is a warning that doesn't fit into the dialog.
var tooLongWarning = strings.Repeat("long ", 400)

// open returns an 80x24 screen on which the dialog waits for its first preview.
func open(f *frame.Frame) *dialogtest.Screen { return dialogtest.Open(dialogtest.EnvOf(f), New) }

// openOn is like open, with a row selected behind the dialog.
func openOn(f *frame.Frame, selected model.Subject) *dialogtest.Screen {
	env := dialogtest.EnvOf(f)
	env.Target = selected
	return dialogtest.Open(env, New)
}

// openWithPreview is like open, but also delivers that preview.
func openWithPreview(f *frame.Frame) *dialogtest.Screen { return open(f).AnswerPreview() }

// previewTab is like openWithPreview, for a given tab.
func previewTab(f *frame.Frame, tab string) *dialogtest.Screen {
	return open(f).Press(tab).AnswerPreview()
}

// dialogOf returns the top dialog of s, which must be the election dialog.
func dialogOf(s *dialogtest.Screen) *Dialog { return s.Top().(*Dialog) }

// selectBroker moves the cursor down to a broker, in a tab that lists brokers. It returns s.
func selectBroker(s *dialogtest.Screen, id int32) *dialogtest.Screen {
	s.Press("home")
	for range s.Env.Frame.Brokers {
		if dialogOf(s).broker == id {
			return s
		}
		s.Press("down")
	}
	panic(fmt.Sprintf("the cursor never reached broker %d:\n%s", id, s.Text()))
}

// plannedScreen returns the dialog in admin mode. It has sent two commands: PreviewElection for
// the preview, and electPreferred for the plan. A safe plan has just arrived, but has not been drawn yet.
//
// Any edits are applied to the frame that brings the plan.
func plannedScreen(edits ...func(*frame.Frame)) *dialogtest.Screen {
	f := sample.ElectionFrame()
	f.Mode = frame.AdminMode
	s := openWithPreview(f)

	planned := dialogtest.WithPlan(s.Env.Frame, sample.ElectionPlan(), electPreferred, s.LastRequest())
	for _, edit := range edits {
		edit(planned)
	}
	s.SetFrame(planned)
	return s
}

// twoUncleanCandidatesFrame shows orders-0 offline. Its replicas on brokers 1 and 2 are up but not in
// the ISR, and the lengths of their logs are unknown.
func twoUncleanCandidatesFrame() *frame.Frame {
	const deadBroker = 9
	c := sample.NeedsUncleanElectionFrame().View.Thaw()
	c.UpdateAssignment(model.TP("orders", 0), model.ReplicaAssignment{Replicas: []int32{deadBroker, 1, 2}})
	return sample.FrameOf(c)
}
