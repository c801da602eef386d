package changes

import (
	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialog"
	"kstate/ui/internal/dialogtest"
	"kstate/ui/internal/words"
)

// What is selected behind a dialog.
var (
	nothing model.Subject
	orders  = words.TopicSubject("orders")
	clicks0 = model.PartitionAsSubject(model.TP("clicks", 0))
)

// open returns an 80x24 screen with the dialog that newDialog makes for a selected row.
func open(newDialog dialog.Opener, f *frame.Frame, selected model.Subject) *dialogtest.Screen {
	env := dialogtest.EnvOf(f)
	env.Row = selected
	env.Target = selected
	return dialogtest.Open(env, newDialog)
}

// newDeleteForm returns the form that asks which topic to delete.
func newDeleteForm(env dialog.Env) dialog.Dialog { return DeleteTopic(env).Open }

// troubledFrame shows a lab that is paused before a write to the state of orders-1. The fault with ID 4 is
// armed, and broker 2 is silent and has a response held back.
func troubledFrame() *frame.Frame {
	f := sample.OfflineFrame()
	f.Run = frame.Paused
	write := model.Op{Kind: model.OpSet, Path: "/brokers/topics/orders/partitions/1/state"}
	f.PendingStep = &model.Call{Fenced: true, Epoch: 1, Ops: []model.Op{write}}
	f.Settings = []model.SettingValue{{Name: model.UncleanSetting, Value: "false"}}

	fault := command.Fault{
		Match:  command.FaultMatch{At: command.AtOp, Op: command.AnyWrite, Path: "/admin/*", Nth: 2},
		Effect: command.FaultEffect{Kind: command.LostAfter},
	}
	f.Faults = []command.ArmedFault{{ID: 4, Seen: 1, Fault: fault}}
	f.Held = []command.HeldAnswer{{Broker: 2, Request: "StopReplica orders-0 epoch=-2 delete"}}
	f.Brokers[1].Behavior = "silent"
	return f
}
