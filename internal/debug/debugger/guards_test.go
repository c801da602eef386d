package debugger_test

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestCommandsThatAreRefused(t *testing.T) {
	force := func(to model.PartitionState) action {
		t0 := model.TopicPartition{Topic: "t0"}
		return command(model.ForceMove{Transition: model.Transition{TopicPartition: t0, Broker: model.NoBroker, ToPartition: to}})
	}
	scripts{
		"a step during a call":                {blockCalls, createLateTopic, stepBy(model.IOGrain), wantError("still waiting for ZooKeeper")},
		"a command during the shutdown":       {blockCalls, createLateTopic, startResigning, pause, wantError("shutting down")},
		"a forced transition on real brokers": {force(model.NewPartition), wantError("only in the lab")},
		"killing a real broker":               {command(model.KillBroker{}), wantError("only in the lab")},
		"resetting a real cluster":            {command(model.ResetLab{}), wantError("only the lab")},
		"restarting a real controller":        {command(model.RestartController{}), wantError("only the lab")},
	}.run(t, model.ControlMode)
	scripts{
		"forcing a legal transition": {force(model.OfflinePartition), wantError("is legal")},
		"an election without partitions": {
			loseRole, command(model.RunElection{Strategy: model.PreferredStrategy}), wantError("no such partitions")},
		"an unknown setting": {command(model.ChangeSetting{Name: "colour", Value: "red"}), wantError("colour")},
	}.run(t, model.LabMode)
}

func TestTheEndOfAController(t *testing.T) {
	wantStopped := func(stopped bool) action {
		return func(r *rig) {
			if _, err := r.session.Frame(r.t.Context()); (err != nil) != stopped {
				r.t.Fatalf("want stopped = %t; Frame returns the error %v", stopped, err)
			}
		}
	}
	// Frame fails without a controller, so this checks the last frame that was published.
	wantShutDown := inOrder(wantStopped(true), sleep(time.Second), func(r *rig) {
		if x := r.session.lastPublished(); !idle(&x) || len(x.View.Brokers()) > 0 {
			r.t.Fatalf("the controller is at %v, and knows the brokers %v", x.At, x.View.Brokers())
		}
	})
	scripts{
		"no breakpoint delays a shutdown":        {breakAt("begin"), startResigning, wantShutDown},
		"a shutdown follows the current event":   {blockCalls, createLateTopic, startResigning, wantStopped(false), unblockCalls, wantShutDown},
		"an expired session cancels no shutdown": {blockCalls, createLateTopic, startResigning, expireSession, unblockCalls, wantShutDown},
		"no input is taken after a shutdown":     {startResigning, input(&model.SessionRenewed{Session: 9}), wantShutDown},
		"only Resign stops the session":          {input(&model.Stopping{}), wantStopped(false)},
		"no queued event runs after a shutdown": {
			startSlowMotion, blockCalls, createLateTopic, startResigning, input(&model.SessionRenewed{Session: 9}), unblockCalls, sleep(time.Second), func(r *rig) {
				if x := r.session.lastPublished(); x.At == nil || x.ContinuesAt != 0 {
					r.t.Fatalf("want the event to wait for good; the controller is at %v, and continues at %d", x.At, x.ContinuesAt)
				}
			}},
	}.run(t, model.ControlMode)
}

