package zkwatch

import (
	"errors"
	"fmt"
	"time"

	"kstate/model"
)

// This file sets up a new link (a connection to one server). After the server has granted the
// session, the link logs in with SASL and sends a series of setup requests, the preamble. It becomes
// ready for other requests when the server has responded to all of them.

// handleHandshake handles the server's response to the connect request, and starts the setup.
func (l *link) handleHandshake(body []byte) error {
	h, err := parseHandshake(body)
	if err != nil {
		return l.closeMalformed(err)
	}
	if h.readOnly && !l.readOnly {
		return l.closeMalformed(errors.New("a read-only session, which kstate did not ask for"))
	}
	if err := l.s.recordHandshake(h); err != nil {
		return l.closeMalformed(err)
	}
	if h.session == 0 {
		// The session has expired. Return no error, so that go-zookeeper reads that from the frame.
		l.close(nil)
		return nil
	}

	l.s.c.route.recordGranted()
	if h.readOnly {
		l.s.c.opt.OnReadOnly(l.server)
	}
	sessionTimeout := time.Duration(h.timeoutMillis) * time.Millisecond
	l.ioTimeout = sessionTimeout * 2 / 3

	steps := l.s.preamble(l)
	l.preambleLeft = len(steps)
	if len(steps) == 0 {
		l.s.linkUp(l)
		return nil
	}

	// Another goroutine must do the writing, because the server may wait for this one to read.
	// Take the lock here, so that go-zookeeper can't send anything first.
	l.writeMu.Lock()
	go func() {
		defer l.writeMu.Unlock()
		if l.logIn() {
			l.sendPreamble(steps)
		}
	}()
	return nil
}

// sendPreamble sends the steps without waiting for responses. The caller must hold l.writeMu.
func (l *link) sendPreamble(steps []preambleStep) {
	for _, step := range steps {
		open := l.sendLocked(step.op, step.body, func(resp response) {
			step.done(resp)
			l.preambleAnswered(resp)
		})
		if !open {
			return
		}
	}
}

// preambleAnswered counts a response to the preamble, and makes the link ready after the last one.
func (l *link) preambleAnswered(resp response) {
	if resp.lost {
		return
	}

	l.mu.Lock()
	l.preambleLeft--
	ready := l.preambleLeft == 0 && !l.closed
	l.mu.Unlock()
	if ready {
		l.s.linkUp(l)
	}
}

// A preambleStep is one of the setup requests that are sent on each new connection to a server.
type preambleStep struct {
	op   int32
	body func(*encoder) // encodes the request
	done func(response) // checks the response, and closes the link if it is unacceptable
}

// watchChunkBytes limits the size of one setWatches request, as in the Java client. A server
// rejects frames of more than 1 MiB.
const watchChunkBytes = 128 << 10

// preamble returns the setup requests for l. It also sets l.multiRead from what is already known
// about the server.
func (s *session) preamble(l *link) []preambleStep {
	var steps []preambleStep
	if s.c.opt.SASL != nil {
		steps = append(steps, loginProbeStep)
	}
	if s.c.opt.Digest != "" {
		steps = append(steps, s.digestStep(l))
	}
	if s.c.opt.ClusterID != "" {
		steps = append(steps, s.clusterIDStep(l))
	}

	s.mu.Lock()
	lastZxid := s.lastZxid
	watchSets := s.watches.chunks(watchChunkBytes)
	s.mu.Unlock()
	for _, watches := range watchSets {
		steps = append(steps, setWatchesStep(l, watches, lastZxid))
	}

	supported, known := s.c.support.lookup(l.server)
	l.multiRead = supported
	if !known {
		steps = append(steps, s.multiReadProbeStep(l))
	}
	return steps
}

// digestStep returns the request that logs in with Options.Digest.
func (s *session) digestStep(l *link) preambleStep {
	return preambleStep{
		op: opAuth,
		body: func(e *encoder) {
			e.int32(0) // the auth type, which ZooKeeper ignores
			e.str("digest")
			e.bytes([]byte(s.c.opt.Digest))
		},
		done: func(resp response) {
			if !resp.lost && resp.code != model.CodeOK {
				err := fmt.Errorf("ZooKeeper %s refuses the digest login: %s", l.server, resp.code)
				s.c.failAuth(err)
				l.close(err)
			}
		},
	}
}

// setWatchesStep returns the request that restores some of the session's one-shot watches. The
// server at once sends an event for each watched znode that has changed since lastZxid.
func setWatchesStep(l *link, watches watchSet, lastZxid int64) preambleStep {
	return preambleStep{
		op: opSetWatches,
		body: func(e *encoder) {
			e.int64(lastZxid)
			e.strs(watches.data)
			e.strs(watches.exist)
			e.strs(watches.child)
		},
		done: func(resp response) {
			if !resp.lost && resp.code != model.CodeOK {
				l.close(fmt.Errorf("ZooKeeper %s refuses to restore the watches: %s", l.server, resp.code))
			}
		},
	}
}

// multiReadProbeStep returns a multiRead of the root znode, which shows whether the server supports
// that operation.
func (s *session) multiReadProbeStep(l *link) preambleStep {
	return preambleStep{
		op: opMultiRead,
		body: func(e *encoder) {
			e.multiEntry(opGetData)
			e.str("/")
			e.bool(false) // no watch
			e.multiEnd()
		},
		done: func(resp response) {
			// Decode the response only to validate it.
			if err := decodeMultiRead(resp, []read{{kind: readData}}, make([]readResult, 1)); err != nil {
				l.closeMalformed(err)
				return
			}
			l.multiRead = s.c.support.learn(l.server, resp)
		},
	}
}
