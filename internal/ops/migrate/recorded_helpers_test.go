package migrate

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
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
	DualWrite bool              `json:"rises"` // the offset in /migration was rising
	Znodes    map[string][2]any // by path: the data, and whether the znode is ephemeral
	// The brokers' responses by ID, or nil if the step passed too quickly to query them.
	Nodes map[string]struct {
		KRaft, Ready bool
		Offset       int64
	}
	Quorum *loneController // nil if it wasn't queried

	// What was true.
	Want struct {
		Phase          Phase
		Phases         []Phase // the phases that look the same from outside
		Modes          map[string]Mode
		Finalize, Back *bool // whether these are safe
		Dangers        []Danger
	}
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
	cluster.SetDualWrite(s.DualWrite)

	seen := Observation{Cluster: cluster, Quorum: s.Quorum.quorum()}
	if len(s.Nodes) > 0 {
		seen.Nodes = map[int32]*Node{}
	}
	for key, node := range s.Nodes {
		id, err := strconv.Atoi(key)
		if err != nil {
			panic(err)
		}
		seen.Nodes[int32(id)] = &Node{ID: int32(id), Mode: modeOf(node.KRaft, node.Ready), Offset: node.Offset}
	}
	return seen
}

func (s *recordedStep) znode(path string) model.Znode {
	znode := model.Znode{Path: path}
	if data, ok := s.Znodes[path][0].(string); ok {
		znode.Data = []byte(data)
	}
	if ephemeral, _ := s.Znodes[path][1].(bool); ephemeral {
		znode.Stat.EphemeralOwner = 1
	}
	return znode
}

// observationOf returns an observation of nothing but these znodes, given as data by path. Those with
// one of the ephemeralPaths are ephemeral.
func observationOf(znodes map[string]string, ephemeralPaths ...string) Observation {
	step := recordedStep{Znodes: map[string][2]any{}}
	for path, data := range znodes {
		step.Znodes[path] = [2]any{data, slices.Contains(ephemeralPaths, path)}
	}
	return step.observation()
}

// A loneController holds the responses of controller 3000, the only one in its quorum.
type loneController struct {
	Answers bool // it responds at all
	Ready   bool // it has the migration flag
	Epoch   int32
	Offset  int64
	Copied  *bool // its metadata log records a completed copy
}

func (c *loneController) quorum() Quorum {
	switch {
	case c == nil:
		return Quorum{}
	case !c.Answers:
		return Quorum{Controllers: Controllers{{ID: 3000, Contact: NoAnswer}}}
	}
	return Quorum{
		Controllers: Controllers{{ID: 3000, Contact: Answered, Flag: &c.Ready, Active: true}},
		Leader:      &Leader{ID: 3000, Epoch: c.Epoch, Offset: c.Offset, Copied: c.Copied},
	}
}

// formatOptional returns the value that p points to as text, or "nil".
func formatOptional[T any](p *T) string {
	if p == nil {
		return "nil"
	}
	return fmt.Sprint(*p)
}
