package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// While another broker is the controller, kstate control knows nothing. No view may look like
// an empty cluster that is well.
func TestOnStandbyNothingLooksEmpty(t *testing.T) {
	for _, size := range terminalSizes {
		f := emptyFrame()
		f.Mode, f.Controller = model.ControlMode, model.ControllerStatus{Status: model.ControllerActive, ID: 3, Epoch: -1}
		f.Term = &model.Term{}
		s := newScreen(f, size.w, size.h)
		for _, key := range []string{"1", "2", ">Partitions", "3", ">Queue", ">Requests", "8"} {
			text := s.pressKeys(key).text()
			checkContains(t, "view "+key, text, "STANDBY", "Broker 3 is the controller; press M to take over")
			for _, claim := range []string{"idle", "no topics", "no partitions", "0 topics", "0 brokers", "nothing to delete", "│ 0 ", "│0 ", "no epoch", "0 up"} {
				if strings.Contains(text, claim) {
					t.Errorf("view %s says %q:\n%s", key, claim, text)
				}
			}
		}
		s.press(keyPress("D"))
		checkContains(t, "a change", s.text(), "D: Broker 3 is the controller")
		f.Controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: -1, Epoch: -1}
		s.setFrame(f)
		s.press(keyPress("1"))
		checkContains(t, "without a controller", s.text(), "There is no controller; kstate has no data")
	}
}

// On standby the findings come from the znodes. The header and the graphs show the same numbers, or none.
func TestOnStandbyTheGraphsAgreeWithTheHeader(t *testing.T) {
	f, found := emptyFrame(), *brokerDownFrame().Attention
	f.Mode, f.Controller = model.ControlMode, model.ControllerStatus{Status: model.ControllerActive, ID: 3, Epoch: -1}
	f.Term, f.Attention = &model.Term{}, &found
	checkContains(t, "read", newScreen(f, 60, 18).text(), "1 offline + 2 deleting", "Partitions 3 Online  3 Offline")

	found.Unknown = "a znode is unreadable"
	checkContains(t, "not read", newScreen(f, 60, 18).text(), "health unknown", "Partitions unknown")
}
