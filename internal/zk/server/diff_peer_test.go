//go:build real

package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"kstate/internal/zk/jute"
	"kstate/model"
)

// diffPeer is one of the two servers that the differential test compares, with the
// clients that a sequence has there. It turns everything that the clients receive into
// lines of text. The lines leave out what may differ: times, session ids and the order of
// children.
type diffPeer struct {
	name, addr string
	zxid       int64 // the highest seen so far
	control    *diffConn
	clients    [diffClients]*diffConn
	sessions   map[int64]string // names for the session ids of this sequence, to compare ephemeralOwner
	lines      []string         // what was received in the current step
	dropped    bool             // somebody with a wrong password has made the client lose its connection
}

// diffConn is one connection, on which the test sends and reads single frames.
type diffConn struct {
	nc      net.Conn
	id      int64
	passwd  []byte
	timeout int32
	xid     int32
}

func (p *diffPeer) say(format string, args ...any) {
	p.lines = append(p.lines, fmt.Sprintf(format, args...))
}

// dial connects and sends the handshake. The password matters only with a session id.
// readOnly adds the optional last byte.
func (p *diffPeer) dial(id int64, passwd []byte, millis int32, readOnly bool) (*diffConn, error) {
	nc, err := net.Dial("tcp", p.addr)
	if err != nil {
		return nil, err
	}
	c := &diffConn{nc: nc}
	if passwd == nil {
		passwd = make([]byte, passwdLen)
	}
	hello := putBuffer(putInt64(putInt32(putInt64(putInt32(nil, 0), p.zxid), millis), id), passwd)
	if readOnly {
		hello = putBool(hello, false) // as Java does
	}
	if err := c.frame(hello); err != nil {
		return nil, err
	}
	b, err := c.read()
	if err != nil {
		return nil, err
	}
	d := jute.NewDecoder(b)
	version, timeout := d.Int32(), d.Int32()
	c.id, c.passwd, c.timeout = d.Int64(), d.Buffer(), timeout
	p.say("handshake: version %d timeout %d session %v password of %d, %d bytes, bad %v", version, timeout, c.id != 0, len(c.passwd), len(b), d.Err() != nil)
	return c, nil
}

func (c *diffConn) frame(body []byte) error {
	c.nc.SetWriteDeadline(time.Now().Add(waitTimeout))
	_, err := c.nc.Write(append(putInt32(nil, int32(len(body))), body...))
	return err
}

func (c *diffConn) read() ([]byte, error) {
	c.nc.SetReadDeadline(time.Now().Add(waitTimeout))
	return readFrame(c.nc, nil, 0, 1<<30)
}

func (c *diffConn) send(op OpCode, body []byte) error {
	c.xid++
	return c.frame(append(putInt32(putInt32(nil, c.xid), int32(op)), body...))
}

// await reads frames until the reply to the last request arrives. If the answer to a
// later ping arrives first, there was no reply, and came is false.
func (p *diffPeer) await(c *diffConn, who string, op OpCode) (came bool, err error) {
	for {
		b, err := c.read()
		if err != nil {
			return false, err
		}
		d := jute.NewDecoder(b)
		xid, zxid, code := d.Int32(), d.Int64(), Code(d.Int32())
		p.zxid = max(p.zxid, zxid)
		switch {
		case d.Err() != nil:
			p.say("%s: a frame of %d bytes: %x", who, len(b), b)
		case xid == -1:
			p.say("%s: event %v state %d %q, zxid %d code %d%s", who, model.WatchKind(d.Int32()), d.Int32(), d.NonNullText(), zxid, code, rest(d))
		case xid == -2:
			if op != OpPing {
				return false, nil
			}
			p.say("%s: pong at %d, code %d%s", who, zxid, code, rest(d))
			return true, nil
		default:
			if xid != c.xid {
				p.say("%s: xid %d after request %d", who, xid, c.xid)
			}
			if code == OK {
				p.say("%s: %v at %d: %s", who, op, zxid, p.render(op, d)+rest(d))
			} else {
				p.say("%s: %v at %d: code %d%s", who, op, zxid, code, rest(d))
			}
			return true, nil
		}
	}
}

func rest(d *jute.Decoder) string {
	switch {
	case d.Err() != nil:
		return " SHORT"
	case len(d.Rest()) > 0:
		return fmt.Sprintf(" and %x", d.Rest())
	}
	return ""
}

