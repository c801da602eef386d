package probe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/util/clock"
	"kstate/internal/util/oserr"
	"kstate/model"
)

// A broker holds the connection to one Kafka broker and its responses so far. It is not safe for
// concurrent use.
type broker struct {
	state.BrokerAnswer
	id                   int32
	clock                *clock.Clock
	requestTimeout       time.Duration // of a request
	node                 *client.Node  // nil if it has no address
	wasRefused           bool          // the connection, at once
	startedRecently      bool          // it registered within creationGrace, or was down when first queried
	controlPlaneListener string        // its control.plane.listener.name
	hasFailedRequest     bool          // a request has timed out or lost its connection, after it had answered others

	versions           []kmsg.ApiVersionsResponseApiKey
	maxLagTime         time.Duration                 // its replica.lag.time.max.ms
	transactionTimeout time.Duration                 // its transaction.max.timeout.ms
	advertisedBrokers  []kmsg.MetadataResponseBroker // that it names to clients
	newestRecords      foundOffsets                  // records of its offline partitions

	first, current *observation // first is set when the recheck begins; observation is the current one
}

// newBroker returns a broker that uses the registered endpoint for the given listener. It does not connect.
func (p *Prober) newBroker(registered *model.Broker, listener string) *broker {
	b := &broker{id: registered.ID, current: newObservation()}
	b.Contact, b.Err = state.NoListener, "its registration shows no listener "+listener
	if i := slices.IndexFunc(registered.Endpoints, func(e model.Endpoint) bool { return e.Listener == listener }); i >= 0 {
		b = p.newBrokerAt(registered.ID, addressOf(registered.Endpoints[i].Host, registered.Endpoints[i].Port))
	}
	b.Epoch, b.Listener = registered.Epoch, listener
	return b
}

// newBrokerAt returns a broker for the given address. The broker is assumed to be responsive until
// a request fails.
func (p *Prober) newBrokerAt(id int32, address string) *broker {
	b := &broker{id: id, clock: p.Clock, requestTimeout: p.requestTimeout(), current: newObservation()}
	b.Address, b.Contact = address, state.Answered
	node, err := client.NewNodeOn(p.Clock, address, p.Channel, p.contactTimeout())
	if b.node = node; err != nil {
		b.Contact, b.Err = state.Unreachable, "that is not a valid address"
	}
	return b
}

func (b *broker) close() {
	if b.node != nil {
		b.Traffic = b.node.Traffic()
		b.node.Close()
	}
}

// contact checks that b responds and then queries its config and log directories.
func (r *round) contact(ctx context.Context, b *broker) {
	wasDown := b.wasRefused
	r.greet(ctx, b)
	b.askSettings(ctx)
	if r.guessesListener() && strings.EqualFold(b.controlPlaneListener, b.Listener) {
		// One thread serves that listener, so kstate's questions would hold up the controller's requests.
		if other, err := r.listenerOfProtocol(b.Listener); err == nil {
			b.close()
			*b = *r.newBroker(r.view.Broker(b.id), other)
			b.first = newObservation()
			r.greet(ctx, b)
			b.askSettings(ctx)
		}
	}
	b.startedRecently = wasDown || time.Since(time.UnixMilli(r.lastWritten(model.BrokerIDPath(b.id)))) < creationGrace
	b.askLogs(ctx)
}

// greet sends b an ApiVersions request and records whether it responded and which Kafka releases it
// could be running.
func (r *round) greet(ctx context.Context, b *broker) {
	if b.node == nil {
		return
	}
	r.Channel.FetchTickets(ctx, b.Address)
	limited, cancel := r.Clock.WithTimeout(ctx, r.contactTimeout())
	defer cancel()
	versions, err := b.node.APIVersions(limited)
	b.wasRefused = oserr.IsRefused(err)
	switch {
	case err == nil:
		b.versions = versions.ApiKeys
		release := releaseOf(versions)
		b.Contact, b.Err, b.Oldest, b.Newest = state.Answered, "", release.Oldest, release.Newest
	case isTimeout(err) && b.node.HasConnected():
		b.Contact, b.Err = state.Silent, fmt.Sprintf("no answer within %v", r.contactTimeout())
	case isTimeout(err) || isDialFailure(err):
		b.Contact = state.Unreachable
		b.Err = describeNetworkError(err)
	default:
		b.Contact, b.Err = state.Rejected, fmt.Sprintf("%s (kstate uses %s; see --command-config)", describeNetworkError(err), r.Channel.Describe(err))
	}
}

