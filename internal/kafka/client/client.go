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

// dialTimeout limits one connection attempt, including the handshake.
const dialTimeout = 10 * time.Second

// responseGrace is how much longer the client waits than the timeout that it gives the controller. A
// controller that uses up that timeout responds only afterwards.
const responseGrace = 5 * time.Second

// A Client sends requests to a cluster's controller. It finds the controller automatically, even
// after a failover.
type Client struct {
	Via     string        // the addresses and security protocol, for display
	Timeout time.Duration // how long the controller may take for a change

	kafka     *kgo.Client
	bootstrap []string
	channel   security.Channel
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
	return newClient(bootstrap, how, readOnlyDialer(how.Dial, new(atomic.Int64)))
}

func newClient(bootstrap []string, how security.Channel, dial dialFunc) (*Client, error) {
	// Without a minimum version, an old broker would take any election for a preferred one.
	oldest := new(kversion.Versions)
	oldest.SetMaxKeyVersion(kmsg.ElectLeaders.Int16(), firstTypedElectLeaders)

	cl, err := kgo.NewClient(
		kgo.SeedBrokers(bootstrap...),
		kgo.ClientID("kstate"),
		kgo.MinVersions(oldest),
		kgo.DisableClientMetrics(),
		kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, dialTimeout)
			defer cancel()
			return dial(ctx, address)
		}),
	)
	if err != nil {
		return nil, fmt.Errorf("make a Kafka client for %v: %w", bootstrap, err)
	}

	via := strings.Join(bootstrap, ",") + ", " + how.String()
	return &Client{Via: via, kafka: cl, bootstrap: bootstrap, channel: how, dial: dial}, nil
}

// Close closes the client's connections.
func (c *Client) Close() { c.kafka.Close() }

func (c *Client) wrapError(request string, err error) error {
	return fmt.Errorf("%s via %v (%s): %w", request, c.bootstrap, c.channel.Describe(err), err)
}

// WantsTLS reports whether err shows that a plaintext request reached a TLS listener. It matches
// the error text because franz-go has no error type for this case.
func WantsTLS(err error) bool { return strings.Contains(err.Error(), "tls alert record") }

// wrapErrorWithAdvice is wrapError for a client's first request. It gives advice if the failure suggests
// that the listener uses a different security protocol.
func (c *Client) wrapErrorWithAdvice(request string, err error) error {
	const advice = "Give a client's settings for it with --command-config"
	_, closed := errors.AsType[*kgo.ErrFirstReadEOF](err)
	switch {
	case WantsTLS(err):
		err = errors.New("this listener uses TLS. " + advice)
	case !c.channel.Protocol.SASL() && (closed || errors.Is(err, io.EOF)):
		err = errors.New("the broker closed the connection, so this listener may require authentication. " + advice)
	}
	return c.wrapError(request, err)
}

// fetchBrokerMetadata returns metadata that lists the brokers and the controller, but no topics.
func (c *Client) fetchBrokerMetadata(ctx context.Context) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{}
	return req.RequestWith(ctx, c.kafka)
}

// ClusterID returns the cluster ID that the brokers report, or "" if they report none.
func (c *Client) ClusterID(ctx context.Context) (string, error) {
	resp, err := c.fetchBrokerMetadata(ctx)
	if err != nil {
		return "", c.wrapErrorWithAdvice("Metadata", err)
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
	ctx, cancel := context.WithTimeout(ctx, limit+responseGrace)
	defer cancel()

	req := kmsg.NewPtrElectLeadersRequest()
	req.TimeoutMillis = int32(limit.Milliseconds())
	req.Topics = electionTopics(list)
	if kind == model.UncleanElection {
		req.ElectionType = int8(model.UncleanElection)
	}

	answer, err := c.sendOnce(ctx, req)
	if err != nil {
		return nil, c.wrapError("ElectLeaders", err)
	}
	resp := answer.(*kmsg.ElectLeadersResponse)
	if resp.ErrorCode != 0 {
		return nil, &Refusal{Request: "ElectLeaders", Code: model.KafkaError(resp.ErrorCode)}
	}

	var results []model.ElectionResult
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			results = append(results, model.ElectionResult{
				TopicPartition: model.TP(t.Topic, p.Partition),
				Error:          model.KafkaError(p.ErrorCode),
				Why:            stringOrEmpty(p.ErrorMessage),
			})
		}
	}
	return results, nil
}

// electionTopics groups partitions by topic, in the order in which the topics first appear.
func electionTopics(partitions []model.TopicPartition) []kmsg.ElectLeadersRequestTopic {
	var topics []kmsg.ElectLeadersRequestTopic
	topicIndex := map[string]int{}
	for _, tp := range partitions {
		i, known := topicIndex[tp.Topic]
		if !known {
			i = len(topics)
			topicIndex[tp.Topic] = i
			t := kmsg.NewElectLeadersRequestTopic()
			t.Topic = tp.Topic
			topics = append(topics, t)
		}
		topics[i].Partitions = append(topics[i].Partitions, tp.Partition)
	}
	return topics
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
	ctx, cancel := context.WithTimeout(ctx, limit+responseGrace)
	defer cancel()

	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.TimeoutMillis = int32(limit.Milliseconds())
	req.Topics = reassignmentTopics(list)

	answer, err := c.sendOnce(ctx, req)
	if err != nil {
		return nil, c.wrapError("AlterPartitionReassignments", err)
	}
	resp := answer.(*kmsg.AlterPartitionAssignmentsResponse)
	if resp.ErrorCode != 0 {
		return nil, &Refusal{
			Request: "AlterPartitionReassignments",
			Code:    model.KafkaError(resp.ErrorCode),
			Message: stringOrEmpty(resp.ErrorMessage),
		}
	}

	var results []ReassignResult
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			results = append(results, ReassignResult{
				TopicPartition: model.TP(t.Topic, p.Partition),
				Error:          model.KafkaError(p.ErrorCode),
				Message:        stringOrEmpty(p.ErrorMessage),
			})
		}
	}
	return results, nil
}

// reassignmentTopics groups targets by topic, in the order in which the topics first appear.
func reassignmentTopics(targets []model.ReassignmentTarget) []kmsg.AlterPartitionAssignmentsRequestTopic {
	var topics []kmsg.AlterPartitionAssignmentsRequestTopic
	topicIndex := map[string]int{}
	for _, target := range targets {
		i, known := topicIndex[target.Topic]
		if !known {
			i = len(topics)
			topicIndex[target.Topic] = i
			t := kmsg.NewAlterPartitionAssignmentsRequestTopic()
			t.Topic = target.Topic
			topics = append(topics, t)
		}

		p := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
		p.Partition = target.Partition
		if !target.Cancel { // a null replica list cancels the reassignment
			p.Replicas = target.Target
		}
		topics[i].Partitions = append(topics[i].Partitions, p)
	}
	return topics
}

func stringOrEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
