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

	"kstate/internal/util/text"
	"kstate/model"
)

const (
	// DefaultSessionTimeout is Kafka's default for zookeeper.session.timeout.ms.
	DefaultSessionTimeout = 18 * time.Second
	// minSessionTimeout limits the rate of pings, which are sent every third of the timeout.
	minSessionTimeout = 100 * time.Millisecond
	// defaultWindow is the default for Options.Window.
	defaultWindow = 64
	// maxFrameBytes limits the size of a frame from the server. For comparison, a list of 43,000
	// children takes 1 MiB.
	maxFrameBytes = 64 << 20
	// defaultPort is ZooKeeper's client port.
	defaultPort = 2181
)

// Options specifies the ZooKeeper servers to connect to and configures the connection.
type Options struct {
	// Servers is the connection string, in the same format as Kafka's zookeeper.connect:
	// host:port[,host:port...][/chroot].
	Servers string
	// SessionTimeout is the session timeout to request. The server may grant a different one. Zero
	// means DefaultSessionTimeout.
	SessionTimeout time.Duration

	// TLS, if set, enables encryption and may include a client certificate. If its ServerName is
	// empty, the server's host name is used.
	TLS *tls.Config
	// TLSIdentity describes the client certificate's owner and source file. It is used only in messages.
	TLSIdentity string
	// NoTLSAdvice, if set, is added to the error if a server doesn't answer the TLS handshake.
	NoTLSAdvice string
	// SASL, if set, authenticates each connection. If the server doesn't support SASL, the
	// connection continues without the login.
	SASL SASL
	// SASLOptional lets the connection continue if the SASL login fails, unless the server requires
	// authentication.
	SASLOptional bool
	// Digest, if set, holds the user:password credentials for ZooKeeper's digest scheme.
	Digest string

	// SetACL restricts access to new znodes, like Kafka's zookeeper.set.acl. Only their creator may
	// modify them, but anyone may read the non-sensitive ones.
	SetACL bool
	// Gate decides which writes are allowed. If it is nil, all writes are rejected.
	Gate *Gate
	// ReadOnly rejects all writes, regardless of Gate. It keeps the connection read-only even if
	// other code later replaces Gate.
	ReadOnly bool
	// ClusterID, if set, is the ID that /cluster/id must contain. If a server has a different ID,
	// Dial fails with a *WrongClusterError, and an existing Conn won't reconnect to that server.
	ClusterID string

	// Dialer, if set, opens connections in place of the default TCP dialer, for example to reach an
	// in-process server. It can be combined with TLS.
	Dialer func(ctx context.Context, network, address string) (net.Conn, error)
	// Window is the maximum number of requests in flight, not counting multiRead batches, which
	// have their own limit. Zero means 64.
	Window int
	// ReadRate limits bulk reads to this many znodes per second. It applies to Walk, ReadTree,
	// Mirror and the batched reads in Do. Zero means no limit.
	ReadRate int

	// OnInput, if set, receives the controller inputs WatchFired, SessionExpired and
	// SessionRenewed. Reads with Watch set then register one-shot watches, and a watch event is
	// always delivered before any result that reflects the change. If OnInput is nil, Watch is
	// ignored and a new session is opened as soon as the old one ends.
	OnInput func(model.Input)
	// OnState, if set, is called whenever the connection's State changes.
	OnState func(State)
	// OnReadOnly, if set, lets a Conn with a ReadOnly gate fall back to a read-only session if no server
	// grants a normal one. It is called with the server's address before anything is read. A server without a
	// quorum grants read-only sessions if readonlymode.enabled and localSessionsEnabled are set. Its data may
	// be stale, and the Conn won't look for a better server.
	OnReadOnly func(server string)
	// OnAnonymous, if set, is called with the reason whenever a connection is about to be used
	// without its SASL login.
	OnAnonymous func(error)
	// OnResend, if set, is called for each request that is resent because the connection was lost
	// before its response arrived.
	OnResend func(Resend)
	// Log, if set, receives one-line diagnostic messages for the operator, including
	// go-zookeeper's.
	Log func(string)

	// Tests set the remaining fields. Their zero values select the defaults.
	znodeLimit    int           // replaces maxZnodes
	maxRetryPause time.Duration // the longest pause before a read or a login is retried

	// lookupHost replaces the system's resolver.
	lookupHost func(ctx context.Context, host string) ([]string, error)
}

// A Resend describes a request that is being retried after a lost connection.
// Kafka: KafkaZkClient.retryRequestsUntilConnected.
type Resend struct {
	Purpose string     // the Purpose of the model.Call being retried
	Ops     []model.Op // the request's operations; for a batched read, only the first
	Attempt int        // attempt number, which is 2 for the first retry
}

// An Address is a parsed ZooKeeper connection string.
type Address struct {
	Servers []string // each in host:port form
	Chroot  string   // e.g. "/a/b", or "" if there is no chroot
}

// String returns the address in the format that [ParseServers] accepts.
func (a Address) String() string { return strings.Join(a.Servers, ",") + a.Chroot }

