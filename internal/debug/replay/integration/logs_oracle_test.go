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

// The recordings are of TestRealLogSummaryMatchesZooKeeper.
func TestTheSummaryAgreesWithZooKeeper(t *testing.T) {
	recordings := must(filepath.Glob("../../../logs/triage/testdata/history-*"))
	if len(recordings) == 0 {
		t.Fatal("no recordings")
	}
	for _, dir := range recordings {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			outputs := map[int32]string{}
			for id := int32(1); id <= 3; id++ {
				content := must(userfile.Path(filepath.Join(dir, fmt.Sprintf("broker-%d.log.gz", id))).Unpack())
				outputs[id] = string(must(io.ReadAll(content)))
				content.Close()
			}
			lines := bytes.Split(bytes.TrimSpace(must(os.ReadFile(filepath.Join(dir, "moments.jsonl")))), []byte("\n"))
			random := rand.New(rand.NewPCG(1, 0))
			for i := 0; i < len(lines); i += rounds.Of(3, 1) {
				var m logoracle.Moment
				must(0, json.Unmarshal(lines[i], &m))
				m.Check(t, random, outputs)
			}
		})
	}
}
