package lab_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model/command"
	"kstate/model/frame"
)

// An operator runs commands that change a cluster. It adds the cluster's address (Addr) and an audit
// log (Log) to each command line:
//
//	op := newOperator(t, cluster.addr())
//	result := op.apply(clitest.ExitOK, "topics delete --topic orders")
//
// Such a command prints a plan, asks for confirmation, writes the change, and then follows it until
// it is done or --timeout has passed.
type operator struct{ *clitest.Changer }

func newOperator(t *testing.T, zooKeeperAddr string) operator {
	return operator{clitest.NewChanger(t, zooKeeperAddr)}
}

// servePlainCluster serves a tree without a running controller. clitest.PlainClusterTopic names one of its
// topics. If no ACL is given, anyone may write to it.
func servePlainCluster(t *testing.T, acl ...server.ACL) (*server.Store, operator) {
	t.Helper()
	store, changer := clitest.PlainCluster(t, acl...)
	return store, operator{changer}
}

// args returns the complete arguments for a command line.
func (op operator) args(line string) []string {
	return append(strings.Fields(line), "--zookeeper", op.Addr, "--audit-log", op.Log)
}

// run runs a command line with nothing on standard input.
func (op operator) run(line string) clitest.Output {
	op.T.Helper()
	return op.RunWithInput("", line)
}

// runAndType runs a command line, and types input at its confirmation prompt.
func (op operator) runAndType(line, input string) clitest.Output {
	op.T.Helper()
	return op.RunWithInput(input, line)
}

// apply runs a command line with --yes and --json, and returns its result. Any exit code other than
// wantCode ends the test.
func (op operator) apply(wantCode int, line string) clitest.ChangeOutput {
	op.T.Helper()
	return op.RunJSON(wantCode, line)
}

// runWithHook runs a command line with --yes, and calls hook when the command first prints trigger.
// The command waits for hook to return. Both of its output streams are in the result's Out.
func (op operator) runWithHook(ctx context.Context, line, trigger string, hook func()) clitest.Output {
	output := &clitest.Trigger{Text: trigger, Do: hook}
	code := clitest.Execute(ctx, op.args(line+" --yes"), strings.NewReader(""), output, output)
	return clitest.Output{Code: code, Out: output.String()}
}

// export saves the cluster to a tree file, and returns the file's path and contents.
func (op operator) export(flags ...string) (path string, snap *state.Snapshot) {
	op.T.Helper()
	path = tempPath(op.T, "tree.json")
	out := runKstate(op.T, "export --zookeeper "+op.Addr, append([]string{"--out", path}, flags...)...)
	checkExit(op.T, out, clitest.ExitOK)
	return path, labtest.LoadSnapshot(op.T, path)
}

// checkAuditRecords checks the number of records in the audit log.
func (op operator) checkAuditRecords(want int) {
	op.T.Helper()
	if got := op.AuditRecordCount(); got != want {
		op.T.Errorf("the audit log has %d records, want %d", got, want)
	}
}

func checkWritten(t *testing.T, result clitest.ChangeOutput) {
	t.Helper()
	if !result.Written {
		t.Errorf("the command wrote nothing, want a write; result: %+v", result)
	}
}

func checkNotWritten(t *testing.T, result clitest.ChangeOutput) {
	t.Helper()
	if result.Written {
		t.Errorf("the command wrote to the cluster, want no write; plan: %+v", result.Plan)
	}
}

// mustHaveOutcome ends the test unless a command left its change in the given state.
func mustHaveOutcome(t *testing.T, result clitest.ChangeOutput, wantState string) {
	t.Helper()
	if result.Outcome == nil || result.Outcome.State != wantState {
		t.Fatalf("got outcome %+v, want state %q; result: %+v", result.Outcome, wantState, result)
	}
}

// startSkewedLab starts a lab whose only topic, t, has the replicas 1,2,3 for every partition, so
// that broker 1 leads them all.
func startSkewedLab(t *testing.T, partitions int) (labCluster, operator) {
	t.Helper()
	topic := command.CreateTopic{Topic: "t", Assignment: slices.Repeat([][]int32{{1, 2, 3}}, partitions)}
	cluster := startLabWith(t, lab.Options{Brokers: 3, Topics: []command.CreateTopic{topic}})
	cluster.AwaitOnline(partitions, 3*partitions)
	return cluster, newOperator(t, cluster.addr())
}

// perBroker holds a number of partitions for each of the brokers 1, 2 and 3.
type perBroker struct{ broker1, broker2, broker3 int }

// waitForLeaders waits until each broker is both the leader and the preferred (first) replica of the
// given number of partitions of topic t.
func (c labCluster) waitForLeaders(want perBroker) {
	c.T.Helper()
	c.waitForLeadersAndPreferred(want, want)
}

// waitForLeadersAndPreferred waits until all partitions of topic t are online with three replicas,
// and their leaders and preferred replicas are distributed as given.
func (c labCluster) waitForLeadersAndPreferred(wantLeaders, wantPreferred perBroker) {
	c.T.Helper()
	goal := fmt.Sprintf("brokers 1 to 3 lead %v partitions and are preferred for %v", wantLeaders, wantPreferred)
	c.Await(goal, func(f *frame.Frame) bool {
		leaders, preferred, ready := countLeadersOfT(f)
		return ready && leaders == wantLeaders && preferred == wantPreferred
	})
}

// countLeadersOfT counts the partitions of topic t that each broker leads, and for which it is the
// preferred replica. ready is false unless every partition is online with three replicas.
func countLeadersOfT(f *frame.Frame) (leaders, preferred perBroker, ready bool) {
	for _, partition := range f.View.Topic("t").Partitions() {
		hasLeader := partition.IsOnline() && partition.Leader() >= 1
		if !hasLeader || len(partition.Assignment.Replicas) != 3 {
			return perBroker{}, perBroker{}, false
		}
		leaders.add(partition.Leader())
		preferred.add(partition.Assignment.Replicas[0])
	}
	return leaders, preferred, true
}

// add counts one more partition for a broker.
func (p *perBroker) add(id int32) {
	switch id {
	case 1:
		p.broker1++
	case 2:
		p.broker2++
	case 3:
		p.broker3++
	}
}
