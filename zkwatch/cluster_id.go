package zkwatch

import (
	"context"
	"errors"
	"fmt"

	"kstate/model"
	"kstate/model/znode"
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
		return fmt.Sprintf("ZooKeeper %s does not have cluster %s: it has no %s", e.Server, e.Want, znode.ClusterIDPath)
	}
	return fmt.Sprintf("ZooKeeper %s has cluster %s, not %s", e.Server, e.Found, e.Want)
}

// clusterIDStep returns the setup request that keeps the connection l from becoming ready unless its
// server has the expected cluster ID. Every connection checks, because after a reconnect the same
// host name may lead to another ensemble.
func (s *session) clusterIDStep(l *link) preambleStep {
	chroot := s.c.address.Chroot
	return preambleStep{
		op: opGetData,
		body: func(e *encoder) {
			e.str(znode.JoinChroot(chroot, znode.ClusterIDPath))
			e.bool(false) // no watch
		},
		done: func(resp response) {
			if resp.lost {
				return
			}
			err := checkClusterID(resp, l.server+chroot, s.c.opt.ClusterID)
			if err == nil {
				return
			}

			// Unless the read itself failed, another attempt would get the same response.
			if !isReadFailure(resp.code) {
				s.c.abortDial(err)
			}
			l.close(err)
		},
	}
}

// checkClusterID returns an error unless resp, the response to reading /cluster/id, has the wanted ID.
func checkClusterID(resp response, server, want string) error {
	if resp.code == model.CodeNoNode {
		return &WrongClusterError{Server: server, Want: want}
	}
	if resp.code != model.CodeOK {
		return fmt.Errorf("cannot verify that ZooKeeper %s has cluster %s: get %s: %s",
			server, want, znode.ClusterIDPath, resp.code)
	}

	d := decoder{b: resp.body}
	found, err := znode.DecodeClusterID(znode.ClusterIDPath, d.buffer())
	if err != nil {
		return fmt.Errorf("cannot verify that ZooKeeper %s has cluster %s: %w", server, want, err)
	}
	if found != want {
		return &WrongClusterError{Server: server, Want: want, Found: found}
	}
	return nil
}

// checkForeignCluster finds out whether a server that refuses to resume s belongs to another
// ensemble, and records the result for foreignClusterAt.
//
// Such a server rejects the handshake if its zxids are lower than those that s has seen, so reading
// its cluster ID takes a separate session. s is kept, because the other servers may be the right ones.
func (s *session) checkForeignCluster(server string) {
	ctx, cancel := context.WithTimeout(s.ctx, dialLimit(s.c.opt.SessionTimeout))
	defer cancel()

	opt := &s.c.opt
	conn, err := Dial(ctx, Options{
		Servers:        server + s.c.address.Chroot,
		SessionTimeout: opt.SessionTimeout,
		ClusterID:      opt.ClusterID,
		TLS:            opt.TLS,
		SASL:           opt.SASL,
		SASLOptional:   opt.SASLOptional,
		Digest:         opt.Digest,
		Dialer:         opt.Dialer,
		lookupHost:     opt.lookupHost,
	})
	if err == nil {
		conn.Close()
	}
	wrongCluster, _ := errors.AsType[*WrongClusterError](err)

	// Discard the result if a server has responded to a handshake in the meantime.
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rejections > 0 {
		s.foreignCluster = wrongCluster
	}
}

// foreignClusterAt returns the mismatch that checkForeignCluster has found at server, or nil.
func (s *session) foreignClusterAt(server string) *WrongClusterError {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.foreignCluster == nil || s.foreignCluster.Server != server+s.c.address.Chroot {
		return nil
	}
	return s.foreignCluster
}
