package debugger_test

import (
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

func TestISRReportsHaveNoStops(t *testing.T) {
	report := write(server.Create(model.IsrChangePath(""), model.EncodeIsrChange([]model.TopicPartition{t0Partition}), server.Sequential))
	phase := stepBy(model.EffectGrain)
	isIdle := wantFrame("a paused controller without work", func(x *model.Frame) bool { return x.At == nil && x.Run == model.Paused })
	scripts{
		"one that comes after the last step": {pause, phase, report, waitASecond, isIdle},
		"one before other work":              {pause, phase, report, createT0Marker, wantAtStep("OnlinePartition -> OfflinePartition")},
		"unless the pause began at it":       {pause, report, phase, wantAtStep("send to broker 0 UpdateMetadata")},
		"or the steps are smaller":           {pause, stepBy(model.IOGrain), report, wantAtStep("begin IsrChangeNotification")},
	}.run(t, model.LabMode)

	allDown := inOrder(killBroker(0), killBroker(1), killBroker(2))
	blocked := inOrder(allDown, startSteppedDeletion, stepTo("end TopicDeletion"), phase, isIdle)
	scripts{
		"it does not renew the pause": {blocked, sleep(time.Minute), report, isIdle, wantTimeLeft(readingTime - time.Minute)},
	}.run(t, model.ControlMode)
}
