// Package dialogtest runs a dialog without a dashboard. Only tests import it.
//
// A test opens a dialog on a [Screen], presses keys, and then looks at the text that it draws or the
// commands that it has sent:
//
//	s := dialogtest.Open(env, changes.NewCreateTopic)
//	s.Type("orders").Press("enter")
//	got := dialogtest.MustHaveSent[command.CreateTopic](t, s)
//
// Nothing executes the commands, and nothing asks for their confirmation, which is the dashboard's job.
// The methods named Answer... supply the previews and plans that a dialog has requested.
package dialogtest
