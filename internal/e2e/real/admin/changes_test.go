//go:build real

package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// This file is the last part of TestRealObserveAndStateBesideKafka. It changes the cluster in each
// way that kstate offers: by writing znodes, by sending requests to a broker (--bootstrap-server),
// and from the dashboard. The checks share one cluster, so their order matters.

// checkAdminChanges expects that brokers 1 and 3 are down, and that the topic "unclean" has its
// replicas on brokers 2 and 3.
func checkAdminChanges(t *testing.T, cluster *realkafka.Cluster) {
	cluster.StartBroker(1)
	cluster.WaitBrokers(1, 2)
	session := &adminSession{
		t:         t,
		cluster:   cluster,
		kstate:    clitest.NewChanger(t, cluster.Connect()),
		viaBroker: " --bootstrap-server " + brokerAddress(cluster, 2),
	}

	start := time.Now()
	session.checkChangesViaZnodes()
	session.checkChangesViaBroker()
	session.checkInvalidChanges()
	session.checkDeletionWithoutPermission()
	session.checkDeletionWithDeadReplica()
	session.checkChangesFromDashboard()
	session.checkControllerMove()
	session.checkUncleanElection()
	t.Logf("the changes took %v", elapsed(start))
}

// An adminSession runs kstate's commands on one cluster.
type adminSession struct {
	t         *testing.T
	cluster   *realkafka.Cluster
	kstate    *clitest.Changer
	viaBroker string // flag that makes a command send a request instead of writing znodes
}

func (s *adminSession) checkChangesViaZnodes() {
	created := s.checkDone("topics create --topic changed --replica-assignment 1:2,2:1 --config retention.ms=60000")
	if len(created.Plan.Notes) == 0 {
		s.t.Error("topics create: got no notes, want one about the topic id")
	} else {
		checkContains(s.t, "first note of topics create", created.Plan.Notes[0], "topic id: yes")
	}

	s.checkDone("topics alter --topic changed --partitions 3 --replica-assignment 1:2")
	s.checkDone("reassign --topic changed --partition 0 --replicas 2,1")
	election := s.checkDone("elect run --strategy preferred --topic changed --partition 0")
	s.checkElectedLeader(election, "changed-0", 2)
}

func (s *adminSession) checkChangesViaBroker() {
	s.checkDone("reassign --topic changed --partition 1 --replicas 1,2" + s.viaBroker)

	// Kafka can elect at once, and still respond only when the request times out.
	election := s.checkDone("elect run --timeout 20s --strategy preferred --topic changed --partition 1" + s.viaBroker)
	s.checkElectedLeader(election, "changed-1", 1)

	s.checkRejected("reassign --topic changed --partition 1 --cancel"+s.viaBroker,
		clitest.ExitError, "is not being reassigned")

	needless := s.kstate.RunJSON(clitest.ExitOK, "elect run --strategy unclean --topic changed"+s.viaBroker)
	if needless.Written {
		s.t.Errorf("unclean election of a healthy topic: got %+v, want nothing written", needless)
	}
	checkContains(s.t, "unclean election of a healthy topic", needless.Plan.Nothing, "not needed")
}

func (s *adminSession) checkInvalidChanges() {
	tests := []struct{ command, wantErr string }{
		{"topics delete --topic nosuch", "there is no topic nosuch"},
		{"topics create --topic changed --partitions 1 --replication-factor 1", "topic changed already exists"},
		{"reassign --topic changed --partition 0 --replicas 1,3", "broker 3 is down or does not exist; choose from 1,2"},
		{"elect run --strategy preferred --topic nosuch", "there is no topic nosuch"},
	}
	for _, tt := range tests {
		s.checkRejected(tt.command, clitest.ExitError, tt.wantErr)
	}
}

