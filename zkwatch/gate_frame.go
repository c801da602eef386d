package zkwatch

import (
	"encoding/binary"
	"fmt"
	"net"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// nonWritingOps holds the opcodes that don't modify any znode. Every other opcode counts as a write,
// even an unknown one.
var nonWritingOps = map[int32]bool{
	// Reads.
	opExists: true, opGetData: true, opGetACL: true, opGetChildren: true, opGetChildren2: true,
	opMultiRead: true, opEphemerals: true, opCountAll: true, opSync: true,

	// Watches.
	opAddWatch: true, opSetWatches: true, opSetWatches2: true, opCheckWatches: true, opRemoveWatch: true,

	// The session.
	opPing: true, opAuth: true, opSASL: true, opWhoAmI: true, opClose: true,
}

// admitFrame returns an error unless the gate allows an outgoing frame. body is the part after the
// request header, and its paths include the chroot. If the frame needs a permit, it uses that up.
func (g *Gate) admitFrame(op int32, body []byte, chroot string) error {
	if nonWritingOps[op] {
		return nil
	}
	if g.mode == gateReadOnly {
		return g.reject(opName(op), "kstate only reads here")
	}
	if g.mode == gateLab && !strings.HasPrefix(chroot, znode.LabChrootPrefix) {
		return g.reject(opName(op), "the connection is not in the chroot of a lab")
	}

	writes, err := decodeWrites(op, body, chroot)
	if err != nil {
		return g.reject(opName(op), "%v", err)
	}
	return g.allowAndConsume(writes)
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
	handshakeSent bool
}

func (c *guardedConn) Write(p []byte) (int, error) {
	if err := c.checkFrame(p); err != nil {
		c.Conn.Close()
		return 0, err
	}
	c.handshakeSent = true
	return c.Conn.Write(p)
}

// checkFrame returns an error unless p is one whole frame that may be sent.
func (c *guardedConn) checkFrame(p []byte) error {
	if len(p) < requestBodyOffset || int(binary.BigEndian.Uint32(p)) != len(p)-lengthSize {
		return c.gate.reject("a request", "it is not one whole frame")
	}
	if !c.handshakeSent {
		return nil // the first frame is the connect request, which has no opcode
	}

	op := int32(binary.BigEndian.Uint32(p[requestOpOffset:]))
	return c.gate.admitFrame(op, p[requestBodyOffset:], c.chroot)
}

// decodeWrites returns the writes in a request's body, with the chroot stripped from their paths.
// It returns an error for any kind of write that kstate doesn't send.
func decodeWrites(op int32, body []byte, chroot string) ([]model.Op, error) {
	d := decoder{b: body}
	if op != opMulti {
		write, err := decodeWrite(op, &d, chroot)
		if err != nil {
			return nil, err
		}
		return []model.Op{write}, nil
	}

	var writes []model.Op
	for {
		entryOp, done, _ := d.multiHeader()
		if d.err != nil {
			return nil, fmt.Errorf("it has %w", d.err)
		}
		if done {
			return writes, nil
		}

		// A version check writes nothing, so skip it.
		if entryOp == opCheck {
			d.strBytes() // path
			d.int32()    // version
			continue
		}
		write, err := decodeWrite(entryOp, &d, chroot)
		if err != nil {
			return nil, err
		}
		writes = append(writes, write)
	}
}

// decodeWrite reads one create, setData or delete from d.
func decodeWrite(op int32, d *decoder, chroot string) (model.Op, error) {
	var write model.Op
	fullPath := d.str()

	switch op {
	case opCreate:
		write = model.Op{Kind: model.OpCreate, Data: d.buffer()}
		skipACL(d)
		flags := d.int32()
		if flags != 0 && flags != flagEphemeral && flags != flagSequential {
			return write, fmt.Errorf("a controller never creates a znode with flags %d", flags)
		}
		write.Ephemeral = flags == flagEphemeral
		write.Sequential = flags == flagSequential
	case opSetData:
		write = model.Op{Kind: model.OpSet, Data: d.buffer(), Version: d.int32()}
	case opDelete:
		write = model.Op{Kind: model.OpDelete, Version: d.int32()}
	default:
		return write, fmt.Errorf("kstate never writes with %s", opName(op))
	}
	if d.err != nil {
		return write, fmt.Errorf("it has %w", d.err)
	}

	path, inChroot := znode.StripChroot(chroot, fullPath)
	if !inChroot {
		return write, fmt.Errorf("%s is outside the chroot %s", fullPath, chroot)
	}
	write.Path = path
	return write, nil
}

func skipACL(d *decoder) {
	for range d.vectorLen(minACLEntrySize) {
		d.int32()    // permissions
		d.strBytes() // scheme
		d.strBytes() // ID
	}
}
