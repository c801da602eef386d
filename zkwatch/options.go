package zkwatch

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"kstate/model"
)

// The limits and defaults of this package.
const (
	// DefaultSessionTimeout is Kafka's zookeeper.session.timeout.ms.
	DefaultSessionTimeout = 18 * time.Second
	// minSessionTimeout keeps the pings, at a third of it, from coming too often.
	minSessionTimeout = 100 * time.Millisecond
	// defaultWindow is how many requests may be in flight at once.
	defaultWindow = 64
	// maxFrame limits a frame from the server. For comparison: a list of 43,000 children
	// has 1 MiB.
	maxFrame = 64 << 20
	// defaultPort is ZooKeeper's client port.
	defaultPort = 2181
)

// Options says where ZooKeeper is and how to talk to it.
type Options struct {
	// Servers is host:port[,host:port...][/chroot], as in Kafka's zookeeper.connect.
	Servers string
	// SessionTimeout is what we ask for; the server may choose another. 0 means
	// DefaultSessionTimeout.
	SessionTimeout time.Duration
	// TLS encrypts the connection if set. It may contain a client certificate. If
	// ServerName is empty, the host name of the server is used.
	TLS *tls.Config
	// TLSIdentity says whose the client certificate is, and from which file, for messages.
	TLSIdentity string
	// SASL, if set, logs each connection in. A server without SASL is used without the login.
	SASL SASL
	// SASLOptional goes on without the login if it fails, unless the server requires one.
	SASLOptional bool
	// Digest is user:password for ZooKeeper's digest scheme, or empty.
	Digest string
	// SetACL protects new znodes, like Kafka's zookeeper.set.acl: only the creator may
	// change them, and everybody may read those that are not sensitive.
	SetACL bool
	// Gate decides which writes are allowed; nil means ReadOnly.
	Gate *Gate
	// ReadOnly refuses every write, whatever Gate is set to by those who are handed these options.
	ReadOnly bool
	// ClusterID, if set, is what /cluster/id must say. A server with another cluster is not used:
	// Dial fails with a *WrongClusterError, and a Conn stays disconnected.
	ClusterID string
	// Dialer replaces TCP, for example for a server in the same process. TLS also works
	// with it.
	Dialer func(ctx context.Context, network, address string) (net.Conn, error)
	// Window is how many requests may be in flight at once; 0 means 64.
	Window int
	// ReadRate limits bulk reads (ReadTree, Mirror, and the batched reads of calls), in
	// znodes a second; 0 means no limit.
	ReadRate int

	// OnInput, if set, gets the inputs for a controller: WatchFired, SessionExpired and
	// SessionRenewed. An event always comes before any result that shows the change. Reads
	// with Watch then arm one-shot watches. Without OnInput, Watch is ignored, and a new
	// session is opened as soon as one ends.
	OnInput func(model.Input)
	// OnState is called after each change of State.
	OnState func(State)
	// OnReadOnly, if set, lets a Conn with a ReadOnly gate accept a read-only session after no
	// server has granted a normal one. A server without a quorum grants it if it has
	// readonlymode.enabled and localSessionsEnabled. Its data may be stale, and the Conn does not
	// look for a better server. OnReadOnly is called before anything is read from such a server.
	OnReadOnly func(server string)
	// OnAnonymous is called with the reason before a connection is used without its SASL login.
	OnAnonymous func(error)
	// OnFound is told how many znodes a Walk or a Mirror has found so far, mostly long before they are read.
	OnFound func(znodes int)
	// OnResend is called for each request that is sent again because the connection broke
	// before the answer came.
	OnResend func(Resend)
	// Log gets one line for everything that an operator may want to know, also from
	// go-zookeeper.
	Log func(string)

	znodeLimit    int                                                      // after how many a tree has no end; 0 for maxZnodes
	maxRetryPause time.Duration                                            // 0 for a part of the session timeout
	lookupHost    func(ctx context.Context, host string) ([]string, error) // nil for the system's resolver
}

// Resend is a request that is sent again.
// Kafka: KafkaZkClient.retryRequestsUntilConnected.
type Resend struct {
	Purpose string     // of the call
	Ops     []model.Op // one, or those of a transaction; of a batched read only the first
	Attempt int        // 2 for the first repetition
}

// Address is a parsed Options.Servers.
type Address struct {
	Servers []string // host:port
	Chroot  string   // "" for none, otherwise /a/b
}

// String is the address as ParseServers reads it.
func (a Address) String() string { return strings.Join(a.Servers, ",") + a.Chroot }

