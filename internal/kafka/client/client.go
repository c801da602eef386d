package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// dialTimeout is the time for one connection, with its handshake.
const dialTimeout = 10 * time.Second

// answerGrace is how much longer than the controller's own limit an answer may take: a
// controller that waits in vain answers only then.
const answerGrace = 5 * time.Second

// A Client sends requests to a cluster's controller. It finds the controller automatically, even
// after a failover.
type Client struct {
	Via     string        // how it gets there, for the operator
	Timeout time.Duration // how long the controller may take for a change

	cl        *kgo.Client
	bootstrap []string
	how       security.Channel
	dial      dialFunc
}

// A Refusal is the error returned when the controller rejects a request as a whole.
type Refusal struct {
	Request string
	Code    model.KafkaError
	Message string
}

// Unauthorized reports whether the request was rejected because the client isn't authorized to send it.
func (e *Refusal) Unauthorized() bool { return e.Code == model.ErrClusterAuthorizationFailed }

func (e *Refusal) Error() string {
	if e.Unauthorized() { // the broker's message is a dump of the request
		return fmt.Sprintf("%s: permission denied (%s), so nothing was changed: the user in --command-config needs Alter on the cluster", e.Request, e.Code)
	}
	if e.Message == "" {
		return fmt.Sprintf("%s: the controller answers %s", e.Request, e.Code)
	}
	return fmt.Sprintf("%s: the controller answers %s: %s", e.Request, e.Code, e.Message)
}

// New returns a client for the cluster with the given host:port bootstrap addresses. It doesn't
// connect until the first request.
func New(bootstrap []string, how security.Channel) (*Client, error) {
	return newClient(bootstrap, how, how.Dial)
}

// NewReadOnly is like New, but the client's connections block any request that could change the cluster.
func NewReadOnly(bootstrap []string, how security.Channel) (*Client, error) {
	return newClient(bootstrap, how, gated(how.Dial, new(atomic.Int64)))
}

func newClient(bootstrap []string, how security.Channel, dial dialFunc) (*Client, error) {
	// Older brokers know ElectLeaders without a type, which means preferred.
	oldest := new(kversion.Versions)
	oldest.SetMaxKeyVersion(kmsg.ElectLeaders.Int16(), minElectLeaders)
	cl, err := kgo.NewClient(kgo.SeedBrokers(bootstrap...), kgo.ClientID("kstate"), kgo.MinVersions(oldest), kgo.DisableClientMetrics(),
		kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, dialTimeout)
			defer cancel()
			return dial(ctx, address)
		}))
	if err != nil {
		return nil, fmt.Errorf("make a Kafka client for %v: %w", bootstrap, err)
	}
	via := strings.Join(bootstrap, ",") + ", " + how.String()
	return &Client{Via: via, cl: cl, bootstrap: bootstrap, how: how, dial: dial}, nil
}

// Close closes the client's connections.
func (c *Client) Close() { c.cl.Close() }

func (c *Client) failed(request string, err error) error {
	return fmt.Errorf("%s via %v (%s): %w", request, c.bootstrap, c.how.Describe(err), err)
}

// WantsTLS reports whether err shows that a plaintext request reached a TLS listener. It matches
// the error text because franz-go has no error type for this case.
func WantsTLS(err error) bool { return strings.Contains(err.Error(), "tls alert record") }

// failedAtFirst is failed for a client's first request, which shows whether its protocol is the listener's.
func (c *Client) failedAtFirst(request string, err error) error {
	const advice = "Give a client's settings for it with --command-config"
	_, closed := errors.AsType[*kgo.ErrFirstReadEOF](err)
	switch {
	case WantsTLS(err):
		err = errors.New("this listener uses TLS. " + advice)
	case !c.how.Protocol.SASL() && (closed || errors.Is(err, io.EOF)):
		err = errors.New("the broker closed the connection, so this listener may require authentication. " + advice)
	}
	return c.failed(request, err)
}

