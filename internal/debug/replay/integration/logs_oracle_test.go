package integration_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/logoracle"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/userfile"
)

// TestRealLogSummaryMatchesZooKeeper has recorded the output of three real brokers, along with what ZooKeeper
// showed at a series of moments. The summary of the logs up to each moment must agree with that.
func TestLogSummaryAgreesWithRecordedZooKeeper(t *testing.T) {
	recordings := must(filepath.Glob("../../../logs/triage/testdata/history-*"))
	if len(recordings) == 0 {
		t.Fatal("found no recordings")
	}

	for _, dir := range recordings {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			outputs := readBrokerOutputs(dir)
			jsonLines := must(os.ReadFile(filepath.Join(dir, "moments.jsonl")))
			moments := bytes.Split(bytes.TrimSpace(jsonLines), []byte("\n"))
			random := rand.New(rand.NewPCG(1, 0))

			stride := rounds.Of(3, 1) // only a sweep checks every moment
			for i := 0; i < len(moments); i += stride {
				var moment logoracle.Moment
				mustSucceed(json.Unmarshal(moments[i], &moment))
				moment.Check(t, random, outputs)
			}
		})
	}
}

// readBrokerOutputs returns the recorded output of brokers 1 to 3, by broker ID.
func readBrokerOutputs(dir string) map[int32]string {
	outputs := map[int32]string{}
	for id := int32(1); id <= 3; id++ {
		path := filepath.Join(dir, fmt.Sprintf("broker-%d.log.gz", id))
		content := must(userfile.Path(path).Unpack())
		outputs[id] = string(must(io.ReadAll(content)))
		content.Close()
	}
	return outputs
}
