package zkwatch

import (
	"encoding/binary"
	"net"
	"testing"
)

// sink counts what is written to it.
type sink struct {
	net.Conn
	writes int
	closed bool
}

func (s *sink) Write(p []byte) (int, error) {
	s.writes++
	return len(p), nil
}

func (s *sink) Close() error {
	s.closed = true
	return nil
}

func TestLabGateGuardsAnotherClient(t *testing.T) {
	const own = "/kstate-lab-abc"
	frame := func(op int32, path string) []byte {
		body := frameBody(op, path)
		head := binary.BigEndian.AppendUint32(nil, uint32(8+len(body)))
		return append(binary.BigEndian.AppendUint64(head, uint64(op)), body...)
	}
	for _, c := range []struct {
		chroot, path string
		allowed      bool
	}{
		{own, own, true},
		{own, own + "/admin/delete_topics/orders", true},
		{own, "/admin/delete_topics/orders", false},
		{own, own + "d/controller", false},
		{own, own + "/../controller", false},
		{"/kafka", "/kafka/controller", false},
		{"", "/controller", false},
	} {
		for _, op := range []int32{opCreate, opSetData, opDelete} {
			server := &sink{}
			conn := Lab().Guard(server, c.chroot)
			conn.Write(frame(opPing, "")) // in place of the request for a session
			_, err := conn.Write(frame(op, c.path))
			if (err == nil) != c.allowed || (server.writes == 2) != c.allowed || server.closed == c.allowed {
				t.Errorf("%s %s in %q: %v, %+v", opName(op), c.path, c.chroot, err, server)
			}
		}
	}
	if _, err := Lab().Guard(&sink{}, own).Write(append(frame(opPing, ""), frame(opDelete, "/controller")...)); err == nil {
		t.Error("a second frame has passed unchecked")
	}
}
