package lab_test

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// These tests cover incidents in which records are lost or at risk. Each causes one with a scenario
// (docs/scenarios.md), and waits until "kstate audit" reports it.
// The helpers are in helpers_incident_test.go.

// The last ISR member crashes and is restarted, with or without its data.
func TestIncidentLeaderComesBackEmpty(t *testing.T) {
	// Broker 2 shuts down, and then broker 1 crashes as the only member of the ISR.
	const lastISRMemberCrashes = twoReplicaScenario + `
		shut down broker 2
		expect eventually isr orders-0 1
		kill broker 1
		expire session of broker 1
		expect eventually leader orders-0 none`

	t.Run("disk erased", func(t *testing.T) {
		t.Parallel()
		incident := startIncident(t, lastISRMemberCrashes)
		leader := incident.broker(1)
		if err := leader.EraseLogDir(leader.Dirs()[0].Path); err != nil {
			t.Fatal(err)
		}

		audit := restartBroker1AndAudit(incident, hasFinding("leader-started-empty", fields{"partition": "orders-0"}))

		checkContains(t, "the audit", audit, "save-logs")
	})
	t.Run("disk intact", func(t *testing.T) {
		t.Parallel()
		incident := startIncident(t, lastISRMemberCrashes)

		audit := restartBroker1AndAudit(incident, exactAlarms("broker-down", "replica-on-missing-broker", "under-replicated"))

		checkOmits(t, "the audit", audit, "save-logs")
	})
}

// restartBroker1AndAudit starts broker 1, and waits for the audit to meet want, both before and after
// new records are written. It returns the output of the last audit.
func restartBroker1AndAudit(incident *incident, want auditCondition) string {
	incident.Do(command.StartBroker{Broker: 1})
	incident.waitForAudit(clitest.ExitFound, want)

	incident.AwaitSettled()
	incident.Do(command.Produce{TopicPartition: orders0, Records: 500, Size: 100})
	return incident.waitForAudit(clitest.ExitFound, want).Output.Out
}

// After a shared start of 100 records, broker 2 takes 300 more as the only ISR member. After an unclean
// election, brokers 3 and 1 take 200 others. Broker 2 has the longest log, but lacks those 200.
func TestIncidentDivergedLogs(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, `lag 200ms
topic orders assignment 2,3,1
start:
  expect eventually writable orders-0
  produce 100 to orders-0
  make broker 1 lagging
  make broker 3 lagging
  produce 300 to orders-0
  expect eventually isr orders-0 2
  kill broker 2
  expire session of broker 2
  expect eventually leader orders-0 none
  heal broker 1
  heal broker 3
  elect unclean topic orders
  expect eventually isr orders-0 3,1
  wait idle
  produce 200 to orders-0
  make broker 1 lagging
  produce 1 to orders-0
  expect eventually isr orders-0 3
  kill broker 3
  expire session of broker 3
  expect eventually leader orders-0 none
  start broker 2
  wait idle`)
	incident.waitForAudit(clitest.ExitFound, hasFinding("broker-down", fields{"broker": 3}))
	incident.AwaitSettled()

	got := incident.previewElection("unclean")
	if got.Leader != 2 || got.LongestLog != 2 {
		t.Errorf("got the preview %+v, want it to elect broker 2, which has the longest log", got)
	}
	if got.RecordsLost != 200 {
		t.Errorf("got RecordsLost %v, want the 200 records that broker 2 lacks", got.RecordsLost)
	}

	// The audit offers broker 1 instead, and says that this would lose the 300 records of broker 2.
	report := incident.waitForAudit(clitest.ExitFound)
	checkContains(t, "the advice", report.Only("offline-partition").Commands(), "--leader 1 ")
	checkContains(t, "the audit", report.Output.Out, "at least 300")
}

