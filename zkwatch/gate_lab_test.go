package zkwatch

import (
	"net"
	"testing"
)

// A lab is a throwaway cluster in a chroot of its own. Gate.Guard wraps the socket of another
// ZooKeeper client, and with the Lab gate it must keep that client's writes inside the lab's chroot.

const labChroot = "/kstate-lab-abc"

// A countingConn counts and discards the writes that reach it.
type countingConn struct {
	net.Conn
	writes int
	closed bool
}

func (c *countingConn) Write(p []byte) (int, error) {
	c.writes++
	return len(p), nil
}

func (c *countingConn) Close() error {
	c.closed = true
	return nil
}

func requestFrame(op int32, path string) []byte {
	e := newFrame(0, op)
	e.b = append(e.b, requestBody(op, path)...)
	return e.frame()
}

func TestLabGateGuardsAnotherClient(t *testing.T) {
	tests := []struct {
		name         string
		chroot, path string
		wantAllowed  bool
	}{
		{"the chroot itself", labChroot, labChroot, true},
		{"inside the chroot", labChroot, labChroot + "/admin/delete_topics/orders", true},
		{"outside the chroot", labChroot, "/admin/delete_topics/orders", false},
		{"sibling with the same prefix", labChroot, labChroot + "d/controller", false},
		{"escape with dots", labChroot, labChroot + "/../controller", false},
		{"chroot that is not a lab", "/kafka", "/kafka/controller", false},
		{"no chroot", "", "/controller", false},
	}
	for _, tt := range tests {
		for _, op := range []int32{opCreate, opSetData, opDelete} {
			t.Run(tt.name+"/"+opName(op), func(t *testing.T) {
				socket := &countingConn{}
				guarded := Lab().Guard(socket, tt.chroot)
				guarded.Write(requestFrame(opPing, "")) // stands for the connect request

				_, err := guarded.Write(requestFrame(op, tt.path))

				if allowed := err == nil; allowed != tt.wantAllowed {
					t.Errorf("write to %s: got error %v, want allowed = %v", tt.path, err, tt.wantAllowed)
				}
				want := countingConn{writes: 2}
				if !tt.wantAllowed {
					want = countingConn{writes: 1, closed: true}
				}
				if *socket != want {
					t.Errorf("got socket %+v, want %+v", *socket, want)
				}
			})
		}
	}
}

// A second frame in the same Write would reach the server unchecked.
func TestLabGateRejectsTwoFramesInOneWrite(t *testing.T) {
	guarded := Lab().Guard(&countingConn{}, labChroot)
	twoFrames := append(requestFrame(opPing, ""), requestFrame(opDelete, "/controller")...)

	if _, err := guarded.Write(twoFrames); err == nil {
		t.Error("Write succeeded, want an error")
	}
}
