package probe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"syscall"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/internal/util/oserr"
	"kstate/model"
)

// ask calls send with a timeout and reports whether it succeeded. If the request fails, ask records
// the reason in a state.Gap. It sends nothing to a broker that is known to be unresponsive, and no
// question that the broker has denied in an earlier round.
//
// After one request goes unanswered, ask sends only the queries that clients depend on (leaders and
// offsets), using a new connection. If one of those also goes unanswered, the broker is considered
// unresponsive.
func (b *broker) ask(ctx context.Context, about state.Question, send func(context.Context) error) (ok bool) {
	if b.Contact != state.Answered {
		return false
	}
	essential := about == state.AboutLeaders || about == state.AboutOffsets
	if why := b.refusedEarlier[about]; why != "" && !essential {
		b.addGap(about, why)
		return false
	}
	if b.hasFailedRequest && !essential {
		b.addGap(about, "an earlier request got no answer")
		return false
	}

	requestCtx, cancel := b.clock.WithTimeout(ctx, b.requestTimeout)
	defer cancel()
	err := send(requestCtx)
	if err == nil {
		return true
	}

	// The broker responded, but with an error code.
	if rejection, ok := errors.AsType[*client.NodeError](err); ok {
		b.addErrorGap(about, rejection.Request, rejection.Code)
		return false
	}

	noResponse := isTimeout(err) || isDisconnect(err)
	switch {
	case noResponse && b.hasFailedRequest:
		b.markUnresponsive(err)
	case noResponse:
		b.hasFailedRequest = true
		if essential {
			return b.ask(ctx, about, send) // the flag limits this to one retry
		}
	}
	b.current.unanswered = true
	b.addGap(about, describeNetworkError(err))
	return false
}

// markUnresponsive gives up on b, after err has ended a second request without a response.
func (b *broker) markUnresponsive(err error) {
	switch {
	case isDialFailure(err) || !b.node.HasConnected():
		b.setContact(state.Unreachable, describeNetworkError(err))
	case isTimeout(err):
		b.setContact(state.Silent, fmt.Sprintf("it answers ApiVersions, and then nothing within %v", b.requestTimeout))
	default:
		const cause = " after ApiVersions, so this listener may need authentication"
		b.setContact(state.Rejected, describeNetworkError(err)+cause)
		if b.prober.Channel.Credential == nil && b.hasGap(state.AboutSettings) { // not one request got through
			b.refused.login = b.Err
		}
	}
}

// addGap records why the response to a question is incomplete. Only the first reason for each
// question is kept.
func (b *broker) addGap(about state.Question, why string) {
	if !b.hasGap(about) {
		b.Gaps = append(b.Gaps, state.Gap{About: about, Why: why})
	}
}

func (b *broker) hasGap(about state.Question) bool {
	return slices.ContainsFunc(b.Gaps, func(g state.Gap) bool { return g.About == about })
}

func isTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}

func isDialFailure(err error) bool {
	opErr, ok := errors.AsType[*net.OpError](err)
	return ok && opErr.Op == "dial"
}

func isDisconnect(err error) bool {
	_, isOpErr := errors.AsType[*net.OpError](err)
	return isOpErr || errors.Is(err, io.EOF)
}

// describeNetworkError returns a short message for a network error, without the prefixes that
// libraries add when wrapping it.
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

// Kafka's error codes that group and transaction coordinators return.
const (
	coordinatorLoadInProgress          = 14
	groupAuthorizationFailed           = 30
	transactionalIDAuthorizationFailed = 53
)

// describeCode returns a message for a Kafka error code. For authorization errors, it names the
// missing permission.
func describeCode(request kmsg.Key, code model.KafkaError) string {
	switch code {
	case coordinatorLoadInProgress:
		if request == kmsg.ListTransactions || request == kmsg.DescribeTransactions {
			return "the coordinator is still loading its transactions"
		}
		return "the coordinator is still loading its groups"

	case groupAuthorizationFailed:
		return "kstate lacks Describe on some groups"

	case model.ErrTopicAuthorizationFailed:
		if request == kmsg.DescribeProducers {
			return "kstate lacks Read on some topics"
		}
		return "kstate lacks Describe on some topics"

	case model.ErrClusterAuthorizationFailed:
		if request == kmsg.DescribeConfigs {
			return "kstate lacks DescribeConfigs on the cluster"
		}
		return "kstate lacks Describe on the cluster"
	}
	return fmt.Sprintf("%s is answered with %s", request.Name(), code)
}
