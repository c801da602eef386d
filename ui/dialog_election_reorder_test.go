package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
)

func TestTheReorderDialogs(t *testing.T) {
	big := electionFrame()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		var b strings.Builder
		shoot := func(what string, s *screen) { fmt.Fprintf(&b, "%s\n%s\n", what, s.text()) }
		s := newScreen(big, size[0], size[1]).pressKeys("V", "6").answerLeaderPreview()
		shoot("balance", s)
		shoot("drain, from the list", s.pressKeys("right").answerLeaderPreview())
		shoot("drain", s.pressKeys("b", "'1,2", "enter").answerLeaderPreview())
		f := *s.pressKeys("y").frame
		f.Batches = &model.BatchProgress{What: "drain brokers 1,2", Done: 200, Total: 450, Batch: 1, Of: 3}
		s.setFrame(&f)
		shoot("its progress", s)
		checkGolden(t, fmt.Sprintf("reorder_%dx%d", size[0], size[1]), b.String())
	}
}

// Broker 1 is the first replica everywhere, so no election helps.
func TestBalanceDrainAndRestoreByKeys(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "skew", "brokers 3\ntopic orders assignment "+strings.Repeat("1,2,3;", 11)+"1,2,3\nstart:\n wait idle\n")
	leads := func(want ...int) {
		t.Helper()
		o.waitFor(fmt.Sprint("the leaders ", want), func() bool {
			v := o.frame.View
			return o.frame.Batches != nil && o.frame.Batches.Over && v.Leads(1) == want[0] && v.Leads(2) == want[1] && v.Leads(3) == want[2]
		})
		o.pressKeys("esc")
	}
	o.play(`V|~\[6 balance\].*8 leaders will change.*No data loss.*broker 1 +12 → +4|y`)
	leads(4, 4, 4)
	o.play(`3|down|:|'drain|enter|~Drain broker 2.*4 leaders will change|y`)
	leads(6, 0, 6)
	o.play(`V|~from before: drain broker 2.*\[8 restore\].*4 leaders will change|y`)
	leads(4, 4, 4)
	o.play(`1|V|9|down|down|~Make broker 3 the leader of all partitions.*8 leaders will change|y`)
	leads(0, 0, 12)
}

// A named leader may lose records only after the preview has shown that.
func TestANamedLeaderIsUncleanOnlyIfShown(t *testing.T) {
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys("V", "9", "down").answerLeaderPreview().pressKeys("y")
	if c := s.lastCommand().(model.MoveLeaders); c.Unclean || c.Leader != 2 {
		t.Errorf("in sync: %+v", c)
	}
	s = newScreen(needsUncleanElectionFrame(), 80, 24).pressKeys("V", "9").answerLeaderPreview()
	checkContains(t, "not in sync", s.text(), "orders-0 will lose records.")
	if c := s.pressKeys("y").lastCommand().(model.MoveLeaders); !c.Unclean {
		t.Errorf("after y: %+v", c)
	}
}

func TestBatchesCanBeStopped(t *testing.T) {
	for _, f := range []*model.Frame{labFrame(), adminFrame()} {
		f.Batches = &model.BatchProgress{What: "drain broker 1", Done: 200, Total: 450, Batch: 1, Of: 3}
		s := newScreen(f, 80, 24)
		checkContains(t, "the status row", s.text(), "moving leaders: 200 of 450 partitions; V stops")
		checkContains(t, "V", s.pressKeys("V").text(), "y stop after this batch")
		if got := s.pressKeys("y").lastCommand(); got != model.Command(model.StopBatches{}) {
			t.Errorf("%s mode: y gives %#v", f.Mode, got)
		}
	}
}

func TestAnOrderOfAnotherChangeIsNotProposedAfterADrain(t *testing.T) {
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys("V")
	f := *s.frame
	f.Preview = &model.ElectionPreview{Uneven: true, Drained: []int32{2}}
	f.SavedOrder = &model.SavedOrder{Partitions: []model.SavedPartition{{Replicas: []int32{1, 2}}}}
	s.setFrame(&f)
	checkContains(t, "drained", s.answerElectionPreview().text(), "[1 preferred]", "If you drained broker 2, run kstate elect restore.")
}
