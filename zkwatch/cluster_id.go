package zkwatch

import (
	"context"
	"errors"
	"fmt"

	"kstate/model"
)

// A WrongClusterError reports that the cluster ID stored on a server is missing or doesn't match
// Options.ClusterID.
type WrongClusterError struct {
	Server string // host:port, followed by the chroot
	Want   string
	Found  string // the server's cluster ID, or "" if it has none
}

// Error returns a message with the server's address and the expected and actual cluster IDs.
func (e *WrongClusterError) Error() string {
	if e.Found == "" {
		return fmt.Sprintf("ZooKeeper %s does not have cluster %s: it has no %s", e.Server, e.Want, model.ClusterIDPath)
	}
	return fmt.Sprintf("ZooKeeper %s has cluster %s, not %s", e.Server, e.Found, e.Want)
}

// clusterIDStep keeps a link from becoming ready unless the server has the expected cluster. Each link
// asks, because a name may lead to another ensemble after a reconnection.
func (s *session) clusterIDStep(l *link) preambleStep {
	return preambleStep{op: opGetData, body: func(e *encoder) {
		e.str(model.JoinChroot(s.c.address.Chroot, model.ClusterIDPath))
		e.bool(false)
	}, done: func(a response) {
		if a.lost {
			return
		}
		err := checkClusterID(a, l.server+s.c.address.Chroot, s.c.opt.ClusterID)
		if err == nil {
			return
		}
		if !isReadFailure(a.code) { // asking again would not help, so Dial ends at once
			select {
			case s.c.fatalErr <- err:
			default:
			}
		}
		l.close(err)
	}}
}

func checkClusterID(a response, server, want string) error {
	if a.code == model.CodeNoNode {
		return &WrongClusterError{Server: server, Want: want}
	}
	if a.code != model.CodeOK {
		return fmt.Errorf("cannot verify that ZooKeeper %s has cluster %s: get %s: %s", server, want, model.ClusterIDPath, a.code)
	}
	d := decoder{b: a.body}
	found, err := model.DecodeClusterID(model.ClusterIDPath, d.buffer())
	switch {
	case err != nil:
		return fmt.Errorf("cannot verify that ZooKeeper %s has cluster %s: %w", server, want, err)
	case found != want:
		return &WrongClusterError{Server: server, Want: want, Found: found}
	}
	return nil
}

// checkForeignCluster asks a server that turns the session away which cluster it has. One of another ensemble
// does that if its zxids are lower, and answers only in a new session. This one is kept, because the
// other servers may be the right ones.
func (s *session) checkForeignCluster(server string) {
	ctx, cancel := context.WithTimeout(s.ctx, dialLimit(s.c.opt.SessionTimeout))
	defer cancel()
	o := &s.c.opt
	conn, err := Dial(ctx, Options{Servers: server + s.c.address.Chroot, SessionTimeout: o.SessionTimeout, ClusterID: o.ClusterID,
		TLS: o.TLS, SASL: o.SASL, SASLOptional: o.SASLOptional, Digest: o.Digest, Dialer: o.Dialer, lookupHost: o.lookupHost})
	if err == nil {
		conn.Close()
	}
	wrong, _ := errors.AsType[*WrongClusterError](err)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rejections > 0 {
		s.foreignCluster = wrong
	}
}

// foreignClusterAt is what checkForeignCluster has found at this server, or nil.
func (s *session) foreignClusterAt(server string) *WrongClusterError {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.foreignCluster == nil || s.foreignCluster.Server != server+s.c.address.Chroot {
		return nil
	}
	return s.foreignCluster
}
