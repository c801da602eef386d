package datadir

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/adler32"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/util/userfile"
	"kstate/internal/zk/jute"
	"kstate/internal/zk/znodes"
)

// ZooKeeper 3.6 and later write a digest of the whole tree into each record. It proves each
// step of a replay.
func TestDigests(t *testing.T) {
	for name, want := range map[string]int{"3.6.4": 600, "kafka-3.9.2": 90, "server-2": 100} {
		d := mustOpen(t, unpackData(t, name))
		equal := 0
		var before *Txn
		check := func(s *State) {
			if before == nil || !before.hasDigest || s.Zxid != before.Zxid {
				return
			}
			if equal++; s.digest != before.digest {
				t.Errorf("%s: the tree after 0x%x has another digest", name, before.Zxid)
			}
		}
		if err := d.Replay(0, math.MaxInt64, nil, func(s Step) error {
			check(s.Before)
			before = s.Txn
			return nil
		}); err != nil {
			t.Error(err)
		}
		if equal < want {
			t.Errorf("%s: only %d digests compared", name, equal)
		}
	}
}

// sealed appends the checksum of everything before it.
func sealed(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, uint64(adler32.Checksum(b)))
	return append(b, 0, 0, 0, 1, '/')
}

// From ZooKeeper 3.6 on, a snapshot says when it had been written: with the digest, and from
// 3.9 on alone. Either may be switched off.
func TestWhenASnapshotHadBeenWritten(t *testing.T) {
	whole, err := os.ReadFile(filepath.Join(unpackData(t, "kafka-3.9.2"), "version-2", "snapshot.53"))
	if err != nil {
		t.Fatal(err)
	}
	plain := whole[:len(whole)-33]
	alone := func(b []byte) []byte { return sealed(binary.BigEndian.AppendUint64(bytes.Clone(b), 0x60)) }
	for name, c := range map[string]struct {
		data []byte
		want int64
	}{
		"3.5": {plain, -1}, "3.6": {whole, 0x53}, "3.9": {alone(whole), 0x60}, "3.9 without digests": {alone(plain), 0x60}, "cut": {whole[:len(whole)-1], -1},
	} {
		s, err := readSnapshot(jute.NewStreamDecoder(bytes.NewReader(c.data)))
		if err != nil || s.containsUpTo != c.want {
			t.Errorf("%s: %v, until 0x%x, want 0x%x", name, err, s.containsUpTo, c.want)
		}
	}
}

// A server may keep its logs and its snapshots apart.
func TestTwoDirectories(t *testing.T) {
	dir := filepath.Join(unpackData(t, "kafka-3.9.2"), "version-2")
	logs := t.TempDir()
	for _, name := range []string{"log.1", "log.55"} {
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(logs, name)); err != nil {
			t.Fatal(err)
		}
	}
	if d := mustOpen(t, dir, logs); d.Last.Zxid != 0x88 || d.First.Zxid != 1 {
		t.Errorf("from %v to %v", d.First, d.Last)
	}
	if d := mustOpen(t, dir); d.Last.Zxid != 0x53 {
		t.Errorf("without the logs, the data ends at %v", d.Last)
	}
	if _, err := Open(userfile.Path(logs), userfile.Path(unpackData(t, "3.4.14"))); err == nil || !strings.Contains(err.Error(), "one server only") {
		t.Errorf("two servers: %v", err)
	}
}

// The part of a log before the oldest snapshot has no tree to begin with. What is learned on
// the way is remembered.
func TestReplayWithoutABeginning(t *testing.T) {
	dir := unpackData(t, "kafka-3.9.2")
	for _, name := range []string{"log.1", "snapshot.0", "snapshot.53"} {
		if err := os.Remove(filepath.Join(dir, "version-2", name)); err != nil {
			t.Fatal(err)
		}
	}
	const path = "/kafka/brokers/topics/orders/partitions/0/state"
	var before []string
	if err := mustOpen(t, dir).Replay(0, 0x74, nil, func(s Step) error {
		if s.Whole {
			t.Error("the tree cannot be whole")
		}
		if s.Txn != nil && len(s.Txn.Ops) == 2 && s.Txn.Ops[1].Path == path {
			n := s.Before.Tree.Find(path)
			before = append(before, fmt.Sprintf("0x%x %v", s.Txn.Zxid, n != nil))
		}
		return nil
	}); err != nil || !slices.Equal(before, []string{"0x57 false", "0x6f true", "0x74 true"}) {
		t.Errorf("%v, %q", err, before)
	}
}

// While a snapshot is written, a child can be deleted after its parent was written.
func TestDeletedWhileTheSnapshotWasWritten(t *testing.T) {
	gone := Op{Type: Delete, Path: "/topics/a"}
	for name, txn := range map[string]*Txn{
		"delete":           {Zxid: 9, Type: Delete, Ops: []Op{gone}},
		"multi":            {Zxid: 9, Type: Multi, Ops: []Op{gone}},
		"end of a session": {Zxid: 9, Type: CloseSession, Session: 1, Ephemeral: []string{gone.Path}},
	} {
		s := newState()
		if err := s.addFromSnapshot("/topics", &znodes.Node{ACL: openACL, Czxid: 2, Mzxid: 2, Pzxid: 3, Created: 1}); err != nil {
			t.Fatal(err)
		}
		s.apply(txn)
		parent := s.Tree.Find("/topics")
		if parent.Pzxid != 9 || parent.Created != 1 {
			t.Errorf("%s: the parent has pzxid %d and cversion %d", name, parent.Pzxid, parent.Created)
		}
		if want := digestOf("/topics", parent); s.digest != want {
			t.Errorf("%s: digest %x, want %x", name, s.digest, want)
		}
	}
}
