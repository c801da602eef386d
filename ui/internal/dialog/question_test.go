package dialog_test

import (
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/sample"
	"kstate/model/command"
	"kstate/ui/internal/dialog"
	"kstate/ui/internal/dialogtest"
)

// In some views, D asks for a topic's name. In others it asks at once whether to delete the selected topic.
func TestNameTypedIntoQuestionDoesNotAnswerIt(t *testing.T) {
	for _, name := range []string{"prod.us-east-1", "payments", "invoices", "requests"} {
		synctest.Test(t, func(t *testing.T) {
			deletion := command.DeleteTopic{Topic: "orders"}
			question := &dialog.Question{OnYes: dialog.Outcome{Close: 1, Command: deletion, Confirmed: true}}
			s := dialogtest.Begin(dialogtest.EnvOf(sample.LabFrame()), dialog.Outcome{Open: question})

			s.Type(name)
			dialogtest.CheckNothingSent(t, s.Commands)
			dialogtest.CheckDialogsOpen(t, s, 1)

			dialogtest.LetGoOfKey()
			dialogtest.CheckLastSent(t, s.Press("y"), deletion)
		})
	}
}
