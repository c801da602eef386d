package datadir

import (
	"bytes"
	"compress/gzip"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/internal/util/userfile"
)

// record says where a transaction is in a file.
type record struct {
	zxid, from, to int64
}

func recordsOf(t testing.TB, path string) []record {
	t.Helper()
	f := &file{path: path, source: userfile.Path(path)}
	r, _, err := f.open(func(int64) bool { return true })
	if err != nil {
		t.Fatal(err)
	}
	defer r.close()
	var list []record
	for {
		from := r.offset
		x, doubt := r.next()
		if x == nil {
			if doubt != nil {
				t.Fatal(doubt)
			}
			return list
		}
		list = append(list, record{x.Zxid, from, r.offset})
	}
}

func zxids(t testing.TB, d *Dir) (list []int64, doubts []Anomaly) {
	t.Helper()
	txns, doubts := replayAll(t, d)
	for _, x := range txns {
		list = append(list, x.Zxid)
	}
	return list, doubts
}

// One wrong byte costs at most the transaction that it is in. The damage is named with its
// place, and the tree is that before it.
func TestOneWrongByte(t *testing.T) {
	dir := unpackData(t, "kafka-3.9.2")
	path := filepath.Join(dir, "version-2", "log.55")
	intact, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	records := recordsOf(t, path)
	whole, _ := zxids(t, mustOpen(t, dir))
	step := int64(11)
	if !rounds.Thorough() {
		step = 61
	}
	for at := int64(fileHeaderBytes); at < records[len(records)-1].to; at += step {
		b := bytes.Clone(intact)
		b[at] ^= 0xff
		if err := os.WriteFile(path, b, 0o644); err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(records, func(r record) bool { return at < r.to })
		hit := records[i]
		want := whole
		if at != hit.to-1 { // the mark at a record's end is not needed to read it
			want = slices.DeleteFunc(slices.Clone(whole), func(zxid int64) bool { return zxid == hit.zxid })
		}
		d := mustOpen(t, dir)
		have, doubts := zxids(t, d)
		if !slices.Equal(have, want) {
			t.Fatalf("byte %d, in 0x%x: transactions %x, want %x", at, hit.zxid, have, want)
		}
		if n := slices.IndexFunc(doubts, func(x Anomaly) bool {
			return x.File == path && x.Offset == hit.from && (x.Kind == Damaged || x.Kind == Torn)
		}); n < 0 {
			t.Fatalf("byte %d: no doubt about byte %d: %v", at, hit.from, doubts)
		}
		if want := hit.zxid - 1; d.Last.Zxid != want {
			t.Fatalf("byte %d: the tree is that at 0x%x, want 0x%x", at, d.Last.Zxid, want)
		}
		if _, _, err := d.At(d.Last.Zxid); err != nil {
			t.Fatalf("byte %d: %v", at, err)
		}
	}
}

func TestCutAnywhere(t *testing.T) {
	dir := unpackData(t, "kafka-3.9.2")
	path := filepath.Join(dir, "version-2", "log.55")
	records := recordsOf(t, path)
	for at := records[len(records)-1].to; at >= 0; at -= 17 {
		if err := os.Truncate(path, at); err != nil {
			t.Fatal(err)
		}
		last := int64(0x54)
		for _, r := range records {
			if r.to <= at {
				last = r.zxid
			}
		}
		d := mustOpen(t, dir)
		if s, _, err := d.At(d.Last.Zxid); err != nil || s.Zxid != last {
			t.Fatalf("cut at %d: the tree is that at %v (%v), want 0x%x", at, d.Last, err, last)
		}
	}
}

