package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// styleOf is that of the first cell of a text on the screen.
func (s *screen) styleOf(t *testing.T, text string) style {
	t.Helper()
	for y, row := range strings.Split(s.text(), "\n") {
		if before, _, found := strings.Cut(row, text); found {
			return s.canvas.All().At(canvas.Width(before), y).Style
		}
	}
	t.Fatalf("no %q in\n%s", text, s.text())
	return plain
}

func TestAVerdictIsGreenOnlyWithoutAWarning(t *testing.T) {
	s := newOrdersCluster([]int32{3, 1, 2}, []int32{4})
	defer s.engine.Close()
	s.killBroker(3).runUntilIdle()
	s.startBroker(3).runUntilIdle()
	if screen := newScreen(s.expandISRs().frameWhenIdle(), 80, 24).pressKeys("V", "1").answerElectionPreview(); screen.styleOf(t, "No data loss") != good {
		t.Errorf("without a warning:\n%s", screen.text())
	}
	screen := newScreen(s.killBroker(4).frameWhenIdle(), 80, 24).pressKeys("V", "1").answerElectionPreview()
	if checkContains(t, "the warning", screen.text(), "1 partition will stay offline"); screen.styleOf(t, "No data loss") == good {
		t.Errorf("above a warning:\n%s", screen.text())
	}
}

func TestALossIsAnnouncedOnce(t *testing.T) {
	text := newScreen(needsUncleanElectionFrame(), 80, 24).pressKeys("V", "3").answerElectionPreview().text()
	if strings.Count(text, "lose records")+strings.Count(text, "loses records") != 1 {
		t.Errorf("%s", text)
	}
}

func TestRemediesThatAreAlikeShowTheirDetailsOnce(t *testing.T) {
	s := newScreen(productionFrame(t), 120, 36).pressKeys("f")
	if text := s.text(); strings.Count(text, "set min.insync.replicas=1") != 4 || strings.Count(text, "Side effect") != 1 {
		t.Errorf("%s", text)
	}
	if text := s.pressKeys("end").text(); strings.Count(text, "Side effect") != 2 {
		t.Errorf("the selected one lacks its own:\n%s", text)
	}
}

func TestEnterGoesToTheFieldThatIsMissing(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("R", "'orders-0", "enter", "'2,3", "enter")
	if text := s.text(); strings.Count(text, "esc cancel") != 1 || !strings.Contains(text, "Confirm") {
		t.Errorf("the question does not stand alone:\n%s", text)
	}
	if s.pressKeys("y"); len(s.commandsWithoutPreviews()) != 1 || model.JoinIDs(s.lastCommand().(model.Reassign).Target) != "2,3" {
		t.Errorf("commands: %v", s.commands)
	}
}

func TestHomeListsAsManyDeletionsAsItHasRows(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	s.killBroker(3).runUntilIdle()
	f := s.deleteTopic("audit").deleteTopic("clicks").deleteTopic("orders").frameWhenIdle()
	checkContains(t, "one row", newScreen(f, 80, 24).text(), "Deletion queue ─ 1 of 3 topics")
	if text := newScreen(f, 120, 44).text(); strings.Count(text, "▱ waiting for broker 3") != 3 {
		t.Errorf("%s", text)
	}
}

func TestAControllerOnStandbyDoesNotCallBrokersUnregistered(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "standby", "brokers 2\nstart:\n wait idle\n")
	o.onCommand(model.RivalTakesOver{})
	o.play("~on standby|K|~1  running.*2  running")
}
