package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// Two tabs of the election dialog simulate stopping a broker: offlineTab a crash, and shutdownTab a
// controlled shutdown. Such a preview is called a what-if, and its verdict says whether the stop is safe.
// In the lab, y then asks whether to stop the broker. On a real cluster, nothing may happen.

// answerWhatIf answers a PreviewElection request with the given verdict, and with no change of leaders.
func answerWhatIf(s *screen, request command.Submission, verdict model.StopVerdict) {
	requested := request.Command.(command.PreviewElection)
	f := *s.frame
	f.Preview = &model.ElectionPreview{Strategy: requested.Strategy, Scope: requested.Scope, Stop: &verdict}
	f.PreviewRequest = request.Request
	f.Preview.Summarize(f.View, nil)
	s.setFrame(&f)
}

func TestWhatIfShowsCurrentVerdictOfSelectedBroker(t *testing.T) {
	safe := model.StopVerdict{Safe: "all is well"}
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys(keyElect, shutdownTab)
	requestForBroker1 := s.lastSent
	answerWhatIf(s, requestForBroker1, safe)
	checkContains(t, "broker 1", s.text(), "what if broker 1 shuts down", "All is well")

	// Broker 2 doesn't inherit broker 1's verdict, even if that arrives again.
	s.selectBrokerInElection(2)
	requestForBroker2 := s.lastSent
	checkContains(t, "broker 2", s.text(), "what if broker 2", "computing")
	checkOmits(t, "broker 2", s.text(), "All is well")
	answerWhatIf(s, requestForBroker1, safe)
	checkContains(t, "after a late answer", s.text(), "what if broker 2", "computing")
	checkOmits(t, "after a late answer", s.text(), "All is well")

	// Each new verdict for broker 2 is shown.
	answerWhatIf(s, requestForBroker2, model.StopVerdict{Objection: "the controller wouldn't notice"})
	checkContains(t, "an objection", s.text(), "Not safe: the controller wouldn't notice")
	answerWhatIf(s, requestForBroker2, model.StopVerdict{Unknown: []string{"cannot tell"}})
	checkContains(t, "a doubt", s.text(), "Cannot tell.")

	// While the confirmation is open, a new verdict appears both in it and in the dialog behind it.
	s.pressKeys("y")
	answerWhatIf(s, requestForBroker2, model.StopVerdict{Objection: "a new topic"})
	checkOmits(t, "the confirmation", s.text(), "Cannot tell")
	checkPhraseCount(t, s.text(), "a new topic", 2)
}

// The what-if moves on to another broker if its own stops. The open question must not stop either of them.
func TestWhatIfQuestionExpiresWithItsPreview(t *testing.T) {
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys(keyElect, shutdownTab)
	answerWhatIf(s, s.lastSent, model.StopVerdict{Safe: "all is well"})
	s.pressKeys("y")

	withoutBroker1 := *s.frame
	withoutBroker1.Brokers = s.frame.Brokers[1:]
	s.setFrame(&withoutBroker1)
	answerWhatIf(s, s.lastSent, model.StopVerdict{Safe: "all is well"})
	checkContains(t, "the question", s.text(), "The cluster has changed")

	s.pressKeys("y")
	checkNothingSent(t, s.commandsWithoutPreviews())
}

func TestWhatIfKeysDoNotChangeRealCluster(t *testing.T) {
	// Each of these keys does something in another tab of the dialog, or elsewhere.
	var (
		otherTabsKeys  = []string{"f", "b", "p", "/"} // fix, best replica, plan, type a scope
		dashboardKeys  = []string{"space", keyKillBroker, keyShutDownBroker}
		confirmingKeys = []string{"ctrl+y", "enter", "s", "y", "y"}
	)
	for _, mode := range []frame.Mode{frame.ControlMode, frame.AdminMode, frame.ObserveMode} {
		for name, tab := range map[string]string{"crash": offlineTab, "shutdown": shutdownTab} {
			t.Run(string(mode)+"/"+name, func(t *testing.T) {
				f := frameWithCluster(sampleCluster())
				f.Mode = mode
				s := newScreen(f, 80, 24).pressKeys(keyElect, tab)
				answerWhatIf(s, s.lastSent, model.StopVerdict{Safe: "all is well"})

				// A partition goes offline, which must not turn the open what-if into a real election.
				outage := *s.frame
				outage.View = new(*f.View)
				outage.View.OfflinePartitionCount = 1
				s.setFrame(&outage)
				sentBefore := len(s.commands)

				s.pressKeys(tab) // choose the current tab again
				s.pressKeys(otherTabsKeys...).pressKeys(dashboardKeys...).pressKeys(confirmingKeys...)

				checkContains(t, "the dialog", s.text(), "Simulation: what if broker 1", "Nothing was done")
				checkNothingSent(t, s.commands[sentBefore:])
			})
		}
	}
}

func TestWhatIfWarnsOfStallOnlyForCrash(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "crash", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")

	o.waitUntilIdle()
	o.pressKeys(keyElect, offlineTab)
	o.waitForInOrder("would move", "A crash stalls acks=all writes")

	o.pressKeys(shutdownTab)
	o.waitForInOrder("shuts down", "would move")
	checkOmits(t, "a controlled shutdown", o.text(), "stalls")
}
