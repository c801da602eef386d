package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model/command"
)

// These tests cover problems on the brokers' disks. Each causes one with a scenario (docs/scenarios.md),
// and waits until "kstate audit" reports it.
// The helpers are in helpers_incident_test.go.

func TestIncidentFullDisk(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, ordersScenario+"fill disk of broker 2 to 97%")

	incident.waitForAudit(clitest.ExitFound,
		exactAlarms("disk-nearly-full"),
		hasFinding("disk-nearly-full", fields{"broker": 2, "dir": "/lab/broker-2/0"}))

	incident.repair(command.HealBroker{Broker: 2})
}

func TestIncidentFailedLogDir(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, `broker 2 dirs 2
start:
  create topic solo assignment 2
  expect eventually writable solo-0
  create topic shared assignment 2,3,1;2,3,1
  expect eventually writable shared-1
  fail log dir of broker 2 /lab/broker-2/0
  expect eventually leader solo-0 none
  wait idle`)
	lostPartitions := incident.broker(2).Status().Lost

	report := incident.waitForAudit(clitest.ExitFound,
		hasFinding("offline-log-dir", fields{
			"broker": 2, "dir": "/lab/broker-2/0", "severity": "error", "partitions": lostPartitions,
		}),
		hasFinding("offline-partition", fields{"partition": "solo-0", "because": "log-dir:2"}))

	// Neither a new controller nor an election would help.
	checkOmits(t, "the advice", report.Only("offline-partition").Commands(), "controller move", "elect run")

	incident.repair(command.RepairLogDirs{Broker: 2}, command.RestartBroker{Broker: 2})
}

// Broker 2 has the only in-sync replica, in a directory that fails. Broker 3 has most of the records.
func TestIncidentLastCopyInFailedLogDir(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, `lag 50ms
broker 2 dirs 2
topic orders assignment 2,3
start:
  expect eventually writable orders-0
  produce 100 to orders-0
  expect eventually records orders-0@3 100
  make broker 3 lagging
  produce 5 to orders-0
  expect eventually isr orders-0 2
  fail log dir of broker 2 /lab/broker-2/0
  expect eventually leader orders-0 none
  wait idle`)
	incident.waitForAudit(clitest.ExitFound,
		hasFinding("offline-partition", fields{"partition": "orders-0", "because": "log-dir:2"}))

	// An unclean election would choose broker 3, although broker 2 is live and in the ISR.
	preview := incident.previewElection("unclean")
	if preview.Leader != 3 || !preview.Unclean {
		t.Errorf("got the preview %+v, want an unclean election of broker 3", preview)
	}
	var dryRun clitest.ChangeOutput
	bootstrap := incident.prober.Bootstrap[0]
	incident.runJSON("elect run --strategy unclean --topic orders --dry-run --bootstrap-server "+bootstrap, &dryRun)
	if got, want := dryRun.Plan.Expect[0], "orders-0: leader none -> 3, UNCLEAN"; !strings.HasPrefix(got, want) {
		t.Errorf("the plan expects %q, want the prefix %q", got, want)
	}

	// The election must come before the directory's removal, after which broker 2 would lead with an empty log.
	var why struct {
		Answer string
		Causes []struct{ Resumes []string }
	}
	incident.runJSON("why broker 2", &why)
	checkContains(t, "the answer", why.Answer, "has failed")
	advice := strings.Join(why.Causes[0].Resumes, "\n")
	election := strings.Index(advice, "run an unclean election for orders-0")
	removal := strings.Index(advice, "remove the failed directory")
	if election < 0 || removal < election {
		t.Errorf("want an unclean election and then the directory's removal in the advice:\n%s", advice)
	}
	checkOmits(t, "the advice", advice, "repair or replace")

	// ZooKeeper alone doesn't show the failed directory, so that advice comes with a caveat.
	out := runKstate(t, "audit --zookeeper-only --zookeeper", incident.addr())
	checkStdout(t, out, clitest.ExitFound, "this won't help if a log directory has failed (pass --ask-brokers)")
}

func TestIncidentStrayReplica(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, `topic orders assignment 3,1
start:
  expect eventually writable orders-0
  produce 500 to orders-0
  kill broker 3
  expect eventually broker 3 down
  delete topic orders
  expect eventually deletion orders waiting`)
	incident.waitForAudit(clitest.ExitFound, hasFinding("deletion-blocked", fields{"topic": "orders"}))

	// Removing the topic's znodes by hand leaves its log on broker 3.
	topicZnodes := []string{
		"/brokers/topics/orders/partitions/0/state",
		"/brokers/topics/orders/partitions/0",
		"/brokers/topics/orders/partitions",
		"/brokers/topics/orders",
		"/config/topics/orders",
		"/admin/delete_topics/orders",
	}
	for _, path := range topicZnodes {
		incident.Do(command.WriteZnode{Path: path, Delete: true})
	}
	incident.Do(command.RestartController{})
	incident.startBroker(3)
	incident.waitForAudit(clitest.ExitOK,
		hasFinding("stray-replica", fields{"partition": "orders-0", "broker": 3, "bytes": 50000}))

	// That log keeps the broker from serving a new topic of the same name.
	incident.Do(command.CreateTopic{Topic: "orders", Assignment: [][]int32{{3, 1, 2}}})
	incident.waitForAudit(clitest.ExitFound,
		hasFinding("leader-not-serving", fields{"partition": "orders-0", "broker": 3, "severity": "error"}))

	incident.repair(command.DeleteTopic{Topic: "orders"})
}
