package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// In control mode, kstate is on standby while another broker is the controller. Its own controller's
// in-memory state is then empty. These tests check that the screen doesn't pass that off as the cluster.

// standbyBehindBroker3Frame shows kstate on standby, with broker 3 as the controller.
func standbyBehindBroker3Frame() *frame.Frame {
	f := emptyFrame()
	f.Mode = frame.ControlMode
	f.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 3, Epoch: -1}
	f.ControllerDetails = &model.ControllerDetails{}
	return f
}

func TestStandbyDoesNotLookLikeEmptyCluster(t *testing.T) {
	views := []struct {
		name string
		open any // for screen.perform
	}{
		{"Home", toPage("Home")},
		{"Topics", toPage("Topics")},
		{"Partitions", toPage("Partitions")},
		{"Brokers", toPage("Brokers")},
		{"deletion queue", toPage("Queue")},
		{"Requests", toPage("Requests")},
		{"controller's details", keyControllerDetails},
	}
	signsOfEmptyCluster := []string{
		"idle", "no topics", "no partitions", "0 topics", "0 brokers", "nothing to delete", "no epoch", "0 up",
		"│ 0 ", "│0 ", // a count of zero in a box of the state graphs
	}

	for _, size := range terminalSizes {
		t.Run(fmt.Sprintf("%dx%d", size.w, size.h), func(t *testing.T) {
			f := standbyBehindBroker3Frame()
			s := newScreen(f, size.w, size.h)

			for _, view := range views {
				text := s.perform(view.open).text()
				checkContains(t, view.name, text, "STANDBY", "Broker 3 is the controller; press M to take over")
				checkOmits(t, view.name, text, signsOfEmptyCluster...)
			}

			s.pressKeys(keyDeleteTopic)
			checkContains(t, "after the key to delete a topic", s.text(), "D: Broker 3 is the controller")

			f.Controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: -1, Epoch: -1}
			s.setFrame(f)
			s.openPage("Home")
			checkContains(t, "without a controller", s.text(), "There is no controller; press M to take over")
		})
	}
}

// The next two tests use the findings of brokerDownFrame, whose cluster has lost broker 3:
//
//	audit   1 partition, offline
//	clicks  2 partitions with 4 replicas in all, offline because they are being deleted
//	orders  3 partitions, online, of which broker 2 leads one

// On standby, the findings come from the znodes. The header and the graphs both show their numbers, or
// neither does.
func TestStandbyGraphsAgreeWithHeader(t *testing.T) {
	f := standbyBehindBroker3Frame()
	f.Attention = brokerDownFrame().Attention
	text := newScreen(f, 60, 18).text()
	checkContains(t, "the header", text, "1 offline + 2 deleting")
	checkContains(t, "the graphs", text, "Partitions 3 Online  3 Offline")

	f.Attention.Unknown = "a znode is unreadable"
	text = newScreen(f, 60, 18).text()
	checkContains(t, "the header with an unreadable znode", text, "health unknown")
	checkContains(t, "the graphs with an unreadable znode", text, "Partitions unknown")
}

func TestStandbyHomeTakesItsPanesFromFindings(t *testing.T) {
	f := brokerDownFrame()
	f.Mode = frame.ControlMode
	f.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 1}

	// Leave nothing but the findings.
	f.View = model.NewCluster().Freeze()
	f.Brokers = nil
	f.History = history.View{}

	text := newScreen(f, 120, 36).text()

	checkContains(t, "the badge", text, "STANDBY")
	checkContains(t, "the deletion of clicks, whose progress is unknown", text, "Deletion queue ─ 1 topic", "? of 4")
	checkContains(t, "the bar chart of leaders", text, "broker 2  1 ▇")
}

// In this scenario, the lab's controller is elected, fails to start and resigns.
func TestLabWithoutControllerShowsZnodes(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "half-deleted-topic")
	o.resize(120, 36)
	o.waitForText("no controller")
	o.waitForText("no other broker can become the controller")

	o.waitForText("Deletion queue ─ 1 topic")
	if census := o.index.Census(o.frame, ""); !census.Known {
		t.Error("the graphs have no counts")
	}

	o.pressKeys("w")
	o.waitForMatch("from the znodes.*Evidence")
	if got := strings.Count(o.text(), "/controller (version"); got != 1 {
		t.Errorf("/controller is cited %d times, want once:\n%s", got, o.text())
	}

	o.pressKeys("esc", "2", "down")
	o.waitForText("Topics ─ 2 topics")
	if got := o.chosen().Topic; got != "clicks" {
		t.Errorf("the second row is %q, want clicks", got)
	}
}
