package ui

import (
	"testing"

	"kstate/model"
)

// The column OFFLINE STATE does not count such a partition, so its topic would look well.
func TestATopicWithAnUnreadStateHasANote(t *testing.T) {
	c := labCluster()
	c.SetUnseen(model.TP("orders", 0), "NOAUTH")
	f := labFrame()
	f.View = c.Freeze()
	holds(t, "the topics", newScreen(f, 120, 36).typed("2").text(), "1 partition unreadable")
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
	o.play(`2|enter|w|~Evidence|end|~log dir.*\n│ +3 +no +no +unknown `)
}