// A damaged part of a disk is often overwritten with zeros. Here that is in an old log,
// where ZooKeeper would take them for the end.
func TestZerosInTheMiddle(t *testing.T) {
	dir := unpackData(t, "kafka-3.9.2")
	path := filepath.Join(dir, "version-2", "log.1")
	records := recordsOf(t, path)
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	clear(b[records[9].from:records[12].from]) // 0xa to 0xc
	if err := os.WriteFile(path, b, 0o644); err != nil {
		t.Fatal(err)
	}
	d := mustOpen(t, dir)
	if _, doubts := replayAll(t, d); len(doubts) != 2 || doubts[0].Kind != Damaged || doubts[0].Offset != records[9].from ||
		doubts[1].String() != "transactions 0xa to 0xc are missing" {
		t.Errorf("doubts %v", doubts)
	}
	if d.Last.Zxid != 0x88 {
		t.Errorf("the data ends at %v", d.Last)
	}
	if _, _, err := d.At(0x40); err == nil || !strings.Contains(err.Error(), "0xa to 0xc are missing") {
		t.Errorf("a tree behind the gap: %v", err)
	}
	if _, doubts, err := d.At(0x53); err != nil || len(doubts) > 0 { // there is a snapshot
		t.Errorf("%v, %v", doubts, err)
	}
	if err := os.Remove(filepath.Join(dir, "version-2", "snapshot.53")); err != nil {
		t.Fatal(err)
	}
	s, doubts, err := mustOpen(t, dir).AtEnd()
	if err != nil || s.Zxid != 9 || len(doubts) != 1 || doubts[0].String() != "transactions 0xa to 0xc are missing: this is the cluster before that" {
		t.Errorf("without a snapshot behind the gap: %v, %v", doubts, err)
	}
}

// With a damaged snapshot, the one before it is used.
func TestDamagedSnapshot(t *testing.T) {
	dir := unpackData(t, "kafka-3.9.2")
	want, _, err := mustOpen(t, dir).At(0x88)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "version-2", "snapshot.53")
	intact, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for at := 0; at < len(intact)-100; at += 101 { // the end has only the digest
		b := bytes.Clone(intact)
		b[at] ^= 0x41
		if err := os.WriteFile(path, b, 0o644); err != nil {
			t.Fatal(err)
		}
		s, doubts, err := mustOpen(t, dir).At(0x88)
		if at >= 8 && at < 16 { // nobody needs the dbid, but the checksum covers it
			continue
		}
		if err != nil || s.digest != want.digest || len(doubts) != 1 || !strings.Contains(doubts[0].String(), "snapshot.53") {
			t.Fatalf("byte %d: %v, %v", at, doubts, err)
		}
	}
	for _, name := range []string{"snapshot.0", "log.1"} {
		if err := os.Remove(filepath.Join(dir, "version-2", name)); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := mustOpen(t, dir).At(0x88); err == nil || !strings.Contains(err.Error(), "snapshot.53, byte ") {
		t.Errorf("without another snapshot: %v", err)
	}
}

// An old leader had written transactions that the others never got. It then missed some, and
// got a snapshot instead.
func TestOldLeader(t *testing.T) {
	d := mustOpen(t, unpackData(t, "server-2"))
	var doubts []string
	_, list := replayAll(t, d)
	for _, x := range list {
		doubts = append(doubts, x.String())
	}
	want := []string{"transactions 0x100000085 to 0x100000097 may never have taken effect: another leader took over",
		"transactions 0x200000001 to 0x200000031 are missing"}
	if !slices.Equal(doubts, want) {
		t.Errorf("have %q\nwant %q", doubts, want)
	}
	if _, doubts, err := d.At(0x100000090); err != nil || len(doubts) != 1 || doubts[0].Kind != Undecided {
		t.Errorf("a tree with doubtful transactions: %v, %v", doubts, err)
	}
	if _, _, err := d.At(0x200000010); err == nil {
		t.Error("there is a tree in the gap")
	}
	between := time.UnixMilli(1797524374000) // the old leader was dead then
	if _, err := d.Find(between); err == nil || !strings.Contains(err.Error(), "are missing. The tree is known at 0x100000097") {
		t.Errorf("a time in the gap: %v", err)
	}
}

