package debugger_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// A fault makes one of the controller's steps fail, or has something else happen just before it. These
// tests inject faults into a controller on an in-memory cluster. See testSession in helpers_test.go.

// onFirstWrite returns a fault that affects the first write to a znode that matches path.
func onFirstWrite(path command.Pattern, effect command.FaultEffect) command.InjectFault {
	match := command.FaultMatch{At: command.AtOp, Op: command.AnyWrite, Path: path, Nth: 1}
	return injectFault(match, effect)
}

func injectFault(match command.FaultMatch, effect command.FaultEffect) command.InjectFault {
	return command.InjectFault{Fault: command.Fault{Match: match, Effect: effect}}
}

// The operation that a fault fails doesn't reach ZooKeeper, but the others in the same call do.
func TestFaultFailsOnlySecondMatchingWrite(t *testing.T) {
	cluster := newFakeCluster(0)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.waitUntilActive()
	session.mustExecute(injectFault(
		command.FaultMatch{At: command.AtOp, Op: command.CreateOp, Path: "/brokers/topics/*/partitions", Nth: 2},
		command.FaultEffect{Kind: command.AnswerCode, Code: model.CodeNoAuth},
	))

	cluster.createTopics("a", "b")

	shown := session.waitFor("the fault to be spent", func(f *frame.Frame) bool {
		return isIdle(f) && len(f.Faults) == 1 && f.Faults[0].Spent && f.View.KnowsTopic("b")
	})
	checkEqual(t, "matching operations", shown.Faults[0].Seen, 2)
	checkEqual(t, "failed operations", shown.Faults[0].Hit, 1)
	const want = "injected fault: ZooKeeper answered the request to create /brokers/topics/b/partitions with NOAUTH"
	if !historyHasRemark(&shown, want) {
		t.Errorf("the history lacks the remark %q", want)
	}
	if cluster.readZnode("/brokers/topics/a/partitions").Missing {
		t.Error("the first write didn't reach ZooKeeper")
	}
	if !cluster.readZnode("/brokers/topics/b/partitions").Missing {
		t.Error("the second write reached ZooKeeper despite the fault")
	}
}

// A failed check of /controller_epoch ends the event as if another controller had taken over. But
// /controller still names this one, so it stays active, as Kafka's would.
func TestFailedEpochCheckAbortsEventButKeepsRole(t *testing.T) {
	cluster := newFakeCluster(0)
	session := startSession(t, cluster, cluster.sessionOptions())
	epoch := session.waitUntilActive().Controller.Epoch
	session.mustExecute(onFirstWrite("*/state", command.FaultEffect{Kind: command.FenceFails}))

	cluster.createTopics("a")

	shown := session.waitFor("the event to end", func(f *frame.Frame) bool {
		return isActiveAndIdle(f) && f.View.KnowsTopic("a") && f.Faults[0].Spent
	})
	checkEqual(t, "state of a-0", shown.View.PartitionState(model.TP("a", 0)), model.NewPartition)
	checkEqual(t, "controller epoch", shown.Controller.Epoch, epoch)
	isAborted := func(end *model.End) bool {
		return end.Err != nil && strings.Contains(end.Err.Error(), "controller moved")
	}
	if !slices.ContainsFunc(stepsInHistory[*model.End](&shown), isAborted) {
		t.Error(`no event ended with the error "controller moved"`)
	}
}

// If the epoch check fails in the middle of a batch of requests to brokers, those stay unsent. The
// controller keeps its role, so the state machine's next batch fails because the last one isn't empty.
func TestDirtyBatchBreaksNextBatch(t *testing.T) {
	cluster := newFakeCluster(1)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.waitUntilActive()
	session.mustExecute(onFirstWrite("*", command.FaultEffect{Kind: command.LeavesDirty}))

	// A new topic's writes happen while no request is unsent, so they don't trigger the fault.
	cluster.createTopics("a")
	shown := session.waitFor("a-0 to be online", func(f *frame.Frame) bool {
		return isIdle(f) && f.View.PartitionState(model.TP("a", 0)) == model.OnlinePartition
	})
	if shown.Faults[0].Spent || shown.Open != nil {
		t.Fatalf("got fault %+v and open batch %+v, want an unspent fault and no batch", shown.Faults[0], shown.Open)
	}

	// The writes after a broker's death do.
	cluster.killBroker(2)
	shown = session.waitFor("the fault to be spent", func(f *frame.Frame) bool { return isIdle(f) && f.Faults[0].Spent })
	if shown.Open == nil || shown.Open.Machine != model.ReplicaStateMachine {
		t.Fatalf("got open batch %+v, want one of the replica state machine", shown.Open)
	}
	if !shown.Controller.Self {
		t.Fatalf("got controller %+v, want kstate", shown.Controller)
	}

	// The next topic's replicas then fail to come online.
	cluster.createTopics("b")
	shown = session.waitFor("topic b", func(f *frame.Frame) bool { return isIdle(f) && f.View.KnowsTopic("b") })
	const wantLog = "the request batch is not empty while creating a new one"
	isWantedLog := func(line *model.Log) bool {
		return line.Level == model.Error && strings.Contains(line.Text, wantLog)
	}
	if !slices.ContainsFunc(stepsInHistory[*model.Log](&shown), isWantedLog) {
		t.Errorf("the controller didn't log the error %q", wantLog)
	}
	replica := model.Replica{TopicPartition: model.TP("b", 0), Broker: 1}
	if shown.View.ReplicaState(replica) == model.OnlineReplica {
		t.Errorf("replica %v is online, want its transition to have failed", replica)
	}
}

