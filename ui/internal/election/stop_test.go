package election

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
)

// Two tabs of the election dialog simulate stopping a broker: offlineTab a crash, and shutdownTab a
// controlled shutdown. Such a preview is called a what-if, and its verdict says whether the stop is safe.
// In the lab, y then asks whether to stop the broker. On a real cluster, nothing may happen.

// answerWhatIf answers a PreviewElection request with the given verdict, and with no change of leaders.
func answerWhatIf(s *dialogtest.Screen, request command.RequestID, verdict model.StopVerdict) {
	requested := s.Commands[request-1].(command.PreviewElection)
	f := *s.Env.Frame
	f.Preview = &model.ElectionPreview{Strategy: requested.Strategy, Scope: requested.Scope, Stop: &verdict}
	f.PreviewRequest = request
	f.Preview.Summarize(f.View, nil)
	s.SetFrame(&f)
}

func TestWhatIfShowsCurrentVerdictOfSelectedBroker(t *testing.T) {
	safe := model.StopVerdict{Safe: "all is well"}
	s := open(sample.FrameOf(sample.Cluster())).Press(shutdownTab)
	requestForBroker1 := s.LastRequest()
	answerWhatIf(s, requestForBroker1, safe)
	dialogtest.CheckContains(t, "broker 1", s.Text(), "What if broker 1 shuts down", "All is well")

	// Broker 2 doesn't inherit broker 1's verdict, even if that arrives again.
	selectBroker(s, 2)
	requestForBroker2 := s.LastRequest()
	dialogtest.CheckContains(t, "broker 2", s.Text(), "What if broker 2", "computing")
	dialogtest.CheckOmits(t, "broker 2", s.Text(), "All is well")
	answerWhatIf(s, requestForBroker1, safe)
	dialogtest.CheckContains(t, "after a late answer", s.Text(), "What if broker 2", "computing")
	dialogtest.CheckOmits(t, "after a late answer", s.Text(), "All is well")

	// Each new verdict for broker 2 is shown.
	answerWhatIf(s, requestForBroker2, model.StopVerdict{Objection: "the controller wouldn't notice"})
	dialogtest.CheckContains(t, "an objection", s.Text(), "Not safe: the controller wouldn't notice")
	answerWhatIf(s, requestForBroker2, model.StopVerdict{Unknown: []string{"cannot tell"}})
	dialogtest.CheckContains(t, "a doubt", s.Text(), "Cannot tell.")

	// While the confirmation is open, a new verdict appears in it.
	s.Press("y")
	answerWhatIf(s, requestForBroker2, model.StopVerdict{Objection: "a new topic"})
	dialogtest.CheckOmits(t, "the confirmation", s.Text(), "Cannot tell")
	dialogtest.CheckContains(t, "the confirmation", s.Text(), "Are you sure?", "a new topic")
}

// The what-if moves on to another broker if its own stops. The open question must not stop either of them.
func TestWhatIfQuestionExpiresWithItsPreview(t *testing.T) {
	s := open(sample.FrameOf(sample.Cluster())).Press(shutdownTab)
	answerWhatIf(s, s.LastRequest(), model.StopVerdict{Safe: "all is well"})
	s.Press("y")
	dialogtest.CheckContains(t, "the question", s.Text(), "shut down broker 1")
	dialogtest.CheckOmits(t, "the question, which the dialog's own sentence is behind,", s.Text(), "All is well")

	withoutBroker1 := *s.Env.Frame
	withoutBroker1.Brokers = s.Env.Frame.Brokers[1:]
	s.SetFrame(&withoutBroker1)
	answerWhatIf(s, s.LastRequest(), model.StopVerdict{Safe: "all is well"})
	dialogtest.CheckContains(t, "the question", s.Text(), "The cluster has changed")

	s.Press("y")
	dialogtest.CheckNothingSent(t, changesSent(s))
}

func TestWhatIfKeysDoNotChangeRealCluster(t *testing.T) {
	// Each of these keys does something in another tab of the dialog, or elsewhere.
	var (
		otherTabsKeys  = []string{"f", "b", "p", "/"} // fix, best replica, plan, type a scope
		dashboardKeys  = []string{"space", "K", "d"}
		confirmingKeys = []string{"ctrl+y", "enter", "s", "y", "y"}
	)
	for _, mode := range []frame.Mode{frame.ControlMode, frame.AdminMode, frame.ObserveMode} {
		for name, tab := range map[string]string{"crash": offlineTab, "shutdown": shutdownTab} {
			t.Run(string(mode)+"/"+name, func(t *testing.T) {
				f := sample.FrameOf(sample.Cluster())
				f.Mode = mode
				s := open(f).Press(tab)
				answerWhatIf(s, s.LastRequest(), model.StopVerdict{Safe: "all is well"})

				// A partition goes offline, which must not turn the open what-if into a real election.
				outage := *s.Env.Frame
				outage.View = new(*f.View)
				outage.View.OfflinePartitionCount = 1
				s.SetFrame(&outage)
				sentBefore := len(s.Commands)

				s.Press(tab) // choose the current tab again
				s.Press(otherTabsKeys...).Press(dashboardKeys...).Press(confirmingKeys...)

				dialogtest.CheckContains(t, "the dialog", s.Text(), "What if broker 1", "Nothing was done")
				dialogtest.CheckNothingSent(t, s.Commands[sentBefore:])
			})
		}
	}
}
