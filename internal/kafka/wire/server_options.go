package wire

import (
	"time"

	"kstate/internal/kafka/security"
	"kstate/internal/util/clock"
	"kstate/model"
)

// Defaults of ServerOptions.
const (
	DefaultMaxUnanswered    = 64
	DefaultIdleTimeout      = 10 * time.Minute // Kafka: connections.max.idle.ms
	defaultViewTimeout      = time.Second
	defaultHandshakeTimeout = time.Minute
	defaultCloseTimeout     = 5 * time.Second
)

// ServerOptions configures a Server. OnInput and Cluster are required.
type ServerOptions struct {
	// OnInput receives a *model.Asked for each request to the controller, and a *model.ClientLeft
	// if the client disconnects before the reply.
	OnInput func(model.Input)
	// Cluster returns the latest cluster data. It is called on the connections' goroutines.
	Cluster func() Cluster
	// Relay configures forwarding to brokers. If it is nil, nothing is forwarded.
	Relay *Relay
	// Channels are the controller's channels to the brokers. The response to a controlled shutdown
	// must not overtake the requests queued there. It may be nil.
	Channels *Channels

	// Quota returns the name under which a client's topic requests are counted, and the client's
	// controller_mutation_rate, or 0 if it has none. It may block. It is nil if there are no quotas.
	Quota func(user, clientID string) (from string, rate float64)
	// Rules returns the current authorization rules, and must not block. If it is nil or returns
	// nil, everything is allowed.
	Rules func() *security.Rules
	// TopicPolicy returns the Java class with which the brokers validate new topics, or "" if they
	// have none. While they have one, no client can create a topic. It must not block, and may be nil.
	TopicPolicy func() string
	// AlterScram sets a user's SCRAM credentials, which are encoded as in ZooKeeper, and deletes
	// those that are "". It may block. If it is nil, AlterUserScramCredentials is not served.
	AlterScram func(user string, credentials map[security.Mechanism]string) (_ model.KafkaError, text string)

	// NextID returns an ID for a model.Asked that is unique in the process. By default, the server
	// counts from 1.
	NextID func() uint64
	// OnFailure receives connection errors together with an address, for logging. It may be nil.
	OnFailure func(from string, _ error)

	// MaxFrame limits the size of a request, in bytes. The default is MaxFrameSize.
	MaxFrame int
	// QueuedBytes limits the total size of all clients' large, unanswered requests. The requests
	// that only brokers send have a separate limit of the same size. Zero or less means no limit.
	// Kafka: queued.max.request.bytes.
	QueuedBytes int64
	// MaxUnanswered is how many requests a connection may have in progress before the server stops
	// reading from it. The default is 64.
	MaxUnanswered int

	// IdleTimeout is how long an unused connection stays open. The default is 10 min.
	IdleTimeout time.Duration
	// ViewTimeout is how long a response to a topic change waits for Cluster's view to show the
	// change. It is short because a paused controller doesn't update the view. The default is 1 s.
	ViewTimeout time.Duration
	// HandshakeTimeout limits the TLS and SASL handshakes together. The default is 1 min.
	HandshakeTimeout time.Duration
	// CloseTimeout is how long Close waits for responses that are still being built. The default is
	// 5 s.
	CloseTimeout time.Duration
	// Clock is a simulated clock, for ViewTimeout and the connections' deadlines. Nil means the
	// wall clock.
	Clock *clock.Clock
}

func (opt *ServerOptions) setDefaults() {
	if opt.MaxFrame <= 0 {
		opt.MaxFrame = MaxFrameSize
	}
	if opt.MaxUnanswered <= 0 {
		opt.MaxUnanswered = DefaultMaxUnanswered
	}
	if opt.IdleTimeout <= 0 {
		opt.IdleTimeout = DefaultIdleTimeout
	}
	if opt.ViewTimeout <= 0 {
		opt.ViewTimeout = defaultViewTimeout
	}
	if opt.HandshakeTimeout <= 0 {
		opt.HandshakeTimeout = defaultHandshakeTimeout
	}
	if opt.CloseTimeout <= 0 {
		opt.CloseTimeout = defaultCloseTimeout
	}
}