// The state znode reverts to an earlier leader epoch, as after restoring a ZooKeeper backup.
func TestIncidentZooKeeperRolledBack(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, twoReplicaScenario+`
		shut down broker 1
		expect eventually leader orders-0 2
		wait idle
		write znode /brokers/topics/orders/partitions/0/state "{\"controller_epoch\":1,\"leader\":1,\"version\":1,\"leader_epoch\":0,\"isr\":[1,2]}"`)

	report := incident.waitForAudit(clitest.ExitFound,
		hasFinding("zookeeper-rolled-back", fields{"partitions": []string{"orders-0"}}))

	// Broker 2 still leads, and a new controller would act on the old state.
	if report.Has("offline-partition") {
		t.Errorf("the audit calls orders-0 offline:\n%s", report.Output.Out)
	}
	checkOmits(t, "the audit", report.Output.Out, "controller move")
}

// Kafka's unclean election takes the first live replica, here broker 1, even if another has more records.
// In the scenario, broker 1 has 100 records and broker 2 has 400, so 300 are lost.
func TestIncidentUncleanElectionPicksShorterLog(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, builtInScenario("unclean-choice"))

	// The preview predicts the loss.
	got := incident.previewElection("unclean")
	if got.Leader != 1 || !got.Unclean {
		t.Errorf("got the preview %+v, want an unclean election of broker 1", got)
	}
	if got.LongestLog != 2 || got.RecordsLost != 300 {
		t.Errorf("got the preview %+v, want LongestLog 2 and RecordsLost 300", got)
	}
	logEnds := map[int32]int64{}
	for _, candidate := range got.Candidates {
		if candidate.LogEndOffset != nil {
			logEnds[candidate.Broker] = *candidate.LogEndOffset
		}
	}
	if want := (map[int32]int64{1: 100, 2: 400}); !maps.Equal(logEnds, want) {
		t.Errorf("got the log end offsets %v, want %v", logEnds, want)
	}

	// kstate's plan elects the longer log instead. If broker 1 is named, it warns of the loss.
	var dryRun clitest.ChangeOutput
	elect := "elect run --strategy unclean --topic orders --dry-run --bootstrap-server " + system.ClosedAddress(t)
	incident.runJSON(elect, &dryRun)
	checkOmits(t, "the warnings", strings.Join(dryRun.Plan.Warnings, "\n"), "offsets lost")

	incident.runJSON(elect+" --leader 1", &dryRun)
	warnings := strings.Join(dryRun.Plan.Warnings, "\n")
	checkContains(t, "the warnings", warnings, "at least 300 offsets lost", "--leader 2")

	// Kafka's election does lose those records.
	incident.Do(command.RunElection{Strategy: model.OfflineUncleanStrategy})
	incident.Await("broker 2 has truncated its log", func(*frame.Frame) bool {
		logEnd, _ := incident.broker(2).LogEnd(orders0)
		return logEnd == 100
	})

	incident.repair(command.StartBroker{Broker: 3})
}

func TestUncleanElectionNamesItsLossOnce(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, builtInScenario("offline-unclean-election"))
	bootstrap := fmt.Sprint("127.0.0.1:", incident.Frame().View.Broker(2).Endpoints[0].Port)
	repeatedLoss := regexp.MustCompile(`will be lost.*will be lost`)
	lines := []string{
		"elect preview --strategy unclean",
		"elect run --strategy unclean --all --dry-run --bootstrap-server " + bootstrap,
	}

	for _, line := range lines {
		out := runKstate(t, line+" --ask-brokers --zookeeper", incident.addr())
		checkContains(t, "the output of "+line, out.Out, "has a longer log")
		if repeatedLoss.MatchString(out.Out) {
			t.Errorf("%s names the loss twice on one line:\n%s", line, out.Out)
		}
	}
}

// Tree files of format 5 store what the brokers reported. They must stay readable.
func TestFormat5TreeFileKeepsItsFindings(t *testing.T) {
	out := runKstate(t, "audit --tree", clitest.Testdata+"format5/tree.json")
	checkStdout(t, out, clitest.ExitFound, "if it had records before")
}