// render returns the body of a successful reply as text.
func (p *diffPeer) render(op OpCode, d *jute.Decoder) string {
	switch op {
	case OpCreate, OpSync:
		return fmt.Sprintf("%q", d.NonNullText())
	case OpCreate2, OpCreateContainer, OpCreateTTL:
		return fmt.Sprintf("%q %s", d.NonNullText(), p.stat(d))
	case OpSetData, OpSetACL, OpExists:
		return p.stat(d)
	case OpGetData:
		data := d.Buffer()
		return fmt.Sprintf("%q null %v %s", data, data == nil, p.stat(d))
	case OpGetACL:
		return fmt.Sprint(decodeACL(d), " ", p.stat(d))
	case OpGetChildren, OpGetEphemerals:
		return fmt.Sprintf("%q", slices.Sorted(slices.Values(decodeTexts(d))))
	case OpGetChildren2:
		return fmt.Sprintf("%q %s", slices.Sorted(slices.Values(decodeTexts(d))), p.stat(d))
	case OpCountChildren, OpAddWatch:
		return fmt.Sprint(d.Int32())
	case OpSASL:
		return fmt.Sprintf("%q", d.Buffer())
	case OpWhoAmI:
		var ids []string
		for range d.Count(8) {
			ids = append(ids, d.NonNullText()+":"+d.NonNullText())
		}
		slices.Sort(ids)
		return fmt.Sprint(ids)
	case OpMulti, OpMultiRead:
		return p.entries(d)
	}
	return ""
}

func (p *diffPeer) entries(d *jute.Decoder) string {
	var out []string
	for d.Err() == nil {
		op, done, code := OpCode(d.Int32()), d.Bool(), d.Int32()
		if done {
			out = append(out, fmt.Sprintf("end %d %d", op, code))
			break
		}
		if op == -1 {
			out = append(out, fmt.Sprintf("%d %d", code, d.Int32()))
		} else {
			out = append(out, fmt.Sprintf("%v %d %s", op, code, p.render(op, d)))
		}
	}
	return "[" + strings.Join(out, "; ") + "]"
}

// stat returns a Stat as text. Of the times it says only whether they are set.
func (p *diffPeer) stat(d *jute.Decoder) string {
	st := decodeStat(d)
	owner := "0"
	if st.EphemeralOwner != 0 {
		owner = p.sessions[st.EphemeralOwner]
	}
	return fmt.Sprintf("{c%d m%d p%d v%d cv%d av%d owner %s length %d children %d times %v %v}", st.Czxid, st.Mzxid, st.Pzxid,
		st.Version, st.CVersion, st.AVersion, owner, st.DataLength, st.NumChildren, st.Ctime > 0, st.Mtime > 0)
}

// javaLike reports whether a client sends the byte readOnly in its handshake.
func javaLike(client int) bool { return client == 1 }

// open connects a client with a new session.
func (p *diffPeer) open(client int, millis int32) error {
	c, err := p.dial(0, nil, millis, javaLike(client))
	if err != nil {
		return err
	}
	p.clients[client] = c
	p.sessions[c.id] = fmt.Sprintf("session-%d", len(p.sessions))
	return nil
}

// back connects a client again, in the session that it had.
func (p *diffPeer) back(client int) error {
	old := p.clients[client]
	c, err := p.dial(old.id, old.passwd, old.timeout, javaLike(client))
	if err != nil {
		return err
	}
	if c.id != old.id {
		return fmt.Errorf("%s: session 0x%x is not taken back", p.name, old.id)
	}
	p.clients[client] = c
	return nil
}

// ended waits until the server closes the connection. A reset counts, too.
func (p *diffPeer) ended(c *diffConn, who string) error {
	b, err := c.read()
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%s: the connection of %s stays open", p.name, who)
	}
	if err == nil {
		p.say("%s: %x instead of the end", who, b)
	}
	c.nc.Close()
	return nil
}

// do carries out a step, and then collects what the other clients have received.
func (p *diffPeer) do(s step, root string) (lines []string, err error) {
	p.lines, p.dropped = nil, false
	who := fmt.Sprintf("client %d", s.client)
	c := p.clients[s.client]
	switch s.kind {
	case stepCut:
		c.nc.Close()
		err = p.back(s.client)
	case stepMove:
		if err = p.back(s.client); err == nil {
			err = p.ended(c, who)
		}
	case stepImpostor:
		err = p.impostor(s.client)
	default:
		err = p.request(c, s, root, who)
	}
	if err != nil {
		return p.lines, err
	}
	if s.op == OpCloseSession { // the znodes of a session may be deleted in any order
		slices.Sort(p.lines)
	}
	for i, other := range p.clients {
		if err := other.frame(putInt32(putInt32(nil, -2), int32(OpPing))); err != nil {
			return p.lines, fmt.Errorf("%s: ping of client %d: %w", p.name, i, err)
		}
	}
	for i, other := range p.clients {
		before := len(p.lines)
		if _, err := p.await(other, fmt.Sprintf("client %d", i), OpPing); err != nil {
			return p.lines, fmt.Errorf("%s: pong of client %d: %w", p.name, i, err)
		}
		if s.op == OpCloseSession {
			slices.Sort(p.lines[before:])
		}
	}
	return p.lines, nil
}

