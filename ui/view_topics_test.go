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
