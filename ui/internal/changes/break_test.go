package changes

import (
	"slices"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
	"kstate/ui/internal/words"
)

// These tests cover the lab's "Break or repair" menu, which has five pages: Brokers, Controller, Faults,
// Configuration and Znodes. Its own key opens the page that suits the selection, and two other keys open
// Faults and Configuration. ui/testdata/scenario.txt has pictures of the menu.

func TestBreakMenuCountsHiddenRows(t *testing.T) {
	s := open(NewBreakMenu, sample.LabFrame(), nothing).Resize(80, 16)
	dialogtest.CheckContains(t, "at the top", s.Text(), "↓ 7 more")
	dialogtest.CheckOmits(t, "at the top", s.Text(), "↑ 0") // no count of the rows above

	s.Press("end")
	dialogtest.CheckContains(t, "at the end", s.Text(), "repair a broker's log dirs", "↑ 7 more")
}

func TestBreakMenuKeysReachLastPageAndItems(t *testing.T) {
	s := open(NewBreakMenu, troubledFrame(), nothing)

	s.Press("left")
	dialogtest.CheckContains(t, "left of the first page", s.Text(), "[Znodes]")

	s.TurnToPage("Faults").Press("end")
	dialogtest.CheckContains(t, "the last item", s.SelectedItem(), "clear ")

	s.Press("up") // this skips the heading of the armed faults
	dialogtest.CheckContains(t, "the item before it", s.SelectedItem(), "release broker 2's responses")
}

// An action has one row for all brokers. The operator chooses the broker afterwards.
func TestBreakMenuListsEachActionOnce(t *testing.T) {
	s := open(NewBreakMenu, sample.LabFrame(), nothing).Resize(120, 60)
	dialogtest.CheckPhraseCount(t, s.Text(), "like kill -9", 1)

	s.SelectItem("repair a broker's log dirs").Press("enter").Type("3").Press("y")
	dialogtest.CheckLastSent(t, s, command.RepairLogDirs{Broker: 3})
}

// A selected partition adds rows to the Controller page. They must not move the usual ones.
func TestControllerFailuresKeepTheirPlaces(t *testing.T) {
	rowsOn := func(selected model.Subject) (rows []string) {
		env := dialogtest.EnvOf(sample.LabFrame())
		env.Target = selected
		env.Row = selected
		for _, item := range controllerFailureMenu(env).Items {
			rows = append(rows, item.Text)
		}
		return rows
	}

	usual := rowsOn(nothing)
	withPartition := rowsOn(clicks0)

	if len(withPartition) <= len(usual) || !slices.Equal(withPartition[:len(usual)], usual) {
		t.Errorf("with a partition selected, got %q, want further rows after %q", withPartition, usual)
	}
}

func TestBreakMenuSendsChosenCommand(t *testing.T) {
	t.Run("heal the selected broker", func(t *testing.T) {
		s := open(NewBreakMenu, troubledFrame(), words.BrokerSubject(2))

		s.SelectItem("bring a broker back to normal").Press("enter", "y")

		dialogtest.CheckLastSent(t, s, command.HealBroker{Broker: 2})
	})

	t.Run("expire the controller's session", func(t *testing.T) {
		s := open(NewBreakMenu, troubledFrame(), nothing).TurnToPage("Controller")

		s.SelectItem("expire the controller's session").Press("y")

		dialogtest.CheckLastSent(t, s, command.ExpireSession{Broker: model.NoBroker}) // no broker means the controller
	})

	t.Run("clear the armed fault", func(t *testing.T) {
		s := open(BreakMenuAt(FaultsPage), troubledFrame(), nothing)

		s.SelectItem("clear").Press("y")

		dialogtest.CheckLastSent(t, s, command.ClearFault{ID: 4})
	})

	t.Run("release the held response", func(t *testing.T) {
		s := open(BreakMenuAt(FaultsPage), troubledFrame(), nothing)

		s.SelectItem("release broker 2's responses").Press("y")

		dialogtest.CheckLastSent(t, s, command.ReleaseAnswers{Broker: 2})
	})

	t.Run("toggle a broker config", func(t *testing.T) {
		s := open(BreakMenuAt(SettingsPage), troubledFrame(), nothing)

		s.SelectItem("unclean.leader.election.enable: false → true").Press("y")

		dialogtest.CheckLastSent(t, s, command.ChangeSetting{Name: "unclean.leader.election.enable", Value: "true"})
	})
}

