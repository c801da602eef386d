package state

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check that a Cluster reports the znodes that it can't read or parse, and carries on.

// damagedPartitions has a row for each partition of topic t in newDamagedCluster. Kafka ignores a state
// that is not a JSON object, so its partition is still new. It fails on an object that lacks fields.
var damagedPartitions = []struct {
	name      string
	partition int32
	znode     model.Znode // the partition's state, without its path
	wantState string
	wantWhy   []string // the reasons why the partition is not online
}{
	{
		name:      "fields are missing",
		partition: 0,
		znode:     model.Znode{Data: []byte(`{"leader":1}`)},
		wantState: "unreadable",
		wantWhy:   []string{"state-znode-unparsable", "no-live-replica"},
	},
	{
		name:      "not JSON",
		partition: 1,
		znode:     model.Znode{Data: []byte(`hello`)},
		wantState: "NewPartition",
		wantWhy:   []string{"state-znode-unparsable", "no-live-replica"},
	},
	{
		name:      "kstate may not read it",
		partition: 2,
		znode:     model.Znode{Err: "NOAUTH", Code: model.CodeNoAuth},
		wantState: "unreadable",
		wantWhy:   nil, // the partition may well be online
	},
	{
		name:      "empty",
		partition: 3,
		znode:     model.Znode{Data: []byte{}},
		wantState: "NewPartition",
		wantWhy:   []string{"state-znode-unparsable", "no-live-replica"},
	},
	{
		name:      "negative partition without a state",
		partition: -4,
		znode:     model.Znode{Missing: true},
		wantState: "NewPartition",
		wantWhy:   []string{"no-state-znode", "no-live-replica"},
	},
}

// newDamagedCluster returns a cluster with the damagedPartitions. The znodes of their only broker, of
// another topic and of the controller epoch are unparsable too.
func newDamagedCluster() *Cluster {
	const assignment = `{"partitions":{"0":[1],"1":[1],"2":[1],"3":[1],"-4":[1]}}`
	s := NewCluster(DefaultConfig())
	s.Apply(model.Znode{Path: "/brokers/topics/t", Data: []byte(assignment)})
	for _, damaged := range damagedPartitions {
		damaged.znode.Path = znode.TopicPartitionStatePath(model.TP("t", damaged.partition))
		s.Apply(damaged.znode)
	}

	s.Apply(model.Znode{Path: "/brokers/topics/u", Data: []byte(`[`)})
	s.Apply(model.Znode{Path: "/brokers/ids/1", Data: []byte(`creator:host:9092`)})
	s.Apply(model.Znode{Path: "/controller_epoch", Data: []byte(`seven`)})
	return s
}

func TestDamagedPartitionsHaveStatesAndReasons(t *testing.T) {
	s := newDamagedCluster()
	checkEqual(t, "number of partitions", s.View().PartitionCount(), len(damagedPartitions))

	for _, tt := range damagedPartitions {
		t.Run(tt.name, func(t *testing.T) {
			tp := model.TP("t", tt.partition)
			checkEqual(t, "state", PartitionStateName(s.View().Partition(tp)), tt.wantState)
			if got := s.Why(tp); !slices.Equal(got, tt.wantWhy) {
				t.Errorf("got reasons %q, want %q", got, tt.wantWhy)
			}
		})
	}
}

func TestDamagedZnodesAreReported(t *testing.T) {
	var paths []string
	for _, znodeErr := range newDamagedCluster().ZnodeErrors() {
		paths = append(paths, znodeErr.Path)
		if !strings.Contains(znodeErr.Err, znodeErr.Path) {
			t.Errorf("got error %q, want it to name %s", znodeErr.Err, znodeErr.Path)
		}
	}

	checkEqual(t, "paths with errors", paths, []string{
		"/brokers/ids/1",
		"/brokers/topics/t/partitions/0/state",
		"/brokers/topics/t/partitions/1/state",
		"/brokers/topics/t/partitions/2/state",
		"/brokers/topics/t/partitions/3/state",
		"/brokers/topics/u",
		"/controller_epoch",
	})
}

