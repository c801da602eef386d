package datadir

import (
	"math"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/txnlog"
)

// FuzzFiles checks that any bytes can be read as a log or snapshot without a panic.
func FuzzFiles(f *testing.F) {
	dir := unpackData(f, "close-session-without-list")
	log := mustRead(f, dataFile(dir, "log.1"))
	snapshot := mustRead(f, dataFile(dir, "snapshot.0"))
	f.Add(log[:700], snapshot)

	f.Fuzz(func(t *testing.T, log, snapshot []byte) {
		readEverything(t, map[string][]byte{"log.1": log, "snapshot.0": snapshot, "snapshot.2.snappy": snapshot})
	})
}

// FuzzRecords gives two log records valid checksums, so that their contents are decoded.
func FuzzRecords(f *testing.F) {
	// Seed with the first record of each type in a real log.
	path := dataFile(unpackData(f, "3.5.10"), "log.1")
	realLog := mustRead(f, path)
	seeded := map[Type]bool{}
	for _, record := range logRecords(f, path) {
		body := realLog[record.start+recordHeaderBytes : record.end-1]
		if txn, err := decodeTxn(body); err == nil && !seeded[txn.Type] {
			seeded[txn.Type] = true
			f.Add(body, body)
		}
	}

	f.Fuzz(func(t *testing.T, first, second []byte) {
		log := txnlog.NewLog()
		log = txnlog.AppendRecord(log, first)
		log = txnlog.AppendRecord(log, second)
		readEverything(t, map[string][]byte{"log.1": log})
	})
}

// readEverything writes files to a new directory, reconstructs several trees and replays the logs.
// At may return errors, but Open and Replay must succeed however damaged the files are.
func readEverything(t *testing.T, files map[string][]byte) {
	dir := t.TempDir()
	for name, data := range files {
		mustWrite(t, filepath.Join(dir, name), data)
	}

	d := mustOpen(t, dir)
	for _, zxid := range []int64{d.First.Zxid, d.Last.Zxid, d.tail.lastReadable, 0, 1} {
		_, _, _ = d.At(zxid)
	}
	mustReplay(t, d, 0, math.MaxInt64, func(step Step) {
		if step.Doubt != nil {
			_ = step.Doubt.String()
		}
	})
}
