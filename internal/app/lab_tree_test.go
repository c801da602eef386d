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
)

// A lab can start from an existing tree of znodes, with a simulated broker in place of each
// registered one.

var startNewBroker = model.StartBroker{Broker: -1}

// The reports are trees of broken clusters. No controller can load some of them, so the test only
// requires that it tries, and that the lab stays usable.
func TestLabStartsFromEachReport(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../cluster/state/testdata/reports/*.json")
	must(t, err)
	if len(files) == 0 {
		t.Fatal("found no reports")
	}

	for _, file := range rounds.Sample(files, 4) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".json"), func(t *testing.T) {
			t.Parallel()
			znodes := app.LabZnodes(labtest.LoadSnapshot(t, file))
			ids := registeredBrokers(znodes)

			l := labtest.Start(t, lab.Options{Brokers: 3, Znodes: znodes})
			frame := l.Await("the controller has handled its first events", func(f *model.Frame) bool {
				historyOverflowed := f.History.First > 0
				return historyOverflowed || len(labtest.Steps[*model.End](f, 0)) > 1
			})

			for _, id := range ids {
				checkEqual(t, fmt.Sprintf("broker %d is registered", id), znodeExists(l, model.BrokerIDPath(id)), true)
			}
			for _, broker := range frame.Brokers {
				if slices.Contains(ids, broker.ID) && broker.State == "down" {
					t.Errorf("broker %d is down, want it running", broker.ID)
				}
			}

			// The lab accepts commands.
			notice := l.Try(startNewBroker)
			nextIDIsFree := len(ids) > 0 && slices.Max(ids) < math.MaxInt32
			if nextIDIsFree && notice.Level != model.Info {
				t.Errorf("starting a new broker: got %s %q, want success", notice.Level, notice.Text)
			}
			l.Session().Do(model.Pause{})
			l.Await("the controller is paused", func(f *model.Frame) bool { return f.Run == model.Paused })
		})
	}
}

func registeredBrokers(znodes []server.Znode) []int32 {
	var ids []int32
	for _, znode := range znodes {
		if ref := model.ParsePath(znode.Path); ref.Kind == model.BrokerZnode {
			ids = append(ids, ref.Broker)
		}
	}
	return ids
}

func TestLabAcceptsUnusualBrokerIDs(t *testing.T) {
	registration := []byte(`{"version":1,"host":"x","port":1,"endpoints":["PLAINTEXT://x:1"]}`)
	topic := []byte(`{"version":1,"partitions":{"0":[1000,2147483647],"1":[7,0]}}`)
	l := labtest.Start(t, lab.Options{Brokers: 3, Znodes: []server.Znode{
		{Path: "/brokers/ids/0", Data: registration},
		{Path: "/brokers/ids/1000", Data: registration},       // the controller's usual ID
		{Path: "/brokers/ids/2147483647", Data: registration}, // the highest possible ID
		{Path: "/brokers/topics/t", Data: topic},
	}})
	frame := l.Await("both partitions are online", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.Controller.Self && f.View.PartitionCounts[model.OnlinePartition] == 2
	})

	checkEqual(t, "controller ID", frame.Controller.ID, 1001)
	var states []string
	for _, broker := range frame.Brokers {
		states = append(states, fmt.Sprintf("%d %s", broker.ID, broker.State))
	}
	checkEqual(t, "brokers", states, []string{"0 live", "7 down", "1000 live", "2147483647 live"})
	checkRejected(l, startNewBroker, "beyond 2147483647")

	// Broker 7 was never registered, but it has a replica and can be started.
	l.RestartBroker(7)
	l.Await("all replicas are online", func(f *model.Frame) bool {
		return f.View.ReplicaCounts[model.OnlineReplica] == 4
	})
}
