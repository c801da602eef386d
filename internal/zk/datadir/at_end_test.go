package datadir

import (
	"bytes"
	"compress/gzip"
	"slices"
	"strings"
	"testing"
)

// These tests check what AtEnd does if files can't be read. They start from unpackKafkaData, which
// has snapshot.0, log.1 (zxids 0x1 to 0x54), snapshot.53 and log.55 (0x55 to 0x88).

// If kstate may not open a file, an older tree must not be mistaken for the current one.
func TestAtEndFailsIfNeededFileIsUnreadable(t *testing.T) {
	tests := []struct {
		name       string
		unreadable []string
		wantErr    string
	}{
		{
			name:       "last log",
			unreadable: []string{"log.55"},
			wantErr:    ", so what happened after 0x54 (2026-",
		},
		{
			name:       "first log",
			unreadable: []string{"log.1"},
			wantErr:    "the tree at 0x88 is not known: transaction 0x54 is missing. The tree is known at 0x53. log.1 cannot be read: ",
		},
		{
			name:       "first log and last snapshot",
			unreadable: []string{"log.1", "snapshot.53"},
			wantErr:    "transactions 0x1 to 0x54 are missing. The tree is known at 0x0. log.1 cannot be read: ",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			dir := unpackKafkaData(t)
			for _, name := range tt.unreadable {
				makeUnreadable(t, dataFile(dir, name))
			}

			_, _, err := mustOpen(t, dir).AtEnd()

			checkErrorContains(t, "AtEnd", err, tt.wantErr)
		})
	}
}

func TestAtEndSkipsUnreadableSnapshot(t *testing.T) {
	dir := unpackKafkaData(t)
	makeUnreadable(t, dataFile(dir, "snapshot.53"))

	state, anomalies, err := mustOpen(t, dir).AtEnd()
	if err != nil {
		t.Fatal(err)
	}

	checkZxid(t, "AtEnd", state.Zxid, 0x88)
	if len(anomalies) != 1 || anomalies[0].Kind != Unreadable {
		t.Fatalf("got anomalies %v, want one of kind %q", anomalies, Unreadable)
	}
	if anomalies[0].AboutTree() {
		t.Error("AboutTree = true, want false, because the logs give the exact tree")
	}
}

// If the end of the logs can't be read, the tree may be outdated even if no later zxid is known.
func TestAtEndWarnsIfEndOfLogsIsLost(t *testing.T) {
	tests := []struct {
		name        string
		damage      func(t *testing.T, dir string)
		wantAnomaly string
	}{
		{
			name: "half of a compressed log",
			damage: func(t *testing.T, dir string) {
				compressed := compress(t, mustRead(t, dataFile(dir, "log.55")))
				removeDataFiles(t, dir, "log.55")
				mustWrite(t, dataFile(dir, "log.55.gz"), compressed[:len(compressed)/2])
			},
			wantAnomaly: "; what came later is not known",
		},
		{
			name: "nothing but zeros",
			damage: func(t *testing.T, dir string) {
				mustWrite(t, dataFile(dir, "log.55"), make([]byte, 5000))
			},
			wantAnomaly: "This is the cluster at 0x54; what came later is not known",
		},
		{
			name: "no logs",
			damage: func(t *testing.T, dir string) {
				removeDataFiles(t, dir, "log.1", "log.55")
			},
			wantAnomaly: "there are no transaction logs, so this is the cluster at 0x53; what came later is not known. If the server keeps its logs elsewhere",
		},
		{
			name: "no logs and a damaged snapshot",
			damage: func(t *testing.T, dir string) {
				removeDataFiles(t, dir, "log.1", "log.55")
				mustTruncate(t, dataFile(dir, "snapshot.53"), 900)
			},
			wantAnomaly: "transactions 0x1 to 0x53 are missing: this is the cluster before that",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			dir := unpackKafkaData(t)
			tt.damage(t, dir)

			_, anomalies, err := mustOpen(t, dir).AtEnd()
			if err != nil {
				t.Fatal(err)
			}

			warned := slices.ContainsFunc(anomalies, func(a Anomaly) bool {
				return a.AboutTree() && strings.Contains(a.String(), tt.wantAnomaly)
			})
			if !warned {
				t.Errorf("got anomalies %v, want one about the tree that contains %q", anomalies, tt.wantAnomaly)
			}
		})
	}
}

func compress(t *testing.T, data []byte) []byte {
	t.Helper()
	var compressed bytes.Buffer
	writer := gzip.NewWriter(&compressed)
	if _, err := writer.Write(data); err != nil {
		t.Fatal(err)
	}
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	return compressed.Bytes()
}
