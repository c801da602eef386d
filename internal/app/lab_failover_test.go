package app_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// In these tests, the controller of a labtest.Lab loses /controller and runs for it again.

// awaitReelection waits until the lab's controller is active in the epoch after oldEpoch.
func awaitReelection(l *labtest.Lab, oldEpoch int32) frame.Frame {
	l.T.Helper()
	return l.Await("the controller is elected again", func(f *frame.Frame) bool {
		reelected := f.Controller.Self && f.Controller.Epoch == oldEpoch+1
		return reelected && f.Connection.Connected && labtest.Idle(f)
	})
}

func TestDeletingControllerZnodeCausesFailover(t *testing.T) {
	l := labtest.Start(t, lab.Options{Brokers: 3})
	before := l.AwaitDefaultTopics()
	from := labtest.LastPosition(&before)

	client := labtest.Client(t, l.Cluster().Addr())
	must(t, client.Delete(znode.ControllerPath, server.AnyVersion))
	after := awaitReelection(l, before.Controller.Epoch)

	var history strings.Builder
	for i := range after.History.N {
		if record := after.History.At(i); record.Position > from {
			history.WriteString(labtest.RecordText(record) + "\n")
		}
	}
	wantLines := []string{
		"» watch fired: NodeDeleted /controller",
		"begin Reelect",
		"/controller_epoch",
		"initializing partition state",
		"send to broker 1 UpdateMetadata",
		"end Reelect",
	}
	for _, want := range wantLines {
		if !strings.Contains(history.String(), want) {
			t.Errorf("the history of the failover lacks %q:\n%s", want, &history)
		}
	}
	l.AwaitOnline(defaultPartitions, defaultReplicas)
}

func TestControllerRecoversFromRepeatedSessionExpiry(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()
	store := l.Cluster().Store()

	for range 2 {
		before := l.AwaitSettled()
		stat, code := store.Exists(znode.ControllerPath)
		mustEqual(t, "result of looking up /controller", code, server.OK)
		if !store.Expire(stat.EphemeralOwner) {
			t.Fatalf("the owner of /controller, %#x, is not an open session", stat.EphemeralOwner)
		}
		after := awaitReelection(l, before.Controller.Epoch)

		var events []string
		for _, end := range labtest.Steps[*model.End](&after, labtest.LastPosition(&before)) {
			events = append(events, end.Event.Event.String())
		}
		i := slices.Index(events, "Expire")
		if i < 0 || i+1 == len(events) || events[i+1] != "RegisterBrokerAndReelect" {
			t.Errorf("got events %q, want Expire followed by RegisterBrokerAndReelect", events)
		}
		l.AwaitOnline(defaultPartitions, defaultReplicas)
	}

	// The controller still notices new topics.
	l.Do(command.CreateTopic{Topic: "after", Partitions: 2, ReplicationFactor: 3})
	l.AwaitOnline(defaultPartitions+2, defaultReplicas+6)
}

func TestControllerThatLosesElectionDoesNotReportWinning(t *testing.T) {
	l := labtest.Start(t, lab.Options{Brokers: 1})
	l.AwaitSettled()

	// The next attempt to create /controller fails as if a broker had been faster.
	l.Do(command.InjectFault{Fault: command.Fault{
		Match: command.FaultMatch{
			At:   command.AtOp,
			Op:   command.OpMatch(model.OpCreate.String()),
			Path: command.Pattern(znode.ControllerPath),
			Nth:  1,
		},
		Effect: command.FaultEffect{Kind: command.AnswerCode, Code: model.CodeNodeExists},
	}})
	l.Session().Submit(command.WithoutReply(command.ExpireSession{Broker: -1})) // -1 is the controller

	reportsLoss := func(notice frame.Notice) bool {
		return notice.Level == model.Warn && strings.Contains(notice.Text, "another broker became the controller first")
	}
	shown := l.Await("the loss is reported", func(f *frame.Frame) bool {
		return slices.ContainsFunc(f.Notices, reportsLoss)
	})
	for _, notice := range shown.Notices {
		if strings.Contains(notice.Text, "was elected as the controller") {
			t.Errorf("got notice %q, want no claim of victory", notice.Text)
		}
	}
}
