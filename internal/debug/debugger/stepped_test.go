package debugger_test

import (
	"context"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

var (
	wantRescue = wantNotice("the deletion of t0 is abandoned")
)

func TestSteppedDeletionEndings(t *testing.T) {
	wantLateMoved := wantFrame("the client's move", func(x *model.Frame) bool { return len(x.View.Assignment(model.TP("late", 0)).Replicas) == 1 })
	allDown := inOrder(killBroker(0), killBroker(1), killBroker(2))
	isUnqueued := wantFrame("a topic that stays", func(x *model.Frame) bool { return x.View.KnowsTopic("t0") && !x.View.IsQueued("t0") })
	retract := func(r *rig) { r.session.RetractWrite([]string{t0Marker}) }
	scripts{
		"space":                  {pauseBeforeLogErasure, resume, waitASecond, wantDeleted("t0")},
		"space at once":          {startSteppedDeletion, resume, waitASecond, wantDeleted("t0")},
		"a step, then the timer": {pauseBeforeLogErasure, stepBy(model.EffectGrain), exceedReadingTime, wantDeleted("t0"), wantEpoch(1)},

		"the timer":                 {pauseBeforeLogErasure, exceedReadingTime, wantT0Intact, wantRunning, wantRescue},
		"the timer, while queued":   {startSteppedDeletion, exceedReadingTime, wantT0Intact, wantRunning},
		"the timer, before a send":  {pauseBeforeLogErasure, stepTo("send to broker 0 StopReplica"), exceedReadingTime, wantT0Intact},
		"the timer, while idle":     {allDown, startSteppedDeletion, stepTo("end TopicDeletion"), stepBy(model.EventGrain), wantFrame("no work", idle), exceedReadingTime, isUnqueued},
		"a follower's death":        {pauseBeforeLogErasure, killBroker(2), waitASecond, isUnqueued, wantLeader(0), wantRescue},
		"resigning":                 {pauseBeforeLogErasure, startResigning, waitASecond, wantT0Intact},
		"resigning during the drop": {pauseBeforeLogErasure, blockCalls, exceedReadingTime, startResigning, unblockCalls, waitASecond, wantT0Intact},
		"resigning during a write":  {startSteppedDeletion, stepTo(t0StateWrite), command(model.SetPace{Pace: 20}), waitASecond, blockCalls, resume, startResigning, unblockCalls, waitASecond, wantT0Intact},
		"losing the role":           {pauseBeforeLogErasure, loseRole, waitASecond, wantNotice("so t0 may be deleted")},

		"a client's move goes on":     {createLateTopic, pause, reassignLate, operatorDeletesT0, exceedPauseLimit, wantT0Intact, wantLateMoved},
		"a client's deletion goes on": {createLateTopic, pause, createLateMarker, operatorDeletesT0, stepToLogErasure, exceedPauseLimit, wantT0Intact, wantDeleted("late")},
		"a drop by key spares a move": {createLateTopic, pause, reassignLate, operatorDeletesT0, dropStep, waitASecond, wantT0Intact, wantAtStep("begin ApiPartitionReassignment")},
		"abandoning a move saves it":  {createLateTopic, pause, reassignLate, operatorDeletesT0, abandonRequest, exceedPauseLimit, wantT0Intact, wantNotice("late-0 along with the deletion of t0")},

		"a client's deletion is not stepped": {pause, createT0Marker, stepToLogErasure, exceedPauseLimit, wantDeleted("t0")},
		"nor is one without a pause":         {operatorDeletesT0, waitASecond, wantDeleted("t0")},
		"nor one that a client wrote first":  {startSteppedDeletion, retract, exceedPauseLimit, wantDeleted("t0")},

		"the pause ends before the write": {pause, killBroker(2), waitASecond, announceWrite(t0Marker, time.Minute), wantError("the pause ended")},
		"a failover would delete it":      {pauseBeforeLogErasure, blockCalls, abandonRequest, announceWrite(t0Marker, 0), wantError("during a failover")},
	}.run(t, model.ControlMode)
	scripts{"the timer of --dead-man": {pauseBeforeLogErasure, exceedPauseLimit, wantT0Intact}}.run(t, model.ControlMode, withDeadManFlag)
}

func TestSteppedDeletionStopsBeforeItErases(t *testing.T) {
	run := inOrder(resume, sleep(10*time.Second))
	seek := command(model.RunUntil{Step: "no such step"})
	scripts{
		"in slow motion":           {startSteppedDeletion, startSlowMotion, run, wantPausedBeforeOffsetErasure, run, wantPausedBeforeLogErasure, exceedReadingTime, wantT0Intact},
		"on a run to a breakpoint": {breakAt("topic=other"), startSteppedDeletion, run, wantPausedBeforeOffsetErasure, run, wantPausedBeforeLogErasure, run, wantDeleted("t0")},
		"on a run to a text":       {startSteppedDeletion, seek, wantPausedBeforeOffsetErasure, seek, wantPausedBeforeLogErasure},
		"unlike a client's":        {breakAt("topic=other"), pause, createT0Marker, run, wantDeleted("t0")},
	}.run(t, model.ControlMode)
	scripts{"the lab takes the event": {pause, createT0Marker, stepBy(model.EventGrain), wantAtStep("end TopicDeletion")}}.run(t, model.LabMode)
}

func TestContinueErasesNoMoreThanItsFrameHasShown(t *testing.T) {
	var seen model.Frame
	see := func(r *rig) { seen = look(r.t, r.session) }
	confirm := command(model.Continue{Seen: &seen})
	isRefused := inOrder(wantError("the screen was out of date"), wantPausedAtStep)
	stepSecond := inOrder(announceWrite(model.DeleteTopicPath("late"), 0), createLateMarker)
	scripts{
		"a current frame":      {pauseBeforeLogErasure, see, confirm, waitASecond, wantDeleted("t0")},
		"before the deletion":  {pause, see, operatorDeletesT0, confirm, isRefused},
		"before a second one":  {createLateTopic, startSteppedDeletion, see, stepSecond, confirm, isRefused},
		"before a step":        {startSteppedDeletion, see, stepToLogErasure, confirm, isRefused},
		"before the rescue":    {pauseBeforeLogErasure, see, exceedReadingTime, confirm, wantError("the screen was out of date")},
		"still in slow motion": {startSteppedDeletion, startSlowMotion, see, command(model.SetPace{}), confirm, waitASecond, wantPausedBeforeOffsetErasure},
		"before the marker":    {pause, see, confirm, announceWrite(t0Marker, time.Second), wantError("the pause ended")},
		"nothing is stepped":   {pause, see, createT0Marker, stepBy(model.EventGrain), confirm, waitASecond, wantDeleted("t0")},
	}.run(t, model.ControlMode)
}

func TestWithdrawalThatIsNotConfirmed(t *testing.T) {
	giveUp := func(r *rig) {
		ctx, cancel := context.WithTimeout(r.t.Context(), 5*time.Second)
		defer cancel()
		r.lastErr = r.session.Resign(ctx)
	}
	const atRisk = model.Pattern("so t0 may be deleted")
	wantWarning := wantFrame("a warning", func(x *model.Frame) bool { return x.Dropped != nil && atRisk.In(x.Dropped.Text) })
	scripts{
		"on resigning":                 {pauseBeforeLogErasure, blockCalls, giveUp, wantError("deadline"), wantNotice(atRisk)},
		"while the connection is lost": {pauseBeforeLogErasure, blockCalls, abandonRequest, disconnect, wantWarning, unblockCalls, wantRescue},
	}.run(t, model.ControlMode)
}

func TestReadingTime(t *testing.T) {
	minute := sleep(time.Minute)
	shrink := func(tp model.TopicPartition) action {
		return request(&model.AlterPartition{Partitions: []model.AlterPartitionEntry{{TopicPartition: tp, ISR: []int32{0}}}})
	}
	notify := func(tp model.TopicPartition) action {
		return write(server.Create(model.IsrChangePath(""), model.EncodeIsrChange([]model.TopicPartition{tp}), server.Sequential))
	}
	elect := write(server.Create(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{t0Partition}), 0))
	late := model.TP("late", 0)
	scripts{
		"any key renews it":          {pauseBeforeLogErasure, wantTimeLeft(readingTime), minute, pressAnyKey, wantTimeLeft(readingTime)},
		"the operator's election":    {pause, announceWrite(model.PreferredReplicaElectionPath, 0), elect, wantTimeLeft(readingTime)},
		"a client's election":        {pause, elect, wantTimeLeft(pauseLimit), waitASecond, pressAnyKey, wantTimeLeft(pauseLimit)},
		"it ends with the pause":     {createLateTopic, startSteppedDeletion, resume, waitASecond, pause, input(&model.UncleanEnabled{}), wantTimeLeft(pauseLimit)},
		"a client cuts it short":     {createLateTopic, pauseBeforeLogErasure, minute, reassignLate, waitASecond, pressAnyKey, wantTimeLeft(pauseLimit - time.Second)},
		"so does its marker":         {createLateTopic, pauseBeforeLogErasure, minute, createLateMarker, wantTimeLeft(pauseLimit)},
		"the frame names it":         {createLateTopic, pauseBeforeLogErasure, createLateMarker, wantFrame("the name", func(x *model.Frame) bool { return x.ClientRequest == "to delete late" })},
		"a step renews the rest":     {createLateTopic, startSteppedDeletion, reassignLate, waitASecond, stepBy(model.EffectGrain), wantTimeLeft(pauseLimit)},
		"a client never prolongs it": {createLateTopic, pauseBeforeLogErasure, sleep(readingTime - time.Second), reassignLate, wantTimeLeft(time.Second)},

		"an ISR change of the topic is not urgent": {pauseBeforeLogErasure, shrink(t0Partition), notify(t0Partition), wantTimeLeft(readingTime)},
		"one of another topic is":                  {createLateTopic, pauseBeforeLogErasure, shrink(late), wantTimeLeft(pauseLimit)},
		"also if its leader has written it":        {createLateTopic, pauseBeforeLogErasure, notify(late), wantTimeLeft(pauseLimit)},
	}.run(t, model.ControlMode)
	scripts{"--dead-man replaces it": {pauseBeforeLogErasure, wantTimeLeft(pauseLimit)}}.run(t, model.ControlMode, withDeadManFlag)
}
