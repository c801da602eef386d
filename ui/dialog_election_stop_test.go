package ui

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// Two tabs of the election dialog (key V) simulate stopping a broker: offlineTab a crash, and shutdownTab
// a controlled shutdown. The code calls such a preview a what-if. In the lab, enter then stops the broker.

// Each seed stops two brokers in turn, so that the second what-if starts from a damaged cluster.
func TestWhatIfPredictsLeadersAfterBrokerStops(t *testing.T) {
	for seed := range rounds.Tiered(3, 8, 60) {
		t.Run(itoa(seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(seed), 115))
			o, _ := startScenario(t, "what-if", randomScenario(r))

			for _, i := range r.Perm(randomScenarioBrokers)[:2] {
				// The offline tab is a what-if only while no partition is offline.
				tab := shutdownTab
				if r.IntN(2) == 0 && o.frame.View.OfflinePartitionCount == 0 {
					tab = offlineTab
				}
				checkWhatIfComesTrue(t, o, tab, int32(i+1))
			}
		})
	}
}

// checkWhatIfComesTrue previews stopping a broker, stops it, and compares the leaders with the preview.
func checkWhatIfComesTrue(t *testing.T, o *operator, tab string, broker int32) {
	preview := openWhatIf(o, tab, broker)
	want := leadersByPartition(o.frame.View)
	for _, result := range preview.Results {
		want[result.TopicPartition] = result.Verdict.Leader
	}

	o.pressKeys("enter")
	o.waitForText("s step")
	o.pressKeys("y")
	o.waitFor("the controller to handle the stop", func() bool {
		return o.frame.View.Broker(broker) == nil && o.frame.Event == nil && o.frame.QueueLen == 0
	})

	if got := leadersByPartition(o.frame.View); !maps.Equal(got, want) {
		t.Errorf("after stopping broker %d in tab %s, got the leaders %v, want %v", broker, tab, got, want)
	}
	for _, count := range preview.Leaders {
		if got := o.frame.View.Leads(count.Broker); got != count.After() {
			t.Errorf("broker %d leads %d partitions, want %d as in the preview", count.Broker, got, count.After())
		}
	}
}

// openWhatIf selects a broker in the given tab, and waits for its preview.
func openWhatIf(o *operator, tab string, broker int32) *model.ElectionPreview {
	o.waitFor("the findings", func() bool { return o.frame.Attention != nil && o.frame.View.PartitionCount() > 0 })
	o.openPage("Home").pressKeys("V", tab)
	dialog := electionDialogOf(o.screen)

	// Go to the top of the list, and then down to the broker.
	o.pressKeys("up", "up", "up")
	for range randomScenarioBrokers - 1 {
		if dialog.broker != broker {
			o.pressKeys("down")
		}
	}

	o.waitForMatch(fmt.Sprintf(`what if broker %d .*would\s.*move`, broker))
	return dialog.forecast.preview
}

func leadersByPartition(view *model.View) map[model.TopicPartition]int32 {
	leaders := map[model.TopicPartition]int32{}
	for topic := range view.Topics() {
		for n, p := range topic.Partitions() {
			leaders[model.TP(topic.Name, n)] = p.Leader()
		}
	}
	return leaders
}

// answerWhatIf answers a PreviewElection request with the given verdict, and with no change of leaders.
func answerWhatIf(s *screen, request model.Command, verdict model.StopVerdict) {
	requested := request.(model.PreviewElection)
	f := *s.frame
	f.Preview = &model.ElectionPreview{Strategy: requested.Strategy, Scope: requested.Scope, Stop: &verdict}
	f.Preview.Summarize(f.View, nil)
	s.setFrame(&f)
}

func TestWhatIfShowsCurrentVerdictOfSelectedBroker(t *testing.T) {
	safe := model.StopVerdict{Safe: "all is well"}
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys("V", shutdownTab)
	requestForBroker1 := s.lastCommand()
	answerWhatIf(s, requestForBroker1, safe)
	checkContains(t, "broker 1", s.text(), "what if broker 1 shuts down", "All is well")

	// Broker 2 doesn't inherit broker 1's verdict, even if that arrives again.
	s.pressKeys("down")
	requestForBroker2 := s.lastCommand()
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
	s.pressKeys("enter")
	answerWhatIf(s, requestForBroker2, model.StopVerdict{Objection: "a new topic"})
	checkOmits(t, "the confirmation", s.text(), "Cannot tell")
	checkPhraseCount(t, s.text(), "a new topic", 2)
}

func TestWhatIfKeysDoNotChangeRealCluster(t *testing.T) {
	for _, mode := range []model.Mode{model.ControlMode, model.AdminMode, model.ObserveMode} {
		for name, tab := range map[string]string{"crash": offlineTab, "shutdown": shutdownTab} {
			t.Run(string(mode)+"/"+name, func(t *testing.T) {
				f := frameWithCluster(sampleCluster())
				f.Mode = mode
				s := newScreen(f, 80, 24).pressKeys("V", tab)
				answerWhatIf(s, s.lastCommand(), model.StopVerdict{Safe: "all is well"})

				// A partition goes offline, which must not turn the open what-if into a real election.
				outage := *s.frame
				outage.View = new(*f.View)
				outage.View.OfflinePartitionCount = 1
				s.setFrame(&outage)
				sentBefore := len(s.commands)

				s.pressKeys(tab, "f", "b", "p", "/", "tab", "space", "K", "d", "ctrl+y", "enter", "s", "y", "y")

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
	o.pressKeys("V", offlineTab)
	o.waitForMatch("would move.*A crash stalls acks=all writes")

	o.pressKeys(shutdownTab)
	o.waitForMatch("shuts down.*would move")
	checkOmits(t, "a controlled shutdown", o.text(), "stalls")
}