// ParseServers parses a connection string of the form host:port[,host:port...][/chroot]. The port
// defaults to 2181, and IPv6 addresses must be enclosed in brackets. If s is invalid, the error
// identifies the offending part.
func ParseServers(s string) (Address, error) {
	if scheme, _, found := strings.Cut(s, "://"); found {
		return Address{}, addressError(s, "leave out %s://", scheme)
	}
	hosts, chroot, _ := strings.Cut(s, "/")
	if strings.TrimSpace(hosts) == "" {
		return Address{}, addressError(s, "the server is missing")
	}

	var address Address
	for part := range strings.SplitSeq(hosts, ",") {
		server, err := parseServer(strings.TrimSpace(part))
		if err != nil {
			return Address{}, addressError(s, "%v", err)
		}
		address.Servers = append(address.Servers, server)
	}

	chroot = strings.TrimRight(chroot, "/")
	if chroot == "" {
		return address, nil
	}
	address.Chroot = "/" + chroot

	// A common mistake is to repeat the chroot after each server, as in a:2181/kafka,b:2181/kafka.
	// Depending on the names, the result may or may not be a valid path.
	_, afterComma, hasComma := strings.Cut(chroot, ",")
	if err := model.CheckPath(address.Chroot); err != nil {
		if hasComma {
			err = errors.New("write the chroot once, after the last server")
		}
		return Address{}, addressError(s, "the chroot %q is not valid: %v", address.Chroot, err)
	}
	if hasComma && strings.Contains(afterComma, ":") {
		return Address{}, addressError(s, "write the chroot once, after the last server")
	}
	return address, nil
}

// addressError returns the error for the invalid connection string s. The format and its arguments
// describe the problem. If s may contain a secret, the error omits both that part of s and the
// description, which could quote it.
func addressError(s, format string, args ...any) error {
	const usage = "Write HOST:PORT[,HOST:PORT...][/CHROOT]"

	// The text before an @ may be a password.
	if at := strings.LastIndex(s, "@"); at >= 0 {
		return fmt.Errorf("ZooKeeper address \"...%s\": the part before the @ is not a host name. "+
			"%s, and give credentials with --jaas or --zookeeper-digest",
			text.Printable(s[at:]), usage)
	}

	// The text after an = may be the value of another setting that ran into zookeeper.connect.
	if before, _, found := strings.Cut(s, "="); found {
		if isConnectSetting(before) {
			return fmt.Errorf("ZooKeeper address %q: leave out %q. %s", before+"=...", before+"=", usage)
		}
		return fmt.Errorf("ZooKeeper address %q is not valid. %s", before+"=...", usage)
	}

	return fmt.Errorf("ZooKeeper address %q: %s. %s", s, fmt.Sprintf(format, args...), usage)
}

// isConnectSetting reports whether name is zookeeper.connect, or a variable that sets it, such as
// KAFKA_ZOOKEEPER_CONNECT.
func isConnectSetting(name string) bool {
	name = strings.ToLower(strings.TrimSpace(name))
	name = strings.ReplaceAll(name, "_", ".")
	return strings.HasSuffix(name, "zookeeper.connect")
}

// parseServer validates one server of a connection string and returns it in host:port form.
func parseServer(s string) (string, error) {
	if s == "" {
		return "", errors.New("there is a comma without a server")
	}

	host, port, err := net.SplitHostPort(s)
	if err != nil {
		// Either s is malformed, or it merely omits the port.
		colons := strings.Count(s, ":")
		bracketed := strings.HasPrefix(s, "[")
		hasPort := colons == 1 || strings.Contains(s, "]:")
		switch {
		case colons > 1 && !bracketed:
			return "", fmt.Errorf("server %q: put the IPv6 address in brackets", s)
		case hasPort:
			return "", fmt.Errorf("server %q: %v", s, err)
		case bracketed != strings.HasSuffix(s, "]"):
			return "", fmt.Errorf("server %q: a bracket is missing", s)
		}
		host = strings.TrimSuffix(strings.TrimPrefix(s, "["), "]")
		port = strconv.Itoa(defaultPort)
	}

	if host == "" {
		return "", fmt.Errorf("server %q has no host", s)
	}
	if strings.ContainsAny(host, " \t@?#=\"'") {
		return "", fmt.Errorf("server %q: %q is not a host name", s, host)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
		return "", fmt.Errorf("server %q: port %q is not a number from 1 to 65535", s, port)
	}
	return net.JoinHostPort(host, port), nil
}

// normalize validates the options, fills in their defaults and returns the parsed o.Servers.
func (o *Options) normalize() (Address, error) {
	address, err := ParseServers(o.Servers)
	if err != nil {
		return address, err
	}
	if o.Digest != "" && (strings.HasPrefix(o.Digest, ":") || !strings.Contains(o.Digest, ":")) {
		return address, errors.New("the ZooKeeper login must be USER:PASSWORD")
	}

	if o.SessionTimeout == 0 {
		o.SessionTimeout = DefaultSessionTimeout
	}
	if o.SessionTimeout < minSessionTimeout || o.SessionTimeout > time.Hour {
		return address, fmt.Errorf("the ZooKeeper session timeout must be between %v and 1h, not %v",
			minSessionTimeout, o.SessionTimeout)
	}

	if o.Window == 0 {
		o.Window = defaultWindow
	}
	if o.Window < 1 || o.ReadRate < 0 {
		return address, fmt.Errorf("the ZooKeeper window (%d) and read rate (%d) must be positive",
			o.Window, o.ReadRate)
	}

	if o.Gate == nil || o.ReadOnly {
		o.Gate = ReadOnly()
	}
	return address, nil
}

// transportName returns "TLS" or "plain text", for error messages.
func (o *Options) transportName() string {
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
