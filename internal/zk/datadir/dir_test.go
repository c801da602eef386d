package datadir

import (
	"bytes"
	"encoding/binary"
	"hash/adler32"
	"maps"
	"math"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/util/userfile"
	"kstate/internal/zk/jute"
	"kstate/internal/zk/znodes"
)

// These tests read undamaged data from real servers. Most use that of a small Kafka cluster (see
// unpackKafkaData in helpers_test.go): the logs log.1 and log.55, an empty snapshot.0, and snapshot.53.
const (
	kafkaFirstZxid    = 0x1
	kafkaSnapshotZxid = 0x53
	kafkaLastZxid     = 0x88
)

// From 3.6 on, ZooKeeper logs a digest of the whole tree with each transaction. The replayed tree
// must have the same digest after each step.
func TestReplayMatchesLoggedDigests(t *testing.T) {
	tests := []struct {
		fixture    string
		minDigests int // guards against a replay that compares too little
	}{
		{fixture: "3.6.4", minDigests: 600},
		{fixture: "kafka-3.9.2", minDigests: 90},
		{fixture: "server-2", minDigests: 100},
	}
	for _, tt := range tests {
		t.Run(tt.fixture, func(t *testing.T) {
			d := mustOpen(t, unpackData(t, tt.fixture))

			compared := compareLoggedDigests(t, d)

			if compared < tt.minDigests {
				t.Errorf("compared %d digests, want at least %d", compared, tt.minDigests)
			}
		})
	}
}

// compareLoggedDigests replays all of d, checks the tree against each logged digest that it can, and
// returns their number. A step shows only the tree before its transaction, so a transaction's digest
// is kept until a later step shows the tree at that zxid.
func compareLoggedDigests(t *testing.T, d *Dir) (compared int) {
	digestsByZxid := map[int64]uint64{}
	mustReplay(t, d, 0, math.MaxInt64, func(step Step) {
		tree := step.Before
		if want, ok := digestsByZxid[tree.Zxid]; ok {
			compared++
			if tree.digest != want {
				t.Errorf("after %#x: got digest %x, want %x", tree.Zxid, tree.digest, want)
			}
		}

		if txn := step.Txn; txn != nil && txn.hasDigest {
			digestsByZxid[txn.Zxid] = txn.digest
		}
	})
	return compared
}

// A snapshot's trailers give the last zxid whose changes it may contain. ZooKeeper 3.6 added a trailer
// with a digest, and 3.9 one with only a zxid. Either can be turned off.
func TestSnapshotTrailersGiveLastZxid(t *testing.T) {
	const digestTrailerBytes = 33 // a zxid (8), a versioned digest (12), a checksum (8) and the string "/" (5)
	const laterZxid = 0x60
	withDigest := mustRead(t, dataFile(unpackKafkaData(t), "snapshot.53"))
	withoutTrailers := withDigest[:len(withDigest)-digestTrailerBytes]

	tests := []struct {
		name     string
		snapshot []byte
		want     int64
	}{
		{"3.5", withoutTrailers, noZxid},
		{"3.6", withDigest, kafkaSnapshotZxid},
		{"3.9", withZxidTrailer(withDigest, laterZxid), laterZxid},
		{"3.9 without digests", withZxidTrailer(withoutTrailers, laterZxid), laterZxid},
		{"truncated trailer", withDigest[:len(withDigest)-1], noZxid},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			state, err := readSnapshot(jute.NewStreamDecoder(bytes.NewReader(tt.snapshot)))
			if err != nil {
				t.Fatal(err)
			}
			checkZxid(t, "containsUpTo", state.containsUpTo, tt.want)
		})
	}
}

// withZxidTrailer returns a snapshot followed by a zxid, a checksum of all that, and the string "/".
func withZxidTrailer(snapshot []byte, zxid uint64) []byte {
	b := binary.BigEndian.AppendUint64(bytes.Clone(snapshot), zxid)
	b = binary.BigEndian.AppendUint64(b, uint64(adler32.Checksum(b)))
	b = binary.BigEndian.AppendUint32(b, uint32(len("/")))
	return append(b, '/')
}

