package paste

import (
	"strings"
	"testing"
)

// Package userfile has replaced each byte that it couldn't decode with U+FFFD.

func TestUndecodedBytesAroundOutputAreHarmless(t *testing.T) {
	remarked := strings.Replace(describeOutput, "\tElr: N/A\tLastKnownElr: N/A", " <-- f\ufffdllt aus", 1)

	result := mustRead(t, "C:\\J\ufffdrgen> kafka-topics --describe\n"+remarked+"Gr\ufffd\ufffde")

	checkEqual(t, "summary", summarize(result.Snapshot), summaryWithoutBrokers)
	checkEqual(t, "doubts", len(result.Doubts), 0)
}

func TestUndecodedOutputIsReported(t *testing.T) {
	pastes := map[string]string{
		"spaces":                  describeOutput + "Topic:\ufffda\ufffdPartition:\ufffd0\n",
		"name of a config":        strings.Replace(describeOutput, "min.insync", "m\ufffdn.insync", 1),
		"name of a deleted topic": describeOutput + "ord\ufffdrs - marked for deletion\n",
		"dash":                    describeOutput + "orders \ufffd marked for deletion\n",
	}
	for name, text := range pastes {
		doubts := strings.Join(mustRead(t, text).Doubts, "; ")

		if !strings.Contains(doubts, "as UTF-8") {
			t.Errorf("%s: got the doubts %q, want one about the encoding", name, doubts)
		}
	}
}

func TestTreeFileWithUndecodedDataOpensWithNote(t *testing.T) {
	result := mustRead(t, `{"format":1,"znodes":[{"path":"/config/topics/a","data":"m`+"\ufffd"+`n"}]}`)

	if notes := strings.Join(result.Notes, "; "); !strings.Contains(notes, "/config/topics/a") {
		t.Errorf("got the notes %q, want one that names the znode", notes)
	}
}
