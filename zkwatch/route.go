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
	mu        sync.Mutex
	rotations map[string]*rotation // by host:port, for the names that have been resolved

	// The history since a server last granted a session.
	attempts     int
	rejectedBy   string // the last server that closed the connection instead of granting a session
	rejectionErr error  // the error of that attempt
}

// A rotation cycles through the addresses that one host name resolves to.
type rotation struct{ next, count int }

// An attempt describes a single attempt to establish a session with a server.
type attempt struct {
	server   string
	deadline time.Time // for dialing, TLS and ZooKeeper's handshake together
	readOnly bool      // a read-only session is acceptable

	exchange SASLExchange // the SASL login to perform, or nil
	loginErr error        // why the connection goes without the configured login, or nil
}

// serverCount returns the number of servers in the ensemble. A name that hasn't been resolved yet
// counts as one server. The caller must hold r.mu.
func (r *route) serverCount(a Address) int {
	n := 0
	for _, server := range a.Servers {
		if resolved := r.rotations[server]; resolved != nil {
			n += resolved.count
		} else {
			n++
		}
	}
	return n
}

// attemptTimeout divides the session timeout among the servers, so that unresponsive ones can't
// use it all up. ZooKeeper: ClientCnxn.connectTimeout.
func attemptTimeout(sessionTimeout time.Duration, servers int) time.Duration {
	if servers <= 1 {
		// End the attempt before the caller gives up, so that it can report what the server did.
		return max(sessionTimeout*2/3, time.Second)
	}
	return max(sessionTimeout/time.Duration(servers), minAttemptTimeout)
}

// nextAttempt plans and counts an attempt to connect, normally to the given server.
func (c *Conn) nextAttempt(server string) attempt {
	r := &c.route
	r.mu.Lock()
	defer r.mu.Unlock()

	// Accept a read-only session only after every server has been tried, because a server that is
	// cut off from the others grants one even if they have a quorum.
	servers := r.serverCount(c.address)
	readOnlyAllowed := c.opt.OnReadOnly != nil && c.opt.Gate.mode == gateReadOnly
	readOnly := readOnlyAllowed && r.attempts >= servers

	// Make the first such attempt with a server that is known to be running.
	if readOnly && r.attempts == servers {
		server = cmp.Or(r.rejectedBy, server)
	}

	r.attempts++
	return attempt{server: server, readOnly: readOnly}
}

// recordGranted records that a server has granted a session.
func (r *route) recordGranted() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.attempts = 0
	r.rejectedBy = ""
	r.rejectionErr = nil
}

// recordRejection records that a server has closed the connection instead of granting a session.
func (r *route) recordRejection(server string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rejectedBy = server
	r.rejectionErr = err
}

// lastRejection returns the error of the last rejection since a session was granted, or nil. It
// tells the user more than the error from a server that is down.
func (r *route) lastRejection() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.rejectionErr
}

// dialOrder resolves a server's name and returns its addresses in the order in which to try them.
//
// Each call starts with a different address. Go's dialer would always pick the first address that
// accepts a connection, but a server without a quorum accepts connections too.
// ZooKeeper: StaticHostProvider.resolve.
func (c *Conn) dialOrder(ctx context.Context, server string) ([]string, error) {
	addresses, err := c.resolve(ctx, server)
	if err != nil || c.dialerResolves() {
		return addresses, err
	}
	first := c.route.rotate(server, len(addresses))
	return slices.Concat(addresses[first:], addresses[:first]), nil
}

// dialerResolves reports whether host names are passed to Options.Dialer unresolved. They may have
// no meaning outside that dialer.
func (c *Conn) dialerResolves() bool { return c.opt.lookupHost == nil && c.opt.Dialer != nil }

