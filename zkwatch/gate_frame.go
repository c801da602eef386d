package zkwatch

import (
	"encoding/binary"
	"fmt"
	"net"
	"strings"

	"kstate/model"
)

// harmless are the operations that write nothing. All others count as writes, also unknown
// ones.
var nonWritingOps = map[int32]bool{
	opExists: true, opGetData: true, opGetACL: true, opGetChildren: true, opSync: true, opPing: true, opGetChildren2: true,
	opCheckWatches: true, opRemoveWatch: true, opMultiRead: true, opAuth: true, opSetWatches: true, opEphemerals: true,
	opCountAll: true, opSetWatches2: true, opAddWatch: true, opWhoAmI: true, opSASL: true, opClose: true,
}

// admitFrame decides on one outgoing frame. body is what follows the header, and its paths have
// the chroot. If the frame needs a permit, that is used up.
func (g *Gate) admitFrame(op int32, body []byte, chroot string) error {
	if nonWritingOps[op] {
		return nil
	}
	if g.mode == gateReadOnly {
		return g.reject(opName(op), "kstate only reads here")
	}
	if g.mode == gateLab && !strings.HasPrefix(chroot, model.LabChrootPrefix) {
		return g.reject(opName(op), "the connection is not in the chroot of a lab")
	}
	ops, err := decodeWrites(op, body, chroot)
	if err != nil {
		return g.reject(opName(op), "%v", err)
	}
	return g.allowAndConsume(ops)
}

// Guard wraps another ZooKeeper client's newly opened connection so that the gate checks its
// writes. The client must pass one whole frame to each Write call, as go-zookeeper does. If a write
// is rejected or is outside chroot, the wrapper closes the connection instead of sending it.
func (g *Gate) Guard(conn net.Conn, chroot string) net.Conn {
	return &guardedConn{Conn: conn, gate: g, chroot: chroot}
}

type guardedConn struct {
	net.Conn
	gate          *Gate
	chroot        string
	handshakeSent bool // the request for a session, which has no header, has been sent
}

func (c *guardedConn) Write(p []byte) (int, error) {
	const head = 12 // the length, the xid and the operation
	var err error
	switch {
	case len(p) < head || int(binary.BigEndian.Uint32(p)) != len(p)-4:
		err = c.gate.reject("a request", "it is not one whole frame")
	case c.handshakeSent:
		err = c.gate.admitFrame(int32(binary.BigEndian.Uint32(p[8:])), p[head:], c.chroot)
	}
	if err != nil {
		c.Conn.Close()
		return 0, err
	}
	c.handshakeSent = true
	return c.Conn.Write(p)
}

// decodeWrites decodes the writes in a frame. It knows only the kinds that we send.
func decodeWrites(op int32, body []byte, chroot string) ([]model.Op, error) {
	d := decoder{b: body}
	if op != opMulti {
		w, err := decodeWrite(op, &d, chroot)
		if err != nil {
			return nil, err
		}
		return []model.Op{w}, nil
	}
	var ops []model.Op
	for {
		kind, done := d.int32(), d.bool()
		d.int32()
		if d.err != nil {
			return nil, fmt.Errorf("it has %w", d.err)
		}
		if done {
			return ops, nil
		}
		if kind == opCheck {
			d.strBytes()
			d.int32()
			continue
		}
		w, err := decodeWrite(kind, &d, chroot)
		if err != nil {
			return nil, err
		}
		ops = append(ops, w)
	}
}

func decodeWrite(op int32, d *decoder, chroot string) (model.Op, error) {
	var w model.Op
	path := d.str()
	switch op {
	case opCreate:
		w = model.Op{Kind: model.OpCreate, Data: d.buffer()}
		for range d.vectorLen(12) { // the access control list
			d.int32()
			d.strBytes()
			d.strBytes()
		}
		flags := d.int32()
		if flags != 0 && flags != flagEphemeral && flags != flagSequential {
			return w, fmt.Errorf("a controller never creates a znode with flags %d", flags)
		}
		w.Ephemeral, w.Sequential = flags == flagEphemeral, flags == flagSequential
	case opSetData:
		w = model.Op{Kind: model.OpSet, Data: d.buffer(), Version: d.int32()}
	case opDelete:
		w = model.Op{Kind: model.OpDelete, Version: d.int32()}
	default:
		return w, fmt.Errorf("kstate never writes with %s", opName(op))
	}
	if d.err != nil {
		return w, fmt.Errorf("it has %w", d.err)
	}
	inside, ok := model.StripChroot(chroot, path)
	if !ok {
		return w, fmt.Errorf("%s is outside the chroot %s", path, chroot)
	}
	w.Path = inside
	return w, nil
}