func (s *adminSession) checkDeletionWithoutPermission() {
	s.mustSetPermissions(znode.DeleteTopicsPath, zk.PermAll&^zk.PermCreate)
	s.checkRejected("topics delete --topic changed", clitest.ExitUnknown, "NOAUTH")
	s.mustSetPermissions(znode.DeleteTopicsPath, zk.PermAll)
}

// checkDeletionWithDeadReplica leaves the deletion of "unclean" waiting for broker 3.
func (s *adminSession) checkDeletionWithDeadReplica() {
	deletion := s.kstate.RunJSON(clitest.ExitFound, "topics delete --topic unclean --timeout 4000")
	if !deletion.Written {
		s.t.Errorf("deletion with a dead replica: got %+v, want it written", deletion)
	} else {
		if got := deletion.Outcome.State; got != "waiting" {
			s.t.Errorf("deletion with a dead replica: got state %q, want waiting", got)
		}
		checkContains(s.t, "deletion with a dead replica", deletion.Outcome.Text, "broker 3")
	}

	s.checkRejected("topics delete --topic unclean", clitest.ExitError, "is being deleted")
}

func (s *adminSession) checkChangesFromDashboard() {
	// Reordering the replicas keeps the leader, so a preferred election has something to do.
	s.kstate.RunJSON(clitest.ExitOK, "reassign --topic changed --partition 2 --replicas 2,1")
	pane := clitest.OpenPane(s.t, 80, 24, "admin", "--zookeeper", s.cluster.Connect(), "--audit-log", s.kstate.Log)
	waitFor := func(what string, texts ...string) {
		s.t.Helper()
		pane.Await(clitest.Timeout, what, clitest.ContainsAll(texts...))
	}
	waitFor("the dashboard", "ADMIN", "connected")

	// Filter the list down to one topic.
	pane.Keys("2", "/")
	waitFor("the filter", "enter applies")
	pane.Keys("changed", "Enter")
	pane.Await(clitest.Timeout, "one topic", func(screen string) bool {
		return strings.Contains(screen, "changed") && !strings.Contains(screen, "clicks")
	})

	// Elect its preferred leaders.
	pane.Keys("V")
	waitFor("the plan", "1 leader will change.", "Tested on a copy: no data loss.", "y elect")
	pane.Keys("y")
	waitFor("the end of the election", "done", "1 of 1 partition elected")
	pane.LeaveDialogs()

	// Delete it.
	pane.AnswerDialog("D", "Delete a topic", "Enter")
	waitFor("the plan", "Confirm", "all records in the topic will be lost", "type changed")
	pane.Keys("changed", "Enter")
	waitFor("the end of the deletion", "[4 Step]", "changed was deleted")
	pane.LeaveDialogs()

	// Try to delete the topic that is already being deleted.
	pane.Keys("D")
	waitFor("the dialog", "Delete a topic")
	pane.Keys("unclean", "Enter")
	waitFor("the rejection", "Not possible:", "is being deleted")
	pane.LeaveDialogs()

	pane.Keys("q")
	pane.Await(clitest.Timeout, "that kstate has quit", func(screen string) bool {
		return !strings.Contains(screen, "ADMIN")
	})

	checkZnodeAbsent(s.t, s.cluster, znode.TopicPath("changed"))
	checkZnodeAbsent(s.t, s.cluster, znode.TopicConfigPath("changed"))
	checkZnodeAbsent(s.t, s.cluster, znode.DeleteTopicPath("changed"))
	checkContains(s.t, "audit log", string(clitest.MustReadFile(s.t, s.kstate.Log)), `"what":"delete topic changed"`)
}

func (s *adminSession) checkControllerMove() {
	move := s.checkDone("controller move --accept-data-loss")
	checkContains(s.t, "outcome of controller move", move.Outcome.Text, "epoch")
}

