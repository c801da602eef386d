package ui

import (
	"testing"

	"kstate/model/command"
)

func TestElectionClearsOldMessageForNewPreview(t *testing.T) {
	t.Parallel()
	const scenario = `brokers 2
topic orders 2x2
start:
 wait idle
 kill broker 1
 expect eventually broker 1 down
 wait idle
`
	o, _ := startScenario(t, "return", scenario)
	o.pressKeys(keyElect, preferredTab)
	o.waitForText("prefers broker 1")
	o.pressKeys("y")
	o.waitForText("There is nothing to do.")

	o.sendCommand(command.StartBroker{Broker: 1})
	o.waitForText("1 leader will change")

	checkOmits(t, "the new preview", o.text(), "nothing to do")
}

func TestElectionFrameAllocationsDoNotGrowWithCluster(t *testing.T) {
	allocationsPerFrame := func(partitions int, tab string) float64 {
		cluster := newLargeCluster(partitions)
		defer cluster.engine.Close()
		s := newScreen(cluster.frameWithoutFindings(), 160, 50).pressKeys(keyElect, tab)
		s.answerPreview()
		return testing.AllocsPerRun(2, func() { s.drawFrame(s.frame) })
	}

	// In both clusters, a row for each topic fills the screen.
	for _, tab := range []string{reassignTab, drainTab} {
		small := allocationsPerFrame(5000, tab)
		large := allocationsPerFrame(10_000, tab)
		if large > small*1.2 {
			t.Errorf("tab %s: got %.0f allocations for 10,000 partitions, want about the %.0f for 5,000", tab, large, small)
		}
	}
}

func BenchmarkElectionDialog(b *testing.B) {
	s := newScreen(hugeFrame(), 160, 50).pressKeys(keyElect)
	b.Run("preview", func(b *testing.B) {
		for b.Loop() {
			s.answerPreview()
		}
	})
	drawFrames := func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			s.setFrame(s.frame)
			s.draw()
		}
	}

	s.answerPreview()
	b.Run("frame", drawFrames)

	s.pressKeys(reassignTab, "end")
	b.Run("reassign", drawFrames)
}