// brokers asks for the brokers and the controller, without topics.
func (c *Client) brokers(ctx context.Context) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{}
	return req.RequestWith(ctx, c.cl)
}

// ClusterID returns the cluster ID that the brokers report, or "" if they report none.
func (c *Client) ClusterID(ctx context.Context) (string, error) {
	resp, err := c.brokers(ctx)
	if err != nil {
		return "", c.failedAtFirst("Metadata", err)
	}
	if resp.ClusterID == nil {
		return "", nil
	}
	return *resp.ClusterID, nil
}

// ElectLeaders requests leader elections and returns a result for each partition. The controller
// waits up to limit for the new leaders to appear in its metadata. A partition that takes longer is
// reported as REQUEST_TIMED_OUT, even if its election succeeded.
func (c *Client) ElectLeaders(ctx context.Context, kind model.ElectionType, list []model.TopicPartition, limit time.Duration) ([]model.ElectionResult, error) {
	ctx, cancel := context.WithTimeout(ctx, limit+answerGrace)
	defer cancel()
	req := kmsg.NewPtrElectLeadersRequest()
	req.TimeoutMillis = int32(limit.Milliseconds())
	if kind == model.UncleanElection {
		req.ElectionType = 1
	}
	at := map[string]int{}
	for _, tp := range list {
		i, known := at[tp.Topic]
		if !known {
			i = len(req.Topics)
			at[tp.Topic] = i
			t := kmsg.NewElectLeadersRequestTopic()
			t.Topic = tp.Topic
			req.Topics = append(req.Topics, t)
		}
		req.Topics[i].Partitions = append(req.Topics[i].Partitions, tp.Partition)
	}
	answer, err := c.sendOnce(ctx, req)
	if err != nil {
		return nil, c.failed("ElectLeaders", err)
	}
	resp := answer.(*kmsg.ElectLeadersResponse)
	if resp.ErrorCode != 0 {
		return nil, &Refusal{"ElectLeaders", model.KafkaError(resp.ErrorCode), ""}
	}
	var out []model.ElectionResult
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			out = append(out, model.ElectionResult{TopicPartition: model.TP(t.Topic, p.Partition), Error: model.KafkaError(p.ErrorCode), Why: text(p.ErrorMessage)})
		}
	}
	return out, nil
}

func text(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// A ReassignResult is the controller's response to one partition's reassignment.
type ReassignResult struct {
	model.TopicPartition
	Error   model.KafkaError
	Message string
}

// Reassign starts, replaces or cancels reassignments and returns a result for each partition. A successful
// result means only that the controller accepted the change, which may still be in progress.
func (c *Client) Reassign(ctx context.Context, list []model.ReassignmentTarget, limit time.Duration) ([]ReassignResult, error) {
	ctx, cancel := context.WithTimeout(ctx, limit+answerGrace)
	defer cancel()
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.TimeoutMillis = int32(limit.Milliseconds())
	at := map[string]int{}
	for i := range list {
		e := &list[i]
		k, known := at[e.Topic]
		if !known {
			k = len(req.Topics)
			at[e.Topic] = k
			t := kmsg.NewAlterPartitionAssignmentsRequestTopic()
			t.Topic = e.Topic
			req.Topics = append(req.Topics, t)
		}
		p := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
		if p.Partition = e.Partition; !e.Cancel {
			p.Replicas = e.Target
		}
		req.Topics[k].Partitions = append(req.Topics[k].Partitions, p)
	}
	answer, err := c.sendOnce(ctx, req)
	if err != nil {
		return nil, c.failed("AlterPartitionReassignments", err)
	}
	resp := answer.(*kmsg.AlterPartitionAssignmentsResponse)
	if resp.ErrorCode != 0 {
		return nil, &Refusal{"AlterPartitionReassignments", model.KafkaError(resp.ErrorCode), text(resp.ErrorMessage)}
	}
	var out []ReassignResult
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			out = append(out, ReassignResult{model.TP(t.Topic, p.Partition), model.KafkaError(p.ErrorCode), text(p.ErrorMessage)})
		}
	}
	return out, nil
}
