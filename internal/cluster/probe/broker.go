package probe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/internal/util/clock"
	"kstate/internal/util/oserr"
	"kstate/model"
	"kstate/model/znode"
)

// startupGrace is how long after its registration a broker may still be starting.
const startupGrace = 25 * time.Second

// A broker holds the connection to one Kafka broker and its responses so far. It is not safe for
// concurrent use.
type broker struct {
	state.BrokerAnswer // the results that are returned to the caller
	id                 int32

	// The connection.
	prober         *Prober
	node           *client.Node // nil if the broker has no usable address
	isReused       bool         // an earlier round opened the connection
	earlierTraffic int64        // the connection's traffic in those rounds
	clock          *clock.Clock
	requestTimeout time.Duration

	// refused holds what the broker has refused so far, and refusedEarlier the questions that it had
	// denied before this round. A question that was denied in part is still rechecked in the same round.
	refused        refusals
	refusedEarlier map[state.Question]string

	// wasRefused is set if the broker refused the connection, or rejected kstate while other brokers
	// responded. It may have been starting, so the recheck contacts it again.
	wasRefused bool
	// startedRecently is set if the broker registered within startupGrace or was refusing
	// connections when first queried.
	startedRecently bool
	// hasFailedRequest is set if a request after the first contact timed out or lost its connection.
	hasFailedRequest bool
	// isCreatingLogs is set if the broker has created assigned logs between the two passes.
	isCreatingLogs bool
	// isBusy is set if the broker may still be applying a change. See setAsideBusyBrokers.
	isBusy bool

	// The broker's config.
	controlPlaneListener string        // control.plane.listener.name
	maxLagTime           time.Duration // replica.lag.time.max.ms
	transactionTimeout   time.Duration // transaction.max.timeout.ms

	// Responses that are needed only during the round.
	versions          []kmsg.ApiVersionsResponseApiKey
	advertisedBrokers []kmsg.MetadataResponseBroker // the brokers in its metadata
	omittedTopics     []string                      // those that it left out of its metadata for all topics
	newestRecords     foundOffsets                  // in its logs of offline partitions

	current *observation // the responses of the running pass of queries
	first   *observation // the responses of the first pass; set when the recheck begins
}

// newBroker returns a broker that uses the registered endpoint for the given listener. It does not connect.
func (p *Prober) newBroker(registered *model.Broker, listener string) *broker {
	var b *broker
	if endpoint, found := endpointOf(registered, listener); found {
		b = p.newBrokerAt(registered.ID, registered.Epoch, addressOf(endpoint.Host, endpoint.Port))
	} else {
		b = &broker{id: registered.ID, current: newObservation()}
		b.setContact(state.NoListener, "its registration shows no listener "+listener)
	}

	b.Epoch = registered.Epoch
	b.Listener = listener
	return b
}

// newBrokerAt returns a broker for the given registration epoch and address. The broker is assumed to be
// responsive until a request fails.
func (p *Prober) newBrokerAt(id int32, epoch int64, address string) *broker {
	b := &broker{id: id, prober: p, clock: p.Clock, requestTimeout: p.requestTimeout(), current: newObservation()}
	b.Epoch = epoch
	b.Address = address
	b.Contact = state.Answered

	known := p.Memory.take(address, epoch)
	b.refused = known.refused
	b.refusedEarlier = maps.Clone(known.refused.questions)
	if known.idle == nil {
		b.useNewConnection()
		return b
	}

	b.node = known.idle
	b.isReused = true
	b.earlierTraffic = b.node.Traffic()
	return b
}

// useNewConnection makes b's next request connect and log in.
func (b *broker) useNewConnection() {
	if b.node != nil {
		b.node.Close()
	}
	b.isReused = false
	b.earlierTraffic = 0

	var err error
	b.node, err = client.NewNodeOn(b.clock, b.Address, b.prober.Channel, b.prober.contactTimeout())
	if err != nil {
		b.setContact(state.Unreachable, "that is not a valid address")
	}
}

// close ends b's part in a round, and leaves what it has learned to the Prober's Memory.
func (b *broker) close() {
	if b.node == nil {
		return
	}
	b.Traffic = b.node.Traffic() - b.earlierTraffic
	b.noteSilentDenials()

	// Without Kerberos, each round connects anew. That also tests whether a new client could.
	latest := remembered{epoch: b.Epoch, refused: b.refused}
	if b.prober.Channel.UsesKerberos() && b.Contact == state.Answered && !b.hasFailedRequest {
		latest.idle = b.node
	} else {
		b.node.Close()
	}
	b.prober.Memory.put(b.Address, latest)
}

// setContact records the outcome of the attempt to reach b, and the reason if it failed.
func (b *broker) setContact(contact state.Contact, why string) {
	b.Contact = contact
	b.Err = why
}

// dropAnswers discards all responses received from b's address and marks b as unreachable for the
// given reason.
func (b *broker) dropAnswers(why string) {
	b.BrokerAnswer = state.BrokerAnswer{Epoch: b.Epoch, Listener: b.Listener, Address: b.Address}
	b.setContact(state.Unreachable, why)
}

