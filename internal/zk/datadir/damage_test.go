package datadir

import (
	"bytes"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/rounds"
)

// These tests damage a data directory, and check that the rest is still read and the damage is
// reported. Most start from unpackKafkaData, which has snapshot.0, log.1 (zxids 0x1 to 0x54),
// snapshot.53 and log.55 (0x55 to 0x88).

// replayZxids is like replayAll, but returns only the zxids of the transactions.
func replayZxids(t testing.TB, d *Dir) (zxids []int64, anomalies []Anomaly) {
	t.Helper()
	txns, anomalies := replayAll(t, d)
	for _, txn := range txns {
		zxids = append(zxids, txn.Zxid)
	}
	return zxids, anomalies
}

// recordOf returns the record of the transaction with the given zxid.
func recordOf(records []logRecord, zxid int64) logRecord {
	return records[slices.IndexFunc(records, func(r logRecord) bool { return r.zxid == zxid })]
}

func TestCorruptByteLosesAtMostOneTransaction(t *testing.T) {
	dir := unpackKafkaData(t)
	path := dataFile(dir, "log.55")
	intact := mustRead(t, path)
	records := logRecords(t, path)
	allZxids, _ := replayZxids(t, mustOpen(t, dir))
	stride := int64(61)
	if rounds.Thorough() {
		stride = 11
	}

	for offset := int64(fileHeaderBytes); offset < records[len(records)-1].end; offset += stride {
		corrupt := bytes.Clone(intact)
		corrupt[offset] ^= 0xff
		mustWrite(t, path, corrupt)
		damaged := records[slices.IndexFunc(records, func(r logRecord) bool { return offset < r.end })]

		d := mustOpen(t, dir)
		zxids, anomalies := replayZxids(t, d)

		// The damaged transaction is lost, unless only its end-of-record marker was hit.
		want := slices.Clone(allZxids)
		if offset != damaged.end-1 {
			want = slices.DeleteFunc(want, func(zxid int64) bool { return zxid == damaged.zxid })
		}
		if !slices.Equal(zxids, want) {
			t.Fatalf("byte %d, in %#x: got transactions %x, want %x", offset, damaged.zxid, zxids, want)
		}

		// The damage is reported with its location.
		reported := slices.ContainsFunc(anomalies, func(a Anomaly) bool {
			return a.File == path && a.Offset == damaged.start && (a.Kind == Damaged || a.Kind == Torn)
		})
		if !reported {
			t.Fatalf("byte %d: got anomalies %v, want damage at byte %d", offset, anomalies, damaged.start)
		}

		// The latest tree is the one before the damage.
		if d.Last.Zxid != damaged.zxid-1 {
			t.Fatalf("byte %d: got last zxid %#x, want %#x", offset, d.Last.Zxid, damaged.zxid-1)
		}
		if _, _, err := d.At(d.Last.Zxid); err != nil {
			t.Fatalf("byte %d: %v", offset, err)
		}
	}
}

func TestTruncatedLogEndsAtLastCompleteRecord(t *testing.T) {
	dir := unpackKafkaData(t)
	path := dataFile(dir, "log.55")
	records := logRecords(t, path)

	for size := records[len(records)-1].end; size >= 0; size -= 17 {
		mustTruncate(t, path, size)
		wantZxid := int64(0x54) // the end of log.1
		for _, record := range records {
			if record.end <= size {
				wantZxid = record.zxid
			}
		}

		d := mustOpen(t, dir)
		state, _, err := d.At(d.Last.Zxid)
		if err != nil {
			t.Fatalf("cut to %d bytes: %v", size, err)
		}
		if state.Zxid != wantZxid {
			t.Fatalf("cut to %d bytes: got the tree at %#x, want %#x", size, state.Zxid, wantZxid)
		}
	}
}

// A damaged part of a disk often reads as zeros, which ZooKeeper would take for the end of the log.
func TestZerosInOlderLogAreReportedAsGap(t *testing.T) {
	dir := unpackKafkaData(t)
	path := dataFile(dir, "log.1")
	records := logRecords(t, path)
	gapStart := recordOf(records, 0xa).start
	log := mustRead(t, path)
	clear(log[gapStart:recordOf(records, 0xc).end])
	mustWrite(t, path, log)

	// Replay reports the damage and the gap, and continues to the end.
	d := mustOpen(t, dir)
	_, anomalies := replayAll(t, d)
	if len(anomalies) != 2 {
		t.Fatalf("Replay: got anomalies %v, want 2", anomalies)
	}
	if first := anomalies[0]; first.Kind != Damaged || first.Offset != gapStart {
		t.Errorf("Replay: got first anomaly %q, want damage at byte %d", first, gapStart)
	}
	checkAnomalies(t, "Replay", anomalies[1:], "transactions 0xa to 0xc are missing")
	checkZxid(t, "end of the data", d.Last.Zxid, 0x88)

	// After the gap, the tree is unknown until the next snapshot.
	_, _, err := d.At(0x40)
	checkErrorContains(t, "At(0x40)", err, "0xa to 0xc are missing")
	if _, anomalies, err := d.At(0x53); err != nil || len(anomalies) > 0 {
		t.Errorf("At(0x53): got anomalies %v and error %v, want neither", anomalies, err)
	}

	// Without that snapshot, AtEnd falls back to the tree before the gap.
	removeDataFiles(t, dir, "snapshot.53")
	state, anomalies, err := mustOpen(t, dir).AtEnd()
	if err != nil {
		t.Fatal(err)
	}
	checkZxid(t, "AtEnd", state.Zxid, 0x9)
	checkAnomalies(t, "AtEnd", anomalies, "transactions 0xa to 0xc are missing: this is the cluster before that")
}