func TestUnparsableControllerEpochIsUnknown(t *testing.T) {
	const unknown = -1
	want := model.ControllerStatus{Status: model.ControllerAbsent, ID: unknown, Epoch: unknown}
	checkEqual(t, "Controller", newDamagedCluster().Controller(), want)
}

// Refused means that ZooKeeper has let kstate read nothing at all.
func TestDamagedClusterIsNotRefused(t *testing.T) {
	s := newDamagedCluster()

	checkEqual(t, "Refused", s.Refused(), false)
	checkEqual(t, "number of unlistable paths", len(s.Coverage().Paths(Listings)), 0)
}

func TestClusterIsRefusedIfNothingIsReadable(t *testing.T) {
	s := NewCluster(DefaultConfig())
	s.Apply(model.Znode{Path: "/"})
	for _, path := range []string{"/brokers", "/brokers/ids", "/brokers/topics", "/controller"} {
		s.Apply(model.Znode{Path: path, Err: "NOAUTH", Code: model.CodeNoAuth})
	}

	checkEqual(t, "Refused", s.Refused(), true)
	checkEqual(t, "unlistable paths", s.Coverage().Paths(Listings), []string{"/brokers", "/brokers/ids", "/brokers/topics"})
	checkEqual(t, "controller status", s.Controller().Status, model.ControllerUnknown)
}

func TestPermissionErrorIsRecognizedByItsCode(t *testing.T) {
	snap := NewSnapshot("")
	snap.Apply(model.Znode{Path: znode.ConfigUsersPath, Err: "access denied", Code: model.CodeNoAuth})
	snap.Apply(model.Znode{Path: znode.TopicPath("noauth"), Err: "get noauth: lost", Code: model.CodeConnectionLoss})
	s := ClusterOf(snap)

	denied, _ := s.ZnodeError(znode.ConfigUsersPath)
	checkEqual(t, "the denial is harmless", denied.HiddenByKafka(), true)
	lost, _ := s.ZnodeError(znode.TopicPath("noauth"))
	checkEqual(t, "the lost connection is a failure", lost.Failed, true)
}

func TestTreeFileMaySpellPermissionErrorInAnyWay(t *testing.T) {
	isDenial := map[string]bool{
		"NoAuth":                   true,
		"NOAUTH":                   true,
		"KeeperErrorCode = NoAuth": true,
		"ConnectionLoss":           false,
	}
	for spelling, want := range isDenial {
		file := &File{Znodes: []Znode{{Path: znode.ConfigUsersPath, Error: spelling}}}

		got, _ := ClusterOf(file.Snapshot()).ZnodeError(znode.ConfigUsersPath)

		checkEqual(t, spelling+" is harmless", got.HiddenByKafka(), want)
	}
}

// A controller fails with a NumberFormatException if it finds such a name under /brokers/ids.
func TestInvalidBrokerIDsAreReported(t *testing.T) {
	invalid := []string{"/brokers/ids/foo", "/brokers/ids/99999999999", "/brokers/ids/1x", "/brokers/ids/2\u009b"}
	s := NewCluster(DefaultConfig())
	for _, path := range invalid {
		s.Apply(model.Znode{Path: path, Data: []byte("{}")})
		s.Apply(model.Znode{Path: path + "/below"})
	}
	s.Apply(model.Znode{Path: "/brokers/names/foo"}) // not under /brokers/ids, so no error

	var reported []string
	for _, znodeErr := range s.ZnodeErrors() {
		reported = append(reported, znodeErr.Path)
		if want := "not a broker id"; !strings.Contains(znodeErr.Err, want) {
			t.Errorf("got error %q, want it to contain %q", znodeErr.Err, want)
		}
		if text.Printable(znodeErr.Err) != znodeErr.Err {
			t.Errorf("got error %q, want no control characters", znodeErr.Err)
		}
	}
	checkEqual(t, "paths with errors", reported, slices.Sorted(slices.Values(invalid)))

	for _, path := range invalid {
		s.Apply(model.Znode{Path: path, Missing: true})
	}
	if got := s.ZnodeErrors(); len(got) > 0 {
		t.Errorf("after removing the znodes: got errors %v, want none", got)
	}
}