// contact checks that b responds and then queries its config and log directories.
func (r *round) contact(ctx context.Context, b *broker) {
	wasDown := b.wasRefused
	r.greet(ctx, b)
	b.askSettings(ctx)

	// One thread serves the control plane listener, so queries there would hold up the controller's requests.
	if r.guessesListener() && strings.EqualFold(b.controlPlaneListener, b.Listener) {
		r.switchListener(ctx, b)
	}

	registeredAt := time.UnixMilli(r.lastWritten(znode.BrokerIDPath(b.id)))
	b.startedRecently = wasDown || time.Since(registeredAt) < startupGrace
	b.askLogs(ctx, r.logsToList())
	maps.DeleteFunc(b.Logs, func(topic string, _ []state.Log) bool { return r.isUnread(topic) })
}

// switchListener resets b and reconnects to it on another listener with the same protocol, if there is one.
func (r *round) switchListener(ctx context.Context, b *broker) {
	other, err := r.listenerOfProtocol(b.Listener)
	if err != nil {
		return
	}

	// Replace b in place, because the round and its results point to it.
	b.close()
	*b = *r.newBroker(r.view.Broker(b.id), other)
	b.first = newObservation()

	r.greet(ctx, b)
	b.askSettings(ctx)
}

// greet sends b an ApiVersions request and records whether it responded and which Kafka releases it
// could be running.
func (r *round) greet(ctx context.Context, b *broker) {
	if b.node == nil {
		return
	}
	if b.refused.login != "" {
		b.setContact(state.Rejected, b.refused.login)
		return
	}
	r.Channel.FetchTickets(ctx, b.Address)

	versions, err := r.askVersions(ctx, b)
	if err != nil && b.isReused && !isTimeout(err) { // the broker may have ended an old session
		b.useNewConnection()
		versions, err = r.askVersions(ctx, b)
	}

	b.wasRefused = oserr.IsRefused(err)
	switch {
	case err == nil:
		b.setContact(state.Answered, "")
		b.versions = versions.ApiKeys
		releases := releasesOf(versions)
		b.Oldest = releases.Oldest
		b.Newest = releases.Newest
	case isTimeout(err) && b.node.HasConnected():
		b.setContact(state.Silent, fmt.Sprintf("no answer within %v", r.contactTimeout()))
	case isTimeout(err) || isDialFailure(err):
		b.setContact(state.Unreachable, describeNetworkError(err))
	default:
		why := fmt.Sprintf("%s (kstate uses %s)", describeNetworkError(err), r.Channel.Describe(err))
		b.setContact(state.Rejected, why)

		// A plaintext connection that merely closes was no login. A tunnel does that while it is down.
		mayBeTunnel := r.Channel.Protocol == security.Plaintext && isDisconnect(err)
		if b.node.HasConnected() && !mayBeTunnel && ctx.Err() == nil {
			b.refused.login = b.Err
		}
	}
}

func (r *round) askVersions(ctx context.Context, b *broker) (*kmsg.ApiVersionsResponse, error) {
	ctx, cancel := r.Clock.WithTimeout(ctx, r.contactTimeout())
	defer cancel()
	return b.node.APIVersions(ctx)
}

// anyVersion makes supports check only that the broker knows a request.
const anyVersion = 0

// supports reports whether b accepts the given version of a request, or a later one.
func (b *broker) supports(request kmsg.Key, version int16) bool {
	return slices.ContainsFunc(b.versions, func(api kmsg.ApiVersionsResponseApiKey) bool {
		return api.ApiKey == request.Int16() && api.MaxVersion >= version
	})
}

// Kafka's defaults, which are assumed if a broker doesn't return its config.
const (
	defaultLagTime            = 30 * time.Second
	defaultTransactionTimeout = 15 * time.Minute
)

// askSettings queries b's config. If the response shows that a different broker is listening at b's
// address, b is marked as unreachable.
func (b *broker) askSettings(ctx context.Context) {
	b.ask(ctx, state.AboutSettings, func(ctx context.Context) error {
		settings, err := b.node.Settings(ctx, b.id)
		if wrongBroker, ok := errors.AsType[*client.OtherBrokerError](err); ok {
			b.dropAnswers(wrongBroker.Error())
			return nil
		}

		// This also runs after an error, so that the defaults apply.
		b.Settings = config.WorthKeeping(settings)
		b.Unguarded = config.RulesOutGuards(settings)
		b.controlPlaneListener = settings["control.plane.listener.name"]
		b.maxLagTime = millisOr(settings["replica.lag.time.max.ms"], defaultLagTime)
		b.transactionTimeout = millisOr(settings["transaction.max.timeout.ms"], defaultTransactionTimeout)
		return err
	})
}

// millisOr parses text as a number of milliseconds, and returns fallback if that fails.
func millisOr(text string, fallback time.Duration) time.Duration {
	d, err := time.ParseDuration(text + "ms")
	if err != nil {
		return fallback
	}
	return d
}

// endpointOf returns the endpoint that a broker has registered for the given listener.
func endpointOf(registered *model.Broker, listener string) (endpoint model.Endpoint, found bool) {
	for _, e := range registered.Endpoints {
		if e.Listener == listener {
			return e, true
		}
	}
	return model.Endpoint{}, false
}

func addressOf(host string, port int32) string {
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}
