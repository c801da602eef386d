package ui

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// Each seed stops two brokers in turn, so that the second preview starts from a damaged cluster.
func TestStoppingABrokerGivesThePreviewedLeaders(t *testing.T) {
	for seed := range rounds.Tiered(3, 8, 60) {
		t.Run(itoa(seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(seed), 115))
			o, _ := startScenario(t, "what-if", randomScenario(r))
			for _, i := range r.Perm(4)[:2] {
				tab := "5"
				if r.IntN(2) == 0 && o.frame.View.OfflinePartitionCount == 0 {
					tab = "2"
				}
				o.previewAndStop(tab, int32(i+1))
			}
		})
	}
}

func (o *operator) previewAndStop(tab string, broker int32) {
	o.waitFor("all leaders", func() bool { return o.frame.Attention != nil && o.frame.View.PartitionCount() > 0 })
	o.play("1|V|" + tab)
	e := o.dialogs.top().(*leaderElectionDialog)
	o.pressKeys("up", "up", "up")
	for range 3 {
		if e.broker != broker {
			o.pressKeys("down")
		}
	}
	o.play(fmt.Sprintf("~what if broker %d .*would\\s.*move", broker))
	preview := e.forecast.preview
	want := leadersIn(o.frame.View)
	for _, r := range preview.Results {
		want[r.TopicPartition] = r.Verdict.Leader
	}

	o.play("enter|~s step|y")
	o.waitFor("the end of the stop", func() bool {
		return o.frame.View.Broker(broker) == nil && o.frame.Event == nil && o.frame.QueueLen == 0
	})
	if got := leadersIn(o.frame.View); !maps.Equal(got, want) {
		o.t.Errorf("tab %s, broker %d: the leaders are %v, but the preview had %v", tab, broker, got, want)
	}
	for _, c := range preview.Leaders {
		if got := o.frame.View.Leads(c.Broker); got != c.After() {
			o.t.Errorf("broker %d leads %d, but the preview had %d", c.Broker, got, c.After())
		}
	}
}

func leadersIn(v *model.View) map[model.TopicPartition]int32 {
	leaders := map[model.TopicPartition]int32{}
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			leaders[model.TP(t.Name, n)] = p.Leader()
		}
	}
	return leaders
}

// judged answers a request for a what-if in which no leader changes.
func (s *screen) judged(c model.Command, verdict model.StopVerdict) *screen {
	f := *s.frame
	asked := c.(model.PreviewElection)
	f.Preview = &model.ElectionPreview{Strategy: asked.Strategy, Scope: asked.Scope, Stop: &verdict}
	f.Preview.Summarize(f.View, nil)
	s.setFrame(&f)
	return s
}

func TestWhatIfNeverShowsAnotherBrokersResult(t *testing.T) {
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys("V", "5")
	first := s.lastCommand()
	checkContains(t, "broker 1", s.judged(first, model.StopVerdict{Safe: "all is well"}).text(), "what if broker 1 shuts down", "All is well")
	moved := s.pressKeys("down").text()
	late := s.judged(first, model.StopVerdict{Safe: "all is well"}).text()
	for _, text := range []string{moved, late} {
		if checkContains(t, "broker 2", text, "what if broker 2", "computing"); strings.Contains(text, "All is well") {
			t.Errorf("it shows broker 1's result:\n%s", text)
		}
	}
	checkContains(t, "an objection", s.judged(s.lastCommand(), model.StopVerdict{Objection: "the controller wouldn't notice"}).text(), "Not safe: the controller wouldn't notice")
	checkContains(t, "a doubt", s.judged(s.lastCommand(), model.StopVerdict{Unknown: []string{"cannot tell"}}).text(), "Cannot tell.")
	asked := s.lastCommand()
	s.pressKeys("enter").judged(asked, model.StopVerdict{Objection: "a new topic"})
	if text := s.text(); strings.Contains(text, "Cannot tell") || strings.Count(text, "a new topic") != 2 {
		t.Errorf("the confirmation has an old verdict:\n%s", text)
	}
}

func TestNoKeyOfAWhatIfChangesARealCluster(t *testing.T) {
	for _, mode := range []model.Mode{model.ControlMode, model.AdminMode, model.ObserveMode} {
		for _, tab := range []string{"2", "5"} {
			f := frameWithCluster(sampleCluster())
			f.Mode = mode
			s := newScreen(f, 80, 24).pressKeys("V", tab)
			s.judged(s.lastCommand(), model.StopVerdict{Safe: "all is well"})
			outage := *s.frame
			outage.View = new(*f.View)
			outage.View.OfflinePartitionCount = 1
			s.setFrame(&outage)
			sent := len(s.commands)
			s.pressKeys(tab, "f", "b", "p", "/", "tab", "space", "K", "d", "ctrl+y", "enter", "s", "y", "y")
			checkContains(t, "tab "+tab, s.text(), "Simulation: what if broker 1", "Nothing was done")
			if len(s.commands) > sent {
				t.Errorf("%s, tab %s: it has sent %v", mode, tab, s.commands[sent:])
			}
		}
	}
}