func (p *diffPeer) request(c *diffConn, s step, root, who string) error {
	if err := c.send(s.op, s.body(root, p.zxid)); err != nil {
		return err
	}
	if s.op == OpCheck { // ZooKeeper does not answer if it succeeds
		if err := c.frame(putInt32(putInt32(nil, -2), int32(OpPing))); err != nil {
			return err
		}
	}
	came, err := p.await(c, who, s.op)
	switch {
	case err == nil && !came:
		p.say("%s: no reply to %v", who, s.op)
	case err == nil && s.op == OpCheck:
		_, err = p.await(c, who, OpCheck) // the pong
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%s: no answer to %v within %v", p.name, s, waitTimeout)
	}
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) && !isReset(err) {
		return err
	}
	switch {
	case err != nil:
		p.say("%s: closed", who)
		c.nc.Close()
		return p.back(s.client)
	case !s.ends():
		return nil
	}
	if err := p.ended(c, who); err != nil {
		return err
	}
	if s.op == OpCloseSession {
		return p.open(s.client, s.millis)
	}
	return p.back(s.client)
}

func isReset(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && !op.Timeout()
}

// impostor connects to a client's session with a wrong password, and checks whether the
// client loses its connection.
func (p *diffPeer) impostor(client int) error {
	own := p.clients[client]
	wrong := slices.Clone(own.passwd)
	wrong[0]++
	c, err := p.dial(own.id, wrong, 10_000, javaLike(client))
	if err != nil {
		return err
	}
	if err := p.ended(c, "impostor"); err != nil {
		return err
	}
	err = own.frame(putInt32(putInt32(nil, -2), int32(OpPing)))
	if err == nil {
		_, err = own.read()
	}
	if p.dropped = err != nil; p.dropped && errors.Is(err, os.ErrDeadlineExceeded) {
		return err
	}
	own.nc.Close()
	return p.back(client)
}

// begin creates a new root for a sequence and connects its clients.
func (p *diffPeer) begin(root string) error {
	p.sessions = map[int64]string{}
	if err := p.order(OpCreate, createBody(root, nil, 0)); err != nil {
		return err
	}
	for i := range p.clients {
		if err := p.open(i, 10_000); err != nil {
			return err
		}
	}
	return nil
}

// finish closes the clients' sessions and deletes the root with everything below it.
func (p *diffPeer) finish(root string) error {
	for i, c := range p.clients {
		if c == nil {
			continue
		}
		if err := c.send(OpCloseSession, nil); err == nil {
			_, err = p.await(c, fmt.Sprintf("client %d", i), OpCloseSession)
			if errors.Is(err, os.ErrDeadlineExceeded) {
				return err
			}
		}
		c.nc.Close()
	}
	for _, path := range []string{"/", "/zookeeper", "/zookeeper/quota"} { // the sequence may have changed their ACLs
		if err := p.order(OpSetACL, setACLBody(path, OpenACL, AnyVersion)); err != nil {
			return err
		}
	}
	return p.deleteAll(root)
}

// deleteAll deletes a znode and everything below it. No ACL can prevent that, because the
// control connection belongs to the super user.
func (p *diffPeer) deleteAll(path string) error {
	if err := p.control.send(OpGetChildren, readBody(path, false)); err != nil {
		return err
	}
	b, err := p.control.read()
	if err != nil {
		return err
	}
	switch code := Code(binary.BigEndian.Uint32(b[12:])); {
	case code == NoNode: // the sequence has deleted it
		return nil
	case code != OK:
		return fmt.Errorf("%s: children of %q: %v", p.name, path, code)
	}
	for _, name := range slices.Sorted(slices.Values(decodeTexts(jute.NewDecoder(b[16:])))) {
		if err := p.deleteAll(model.ChildPath(path, name)); err != nil {
			return err
		}
	}
	return p.order(OpDelete, versionBody(path, AnyVersion))
}

// order sends a request on the control connection. The request must succeed.
func (p *diffPeer) order(op OpCode, body []byte) error {
	p.lines = nil
	if err := p.control.send(op, body); err != nil {
		return err
	}
	b, err := p.control.read()
	if err != nil {
		return err
	}
	p.zxid = max(p.zxid, int64(binary.BigEndian.Uint64(b[4:])))
	if code := Code(binary.BigEndian.Uint32(b[12:])); code != OK {
		return fmt.Errorf("%s: %v of the test's own: %v", p.name, op, code)
	}
	return nil
}

// burn uses up zxids until the last one is the given one. That makes the two servers
// equal again after a sequence in which they differed.
func (p *diffPeer) burn(zxid int64) error {
	for p.zxid < zxid {
		if err := p.order(OpSetData, setDataBody("/burnt", nil, AnyVersion)); err != nil {
			return err
		}
	}
	return nil
}