func TestSlowWorkAndRestarts(t *testing.T) {
	// overtake runs actions while the work that is already blocked stays so, and then lets that work finish.
	overtake := func(actions ...action) action {
		return func(r *rig) {
			var gate chan struct{}
			r.change(func() { gate, r.gate = r.gate, nil })
			defer close(gate)
			inOrder(actions...)(r)
		}
	}
	reset := command(model.ResetLab{})
	blockSuccessor := func(r *rig) {
		blockCalls(r.successor)
		r.t.Cleanup(func() { unblockCalls(r.successor) })
	}
	var records int
	countRecords := func(r *rig) { records = look(r.t, r.session).History.N }
	wantNoNewRecord := wantFrame("no new record", func(x *model.Frame) bool { return x.History.N == records })
	askForTopic := input(&model.Asked{ID: 1,
		Request: &model.CreateTopics{Topics: []model.NewTopic{{Topic: "new", Partitions: 1, ReplicationFactor: 1}}}})
	wantNewCluster := wantFrame("the new cluster", func(x *model.Frame) bool { return isActiveAndIdle(x) && x.View.TopicCount == 2 })
	killBeforeEvent := model.Fault{
		Match:  model.FaultMatch{At: model.AtStep, Text: "begin TopicChange", Nth: 1},
		Effect: model.FaultEffect{Kind: model.DoFirst, Do: model.KillBroker{}},
	}
	scripts{
		"a restart turns a step into a pause": {
			pause, stepBy(model.PhaseGrain), command(model.RestartController{}), wantAtStep("begin Startup")},
		"a late call is dropped": {blockCalls, createLateTopic, pause, overtake(command(model.RestartController{})), wantAtStep("begin Startup")},
		"a late call of an admin request is dropped": {
			blockCalls, askForTopic, overtake(reset, blockSuccessor, askForTopic, countRecords), wantNoNewRecord},
		"a slow call of an admin request is made once": {blockCalls, askForTopic, countRecords, sleep(time.Second), wantNoNewRecord},
		"a step that a fault delayed is dropped": {
			command(model.InjectFault{Fault: killBeforeEvent}), blockCalls, createLateTopic, overtake(reset), wantNewCluster},
		"a command right behind a reset reaches the new controller": {
			together(model.ResetLab{}, model.Pause{}), wantPauseReason("paused on request")},
	}.run(t, model.LabMode)
}

func TestWhatStopsALeaderMove(t *testing.T) {
	moveTo := func(broker int32) action { return command(model.MoveLeaders{Goal: model.NamedLeader, Leader: broker}) }
	wantMoved := func(n int) action {
		return wantFrame(fmt.Sprint(n, " moved leaders"), func(x *model.Frame) bool { return x.View.Leads(1) == n })
	}
	fillABatch := func(r *rig) {
		r.change(func() {
			for i := range leaders.ReorderBatch {
				r.createTopicLocked(fmt.Sprint("more", i))
			}
		})
	}
	delayedMove := inOrder(pause, createLateTopic, moveTo(1)) // the move waits behind an event
	proceed := command(model.Continue{})
	scripts{
		"another move":         {delayedMove, moveTo(2), wantError("already being moved"), proceed, wantMoved(1)},
		"standby":              {loseRole, moveTo(1), wantError("not the controller")},
		"a refused plan":       {moveTo(7), wantError("cannot")},
		"an empty plan":        {moveTo(0), wantNotice("nothing to do")},
		"the operator":         {delayedMove, command(model.StopBatches{}), proceed, wantMoved(0)},
		"the loss of the role": {delayedMove, loseRole, proceed, wantNotice("no longer the controller")},
		"the death of a broker": {
			delayedMove, write(server.Delete(model.BrokerIDPath(2), server.AnyVersion)), proceed, wantNotice("gone down"), wantMoved(0)},
		"a disconnected target":           {setChannels(model.Channel{Broker: 1, Depth: 1}), moveTo(1), wantMoved(0)},
		"a silent target":                 {setChannels(model.Channel{Broker: 1, Connected: true, Depth: 1, HeadSince: 1}), moveTo(1), wantMoved(0)},
		"not another disconnected broker": {setChannels(model.Channel{Broker: 2, Depth: 1}), moveTo(1), wantMoved(1)},
		"the wait between batches": {
			fillABatch, moveTo(1), wantMoved(leaders.ReorderBatch), sleep(leaders.DefaultPause), wantMoved(leaders.ReorderBatch + 1)},
		"a reset": {delayedMove, command(model.ResetLab{}), wantMoved(0),
			wantFrame("no result of the move", func(x *model.Frame) bool { return len(x.Notices) == 2 })},
	}.run(t, model.LabMode)
}