// ParseServers reads host:port[,host:port...][/chroot]. The default port is 2181. An IPv6
// address needs brackets. The error says which part is wrong.
func ParseServers(s string) (Address, error) {
	fail := func(format string, args ...any) (Address, error) {
		if at := strings.LastIndex(s, "@"); at >= 0 { // what is before it may be a password
			return Address{}, fmt.Errorf("ZooKeeper address \"...%s\": the part before the @ is not a host name. Write HOST:PORT[,HOST:PORT...][/CHROOT], and give credentials with --jaas or --zookeeper-digest", model.Printable(s[at:]))
		}
		if before, _, found := strings.Cut(s, "="); found { // zookeeper.connect may have swallowed the next setting
			return Address{}, fmt.Errorf("ZooKeeper address %q is not valid. Write HOST:PORT[,HOST:PORT...][/CHROOT]", before+"=...")
		}
		return Address{}, fmt.Errorf("ZooKeeper address %q: %s. Write HOST:PORT[,HOST:PORT...][/CHROOT]", s, fmt.Sprintf(format, args...))
	}
	hosts, chroot, _ := strings.Cut(s, "/")
	if scheme, _, found := strings.Cut(s, "://"); found {
		return fail("leave out %s://", scheme)
	}
	if strings.TrimSpace(hosts) == "" {
		return fail("the server is missing")
	}
	var a Address
	for part := range strings.SplitSeq(hosts, ",") {
		server, err := parseServer(strings.TrimSpace(part))
		if err != nil {
			return fail("%v", err)
		}
		a.Servers = append(a.Servers, server)
	}
	if chroot = strings.TrimRight(chroot, "/"); chroot == "" {
		return a, nil
	}
	a.Chroot = "/" + chroot
	if err := model.CheckPath(a.Chroot); err != nil {
		if strings.Contains(chroot, ",") {
			err = errors.New("write the chroot once, after the last server")
		}
		return fail("the chroot %q is not valid: %v", a.Chroot, err)
	}
	if _, after, found := strings.Cut(chroot, ","); found && strings.Contains(after, ":") {
		return fail("write the chroot once, after the last server")
	}
	return a, nil
}

func parseServer(s string) (string, error) {
	if s == "" {
		return "", errors.New("there is a comma without a server")
	}
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		if strings.Count(s, ":") > 1 && !strings.HasPrefix(s, "[") {
			return "", fmt.Errorf("server %q: put the IPv6 address in brackets", s)
		}
		if strings.Contains(strings.TrimSuffix(s, "]"), "]:") || strings.Count(s, ":") == 1 {
			return "", fmt.Errorf("server %q: %v", s, err)
		}
		host, port = strings.TrimSuffix(strings.TrimPrefix(s, "["), "]"), strconv.Itoa(defaultPort)
		if strings.HasPrefix(s, "[") != strings.HasSuffix(s, "]") {
			return "", fmt.Errorf("server %q: a bracket is missing", s)
		}
	}
	if host == "" {
		return "", fmt.Errorf("server %q has no host", s)
	}
	if strings.ContainsAny(host, " \t@?#\"'") {
		return "", fmt.Errorf("server %q: %q is not a host name", s, host)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
		return "", fmt.Errorf("server %q: port %q is not a number from 1 to 65535", s, port)
	}
	return net.JoinHostPort(host, port), nil
}

// check sets the defaults and finds invalid options.
func (o *Options) check() (Address, error) {
	a, err := ParseServers(o.Servers)
	if err != nil {
		return a, err
	}
	if o.Digest != "" && (strings.HasPrefix(o.Digest, ":") || !strings.Contains(o.Digest, ":")) {
		return a, errors.New("the ZooKeeper login must be USER:PASSWORD")
	}
	if o.SessionTimeout == 0 {
		o.SessionTimeout = DefaultSessionTimeout
	}
	if o.SessionTimeout < minSessionTimeout || o.SessionTimeout > time.Hour {
		return a, fmt.Errorf("the ZooKeeper session timeout must be between %[2]v and 1h, not %[1]v", o.SessionTimeout, minSessionTimeout)
	}
	if o.Window == 0 {
		o.Window = defaultWindow
	}
	if o.Window < 1 || o.ReadRate < 0 {
		return a, fmt.Errorf("the ZooKeeper window (%d) and read rate (%d) must be positive", o.Window, o.ReadRate)
	}
	if o.Gate == nil || o.ReadOnly {
		o.Gate = ReadOnly()
	}
	return a, nil
}

// transport is how we talk to the server, for error messages.
func (o *Options) transport() string {
	if o.TLS != nil {
		return "TLS"
	}
	return "plain text"
}

func (o *Options) logf(format string, args ...any) {
	if o.Log != nil {
		o.Log(fmt.Sprintf(format, args...))
	}
}

func (o *Options) found(znodes int) {
	if o.OnFound != nil {
		o.OnFound(znodes)
	}
}
