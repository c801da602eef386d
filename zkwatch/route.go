package zkwatch

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"
)

// minAttemptTimeout keeps a short session timeout with many servers from making every attempt fail.
const minAttemptTimeout = 200 * time.Millisecond

// A route holds the state used to plan connection attempts. Each address that a host name resolves
// to counts as a separate server.
type route struct {
	mu           sync.Mutex
	rotations    map[string]*rotation // by host:port; only those that were looked up
	attempts     int                  // attempts since the last session was granted
	rejectedBy   string               // the last server that closed the connection instead of granting one
	rejectionErr error                // the error of that attempt
}

// A rotation cycles through the addresses that one host name resolves to.
type rotation struct{ next, count int }

// An attempt describes a single attempt to establish a session with a server.
type attempt struct {
	server   string
	deadline time.Time // for the socket, TLS and the handshake together
	readOnly bool      // a read-only session would do

	exchange SASLExchange // nil if there is no login
	loginErr error        // why the link goes without its login
}

// serverCount counts the members of the ensemble, as far as they are known. The lock is held.
func (r *route) serverCount(a Address) int {
	n := 0
	for _, server := range a.Servers {
		if known := r.rotations[server]; known != nil {
			n += known.count
		} else {
			n++
		}
	}
	return n
}

// attemptTimeout gives each server its share of the session timeout, so that silent ones can't
// use it up. ZooKeeper: ClientCnxn.connectTimeout.
func attemptTimeout(sessionTimeout time.Duration, servers int) time.Duration {
	if servers <= 1 {
		return max(sessionTimeout*2/3, time.Second) // ends early enough to say what the server did
	}
	return max(sessionTimeout/time.Duration(servers), minAttemptTimeout)
}

// nextAttempt plans an attempt. It asks for a read-only session only after every server has had
// its turn, because a member that is cut off grants one although the others have a quorum. It
// then begins with a server that is known to be alive.
func (c *Conn) nextAttempt(server string) attempt {
	r := &c.route
	r.mu.Lock()
	defer r.mu.Unlock()
	servers := r.serverCount(c.address)
	readOnly := c.opt.OnReadOnly != nil && c.opt.Gate.mode == gateReadOnly && r.attempts >= servers
	if readOnly && r.attempts == servers {
		server = cmp.Or(r.rejectedBy, server)
	}
	r.attempts++
	return attempt{server: server, readOnly: readOnly}
}

// recordGranted notes that a server has granted a session.
func (r *route) recordGranted() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.attempts, r.rejectedBy, r.rejectionErr = 0, "", nil
}

// recordRejection notes that a server has closed the connection instead.
func (r *route) recordRejection(server string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rejectedBy, r.rejectionErr = server, err
}

// lastRejection is the error of the last server that did so, or nil. It says more than that of a
// server that is down.
func (r *route) lastRejection() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.rejectionErr
}

// dialOrder looks up a server, and returns its addresses in the order in which to try them. Each
// attempt begins with another one. Go would take the first that accepts a connection every time,
// and a member without a quorum accepts it, too. ZooKeeper: StaticHostProvider.resolve.
func (c *Conn) dialOrder(ctx context.Context, server string) ([]string, error) {
	list, err := c.resolve(ctx, server)
	if err != nil || c.dialerResolves() {
		return list, err
	}
	first := c.route.rotate(server, len(list))
	return slices.Concat(list[first:], list[:first]), nil
}

// dialerResolves tells that names are not looked up, because they may mean something only to the Dialer.
func (c *Conn) dialerResolves() bool { return c.opt.lookupHost == nil && c.opt.Dialer != nil }

// resolve returns at least one address, sorted.
func (c *Conn) resolve(ctx context.Context, server string) ([]string, error) {
	lookup := c.opt.lookupHost
	if c.dialerResolves() {
		return []string{server}, nil
	}
	if lookup == nil {
		lookup = net.DefaultResolver.LookupHost
	}
	host, port, _ := net.SplitHostPort(server) // ParseServers has checked it
	found, err := lookup(ctx, host)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%s has no address", host)
	}
	var list []string
	for _, ip := range slices.Sorted(slices.Values(found)) { // name servers change the order
		list = append(list, net.JoinHostPort(ip, port))
	}
	return list, nil
}

// rotate returns the index of the address to begin with.
func (r *route) rotate(server string, count int) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	known := r.rotations[server]
	if known == nil {
		known = &rotation{next: rand.IntN(count)}
		r.rotations[server] = known
	}
	known.count = count
	known.next++
	return known.next % count
}

// attemptBudget is the time for one attempt.
func (c *Conn) attemptBudget() time.Duration {
	c.route.mu.Lock()
	defer c.route.mu.Unlock()
	return attemptTimeout(c.opt.SessionTimeout, c.route.serverCount(c.address))
}

// dialLimit is the most time for a socket with its TLS handshake, however few servers there are.
func dialLimit(sessionTimeout time.Duration) time.Duration {
	return min(max(sessionTimeout/3, time.Second), 10*time.Second)
}

// dialSocket opens the connection of an attempt. It sets the attempt's deadline once it knows how
// many addresses the server has.
func (c *Conn) dialSocket(ctx context.Context, network string, try *attempt) (net.Conn, error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, min(dialLimit(c.opt.SessionTimeout), c.attemptBudget()))
	defer cancel()
	addresses, err := c.dialOrder(ctx, try.server)
	if err != nil {
		return nil, err
	}
	try.deadline = began.Add(c.attemptBudget())
	ctx, cancel = context.WithDeadline(ctx, try.deadline)
	defer cancel()
	conn, err := c.dialFirst(ctx, network, addresses)
	if err != nil || c.opt.TLS == nil {
		return conn, err
	}
	return startTLS(ctx, conn, c.opt.TLS, try.server)
}

// dialFirst connects to the first address that accepts. The error is that of the first address.
func (c *Conn) dialFirst(ctx context.Context, network string, addresses []string) (_ net.Conn, first error) {
	dial := c.opt.Dialer
	if dial == nil {
		dial = (&net.Dialer{}).DialContext
	}
	for _, address := range addresses {
		conn, err := dial(ctx, network, address)
		if err == nil {
			return conn, nil
		}
		if first == nil {
			first = err
		}
	}
	return nil, first
}

// startTLS makes the TLS handshake, or closes the connection.
func startTLS(ctx context.Context, conn net.Conn, cfg *tls.Config, server string) (net.Conn, error) {
	if cfg.ServerName == "" {
		cfg = cfg.Clone()
		cfg.ServerName, _, _ = net.SplitHostPort(server)
	}
	secured := tls.Client(conn, cfg)
	err := secured.HandshakeContext(ctx)
	if err == nil {
		return secured, nil
	}
	conn.Close()
	if _, wrongName := errors.AsType[x509.HostnameError](err); wrongName {
		return nil, fmt.Errorf("TLS: %w. Give the name in the certificate with --zookeeper-tls-server-name", err)
	}
	return nil, fmt.Errorf("TLS: %w", err)
}