func (b *broker) supports(request kmsg.Key, version int16) bool {
	return slices.ContainsFunc(b.versions, func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == request.Int16() && k.MaxVersion >= version
	})
}

func isTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}

func isDialFailure(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "dial"
}

// describeNetworkError returns a short message for a network error, without the prefixes that libraries add
// when wrapping it.
func describeNetworkError(err error) string {
	if _, ok := errors.AsType[*net.DNSError](err); ok {
		return "the host name can't be resolved"
	}
	if oserr.IsRefused(err) {
		return "connection refused"
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno.Error()
	}
	switch {
	case isTimeout(err):
		return state.TimedOut
	case errors.Is(err, io.EOF):
		return "the broker closed the connection"
	case client.WantsTLS(err):
		return "this listener uses TLS"
	}
	return err.Error()
}

// ask runs the given request function with a timeout and reports whether it succeeded. If the
// request fails, ask records the reason in a state.Gap.
//
// After one request goes unanswered, ask sends only the queries that clients depend on (leaders and offsets),
// using a new connection. If one of those also goes unanswered, the broker is considered unresponsive.
func (b *broker) ask(ctx context.Context, about state.Question, send func(context.Context) error) (ok bool) {
	vital := about == state.AboutLeaders || about == state.AboutOffsets
	if b.Contact != state.Answered {
		return false
	}
	if b.hasFailedRequest && !vital {
		b.addGap(about, "an earlier request got no answer")
		return false
	}
	limited, cancel := b.clock.WithTimeout(ctx, b.requestTimeout)
	defer cancel()
	err := send(limited)
	if err == nil {
		return true
	}
	if refusal, ok := errors.AsType[*client.NodeError](err); ok {
		b.addGap(about, describeCode(refusal.Request, refusal.Code))
		return false
	}
	switch {
	case !isTimeout(err) && !isDisconnect(err):
	case !b.hasFailedRequest:
		b.hasFailedRequest = true
		if vital {
			return b.ask(ctx, about, send)
		}
	case isDialFailure(err) || !b.node.HasConnected():
		b.Contact = state.Unreachable
		b.Err = describeNetworkError(err)
	case isTimeout(err):
		b.Contact, b.Err = state.Silent, fmt.Sprintf("it answers ApiVersions, and then nothing within %v", b.requestTimeout)
	default:
		b.Contact, b.Err = state.Rejected, describeNetworkError(err)+" after ApiVersions (if this listener needs authentication, see --command-config)"
	}
	b.current.unanswered = true
	b.addGap(about, describeNetworkError(err))
	return false
}

func isDisconnect(err error) bool {
	_, network := errors.AsType[*net.OpError](err)
	return network || errors.Is(err, io.EOF)
}

// dropAnswers discards all responses received from b's address and marks b as unreachable for the
// given reason.
func (b *broker) dropAnswers(why string) {
	b.BrokerAnswer = state.BrokerAnswer{Epoch: b.Epoch, Listener: b.Listener, Address: b.Address, Contact: state.Unreachable, Err: why}
}

// describeCode returns a message for a Kafka error code. For authorization errors, it names the
// missing permission.
func describeCode(request kmsg.Key, code model.KafkaError) string {
	switch {
	case code == coordinatorLoadInProgress && (request == kmsg.ListTransactions || request == kmsg.DescribeTransactions):
		return "the coordinator is still loading its transactions"
	case code == coordinatorLoadInProgress:
		return "the coordinator is still loading its groups"
	case code == groupAuthorizationFailed:
		return "kstate lacks Describe on some groups"
	case code == model.ErrTopicAuthorizationFailed && request == kmsg.DescribeProducers:
		return "kstate lacks Read on some topics"
	case code == model.ErrTopicAuthorizationFailed:
		return "kstate lacks Describe on some topics"
	case code == model.ErrClusterAuthorizationFailed && request == kmsg.DescribeConfigs:
		return "kstate lacks DescribeConfigs on the cluster"
	case code == model.ErrClusterAuthorizationFailed:
		return "kstate lacks Describe on the cluster"
	}
	return fmt.Sprintf("%s is answered with %s", request.Name(), code)
}