// ZooKeeper had stopped reading at a damaged record, and wrote the same zxids again.
func TestLostAtARestart(t *testing.T) {
	dir := unpackData(t, "kafka-3.9.2")
	logs := filepath.Join(dir, "version-2")
	records := recordsOf(t, filepath.Join(logs, "log.55"))
	old, err := os.ReadFile(filepath.Join(logs, "log.55"))
	if err != nil {
		t.Fatal(err)
	}
	from := slices.IndexFunc(records, func(r record) bool { return r.zxid == 0x70 })
	again := append(bytes.Clone(old[:fileHeaderBytes]), old[records[from].from:]...)
	if err := os.WriteFile(filepath.Join(logs, "log.70"), again, 0o644); err != nil {
		t.Fatal(err)
	}
	old[records[from].to-1] = 0
	if err := os.WriteFile(filepath.Join(logs, "log.55"), old, 0o644); err != nil {
		t.Fatal(err)
	}
	d := mustOpen(t, dir)
	if _, doubts := replayAll(t, d); len(doubts) != 2 || doubts[1].String() != "transactions 0x70 to 0x88 were lost when ZooKeeper restarted from the damaged log" {
		t.Errorf("doubts %v", doubts)
	}
	lost, kept := 0, 0
	if err := d.Replay(0x70, math.MaxInt64, nil, func(s Step) error {
		if s.Txn != nil && s.Txn.Doubt == Lost {
			lost++
		} else if s.Txn != nil {
			kept++
		}
		return nil
	}); err != nil || lost != 25 || kept != 25 {
		t.Errorf("%d lost, %d kept, %v", lost, kept, err)
	}
}

// An older tree must not pass for the cluster because kstate may not open the rest.
func TestFilesThatCannotBeOpened(t *testing.T) {
	for _, c := range []struct {
		closed, want string
	}{
		{"log.55", ", so what happened after 0x54 (2026-"},
		{"log.1", "the tree at 0x88 is not known: transaction 0x54 is missing. The tree is known at 0x53. log.1 cannot be read: "},
		{"log.1 snapshot.53", "transactions 0x1 to 0x54 are missing. The tree is known at 0x0. log.1 cannot be read: "},
		{"snapshot.53", ""}, // the tree is known without it
	} {
		dir := unpackData(t, "kafka-3.9.2")
		for _, name := range strings.Fields(c.closed) {
			makeUnreadable(t, filepath.Join(dir, "version-2", name))
		}
		d := mustOpen(t, dir)
		s, doubts, err := d.AtEnd()
		if c.want != "" {
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v", c.closed, err)
			}
			continue
		}
		if err != nil || s.Zxid != 0x88 || len(doubts) != 1 || doubts[0].Kind != Unreadable || doubts[0].AboutTree() {
			t.Errorf("%s: %v, %v", c.closed, doubts, err)
		}
	}
}

// If the last log can't be read to its end, the tree is doubtful although no later transaction
// is known.
func TestTheEndCannotBeRead(t *testing.T) {
	for name, c := range map[string]struct {
		spoil func(logs string) error
		want  string
	}{
		"half of a compressed log": {func(logs string) error {
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			data, err := os.ReadFile(filepath.Join(logs, "log.55"))
			if err == nil {
				_, err = w.Write(data)
			}
			return errors.Join(err, w.Close(), os.Remove(filepath.Join(logs, "log.55")),
				os.WriteFile(filepath.Join(logs, "log.55.gz"), packed.Bytes()[:packed.Len()/2], 0o644))
		}, "; what came later is not known"},
		"nothing but zeros": {func(logs string) error {
			return os.WriteFile(filepath.Join(logs, "log.55"), make([]byte, 5000), 0o644)
		}, "This is the cluster at 0x54; what came later is not known"},
		"no logs": {func(logs string) error {
			return errors.Join(os.Remove(filepath.Join(logs, "log.1")), os.Remove(filepath.Join(logs, "log.55")))
		}, "there are no transaction logs, so this is the cluster at 0x53; what came later is not known. If the server keeps its logs elsewhere"},
		"no logs and a damaged snapshot": {func(logs string) error {
			return errors.Join(os.Remove(filepath.Join(logs, "log.1")), os.Remove(filepath.Join(logs, "log.55")), os.Truncate(filepath.Join(logs, "snapshot.53"), 900))
		}, "transactions 0x1 to 0x53 are missing: this is the cluster before that"},
	} {
		dir := unpackData(t, "kafka-3.9.2")
		if err := c.spoil(filepath.Join(dir, "version-2")); err != nil {
			t.Fatal(err)
		}
		_, doubts, err := mustOpen(t, dir).AtEnd()
		if err != nil || !slices.ContainsFunc(doubts, func(d Anomaly) bool { return d.AboutTree() && strings.Contains(d.String(), c.want) }) {
			t.Errorf("%s: %v, %v", name, doubts, err)
		}
	}
}