// A server with a dataLogDir keeps its logs apart from its snapshots.
func TestOpenCombinesSnapshotAndLogDirectories(t *testing.T) {
	snapshotDir := filepath.Join(unpackKafkaData(t), "version-2")
	logDir := t.TempDir()
	for _, name := range []string{"log.1", "log.55"} {
		if err := os.Rename(filepath.Join(snapshotDir, name), filepath.Join(logDir, name)); err != nil {
			t.Fatal(err)
		}
	}

	both := mustOpen(t, snapshotDir, logDir)
	checkZxid(t, "start of both directories", both.First.Zxid, kafkaFirstZxid)
	checkZxid(t, "end of both directories", both.Last.Zxid, kafkaLastZxid)

	snapshotsOnly := mustOpen(t, snapshotDir)
	checkZxid(t, "end of the snapshots alone", snapshotsOnly.Last.Zxid, kafkaSnapshotZxid)

	// The logs can't be combined with another server's directory.
	otherServerDir := unpackData(t, "3.4.14")
	_, err := Open(userfile.Path(logDir), userfile.Path(otherServerDir))
	checkErrorContains(t, "Open with the data of two servers", err, "one server only")
}

// Without a snapshot, Replay starts from an empty tree and learns of znodes as they are written.
func TestReplayWithoutSnapshotLearnsZnodes(t *testing.T) {
	const statePath = "/kafka/brokers/topics/orders/partitions/0/state"
	dir := unpackKafkaData(t)
	removeDataFiles(t, dir, "log.1", "snapshot.0", "snapshot.53")

	// The remaining log has these three writes to the state znode, the first of which reveals it.
	const firstWrite, secondWrite, thirdWrite = 0x57, 0x6f, 0x74

	knownBeforeWrite := map[int64]bool{} // by zxid
	mustReplay(t, mustOpen(t, dir), 0, thirdWrite, func(step Step) {
		if step.Whole {
			t.Error("got a Whole tree, want a partial one")
		}
		if isControllerWrite(step.Txn, statePath) {
			knownBeforeWrite[step.Txn.Zxid] = step.Before.Tree.Find(statePath) != nil
		}
	})

	want := map[int64]bool{firstWrite: false, secondWrite: true, thirdWrite: true}
	if !maps.Equal(knownBeforeWrite, want) {
		t.Errorf("state znode known before each write: got %v, want %v", knownBeforeWrite, want)
	}
}

// isControllerWrite reports whether txn, which may be nil, is a write to path by the controller: a multi
// of a check of the controller's epoch and the write itself.
func isControllerWrite(txn *Txn, path string) bool {
	return txn != nil && len(txn.Ops) == 2 && txn.Ops[1].Path == path
}

// While ZooKeeper writes a snapshot, a child can be deleted after its parent was saved. The snapshot
// then lacks the child, but replaying the deletion must still update the parent.
func TestDeleteOfChildMissingFromSnapshotUpdatesParent(t *testing.T) {
	const childPath = "/topics/a"
	const parentCreatedAt, childCreatedAt, childDeletedAt = 2, 3, 9 // zxids
	deleteChild := []Op{{Type: Delete, Path: childPath}}
	tests := map[string]*Txn{
		"delete":        {Zxid: childDeletedAt, Type: Delete, Ops: deleteChild},
		"multi":         {Zxid: childDeletedAt, Type: Multi, Ops: deleteChild},
		"close session": {Zxid: childDeletedAt, Type: CloseSession, Session: 1, Ephemeral: []string{childPath}},
	}
	for name, txn := range tests {
		t.Run(name, func(t *testing.T) {
			state := newState()
			saved := &znodes.Node{
				ACL:     openACL,
				Czxid:   parentCreatedAt,
				Mzxid:   parentCreatedAt,
				Pzxid:   childCreatedAt, // the last change to its children
				Created: 1,              // counts the children ever created, so a deletion leaves it as it is
			}
			if err := state.addFromSnapshot("/topics", saved); err != nil {
				t.Fatal(err)
			}

			state.apply(txn)

			parent := state.Tree.Find("/topics")
			checkZxid(t, "pzxid of the parent", parent.Pzxid, childDeletedAt)
			if parent.Created != 1 {
				t.Errorf("got %d created children, want 1", parent.Created)
			}
			if want := digestOf("/topics", parent); state.digest != want {
				t.Errorf("got digest %x, want %x", state.digest, want)
			}
		})
	}
}
