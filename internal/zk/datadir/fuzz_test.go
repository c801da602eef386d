package datadir

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/txnlog"
	"kstate/internal/util/userfile"
)

// tryAll reads everything that a directory has. Damage must never cause a panic.
func tryAll(t *testing.T, dir string) {
	d, err := Open(userfile.Path(dir))
	if err != nil {
		t.Fatal(err)
	}
	for _, zxid := range []int64{d.First.Zxid, d.Last.Zxid, d.tail.lastReadable, 0, 1} {
		_, _, _ = d.At(zxid)
	}
	if err := d.Replay(0, math.MaxInt64, nil, func(s Step) error {
		if s.Doubt != nil {
			_ = s.Doubt.String()
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

func writeFiles(t testing.TB, files map[string][]byte) string {
	dir := t.TempDir()
	for name, data := range files {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func FuzzFiles(f *testing.F) {
	dir := filepath.Join(unpackData(f, "close-session-without-list"), "version-2")
	log, err := os.ReadFile(filepath.Join(dir, "log.1"))
	if err != nil {
		f.Fatal(err)
	}
	snapshot, err := os.ReadFile(filepath.Join(dir, "snapshot.0"))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(log[:700], snapshot)
	f.Fuzz(func(t *testing.T, log, snapshot []byte) {
		tryAll(t, writeFiles(t, map[string][]byte{"log.1": log, "snapshot.0": snapshot, "snapshot.2.snappy": snapshot}))
	})
}

// FuzzRecords gives the records valid checksums, so that their contents are decoded.
func FuzzRecords(f *testing.F) {
	dir := filepath.Join(unpackData(f, "3.5.10"), "version-2")
	log, err := os.ReadFile(filepath.Join(dir, "log.1"))
	if err != nil {
		f.Fatal(err)
	}
	seen := map[Type]bool{}
	for _, r := range recordsOf(f, filepath.Join(dir, "log.1")) {
		body := log[r.from+recordHeaderBytes : r.to-1]
		if x, err := decodeTxn(body); err == nil && !seen[x.Type] {
			seen[x.Type] = true
			f.Add(body, body)
		}
	}
	f.Fuzz(func(t *testing.T, first, second []byte) {
		log := txnlog.AppendRecord(txnlog.AppendRecord(txnlog.NewLog(), first), second)
		tryAll(t, writeFiles(t, map[string][]byte{"log.1": log}))
	})
}