// addGap records why the response to a question is incomplete. Only the first reason for each question is kept.
func (b *broker) addGap(about state.Question, why string) {
	if !slices.ContainsFunc(b.Gaps, func(g state.Gap) bool { return g.About == about }) {
		b.Gaps = append(b.Gaps, state.Gap{About: about, Why: why})
	}
}

func (b *broker) askSettings(ctx context.Context) {
	b.ask(ctx, state.AboutSettings, func(ctx context.Context) error {
		all, err := b.node.Settings(ctx, b.id)
		if other, ok := errors.AsType[*client.OtherBrokerError](err); ok {
			b.dropAnswers(other.Error())
			return nil
		}
		b.Settings, b.controlPlaneListener = config.WorthKeeping(all), all["control.plane.listener.name"]
		b.maxLagTime = millisOr(all["replica.lag.time.max.ms"], defaultLagTime)
		b.transactionTimeout = millisOr(all["transaction.max.timeout.ms"], defaultTransactionTimeout)
		return err
	})
}

// Kafka's defaults, for a broker that does not tell its settings.
const (
	defaultLagTime            = 30 * time.Second
	defaultTransactionTimeout = 15 * time.Minute
)

func millisOr(text string, otherwise time.Duration) time.Duration {
	d, err := time.ParseDuration(text + "ms")
	if err != nil {
		return otherwise
	}
	return d
}

// An observation holds one broker's responses from a single pass of queries. It mainly keeps the
// unexpected responses.
type observation struct {
	describedTopics map[string]bool                                  // about which it has sent metadata
	mismatches      map[model.TopicPartition]state.ReportedPartition // that differ from the znodes
	offlineReplicas map[model.TopicPartition][]int32                 // replicas on brokers that are up
	refusals        map[model.TopicPartition]model.KafkaError        // of what it should lead
	uncommittedEnds map[model.TopicPartition]int64                   // the ends of its logs that are above the high watermark
	strays          []model.TopicPartition
	sizesMeasuredAt time.Time // when it gave the sizes of its logs
	endsKnownAt     time.Time // after it gave the ends of its logs, and before it gave the high watermarks
	unanswered      bool      // a request has got no answer at all

	otherController *int32 // that it names in place of the one in ZooKeeper

	highWatermarks  map[model.TopicPartition]int64 // the high watermarks of all that it leads
	stableOffsets   map[model.TopicPartition]int64 // last stable offsets that are below those
	oldTransactions map[model.TopicPartition]state.Transaction
	commits         map[model.TopicPartition]commit      // of the groups that it coordinates
	lags            map[model.TopicPartition]followerLag // of its replicas that are out of sync
	midwayEnds      foundOffsets                         // the ends of some of these logs, and of those that it leads for them, during the pause

}

func newObservation() *observation {
	return &observation{describedTopics: map[string]bool{}, mismatches: map[model.TopicPartition]state.ReportedPartition{}, offlineReplicas: map[model.TopicPartition][]int32{},
		refusals: map[model.TopicPartition]model.KafkaError{}, uncommittedEnds: map[model.TopicPartition]int64{},
		highWatermarks: map[model.TopicPartition]int64{}, stableOffsets: map[model.TopicPartition]int64{}, oldTransactions: map[model.TopicPartition]state.Transaction{},
		commits: map[model.TopicPartition]commit{}, lags: map[model.TopicPartition]followerLag{}}
}

func (l *observation) agreesWithZnodes(tp model.TopicPartition) bool {
	_, differs := l.mismatches[tp]
	return l.describedTopics[tp.Topic] && !differs
}

func addressOf(host string, port int32) string {
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}
