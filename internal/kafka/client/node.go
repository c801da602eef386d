package client

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kstate/internal/kafka/security"
	"kstate/internal/util/clock"
	"kstate/model"
)

// A Node is a read-only client for a single broker or KRaft controller. It doesn't connect until
// the first request.
type Node struct {
	kafka     *kgo.Client
	traffic   atomic.Int64
	connected atomic.Bool
}

// NewNode returns a Node for the given host:port address. connectTimeout limits each connection
// attempt, including the handshake.
func NewNode(address string, channel security.Channel, connectTimeout time.Duration) (*Node, error) {
	return NewNodeOn(nil, address, channel, connectTimeout)
}

// NewNodeOn is like NewNode but measures connection timeouts with the given clock.
func NewNodeOn(clk *clock.Clock, address string, channel security.Channel, connectTimeout time.Duration) (*Node, error) {
	n := &Node{}
	channel.OnConnect = func() { n.connected.Store(true) }
	dialReadOnly := readOnlyDialer(channel.Dial, &n.traffic)
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		ctx, cancel := clk.WithTimeout(ctx, connectTimeout)
		defer cancel()
		conn, err := dialReadOnly(ctx, address)
		if err != nil {
			return nil, err
		}
		return clk.Conn(conn), nil
	}

	// Older versions of Metadata may create the topics that they name.
	oldest := new(kversion.Versions)
	oldest.SetMaxKeyVersion(kmsg.Metadata.Int16(), firstHarmlessMetadata)

	kafka, err := kgo.NewClient(
		kgo.SeedBrokers(address),
		kgo.ClientID("kstate"),
		kgo.MinVersions(oldest),
		kgo.DisableClientMetrics(),
		kgo.Dialer(dial),
	)
	if err != nil {
		return nil, fmt.Errorf("make a Kafka client for %s: %w", address, err)
	}
	n.kafka = kafka
	return n, nil
}

// Request sends q to this node, never routing it to another broker. It implements kmsg.Requestor.
func (n *Node) Request(ctx context.Context, q kmsg.Request) (kmsg.Response, error) {
	if m, ok := q.(*kmsg.MetadataRequest); ok && m.AllowAutoTopicCreation {
		return nil, &ReadOnlyError{kmsg.Metadata}
	}
	return n.kafka.SeedBrokers()[0].Request(ctx, q)
}

// Traffic returns the total number of bytes sent and received so far.
func (n *Node) Traffic() int64 { return n.traffic.Load() }

// HasConnected reports whether a connection was ever established, even if its handshake then failed.
func (n *Node) HasConnected() bool { return n.connected.Load() }

// Close closes the node's connections.
func (n *Node) Close() { n.kafka.Close() }

// APIVersions returns the API versions that the node supports. The request needs no permissions.
func (n *Node) APIVersions(ctx context.Context) (*kmsg.ApiVersionsResponse, error) {
	q := kmsg.NewPtrApiVersionsRequest()
	q.ClientSoftwareName = "kstate" // Kafka rejects an empty name or version
	q.ClientSoftwareVersion = "1"

	resp, err := q.RequestWith(ctx, n)
	if err != nil {
		return nil, err
	}
	if resp.ErrorCode != 0 {
		return nil, &NodeError{Request: kmsg.ApiVersions, Code: model.KafkaError(resp.ErrorCode)}
	}
	return resp, nil
}

// Brokers returns the host:port address of each broker in the node's metadata, keyed by broker ID.
func (n *Node) Brokers(ctx context.Context) (map[int32]string, error) {
	q := kmsg.NewPtrMetadataRequest()
	q.Topics = []kmsg.MetadataRequestTopic{} // brokers only
	resp, err := q.RequestWith(ctx, n)
	if err != nil {
		return nil, err
	}

	listed := map[int32]string{}
	for _, b := range resp.Brokers {
		listed[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	}
	return listed, nil
}

// Settings returns the node's broker configs, omitting sensitive ones. id must be the node's own
// broker ID.
func (n *Node) Settings(ctx context.Context, id int32) (map[string]string, error) {
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType = kmsg.ConfigResourceTypeBroker
	resource.ResourceName = strconv.Itoa(int(id))
	q := kmsg.NewPtrDescribeConfigsRequest()
	q.Resources = append(q.Resources, resource)

	resp, err := q.RequestWith(ctx, n)
	if err != nil {
		return nil, err
	}
	if len(resp.Resources) == 0 {
		return nil, errors.New("DescribeConfigs: the answer is empty")
	}
	result := &resp.Resources[0]
	if code := model.KafkaError(result.ErrorCode); code != model.ErrNone {
		actualID, found := ownIDInRefusal(stringOrEmpty(result.ErrorMessage))
		if code == model.ErrInvalidRequest && found && actualID != id {
			return nil, &OtherBrokerError{ID: actualID}
		}
		return nil, &NodeError{Request: kmsg.DescribeConfigs, Code: code}
	}

	settings := map[string]string{}
	for _, s := range result.Configs {
		if s.Value != nil && !s.IsSensitive {
			settings[s.Name] = *s.Value
		}
	}
	return settings, nil
}

// An OtherBrokerError indicates that an address belongs to a different broker than expected. ID
// identifies the broker that responded.
type OtherBrokerError struct{ ID int32 }

func (e *OtherBrokerError) Error() string { return fmt.Sprintf("the address leads to broker %d", e.ID) }

// ownIDInRefusal extracts a broker's own ID from the message with which it refuses to describe another
// broker. The ID follows the word "expected", and no field of the response has it.
// Kafka: ConfigHelper.describeConfigs.
func ownIDInRefusal(message string) (id int32, found bool) {
	_, rest, _ := strings.Cut(message, " expected ")
	_, err := fmt.Sscanf(rest, "%d", &id)
	return id, err == nil
}

// A NodeError is an error code that a node returned in response to a request.
type NodeError struct {
	Request kmsg.Key
	Code    model.KafkaError
}

func (e *NodeError) Error() string { return fmt.Sprintf("%s: %s", e.Request.Name(), e.Code) }
