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

// A line of ASCII between lines of UTF-16 is decoded like this, and has no line ending.
const misdecodedLine = "吉灯捩›व慐瑲瑩潩㩮ㄠ䰉慥敤㩲ⴠ਱"

func TestLineThatIsNotUnderstoodIsNamed(t *testing.T) {
	const partition = "\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n"
	tests := []struct{ name, text, wantDoubt, wantNote string }{
		{name: "before an entry", text: misdecodedLine + partition, wantDoubt: "line 1"},
		{name: "before a prompt", text: partition + misdecodedLine + "PS C:\\>\n", wantNote: "line 2"},
		{name: "cut off at both ends", text: partition + "a\tPartition: 1\tLeader: none\n", wantDoubt: "line 2"},
	}
	for _, tt := range tests {
		result := mustRead(t, tt.text)

		if doubts := strings.Join(result.Doubts, "; "); !strings.Contains(doubts, tt.wantDoubt) {
			t.Errorf("%s: got the doubts %q, want %q", tt.name, doubts, tt.wantDoubt)
		}
		if notes := strings.Join(result.Notes, "; "); !strings.Contains(notes, tt.wantNote) {
			t.Errorf("%s: got the notes %q, want %q", tt.name, notes, tt.wantNote)
		}
	}
}

func TestTreeFileWithUndecodedDataOpensWithNote(t *testing.T) {
	result := mustRead(t, `{"format":1,"znodes":[{"path":"/config/topics/a","data":"m`+"\ufffd"+`n"}]}`)

	if notes := strings.Join(result.Notes, "; "); !strings.Contains(notes, "/config/topics/a") {
		t.Errorf("got the notes %q, want one that names the znode", notes)
	}
}