func TestDamagedSnapshotFallsBackToOlderOne(t *testing.T) {
	dir := unpackKafkaData(t)
	want, _, err := mustOpen(t, dir).At(0x88)
	if err != nil {
		t.Fatal(err)
	}
	path := dataFile(dir, "snapshot.53")
	intact := mustRead(t, path)

	// Stay clear of the end of the file, because the snapshot can be loaded without its trailer.
	for offset := 0; offset < len(intact)-100; offset += 101 {
		corrupt := bytes.Clone(intact)
		corrupt[offset] ^= 0x41
		mustWrite(t, path, corrupt)

		state, anomalies, err := mustOpen(t, dir).At(0x88)
		if err != nil {
			t.Fatalf("byte %d: %v", offset, err)
		}
		if state.digest != want.digest {
			t.Fatalf("byte %d: got a tree with digest %x, want %x", offset, state.digest, want.digest)
		}
		if len(anomalies) != 1 || !strings.Contains(anomalies[0].String(), "snapshot.53") {
			t.Fatalf("byte %d: got anomalies %v, want one about snapshot.53", offset, anomalies)
		}
	}

	// If there is nothing to fall back to, the error names the damage.
	removeDataFiles(t, dir, "snapshot.0", "log.1")
	_, _, err = mustOpen(t, dir).At(0x88)
	checkErrorContains(t, "At(0x88) without older files", err, "snapshot.53, byte ")
}

// server-2 was the leader in epoch 1, and logged transactions that the other servers never got. It
// then missed the start of epoch 2, and caught up from a snapshot.
func TestFormerLeaderHasUndecidedAndMissingTransactions(t *testing.T) {
	d := mustOpen(t, unpackData(t, "server-2"))

	_, anomalies := replayAll(t, d)
	checkAnomalies(t, "Replay", anomalies,
		"transactions 0x100000085 to 0x100000097 may never have taken effect: another leader took over",
		"transactions 0x200000001 to 0x200000031 are missing",
	)

	// A tree that includes undecided transactions comes with a warning.
	_, anomalies, err := d.At(0x100000090)
	if err != nil {
		t.Fatal(err)
	}
	if len(anomalies) != 1 || anomalies[0].Kind != Undecided {
		t.Errorf("At(0x100000090): got anomalies %v, want one of kind %q", anomalies, Undecided)
	}

	// In the gap, there is no tree.
	if _, _, err := d.At(0x200000010); err == nil {
		t.Error("At(0x200000010) succeeded, want an error")
	}
	whileDown := time.UnixMilli(1797524374000)
	_, err = d.Find(whileDown)
	checkErrorContains(t, "Find of a time in the gap", err, "are missing. The tree is known at 0x100000097")
}

// At a restart, ZooKeeper stops reading at a damaged record, and then uses the same zxids again.
func TestTransactionsRewrittenAfterRestartAreLost(t *testing.T) {
	const rewritten = 25 // 0x70 to 0x88
	dir := unpackKafkaData(t)
	oldPath := dataFile(dir, "log.55")
	oldLog := mustRead(t, oldPath)
	record := recordOf(logRecords(t, oldPath), 0x70)

	// Repeat everything from 0x70 on in a new log, and damage that record's end marker in the old one.
	mustWrite(t, dataFile(dir, "log.70"), slices.Concat(oldLog[:fileHeaderBytes], oldLog[record.start:]))
	oldLog[record.end-1] = 0
	mustWrite(t, oldPath, oldLog)

	d := mustOpen(t, dir)
	_, anomalies := replayAll(t, d)
	if len(anomalies) != 2 {
		t.Fatalf("Replay: got anomalies %v, want the damage and the loss", anomalies)
	}
	checkAnomalies(t, "Replay", anomalies[1:],
		"transactions 0x70 to 0x88 were lost when ZooKeeper restarted from the damaged log")

	var lost, kept int
	mustReplay(t, d, 0x70, math.MaxInt64, func(step Step) {
		if step.Txn == nil {
			return
		}
		if step.Txn.Doubt == Lost {
			lost++
		} else {
			kept++
		}
	})
	if lost != rewritten || kept != rewritten {
		t.Errorf("got %d lost and %d kept transactions, want %d of each", lost, kept, rewritten)
	}
}