// A DoFirst fault runs a command while the matching step waits. The step follows even if the command fails.
func TestDoFirstFaultRunsCommandBeforeStep(t *testing.T) {
	var session *testSession
	var waitingSteps []string // the step that was waiting during each command
	failCommand := func(ctx context.Context, _ command.Command) (string, error) {
		shown, err := session.Frame(ctx)
		if err == nil && shown.Run == frame.Waiting && shown.PendingStep != nil {
			waitingSteps = append(waitingSteps, shown.PendingStep.String())
		}
		return "", errors.New("no such process")
	}
	cluster := newFakeCluster(0)
	options := cluster.sessionOptions()
	options.Env = &fakeLab{Environment: cluster, operate: failCommand}
	session = startSession(t, cluster, options)
	session.waitUntilActive()

	killFirst := command.FaultEffect{Kind: command.DoFirst, Do: command.KillBroker{Broker: 1}}
	atTransition := command.FaultMatch{At: command.AtStep, Text: "move partition*OnlinePartition", Nth: 1}
	atRequest := command.FaultMatch{At: command.AtSend, Broker: 2, Request: model.LeaderAndIsrKind, Nth: 1}
	session.mustExecute(injectFault(atTransition, killFirst))
	session.mustExecute(injectFault(atRequest, killFirst))
	session.mustExecute(onFirstWrite("*/state", killFirst))
	cluster.createTopics("a")

	shown := session.waitFor("a-0 to be online after three faults", func(f *frame.Frame) bool {
		hits := 0
		for _, fault := range f.Faults {
			hits += fault.Hit
		}
		return isIdle(f) && onlinePartitions(f) == 1 && len(f.Faults) == 3 && hits == 3
	})
	if len(waitingSteps) != 3 {
		t.Fatalf("got commands during the steps %q, want three", waitingSteps)
	}
	checkContains(t, "first step", waitingSteps[0], "/state")
	if want := "move partition a-0"; !strings.HasPrefix(waitingSteps[1], want) {
		t.Errorf("second step: got %q, want prefix %q", waitingSteps[1], want)
	}
	if want := "send to broker 2 LeaderAndIsr"; !strings.HasPrefix(waitingSteps[2], want) {
		t.Errorf("third step: got %q, want prefix %q", waitingSteps[2], want)
	}
	if want := "injected fault: could not kill broker 1: no such process"; !historyHasRemark(&shown, want) {
		t.Errorf("the history lacks the remark %q", want)
	}
}

func TestControllerRecoversFromInjectedSessionExpiry(t *testing.T) {
	cluster := newFakeCluster(0)
	session := startSession(t, cluster, cluster.sessionOptions())
	oldEpoch := session.waitUntilActive().Controller.Epoch
	session.mustExecute(onFirstWrite("*/state", command.FaultEffect{Kind: command.ExpiresSession}))

	cluster.createTopics("a")

	session.waitFor("a-0 to be online in a new epoch", func(f *frame.Frame) bool {
		return isActiveAndIdle(f) && f.Controller.Epoch > oldEpoch && onlinePartitions(f) == 1
	})
}

// The environment here is not a debugger.Lab, so it lacks the means for some faults.
func TestInvalidFaultsAreRejected(t *testing.T) {
	cluster := newFakeCluster(0)
	session := startSession(t, cluster, cluster.sessionOptions())
	position := session.waitUntilActive().Position

	wrongPosition := onFirstWrite("*", command.FaultEffect{Kind: command.FenceFails})
	wrongPosition.Position = position + 3
	zerothMatch := onFirstWrite("*", command.FaultEffect{Kind: command.FenceFails})
	zerothMatch.Fault.Match.Nth = 0
	lostConnection := onFirstWrite("*", command.FaultEffect{Kind: command.LostAfter})
	labCommand := onFirstWrite("*", command.FaultEffect{Kind: command.DoFirst, Do: command.KillBroker{}})

	checkErrorContains(t, session.tryExecute(wrongPosition), "moved on")
	checkErrorContains(t, session.tryExecute(zerothMatch), "matches are counted from 1")
	checkErrorContains(t, session.tryExecute(lostConnection), "only the lab's ZooKeeper")
	checkErrorContains(t, session.tryExecute(labCommand), "works only in the lab")
	if faults := session.currentFrame().Faults; len(faults) != 0 {
		t.Errorf("got armed faults %v, want none", faults)
	}
}

func TestNoFaultsOptionRejectsValidFault(t *testing.T) {
	cluster := newFakeCluster(0)
	options := cluster.sessionOptions()
	options.NoFaults = "not without a flag"
	session := startSession(t, cluster, options)

	err := session.tryExecute(onFirstWrite("*", command.FaultEffect{Kind: command.FenceFails}))

	checkErrorContains(t, err, options.NoFaults)
}
