package ui

import (
	"testing"

	"kstate/model"
)

// The column LEADERLESS does not count such a partition, so its topic would look well.
func TestATopicWithAnUnreadStateHasANote(t *testing.T) {
	c := labCluster()
	c.SetUnseen(model.TP("orders", 0), "NOAUTH")
	f := labFrame()
	f.View = c.Freeze()
	holds(t, "the topics", newScreen(f, 120, 36).typed("2").text(), "1 partition unreadable")
}

func TestTopicsShowWhatExplainsTheirHealth(t *testing.T) {
	s := newStage()
	defer s.engine.Close()
	s.settings = withMinISR(2)
	s.topic("mixed", []int32{1, 2}, []int32{1, 2, 3})
	f := s.run(nil)
	for topic, want := range map[string][2]string{"orders": {"3", "2"}, "mixed": {"2-3", "2"}} {
		row := topicRows.row(f, topic)
		if got := [2]string{row.FactorText(), row.MinISRText()}; got != want {
			t.Errorf("%s has RF and min ISR %v, want %v", topic, got, want)
		}
	}
}

func TestBrokersBesideKafkasController(t *testing.T) {
	f := besideFrame()
	f.Controller.ID = 2
	f.Controller.Self = false
	holds(t, "3 twice", newScreen(f, 80, 24).typed("3", "3").text(), "─ Brokers ─", "2   up, controller")
}

func TestATopicIsHealthyOnlyIfNothingIsWrong(t *testing.T) {
	t.Parallel()
	o, _ := openScenario(t, "why", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")
	o.play("2|w|~orders is healthy|K|'3|y|~because broker 3 is down")
	o.play(`2|enter|w|~log dir.*\n +3 +no +no +unknown `)
}