// The first item of the Faults page makes a write fail with BADVERSION. That is the pending write if the
// controller is paused, and otherwise whichever comes next.
func TestFaultTargetsStepOnScreen(t *testing.T) {
	badVersion := command.FaultEffect{Kind: command.AnswerCode, Code: model.CodeBadVersion}

	t.Run("paused controller", func(t *testing.T) {
		s := open(BreakMenuAt(FaultsPage), troubledFrame(), nothing).Press("y")

		const path = "/brokers/topics/orders/partitions/1/state"
		nextStep := command.FaultMatch{At: command.AtOp, Op: command.SetOp, Path: path, Nth: 1}
		fault := command.Fault{Match: nextStep, Effect: badVersion}
		dialogtest.CheckLastSent(t, s, command.InjectFault{Position: s.Env.Frame.Position, Fault: fault})
	})

	t.Run("running controller", func(t *testing.T) {
		f := troubledFrame()
		f.Run = frame.Running
		s := open(BreakMenuAt(FaultsPage), f, nothing).Press("y")

		anyWrite := command.FaultMatch{At: command.AtOp, Op: command.AnyWrite, Path: "*", Nth: 1}
		dialogtest.CheckLastSent(t, s, command.InjectFault{Fault: command.Fault{Match: anyWrite, Effect: badVersion}})
	})
}

// The other pages need a lab.
func TestControlModeOffersOnlyFaults(t *testing.T) {
	f := sample.LabFrame()
	f.Mode = frame.ControlMode
	s := open(BreakMenuAt(FaultsPage), f, nothing)

	dialogtest.CheckContains(t, "the menu", s.Text(), "[Faults]")
	dialogtest.CheckOmits(t, "the menu", s.Text(), "Brokers", "Controller ", "Configuration", "Znodes")
}

func TestWriteZnodeFormChecksPath(t *testing.T) {
	s := open(NewBreakMenu, troubledFrame(), nothing).TurnToPage("Znodes")
	s.SelectItem("write znode").Press("enter")

	s.Retype("/a/").Press("tab").Type("{}").Press("enter")
	dialogtest.CheckContains(t, "the form", s.Text(), "it ends in a slash")
	dialogtest.CheckDialogsOpen(t, s, 1)
	dialogtest.CheckNothingSent(t, s.Commands)

	s.Press("shift+tab", "backspace") // go back to the path, and remove the slash
	s.Press("enter", "y")
	dialogtest.CheckLastSent(t, s, command.WriteZnode{Path: "/a", Data: []byte("{}")})
}

func TestDeleteZnodeFormSendsPath(t *testing.T) {
	s := open(NewBreakMenu, troubledFrame(), nothing).TurnToPage("Znodes")
	s.SelectItem("delete znode").Press("enter")

	s.Retype("/a").Press("enter", "y")

	dialogtest.CheckLastSent(t, s, command.WriteZnode{Path: "/a", Delete: true})
}

func TestConfigFormChangesSelectedTopic(t *testing.T) {
	s := open(BreakMenuAt(SettingsPage), troubledFrame(), orders)

	s.SelectItem("another config for this topic").Press("enter")
	dialogtest.CheckDialogsOpen(t, s, 1)
	dialogtest.CheckContains(t, "the form", s.Text(), "orders")

	s.Type("retention.ms").Press("tab").Type("5").Press("enter", "y")
	dialogtest.CheckLastSent(t, s, command.ChangeSetting{Topic: "orders", Name: "retention.ms", Value: "5"})
}

// The menu offers to force a transition of the selected partition or replica, but only an illegal one.
// The selected partition is online, so going offline would be legal.
func TestBreakMenuForcesOnlyIllegalTransitions(t *testing.T) {
	t.Run("partition", func(t *testing.T) {
		s := open(NewBreakMenu, troubledFrame(), clicks0).Resize(160, 50)
		dialogtest.CheckContains(t, "the menu", s.Text(), "to NonExistentPartition")
		dialogtest.CheckOmits(t, "the menu", s.Text(), "to OfflinePartition", "to NonExistentReplica")

		s.Press("y") // the menu opens on the first transition
		move := dialogtest.MustHaveSent[command.ForceMove](t, s)
		if !move.Illegal(s.Env.Frame.View) {
			t.Errorf("got the legal transition %#v, want an illegal one", move)
		}
	})

	t.Run("replica", func(t *testing.T) {
		replica := model.Subject{Kind: model.ReplicaSubject, Topic: "clicks", Broker: 1}
		s := open(NewBreakMenu, troubledFrame(), replica).Resize(160, 50)
		dialogtest.CheckContains(t, "the menu", s.Text(), "to NonExistentPartition", "to NonExistentReplica")
		dialogtest.CheckOmits(t, "the menu", s.Text(), "to OfflinePartition")
	})
}
