package whatif

import (
	"encoding/base64"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// fuzzPaths are znodes that a controller reads. A fuzz input refers to them by index.
var fuzzPaths = []string{
	"/brokers/ids/1",
	"/brokers/ids/x",
	"/brokers/topics/t",
	"/brokers/topics/t/partitions/0/state",
	"/brokers/topics/u",
	"/brokers/topics/u/partitions/0/state",
	"/admin/reassign_partitions",
	"/admin/preferred_replica_election",
	"/admin/delete_topics/t",
	"/config/topics/t",
	"/isr_change_notification/isr_change_0000000001",
	"/log_dir_event_notification/log_dir_event_0000000001",
	"/feature",
	"/controller",
	"/latest_producer_id_block",
	"/isr_change_notification/é",
	"/brokers/topics/t/partitions/x",
}

// FuzzTakeOver puts arbitrary data into two znodes of a healthy cluster. A controller that takes over must
// start or say why it can't, every election must have a result, and nothing may panic.
func FuzzTakeOver(f *testing.F) {
	const (
		validState     = `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[2,1]}`
		statePathIndex = uint8(3)
	)
	for _, seed := range seedsFromReports(f) {
		f.Add(seed.pathIndex, seed.data, statePathIndex, []byte(validState)) // alone
		f.Add(seed.pathIndex, seed.data, seed.pathIndex+1, seed.data)        // also in the next path
	}

	f.Fuzz(func(t *testing.T, firstIndex uint8, firstData []byte, secondIndex uint8, secondData []byte) {
		znodes := map[string][]byte{
			"/brokers/ids/1":                       []byte(brokerRegistration(1)),
			"/brokers/ids/2":                       []byte(brokerRegistration(2)),
			"/brokers/topics/t":                    []byte(topicWithoutID),
			"/brokers/topics/t/partitions/0/state": []byte(validState),
			"/controller_epoch":                    []byte("7"),
			"/admin/delete_topics":                 nil,
			"/isr_change_notification":             nil,
		}
		znodes[fuzzPaths[int(firstIndex)%len(fuzzPaths)]] = firstData
		znodes[fuzzPaths[int(secondIndex)%len(fuzzPaths)]] = secondData

		c, takeover := mustTakeOver(t, binaryTreeFile(t, znodes))

		if !takeover.Starts {
			crashLoops := takeover.CrashLoop != nil && *takeover.CrashLoop
			if crashLoops && (takeover.ErrorClass == "" || takeover.Error == "") {
				t.Errorf("got %+v, want the reason for the crash loop", takeover)
			}
			return
		}
		checkElectionsHaveResults(t, c)
		mustDo(t, c, brokerDown(2))
		mustDo(t, c, finding.Change{Do: "auto_rebalance"})
	})
}

// checkElectionsHaveResults checks that each strategy gives each partition either a leader or an error.
func checkElectionsHaveResults(t *testing.T, c *Copy) {
	t.Helper()
	strategies := []model.Strategy{
		model.PreferredStrategy, model.OfflineUncleanStrategy, model.OfflineStrategy,
		model.ReassignStrategy, model.ControlledShutdownStrategy,
	}
	for _, strategy := range strategies {
		elections, err := c.Elect(t.Context(), strategy, c.Partitions(""))
		if err != nil {
			t.Fatal(err)
		}
		for name, election := range ByName(elections) {
			if (election.Error == nil) == (election.Leader == nil) {
				t.Errorf("%s election of %s: got %+v, want either a leader or an error", strategy, name, election)
			}
		}
	}
}

// binaryTreeFile returns a tree file (a saved cluster) with the given znodes, whose data need not be text.
func binaryTreeFile(t *testing.T, dataByPath map[string][]byte) string {
	type znode struct {
		Path      string  `json:"path"`
		Data      *string `json:"data_b64,omitempty"`
		Ephemeral bool    `json:"ephemeral"`
	}
	var znodes []znode
	for path, data := range dataByPath {
		z := znode{Path: path, Ephemeral: strings.HasPrefix(path, "/brokers/ids/")}
		if data != nil {
			z.Data = new(base64.StdEncoding.EncodeToString(data))
		}
		znodes = append(znodes, z)
	}

	text, err := json.Marshal(map[string]any{"format": 1, "znodes": znodes})
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

type fuzzSeed struct {
	pathIndex uint8 // in fuzzPaths
	data      []byte
}

// seedsFromReports returns the distinct data of the znodes in reportsDir, each with the first of the
// fuzzPaths that is of the same kind.
func seedsFromReports(f *testing.F) []fuzzSeed {
	files, err := filepath.Glob(reportsDir + "*.json")
	if err != nil || len(files) == 0 {
		f.Fatalf("found no reports: %v", err)
	}

	var seeds []fuzzSeed
	seen := map[string]bool{}
	for _, file := range files {
		for node := range loadTreeFile(f, file).All {
			kind := znode.ParsePath(node.Path).Kind
			index := slices.IndexFunc(fuzzPaths, func(path string) bool { return znode.ParsePath(path).Kind == kind })
			key := kind.String() + string(node.Data)
			if kind == znode.UnknownKind || index < 0 || seen[key] {
				continue
			}
			seen[key] = true
			seeds = append(seeds, fuzzSeed{pathIndex: uint8(index), data: node.Data})
		}
	}
	return seeds
}
