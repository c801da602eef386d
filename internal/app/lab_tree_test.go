package app_test

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A lab, which is a simulated cluster, can start from an existing tree of znodes. It then runs a simulated
// broker in place of each registered one.

// nextFreeBrokerID makes the lab choose an ID above the existing ones.
const nextFreeBrokerID = -1

var startNewBroker = command.StartBroker{Broker: nextFreeBrokerID}

// startLabFromZnodes starts a lab with exactly the brokers that the znodes register.
func startLabFromZnodes(t *testing.T, znodes []server.Znode) *labtest.Lab {
	const anyPositiveCount = 3 // with znodes, the count only says whether to run brokers at all
	return labtest.Start(t, lab.Options{Brokers: anyPositiveCount, Znodes: znodes})
}

// The reports are trees of broken clusters. No controller can load some of them, so the test only
// requires that it tries, and that the lab stays usable.
func TestLabStartsFromEachReport(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../cluster/state/testdata/reports/*.json")
	must(t, err)
	if len(files) == 0 {
		t.Fatal("found no reports")
	}

	const everyFourth = 4 // a thorough run takes all files
	for _, file := range rounds.Sample(files, everyFourth) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".json"), func(t *testing.T) {
			t.Parallel()
			znodes := app.LabZnodes(labtest.LoadSnapshot(t, file))
			ids := registeredBrokers(znodes)

			l := startLabFromZnodes(t, znodes)
			f := l.Await("the controller has got past its start", isPastControllerStart)

			checkBrokersAreRegistered(t, l, ids)
			checkNoBrokerIsDown(t, f, ids)

			// The lab must still obey commands. Try and Pause fail the test if it doesn't respond.
			notice := l.Try(startNewBroker)
			mustSucceed := hasNextBrokerID(ids) // otherwise the lab may refuse
			if mustSucceed && notice.Level != model.Info {
				t.Errorf("starting a new broker: got %s %q, want success", notice.Level, notice.Text)
			}
			l.Pause()
		})
	}
}

// isPastControllerStart reports whether the controller has finished two events: Startup, in which it
// tries to load the tree, and one more, which shows that it has survived the attempt.
func isPastControllerStart(f *frame.Frame) bool {
	const fromBeginning = 0
	finishedEvents := len(labtest.Steps[*model.End](f, fromBeginning))
	historyOverflowed := f.History.First > 0 // then those two events may have been dropped
	return finishedEvents >= 2 || historyOverflowed
}

func checkBrokersAreRegistered(t *testing.T, l *labtest.Lab, ids []int32) {
	t.Helper()
	for _, id := range ids {
		if !znodeExists(l, znode.BrokerIDPath(id)) {
			t.Errorf("broker %d is not registered", id)
		}
	}
}

func checkNoBrokerIsDown(t *testing.T, f frame.Frame, ids []int32) {
	t.Helper()
	for _, broker := range f.Brokers {
		if slices.Contains(ids, broker.ID) && broker.State == "down" {
			t.Errorf("broker %d is down, want it running", broker.ID)
		}
	}
}

// hasNextBrokerID reports whether there is a highest ID, and an ID above it.
func hasNextBrokerID(ids []int32) bool { return len(ids) > 0 && slices.Max(ids) < math.MaxInt32 }

func registeredBrokers(znodes []server.Znode) []int32 {
	var ids []int32
	for _, node := range znodes {
		if ref := znode.ParsePath(node.Path); ref.Kind == znode.BrokerKind {
			ids = append(ids, ref.Broker)
		}
	}
	return ids
}

func TestLabAcceptsUnusualBrokerIDs(t *testing.T) {
	registration := []byte(`{"version":1,"host":"x","port":1,"endpoints":["PLAINTEXT://x:1"]}`)
	topic := []byte(`{"version":1,"partitions":{"0":[1000,2147483647],"1":[7,0]}}`)
	l := startLabFromZnodes(t, []server.Znode{
		{Path: "/brokers/ids/0", Data: registration},
		{Path: "/brokers/ids/1000", Data: registration},       // the controller's usual ID
		{Path: "/brokers/ids/2147483647", Data: registration}, // the highest possible ID
		{Path: "/brokers/topics/t", Data: topic},
	})
	shown := l.Await("both partitions are online", func(f *frame.Frame) bool {
		return labtest.Idle(f) && f.Controller.Self && f.View.PartitionCounts[model.OnlinePartition] == 2
	})

	checkEqual(t, "controller ID", shown.Controller.ID, 1001)
	var states []string
	for _, broker := range shown.Brokers {
		states = append(states, fmt.Sprintf("%d %s", broker.ID, broker.State))
	}
	checkEqual(t, "brokers", states, []string{"0 live", "7 down", "1000 live", "2147483647 live"})
	checkRejected(l, startNewBroker, "beyond 2147483647")

	// Broker 7 was never registered, but it has a replica and can be started.
	l.RestartBroker(7)
	l.Await("all replicas are online", func(f *frame.Frame) bool {
		return f.View.ReplicaCounts[model.OnlineReplica] == 4
	})
}
