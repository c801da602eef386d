package app_test

import (
	"fmt"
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

// Starts a lab from the tree of each report, with simulated brokers in place of the
// registered ones. The controller must do what it can, and accept commands. Some trees
// can't be loaded by any controller: then it resigns and tries again, like Kafka's.
func TestALabOfEachReport(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../cluster/state/testdata/reports/*.json")
	if err != nil || len(files) == 0 {
		t.Fatal(len(files), err)
	}
	for _, name := range rounds.Sample(files, 4) {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".json"), func(t *testing.T) {
			t.Parallel()
			znodes := app.LabZnodes(labtest.LoadSnapshot(t, name))
			ids, _ := registered(znodes)
			d := labtest.Start(t, lab.Options{Brokers: 3, Znodes: znodes})
			x := d.Await("the controller has tried", func(f *model.Frame) bool { return f.History.First > 0 || len(labtest.Steps[*model.End](f, 0)) > 1 })
			for _, id := range ids {
				if _, code := d.Cluster().Store().Exists(model.BrokerIDPath(id)); code != server.OK {
					t.Errorf("broker %d is not registered: %s", id, code)
				}
			}
			for i := range x.Brokers {
				if b := &x.Brokers[i]; slices.Contains(ids, b.ID) && b.State == "down" {
					t.Errorf("broker %d is %s", b.ID, b.State)
				}
			}
			if n := d.Ask(model.StartBroker{Broker: -1}); n.Level != model.Info && len(ids) > 0 && ids[len(ids)-1] < 1<<31-1 {
				t.Errorf("one more broker: %s", n.Text)
			}
			d.Session().Do(model.Pause{})
			d.Await("it is paused", func(f *model.Frame) bool { return f.Run == model.Paused })
		})
	}
}

// registered returns the ids of a tree's brokers, sorted.
func registered(znodes []server.Znode) (ids []int32, odd bool) {
	for _, z := range znodes {
		if ref := model.ParsePath(z.Path); ref.Kind == model.BrokerZnode {
			ids = append(ids, ref.Broker)
			odd = odd || ref.Broker > 1000
		}
	}
	slices.Sort(ids)
	return ids, odd
}

func TestOddBrokerIDs(t *testing.T) {
	reg := func(id string) server.Znode {
		return server.Znode{Path: "/brokers/ids/" + id, Data: []byte(`{"version":1,"host":"x","port":1,"endpoints":["PLAINTEXT://x:1"]}`)}
	}
	topic := server.Znode{Path: "/brokers/topics/t", Data: []byte(`{"version":1,"partitions":{"0":[1000,2147483647],"1":[7,0]}}`)}
	d := labtest.Start(t, lab.Options{Brokers: 3, Znodes: []server.Znode{reg("0"), reg("1000"), reg("2147483647"), topic}})
	f := d.Await("all is up", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.Controller.Self && f.View.PartitionCounts[model.OnlinePartition] == 2
	})
	if f.Controller.ID != 1001 {
		t.Errorf("the controller is %d, beside a broker 1000", f.Controller.ID)
	}
	var states []string
	for _, b := range f.Brokers {
		states = append(states, fmt.Sprint(b.ID, b.State))
	}
	if want := []string{"0live", "7down", "1000live", "2147483647live"}; !slices.Equal(states, want) {
		t.Errorf("brokers %q, want %q", states, want)
	}
	if n := d.Ask(model.StartBroker{Broker: -1}); n.Level != model.Error || !strings.Contains(n.Text, "beyond 2147483647") {
		t.Errorf("a broker more: %s", n.Text)
	}
	d.Back(7) // it has replicas, but was not registered
	d.Await("its replica is online", func(f *model.Frame) bool { return f.View.ReplicaCounts[model.OnlineReplica] == 4 })
}
