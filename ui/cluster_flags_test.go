package ui

import (
	"fmt"
	"testing"

	"kstate/model"
)

func TestCommandsHaveTheFlagsOfTheCommandLine(t *testing.T) {
	const live = " --zookeeper zk:2281 --properties server.properties"
	for mode, want := range map[model.Mode]string{
		model.ObserveMode: live, model.AdminMode: live, model.ControlMode: live,
		model.LabMode: " --zookeeper 127.0.0.1:42811", // as for a copy of the live cluster
	} {
		f := brokerDownFrame()
		f.Mode = mode
		remedy := model.Remedy{Do: "move it", Command: "kstate controller move"}
		f.Attention.Concerns[0].Fix[0].Remedy = remedy
		s := newScreen(f, 80, 24)
		s.flags = live
		if got := fmt.Sprint(s.pressKeys("y", "j", "j").press(keyPress("enter"))()); got != remedy.Command+want {
			t.Errorf("%s copies %q", mode, got)
		}
		if got := s.why.withFlags(&model.Explanation{}, f).Flags; got != want {
			t.Errorf("%s explains with %q", mode, got)
		}
	}
}