// checkUncleanElection elects an out-of-sync replica, because the only one in the ISR is dead.
func (s *adminSession) checkUncleanElection() {
	partition := model.TP("torn", 0)
	s.kstate.RunJSON(clitest.ExitOK, "topics create --topic torn --replica-assignment 1:2")
	s.cluster.TermBroker(2)
	s.waitForLeaderAndISR(partition, 1, []int32{1})

	// Kill broker 1, and delete its ephemeral znodes instead of waiting for its session to expire.
	s.cluster.KillBroker(1)
	for _, path := range []string{znode.BrokerIDPath(1), znode.ControllerPath} {
		if err := s.cluster.Conn.Delete(s.cluster.Chroot+path, -1); err != nil {
			s.t.Fatalf("delete %s: %v", path, err)
		}
	}
	s.cluster.StartBroker(2)
	s.cluster.WaitBrokers(2)
	s.waitForLeaderAndISR(partition, model.NoLeader, []int32{1})

	// No znode can request an unclean election.
	viaZnodes := s.kstate.RunWithInput("", "elect run --strategy unclean --topic torn --yes --zookeeper-only")
	if viaZnodes.Code == clitest.ExitOK {
		s.t.Errorf("unclean election via znodes: got %+v, want a failure", viaZnodes)
	}
	checkContains(s.t, "unclean election via znodes", viaZnodes.Err, "--ask-brokers")

	election := s.checkDone("elect run --strategy unclean --topic torn")
	s.checkElectedLeader(election, "torn-0", 2)
	s.waitForLeaderAndISR(partition, 2, []int32{2})
}

// checkDone runs a command, checks that its change was written and completed, and returns its report.
func (s *adminSession) checkDone(command string) clitest.ChangeOutput {
	s.t.Helper()
	report := s.kstate.RunJSON(clitest.ExitOK, command)
	if !report.Written {
		s.t.Errorf("%s: got %+v, want it written", command, report)
	}
	if report.Outcome == nil || report.Outcome.State != "done" {
		s.t.Errorf("%s: got outcome %+v, want done", command, report.Outcome)
	}
	return report
}

// checkRejected runs a command, and checks that it fails without writing anything.
func (s *adminSession) checkRejected(command string, wantCode int, wantErr string) {
	s.t.Helper()
	report := s.kstate.RunJSON(wantCode, command)
	if report.Written {
		s.t.Errorf("%s: got %+v, want nothing written", command, report)
	}
	checkContains(s.t, "error of "+command, report.Error, wantErr)
}

func (s *adminSession) checkElectedLeader(report clitest.ChangeOutput, partition string, want int32) {
	s.t.Helper()
	switch election := report.Elections[partition]; {
	case election == nil:
		s.t.Errorf("%s: got no election, want leader %d", partition, want)
	case election.Error != nil:
		s.t.Errorf("%s: got error %q, want leader %d", partition, *election.Error, want)
	case election.Leader == nil:
		s.t.Errorf("%s: got no leader, want %d", partition, want)
	case *election.Leader != want:
		s.t.Errorf("%s: got leader %d, want %d", partition, *election.Leader, want)
	}
}

func (s *adminSession) waitForLeaderAndISR(partition model.TopicPartition, leader int32, isr []int32) {
	s.t.Helper()
	path := s.cluster.Chroot + znode.TopicPartitionStatePath(partition)
	wait.For(s.t, fmt.Sprintf("leader %d and ISR %v of %s", leader, isr, partition), func() bool {
		data, _, err := s.cluster.Conn.Get(path)
		if err != nil {
			s.t.Fatalf("get %s: %v", path, err)
		}
		got, _, err := znode.DecodePartitionState(path, data)
		return err == nil && got.Leader == leader && slices.Equal(got.ISR, isr)
	})
}

// mustSetPermissions gives everyone the same permissions on a znode.
func (s *adminSession) mustSetPermissions(path string, permissions int32) {
	s.t.Helper()
	if _, err := s.cluster.Conn.SetACL(s.cluster.Chroot+path, zk.WorldACL(permissions), -1); err != nil {
		s.t.Fatal(err)
	}
}
