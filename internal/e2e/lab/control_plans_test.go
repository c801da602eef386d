package lab_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// Each change made from the dashboard of "kstate control" must show a plan, wait for confirmation,
// and end with a record in the audit log. The dashboard type is in control_dashboard_test.go.
func TestControlPlansAndAuditsEveryChange(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	cluster.Do(command.CreateTopic{Topic: "__consumer_offsets", Partitions: 1, ReplicationFactor: 3})
	options := newControlOptions(t, cluster)

	topicT := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "t"}}
	commands := []command.Command{
		command.TakeOver{},
		command.CreateTopic{Topic: "t", Assignment: [][]int32{{1, 2}}},
		command.Reassign{TopicPartition: model.TP("t", 0), Target: []int32{3, 1}},
		command.RunElection{Strategy: model.PreferredStrategy, Scope: topicT},
		command.Reassign{TopicPartition: model.TP("t", 0), Target: []int32{1, 3}},
		command.RunElection{Strategy: model.OfflineStrategy, Scope: topicT},
		command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}, Scope: topicT},
		command.AddPartitions{Topic: "t", Total: 2},
		command.DeleteTopic{Topic: "t"},
	}

	var wantAudited []string
	err := runControl(t.Context(), t, options, func(dash dashboard) {
		for _, cmd := range commands {
			plan := dash.plan(cmd)
			outcome := dash.confirm(plan)
			if !strings.HasPrefix(outcome, "done") {
				t.Fatalf("%s: got the outcome %q, want done", plan.What, outcome)
			}
			wantAudited = append(wantAudited, plan.What)
		}

		// An internal topic can't be deleted.
		plan := dash.plan(command.DeleteTopic{Topic: "__consumer_offsets"})
		if plan.Refused() == "" {
			t.Error("the plan to delete __consumer_offsets was not refused")
		}

		// A change that is still unfinished when kstate quits must be recorded too.
		dash.Submit(command.WithoutReply(command.Pause{AtBreakpoint: true})) // so that it outlasts the broker's death below
		plan = dash.plan(command.DeleteTopic{Topic: "orders"})
		dash.confirmWithoutWaiting(plan)
		dash.waitFor("the write", func(f *frame.Frame) bool { return f.Outcome != nil && f.Outcome.State != "writing" })
		wantAudited = append(wantAudited, plan.What)

		// A broker's death invalidates a plan, even though the paused controller hasn't handled it yet.
		plan = dash.plan(command.DeleteTopic{Topic: "clicks"})
		cluster.Do(command.KillBroker{Broker: 2})
		dash.waitFor("the notice about broker 2",
			func(f *frame.Frame) bool { return f.Pause.Urgent == "broker 2 is down" })
		outcome := dash.confirm(plan)
		checkContains(t, "the outcome of "+plan.What, outcome, "nothing was written", "broker 2 is down")
	})
	if err != nil {
		t.Fatal(err)
	}

	checkStdout(t, runKstate(t, "replay", options.Journal.Path), clitest.ExitOK, "OperatorTakeover")
	records := clitest.AuditedStages(t, options.AuditLog)
	for _, change := range wantAudited {
		if !slices.Contains(records, "end "+change) {
			t.Errorf("the audit log has no end record for %q: %q", change, records)
		}
	}
}
