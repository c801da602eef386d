package debugger_test

import (
	"context"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// announce is what the dashboard does before it creates a znode by a plan of some age.
func announce(path string, age time.Duration) action {
	return func(r *rig) { r.lastErr = r.session.AnnounceWrite(r.t.Context(), []string{path}, time.Now().Add(-age)) }
}

func wantDeleted(topic string) action {
	return func(r *rig) {
		if !r.readZnode(model.TopicPath(topic)).Missing {
			r.t.Fatalf("%s is not deleted; the controller is at %v", topic, look(r.t, r.session).At)
		}
	}
}

func wantTimeLeft(d time.Duration) action {
	return wantFrame(d.String()+" to remain", func(x *model.Frame) bool { return x.ContinuesAt-x.Now == d.Milliseconds() })
}

var (
	t0Marker       = model.DeleteTopicPath("t0")
	deleteOwn      = inOrder(announce(t0Marker, 0), markDeleted)
	stepDeletion   = inOrder(pause, deleteOwn)
	offsetsAreNext = inOrder(wantPausedAtStep, wantAtStep("OfflinePartition -> NonExistentPartition"))
	logsAreNext    = inOrder(wantPausedAtStep, wantAtStep("OfflineReplica -> ReplicaDeletionStarted"))
	toNoWayBack    = inOrder(stepBy(model.EventGrain), offsetsAreNext, stepBy(model.EventGrain), logsAreNext)
	atNoWayBack    = inOrder(stepDeletion, toNoWayBack)
	proceed        = command(model.Continue{})
	anyKey         = command(model.KeepPaused{})
	walkAway       = sleep(readingTime + time.Second)
	wantRescue     = wantNotice("the deletion of t0 is abandoned")
	moveLate       = request(reassignmentRequest(model.ReassignmentTarget{TopicPartition: model.TP("late", 0), Target: []int32{1}}))
	deleteLate     = write(server.Create(model.DeleteTopicPath("late"), nil, 0))
)

func TestSteppedDeletionEndings(t *testing.T) {
	wantLateMoved := wantFrame("the client's move", func(x *model.Frame) bool { return len(x.View.Assignment(model.TP("late", 0)).Replicas) == 1 })
	allDown := inOrder(killBroker(0), killBroker(1), killBroker(2))
	isUnqueued := wantFrame("a topic that stays", func(x *model.Frame) bool { return x.View.KnowsTopic("t0") && !x.View.IsQueued("t0") })
	retract := func(r *rig) { r.session.RetractWrite([]string{t0Marker}) }
	scripts{
		"space":                  {atNoWayBack, proceed, noticed, wantDeleted("t0")},
		"space at once":          {stepDeletion, proceed, noticed, wantDeleted("t0")},
		"a step, then the timer": {atNoWayBack, stepBy(model.EffectGrain), walkAway, wantDeleted("t0"), wantEpoch(1)},

		"the timer":                 {atNoWayBack, walkAway, wantT0Intact, wantRunning, wantRescue},
		"the timer, while queued":   {stepDeletion, walkAway, wantT0Intact, wantRunning},
		"the timer, before a send":  {atNoWayBack, stepTo("send to broker 0 StopReplica"), walkAway, wantT0Intact},
		"the timer, while idle":     {allDown, stepDeletion, stepTo("end TopicDeletion"), stepBy(model.EventGrain), wantFrame("no work", idle), walkAway, isUnqueued},
		"a follower's death":        {atNoWayBack, killBroker(2), noticed, isUnqueued, wantLeader(0), wantRescue},
		"resigning":                 {atNoWayBack, resign, noticed, wantT0Intact},
		"resigning during the drop": {atNoWayBack, block, walkAway, resign, unblock, noticed, wantT0Intact},
		"resigning during a write":  {stepDeletion, stepTo(stateWrite), command(model.SetPace{Pace: 20}), noticed, block, proceed, resign, unblock, noticed, wantT0Intact},
		"losing the role":           {atNoWayBack, loseRole, noticed, wantNotice("so t0 may be deleted")},

		"a client's move goes on":     {addTopic, pause, moveLate, deleteOwn, timeout, wantT0Intact, wantLateMoved},
		"a client's deletion goes on": {addTopic, pause, deleteLate, deleteOwn, toNoWayBack, timeout, wantT0Intact, wantDeleted("late")},
		"a drop by key spares a move": {addTopic, pause, moveLate, deleteOwn, dropOutdated, noticed, wantT0Intact, wantAtStep("begin ApiPartitionReassignment")},
		"abandoning a move saves it":  {addTopic, pause, moveLate, deleteOwn, abandon, timeout, wantT0Intact, wantNotice("late-0 along with the deletion of t0")},

		"a client's deletion is not stepped": {pause, markDeleted, toNoWayBack, timeout, wantDeleted("t0")},
		"nor is one without a pause":         {deleteOwn, noticed, wantDeleted("t0")},
		"nor one that a client wrote first":  {stepDeletion, retract, timeout, wantDeleted("t0")},

		"the pause ends before the write": {pause, killBroker(2), noticed, announce(t0Marker, time.Minute), wantError("the pause ended")},
		"a failover would delete it":      {atNoWayBack, block, abandon, announce(t0Marker, 0), wantError("during a failover")},
	}.run(t, model.ControlMode)
	scripts{"the timer of --dead-man": {atNoWayBack, timeout, wantT0Intact}}.run(t, model.ControlMode, withDeadMan)
}

func TestSteppedDeletionStopsBeforeItErases(t *testing.T) {
	run := inOrder(proceed, sleep(10*time.Second))
	seek := command(model.RunUntil{Step: "no such step"})
	scripts{
		"in slow motion":           {stepDeletion, slowMotion, run, offsetsAreNext, run, logsAreNext, walkAway, wantT0Intact},
		"on a run to a breakpoint": {breakAt("topic=other"), stepDeletion, run, offsetsAreNext, run, logsAreNext, run, wantDeleted("t0")},
		"on a run to a text":       {stepDeletion, seek, offsetsAreNext, seek, logsAreNext},
		"unlike a client's":        {breakAt("topic=other"), pause, markDeleted, run, wantDeleted("t0")},
	}.run(t, model.ControlMode)
	scripts{"the lab takes the event": {pause, markDeleted, stepBy(model.EventGrain), wantAtStep("end TopicDeletion")}}.run(t, model.LabMode)
}

func TestContinueErasesNoMoreThanItsFrameHasShown(t *testing.T) {
	var seen model.Frame
	see := func(r *rig) { seen = look(r.t, r.session) }
	confirm := command(model.Continue{Seen: &seen})
	isRefused := inOrder(wantError("the screen was out of date"), wantPausedAtStep)
	stepSecond := inOrder(announce(model.DeleteTopicPath("late"), 0), deleteLate)
	scripts{
		"a current frame":      {atNoWayBack, see, confirm, noticed, wantDeleted("t0")},
		"before the deletion":  {pause, see, deleteOwn, confirm, isRefused},
		"before a second one":  {addTopic, stepDeletion, see, stepSecond, confirm, isRefused},
		"before a step":        {stepDeletion, see, toNoWayBack, confirm, isRefused},
		"before the rescue":    {atNoWayBack, see, walkAway, confirm, wantError("the screen was out of date")},
		"still in slow motion": {stepDeletion, slowMotion, see, command(model.SetPace{}), confirm, noticed, offsetsAreNext},
		"before the marker":    {pause, see, confirm, announce(t0Marker, time.Second), wantError("the pause ended")},
		"nothing is stepped":   {pause, see, markDeleted, stepBy(model.EventGrain), confirm, noticed, wantDeleted("t0")},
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
		"on resigning":                 {atNoWayBack, block, giveUp, wantError("deadline"), wantNotice(atRisk)},
		"while the connection is lost": {atNoWayBack, block, abandon, disconnect, wantWarning, unblock, wantRescue},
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
	elect := write(server.Create(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{t0}), 0))
	late := model.TP("late", 0)
	scripts{
		"any key renews it":          {atNoWayBack, wantTimeLeft(readingTime), minute, anyKey, wantTimeLeft(readingTime)},
		"the operator's election":    {pause, announce(model.PreferredReplicaElectionPath, 0), elect, wantTimeLeft(readingTime)},
		"a client's election":        {pause, elect, wantTimeLeft(pauseLimit), noticed, anyKey, wantTimeLeft(pauseLimit)},
		"it ends with the pause":     {addTopic, stepDeletion, proceed, noticed, pause, input(&model.UncleanEnabled{}), wantTimeLeft(pauseLimit)},
		"a client cuts it short":     {addTopic, atNoWayBack, minute, moveLate, noticed, anyKey, wantTimeLeft(pauseLimit - time.Second)},
		"so does its marker":         {addTopic, atNoWayBack, minute, deleteLate, wantTimeLeft(pauseLimit)},
		"the frame names it":         {addTopic, atNoWayBack, deleteLate, wantFrame("the name", func(x *model.Frame) bool { return x.ClientRequest == "to delete late" })},
		"a step renews the rest":     {addTopic, stepDeletion, moveLate, noticed, stepBy(model.EffectGrain), wantTimeLeft(pauseLimit)},
		"a client never prolongs it": {addTopic, atNoWayBack, sleep(readingTime - time.Second), moveLate, wantTimeLeft(time.Second)},

		"an ISR change of the topic is not urgent": {atNoWayBack, shrink(t0), notify(t0), wantTimeLeft(readingTime)},
		"one of another topic is":                  {addTopic, atNoWayBack, shrink(late), wantTimeLeft(pauseLimit)},
		"also if its leader has written it":        {addTopic, atNoWayBack, notify(late), wantTimeLeft(pauseLimit)},
	}.run(t, model.ControlMode)
	scripts{"--dead-man replaces it": {atNoWayBack, wantTimeLeft(pauseLimit)}}.run(t, model.ControlMode, withDeadMan)
}
