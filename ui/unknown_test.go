package ui

import (
	"fmt"
	"testing"

	"kstate/model"
)

// In control mode, kstate is on standby while another broker is the controller. Its own controller's
// in-memory state is then empty. These tests check that the screen doesn't pass that off as the cluster.

// standbyBehindBroker3Frame shows kstate on standby, with broker 3 as the controller.
func standbyBehindBroker3Frame() *model.Frame {
	f := emptyFrame()
	f.Mode = model.ControlMode
	f.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 3, Epoch: -1}
	f.Term = &model.Term{}
	return f
}

func TestStandbyDoesNotLookLikeEmptyCluster(t *testing.T) {
	// Home, Topics, Partitions, Brokers, the deletion queue, Requests and the controller's details.
	viewKeys := keystrokes{"1", "2", toPage("Partitions"), "3", toPage("Queue"), toPage("Requests"), "8"}
	signsOfEmptyCluster := []string{
		"idle", "no topics", "no partitions", "0 topics", "0 brokers", "nothing to delete",
		"│ 0 ", "│0 ", "no epoch", "0 up",
	}

	for _, size := range terminalSizes {
		t.Run(fmt.Sprintf("%dx%d", size.w, size.h), func(t *testing.T) {
			f := standbyBehindBroker3Frame()
			s := newScreen(f, size.w, size.h)

			for _, key := range viewKeys {
				text := s.perform(key).text()
				checkContains(t, fmt.Sprint("view ", key), text, "STANDBY", "Broker 3 is the controller; press M to take over")
				checkOmits(t, fmt.Sprint("view ", key), text, signsOfEmptyCluster...)
			}

			s.pressKeys("D")
			checkContains(t, "after the key to delete a topic", s.text(), "D: Broker 3 is the controller")

			f.Controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: -1, Epoch: -1}
			s.setFrame(f)
			s.pressKeys("1")
			checkContains(t, "without a controller", s.text(), "There is no controller; kstate has no data")
		})
	}
}

// On standby, the findings come from the znodes. The header and the graphs both show their numbers, or
// neither does.
func TestStandbyGraphsAgreeWithHeader(t *testing.T) {
	f := standbyBehindBroker3Frame()
	f.Attention = brokerDownFrame().Attention
	checkContains(t, "with all znodes", newScreen(f, 60, 18).text(),
		"1 offline + 2 deleting", "Partitions 3 Online  3 Offline")

	f.Attention.Unknown = "a znode is unreadable"
	checkContains(t, "with an unreadable znode", newScreen(f, 60, 18).text(),
		"health unknown", "Partitions unknown")
}

func TestStandbyHomeTakesItsPanesFromFindings(t *testing.T) {
	f := brokerDownFrame()
	f.Mode = model.ControlMode
	f.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 1}

	// Leave nothing but the findings.
	f.View = model.NewCluster().Freeze()
	f.Brokers = nil
	f.History = model.HistoryView{}

	checkContains(t, "Home", newScreen(f, 120, 36).text(),
		"STANDBY", "Deletion queue ─ 1 topic", "? of 4", "broker 2  1 ▇")
}