// resolve returns the addresses of a server, of which there is at least one. They are sorted,
// because name servers vary the order.
func (c *Conn) resolve(ctx context.Context, server string) ([]string, error) {
	if c.dialerResolves() {
		return []string{server}, nil
	}

	lookup := c.opt.lookupHost
	if lookup == nil {
		lookup = net.DefaultResolver.LookupHost
	}
	host, port, _ := net.SplitHostPort(server) // ParseServers has validated it
	ips, err := lookup(ctx, host)
	if err != nil {
		return nil, err
	}
	if len(ips) == 0 {
		return nil, fmt.Errorf("%s has no address", host)
	}

	var addresses []string
	for _, ip := range slices.Sorted(slices.Values(ips)) {
		addresses = append(addresses, net.JoinHostPort(ip, port))
	}
	return addresses, nil
}

// rotate advances the rotation of a server with count addresses, and returns the index of the
// address to try first. A new rotation starts at a random address.
func (r *route) rotate(server string, count int) int {
	r.mu.Lock()
	defer r.mu.Unlock()

	rot := r.rotations[server]
	if rot == nil {
		rot = &rotation{next: rand.IntN(count)}
		r.rotations[server] = rot
	}
	rot.count = count
	rot.next++
	return rot.next % count
}

// attemptBudget returns the time allowed for one attempt, given the servers known so far.
func (c *Conn) attemptBudget() time.Duration {
	c.route.mu.Lock()
	defer c.route.mu.Unlock()
	return attemptTimeout(c.opt.SessionTimeout, c.route.serverCount(c.address))
}

// dialLimit returns the longest time that dialing and the TLS handshake may take together, however
// few servers there are.
func dialLimit(sessionTimeout time.Duration) time.Duration {
	return min(max(sessionTimeout/3, time.Second), 10*time.Second)
}

// dialSocket opens the connection for an attempt, with TLS if configured, and sets try.deadline.
func (c *Conn) dialSocket(ctx context.Context, network string, try *attempt) (net.Conn, error) {
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, min(dialLimit(c.opt.SessionTimeout), c.attemptBudget()))
	defer cancel()
	addresses, err := c.dialOrder(ctx, try.server)
	if err != nil {
		return nil, err
	}

	// Resolving the name may have revealed more servers, which shortens the budget.
	try.deadline = start.Add(c.attemptBudget())
	ctx, cancel = context.WithDeadline(ctx, try.deadline)
	defer cancel()

	conn, err := c.dialFirst(ctx, network, addresses)
	if err != nil || c.opt.TLS == nil {
		return conn, err
	}
	return c.startTLS(ctx, conn, try.server)
}

// dialFirst connects to the first address that accepts. If none does, it returns the first
// error, unless a server has hung up, which tells more than one that is down.
func (c *Conn) dialFirst(ctx context.Context, network string, addresses []string) (net.Conn, error) {
	dial := c.opt.Dialer
	if dial == nil {
		dial = (&net.Dialer{}).DialContext
	}

	var failure error
	for _, address := range addresses {
		conn, err := dial(ctx, network, address)
		if err == nil {
			return conn, nil
		}
		if failure == nil || isHangUp(err) {
			failure = err
		}
	}
	return nil, failure
}

// startTLS performs the TLS handshake on conn. If the handshake fails, it closes conn.
func (c *Conn) startTLS(ctx context.Context, conn net.Conn, server string) (net.Conn, error) {
	cfg := c.opt.TLS
	if cfg.ServerName == "" {
		cfg = cfg.Clone()
		cfg.ServerName, _, _ = net.SplitHostPort(server)
	}

	tlsConn := tls.Client(conn, cfg)
	if err := tlsConn.HandshakeContext(ctx); err != nil {
		conn.Close()
		if _, wrongName := errors.AsType[x509.HostnameError](err); wrongName {
			return nil, fmt.Errorf("TLS: %w. Give the name in the certificate with --zookeeper-tls-server-name", err)
		}

		// Whatever else is wrong, a server that has agreed on a cipher suite does speak TLS.
		serverAnswered := tlsConn.ConnectionState().CipherSuite != 0 || isTLSAlert(err)
		if !serverAnswered && c.opt.NoTLSAdvice != "" {
			return nil, fmt.Errorf("TLS: %w. %s", err, c.opt.NoTLSAdvice)
		}
		return nil, fmt.Errorf("TLS: %w", err)
	}
	return tlsConn, nil
}
