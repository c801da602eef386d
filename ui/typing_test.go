package ui

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/testkit/sample"
	"kstate/model/command"
	"kstate/model/frame"
)

// electionFrameIn returns a cluster that needs a preferred election.
func electionFrameIn(mode frame.Mode) *frame.Frame {
	f := sample.ElectionFrame()
	f.Mode = mode
	return f
}

func TestTypedNameIsNoAnswer(t *testing.T) {
	admin, control := electionFrameIn(frame.AdminMode), electionFrameIn(frame.ControlMode)
	tests := []struct {
		place typingPlace
		names string
	}{
		{typingPlace{admin, "Home", []string{keyElect}}, "payments python system bytes fy2024 kyc-events hybrid"},
		{typingPlace{control, "Home", []string{keyElect, "enter"}}, "NycTaxi qs-events"},
		{typingPlace{admin, "Home", []string{keyMoveController}}, "kyc sync 1y"},
		{typingPlace{admin, "Topics", nil}, "appMetricsDaily cdcMysql pkgMysql aggMysql db20240101120000Mysql"},
		{typingPlace{control, "Home", []string{keyElect}}, "orders json"},
		{typingPlace{control, "Topics", nil}, "app-logs k-means 12-month"},
		{typingPlace{control, "Home", []string{keyFaultMenu}}, "kyc hybrid"},
		{typingPlace{pausedRealControllerFrame(), "Step", nil}, "events abc"},
	}
	for _, tt := range tests {
		for name := range strings.FieldsSeq(tt.names) {
			synctest.Test(t, func(t *testing.T) {
				ty := tt.place.open()
				time.Sleep(typingGap)

				ty.pressAt(typingPace, strings.Split(name, "")...)

				if change := ty.firstChange(); change != nil {
					t.Errorf("%q, typed into %s, sent %#v", name, tt.place, change)
				}
			})
		}
	}
}

func TestAnswerCountsAgainOnceTypingHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ty := newTypist(electionFrameIn(frame.AdminMode)).pressAt(typingPace, keyElect, "p", keyYes)
		checkContains(t, "during typing", ty.text(), typingNotice)

		if change := ty.pressAt(typingGap-time.Millisecond, keyYes).firstChange(); change != nil {
			t.Fatalf("just before the typing ends, y sent %#v", change)
		}
		if ty.pressAt(typingGap, keyYes).firstChange() == nil {
			t.Errorf("after the typing, y confirmed nothing:\n%s", ty.text())
		}
	})
}

func TestQuickCommandsAreNoTyping(t *testing.T) {
	admin := electionFrameIn(frame.AdminMode)
	tests := []struct {
		frame *frame.Frame
		keys  string
		want  int // commands that confirm or step
	}{
		{admin, "V y", 1},
		{admin, "M y", 1},
		{admin, "V 1 y", 1},
		{admin, "V down y", 1},
		{admin, "2 j k n M y", 1},
		{admin, "M y esc M y", 2},
		{admin, "/ o r d enter M y", 1},
		{controllerMoveFixFrame(frame.AdminMode), "f y y", 1},
		{pausedRealControllerFrame(), "4 s s l s", 4},
	}
	for _, tt := range tests {
		synctest.Test(t, func(t *testing.T) {
			ty := newTypist(tt.frame).pressAt(typingPace, strings.Fields(tt.keys)...)

			got := 0
			for _, c := range ty.commands {
				switch c.(type) {
				case command.Consent, command.StepBy:
					got++
				}
			}
			if got != tt.want {
				t.Errorf("%s: got %d commands that confirm or step, want %d:\n%s", tt.keys, got, tt.want, ty.text())
			}
		})
	}
}

func TestTextFieldWorksDuringTyping(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ty := newTypist(adminFrame()).pressAt(typingPace, "e", keyCreateTopic, "s", "y", "n", "c", "enter")

		if created, _ := ty.lastCommand().(command.CreateTopic); created.Topic != "sync" {
			t.Errorf("got the command %#v, want the creation of sync", ty.lastCommand())
		}
	})
}

// In some views, D asks for a topic's name. In others it asks at once whether to delete the selected topic.
func TestNameTypedIntoQuestionDoesNotAnswerIt(t *testing.T) {
	for _, name := range []string{"prod.us-east-1", "payments", "invoices", "requests"} {
		synctest.Test(t, func(t *testing.T) {
			ty := typingPlace{labFrame(), "Topics", []string{"down", keyDeleteTopic}}.open()

			ty.pressAt(typingPace, strings.Split(name, "")...)
			checkNothingSent(t, ty.commands)
			checkDialogsOpen(t, ty.screen, 1)

			ty.pressAt(typingGap, keyYes)
			checkSentExactly(t, ty.commands, command.DeleteTopic{Topic: "orders"})
		})
	}
}
