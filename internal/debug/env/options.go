package env

import (
	"io"
	"time"

	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/internal/util/clock"
	"kstate/model"
	"kstate/zkwatch"
)

// Options configures a Live. ZooKeeper, ControllerID, Listener and OnInput are required.
type Options struct {
	ZooKeeper    zkwatch.Options // Dial replaces its OnInput
	ControllerID int32

	Listener  string     // name of the brokers' listener to which requests are sent
	Listeners []Listener // where to accept brokers and clients; the default is Listener on 127.0.0.1:0
	ClusterID string     // the default is read from /cluster/id
	Rack      string     // the rack that this process advertises

	// Relay forwards the requests that any broker can serve to a broker. It also enables client
	// quotas and changes to SCRAM credentials. NoAuthorizer is passed on to wire.Relay.
	Relay        bool
	NoAuthorizer func() bool

	TopicPolicy func() string // see wire.ServerOptions

	RequestTimeout time.Duration // for requests to brokers

	// Configs makes Live watch config changes and tell the controller about those that affect
	// unclean leader election. The next two fields matter only if it is set.
	Configs       bool
	Unclean       bool // the controller's default for unclean election when it starts
	UncleanStatic bool // the default that applies if no dynamic broker config overrides it

	// BrokerConfig holds a broker's settings for TLS and SASL connections. It contains secrets.
	BrokerConfig security.Settings
	// Rules is a fixed set of ACLs. An Authorizer, which reads the ACLs from ZooKeeper, takes
	// precedence over it. If both are nil, everybody may do everything.
	Rules      *security.Rules
	Authorizer *Authorizer

	OnInput     func(model.Input) // receives the controller's inputs, and must not block
	Intercept   wire.Interceptor  // can change or delay brokers' responses; may be nil
	Random      io.Reader         // the source of topic IDs; the default is crypto/rand
	NextID      func() uint64     // numbers clients' requests; see wire.ServerOptions
	QueuedBytes int64             // limits the memory for clients' requests; see wire.ServerOptions
	Clock       *clock.Clock      // a simulated cluster's clock for timeouts and timers; nil for real time
	OnFailure   func(error)       // receives connection failures and errors in reading ACLs; may be nil
}

// A Listener describes an address on which to accept connections from brokers and clients. Port 0
// selects any free port.
type Listener struct {
	Name, Address string
	Protocol      security.Protocol // the default is PLAINTEXT
}
