package zkwatch

import (
	"slices"
	"testing"

	"kstate/model/znode"
)

// A Gate's last check is admitFrame, which sees each request as raw bytes on its way to the socket.
// requestBody(op, path) builds those bytes for a write to path.

// Every gate lets reads, watches and session upkeep pass. Only the Controller gate also passes writes
// without a permit, and no gate passes an opcode that it doesn't know.
func TestGateKnowsEveryOperation(t *testing.T) {
	// These are ZooKeeper's numbers, so that a mistake in this package's constants shows.
	harmless := []int32{
		3, 4, 6, 8, 12, // exists, getData, getACL, getChildren, getChildren2
		9, 22, 103, 104, // sync, multiRead, getEphemerals, getAllChildrenNumber
		17, 18, 101, 105, 106, // checkWatches, removeWatches, setWatches, setWatches2, addWatch
		11, 100, 102, 107, -11, // ping, auth, sasl, whoAmI, closeSession
	}
	writes := []int32{1, 2, 5, 14} // create, delete, setData, multi

	opcodes := []int32{-11, -10, -1, -2, -100, 1000, 1 << 30, -1 << 31}
	for op := range int32(128) {
		opcodes = append(opcodes, op)
	}
	const path = "/brokers/topics/t/partitions/0/state" // a controller may create, set and delete it

	tests := []struct {
		name        string
		gate        *Gate
		wantAllowed []int32
	}{
		{"read-only", ReadOnly(), harmless},
		{"zero value", new(Gate), harmless},
		{"admin without a permit", Admin(), harmless},
		{"controller", Controller(), slices.Concat(harmless, writes)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, op := range opcodes {
				err := tt.gate.admitFrame(op, requestBody(op, path), noChroot)

				want := slices.Contains(tt.wantAllowed, op)
				if allowed := err == nil; allowed != want {
					t.Errorf("opcode %d: got error %v, want allowed = %v", op, err, want)
				}
			}
		})
	}

	t.Run("truncated requests", func(t *testing.T) {
		for _, op := range opcodes {
			body := requestBody(op, path)
			for length := range len(body) {
				// No opcode may cause a panic, and no write may pass.
				err := Controller().admitFrame(op, body[:length], noChroot)
				if err == nil && slices.Contains(writes, op) {
					t.Errorf("%s truncated to %d bytes passed, want an error", opName(op), length)
				}
			}
		}
	})
}

// Containers and znodes with a time to live must not pass as persistent ones.
func TestGateRejectsOtherKindsOfZnodes(t *testing.T) {
	const persistent = 0
	for flags := range byte(7) {
		body := requestBody(opCreate, "/brokers/topics/t")
		body[len(body)-1] = flags // the flags are the last field

		err := Controller().admitFrame(opCreate, body, noChroot)

		want := flags == persistent
		if allowed := err == nil; allowed != want {
			t.Errorf("create with flags %d: got error %v, want allowed = %v", flags, err, want)
		}
	}
}

func TestGateChecksPathsRelativeToChroot(t *testing.T) {
	const chroot = "/k"
	admit := func(op int32, path string) error {
		return Controller().admitFrame(op, requestBody(op, path), chroot)
	}

	if err := admit(opSetData, "/k/controller_epoch"); err != nil {
		t.Errorf("set inside the chroot: got %v, want no error", err)
	}
	for _, path := range []string{"/controller_epoch", "/kk/controller_epoch", "/k", "/other/controller_epoch"} {
		if admit(opSetData, path) == nil {
			t.Errorf("set of %s passed, want an error", path)
		}
	}
	for _, op := range []int32{opSetData, opMulti} {
		wantError(t, opName(op), admit(op, "/controller_epoch"), "outside the chroot")
	}
}

// The registration must be ephemeral, but only a create has flags in its frame to show that.
func TestBrokerlessGateAdmitsSetAndDeleteOfOwnRegistration(t *testing.T) {
	const id = 1000
	for _, op := range []int32{opSetData, opDelete} {
		body := requestBody(op, znode.BrokerIDPath(id))
		if err := Brokerless(id).admitFrame(op, body, noChroot); err != nil {
			t.Errorf("%s: got %v, want no error", opName(op), err)
		}
	}
}
