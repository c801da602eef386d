package migrate

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// testdata/migrations.json records several migrations that Kafka 3.9.2 carried out, step by step.
// Steps have names such as "forward: dual write", in which the first word names the migration.

// A recordedStep is one moment of such a migration.
type recordedStep struct {
	Step string

	// What could be seen from outside.
	OffsetRises bool                     `json:"rises"` // the offset in /migration was rising, as it does in dual-write mode
	Znodes      map[string]recordedZnode // by path
	Brokers     map[int32]recordedBroker `json:"nodes"`  // nil if the step passed too quickly to query them
	Controller  *loneController          `json:"quorum"` // nil if it wasn't queried

	// What was true.
	Want struct {
		Phase           Phase
		LookalikePhases []Phase         `json:"phases"` // all that look the same from outside, including Phase
		Modes           map[string]Mode // by broker ID
		FinalizeIsSafe  *bool           `json:"finalize"`
		RollbackIsSafe  *bool           `json:"back"` // nil if there was nothing to roll back
		Dangers         []Danger
	}
}

type recordedZnode struct {
	data      *string // nil if it has none
	ephemeral bool
}

// UnmarshalJSON decodes the array [data, ephemeral].
func (z *recordedZnode) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[]any{&z.data, &z.ephemeral})
}

type recordedBroker struct {
	KRaft   bool  // it runs in KRaft mode
	HasFlag bool  `json:"ready"` // the migration flag, zookeeper.metadata.migration.enable
	Offset  int64 // in the metadata log
}

func mustReadRecordedSteps(t *testing.T) []recordedStep {
	t.Helper()
	var steps []recordedStep
	mustReadJSON(t, "testdata/migrations.json", &steps)
	return steps
}

// observation returns what kstate would have observed at this step.
func (s *recordedStep) observation() Observation {
	cluster := state.NewCluster(state.DefaultConfig())
	for _, path := range slices.Sorted(maps.Keys(s.Znodes)) {
		cluster.Apply(s.znode(path))
	}
	cluster.SetDualWrite(s.OffsetRises)

	seen := Observation{Cluster: cluster}
	if s.Controller != nil {
		seen.Quorum = s.Controller.quorum()
	}
	if len(s.Brokers) > 0 {
		seen.Nodes = map[int32]*Node{}
	}
	for id, broker := range s.Brokers {
		seen.Nodes[id] = &Node{ID: id, Mode: modeOf(broker.KRaft, broker.HasFlag), Offset: broker.Offset}
	}
	return seen
}

func (s *recordedStep) znode(path string) model.Znode {
	recorded := s.Znodes[path]
	znode := model.Znode{Path: path}
	if recorded.data != nil {
		znode.Data = []byte(*recorded.data)
	}
	if recorded.ephemeral {
		znode.Stat.EphemeralOwner = anySession
	}
	return znode
}

// anySession is the owner of every ephemeral znode.
const anySession = 1

// observationOfOnly returns an observation of nothing but these znodes, given as data by path. Those with
// one of the ephemeralPaths are ephemeral.
func observationOfOnly(znodes map[string]string, ephemeralPaths ...string) Observation {
	cluster := state.NewCluster(state.DefaultConfig())
	for _, path := range slices.Sorted(maps.Keys(znodes)) {
		znode := model.Znode{Path: path, Data: []byte(znodes[path])}
		if slices.Contains(ephemeralPaths, path) {
			znode.Stat.EphemeralOwner = anySession
		}
		cluster.Apply(znode)
	}
	cluster.SetDualWrite(false)
	return Observation{Cluster: cluster}
}

// A loneController holds the responses of KRaft controller 3000, the only one in its quorum.
type loneController struct {
	Responds bool `json:"answers"`
	HasFlag  bool `json:"ready"` // the migration flag

	// Its metadata log.
	Epoch  int32
	Offset int64
	Copied *bool // the log records a completed copy from ZooKeeper; nil if unknown

	Finalized *bool // nil if unknown
}

// quorum returns what kstate concludes about the quorum from these responses.
func (c loneController) quorum() Quorum {
	if !c.Responds {
		return Quorum{Controllers: Controllers{{ID: 3000, Contact: NoAnswer}}}
	}
	return Quorum{
		Controllers: Controllers{{ID: 3000, Contact: Answered, Flag: &c.HasFlag, Active: true}},
		Leader:      &Leader{ID: 3000, Epoch: c.Epoch, Offset: c.Offset, Copied: c.Copied, Finalized: c.Finalized},
	}
}

// controllerThatSkippedCopy returns a controller that has found the /migration of an earlier attempt, and
// so has copied nothing. It is going to delete all topics from ZooKeeper, because it knows none of them.
func controllerThatSkippedCopy(epoch int32, offset int64) loneController {
	return loneController{Responds: true, HasFlag: true, Epoch: epoch, Offset: offset, Copied: new(false)}
}

// formatOptional returns the value that p points to as text, or "nil".
func formatOptional[T any](p *T) string {
	if p == nil {
		return "nil"
	}
	return fmt.Sprint(*p)
}
