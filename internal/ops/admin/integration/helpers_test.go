package integration_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/zkwatch"
)

// The partitions of the topic that most labs in this package have.
var (
	t0 = model.TP("t", 0)
	t1 = model.TP("t", 1)
)

var drainBroker1 = command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}}

// startCluster starts a lab with three brokers, and connects an Administrator to it. Broker 1 leads t-0
// and t-1, and broker 2 follows. A killed broker stays registered. Elections run in batches of one
// partition, so draining broker 1 takes two batches.
func startCluster(t *testing.T) (*labtest.Lab, *admin.Administrator) {
	cluster := labtest.Start(t, lab.Options{
		Brokers:        3,
		SessionTimeout: labtest.Timeout,
		Topics:         []command.CreateTopic{{Topic: "t", Assignment: [][]int32{{1, 2}, {1, 2}}}},
	})
	cluster.AwaitOnline(2, 4) // partitions, replicas

	administrator := connect(t, zkwatch.Options{Servers: cluster.Cluster().Addr()})
	administrator.Planner.Pace = leaders.Pace{BatchSize: 1}
	return cluster, administrator
}

// connect returns an Administrator that may write to ZooKeeper. It is closed at the end of the test.
func connect(t *testing.T, options zkwatch.Options) *admin.Administrator {
	t.Helper()
	const dryRun = false
	administrator := &admin.Administrator{Ctx: t.Context()}
	if err := administrator.Connect(options, admin.Settings{}, dryRun); err != nil {
		t.Fatal(err)
	}

	// The first call of TempDir registers the directory's removal. On Windows, the audit log must be
	// closed before that, and cleanups run in reverse order.
	t.TempDir()
	t.Cleanup(administrator.Close)
	return administrator
}

var plaintext = security.Channel{Protocol: security.Plaintext}

// newProber returns a Prober that doesn't time out on a slow machine.
func newProber() *probe.Prober {
	return &probe.Prober{
		Channel:        plaintext,
		Pause:          time.Millisecond,
		ContactTimeout: labtest.Timeout,
		RequestTimeout: labtest.Timeout,
	}
}

// mustPlan prepares a command as the dashboard does.
func mustPlan(t *testing.T, administrator *admin.Administrator, cmd command.Command) *admin.Operation {
	t.Helper()
	operation, err := administrator.Plan(cmd)
	if err != nil {
		t.Fatal(err)
	}
	return operation.(*admin.Operation)
}

// mustPrepare prepares a change as a command does.
func mustPrepare(t *testing.T, administrator *admin.Administrator, change admin.PlanFunc) *admin.Operation {
	t.Helper()
	operation, err := administrator.Prepare(change)
	if err != nil {
		t.Fatal(err)
	}
	return operation
}

func planDeletion(topic string) admin.PlanFunc {
	return func(p *admin.Planner) (*admin.Plan, error) { return p.DeleteTopic(topic) }
}

// newRunOptions returns options that show nothing, ask nothing, and follow a change for labtest.Timeout.
func newRunOptions(t *testing.T) admin.RunOptions {
	return admin.RunOptions{
		AuditLog: filepath.Join(t.TempDir(), "audit.log"),
		Timeout:  labtest.Timeout,
		Show:     func(*command.Plan) error { return nil },
		Wrote:    func() {},
		Report:   func(admin.Progress) {},
	}
}

// checkError checks that err contains each wanted phrase.
func checkError(t *testing.T, err error, want ...string) {
	t.Helper()
	for _, phrase := range want {
		if !strings.Contains(fmt.Sprint(err), phrase) {
			t.Errorf("got error %v, want it to contain %q", err, phrase)
		}
	}
}

// isUnknownError reports whether err says that kstate can't tell the outcome of a change.
func isUnknownError(err error) bool {
	_, ok := errors.AsType[*source.UnknownError](err)
	return ok
}
