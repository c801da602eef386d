package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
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

// nodeTimeout is how long one node may take to answer.
const nodeTimeout = 5 * time.Second

// Node only reads, from one broker or KRaft controller. It connects at the first request.
type Node struct {
	cl        *kgo.Client
	traffic   atomic.Int64
	connected atomic.Bool
}

// NewNode makes a Node for one host:port. A connection with its handshake may take dialTimeout.
func NewNode(address string, how security.Channel, dialTimeout time.Duration) (*Node, error) {
	return NewNodeOn(nil, address, how, dialTimeout)
}

// NewNodeOn is NewNode with the timeouts of its connections on a given clock.
func NewNodeOn(own *clock.Clock, address string, how security.Channel, dialTimeout time.Duration) (*Node, error) {
	n := &Node{}
	how.OnConnect = func() { n.connected.Store(true) }
	oldest := new(kversion.Versions)
	oldest.SetMaxKeyVersion(kmsg.Metadata.Int16(), firstHarmlessMetadata)
	cl, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ClientID("kstate"), kgo.MinVersions(oldest), kgo.DisableClientMetrics(),
		kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) {
			ctx, cancel := own.WithTimeout(ctx, dialTimeout)
			defer cancel()
			conn, err := gated(how.Dial, &n.traffic)(ctx, address)
			if err != nil {
				return nil, err
			}
			return own.Conn(conn), nil
		}))
	if err != nil {
		return nil, fmt.Errorf("make a Kafka client for %s: %w", address, err)
	}
	n.cl = cl
	return n, nil
}

// Request sends a request to this node, and not to any other. It implements kmsg.Requestor.
func (n *Node) Request(ctx context.Context, q kmsg.Request) (kmsg.Response, error) {
	if m, ok := q.(*kmsg.MetadataRequest); ok && m.AllowAutoTopicCreation {
		return nil, &NotReadingError{kmsg.Metadata}
	}
	return n.cl.SeedBrokers()[0].Request(ctx, q)
}

// Traffic is how many bytes were sent and received so far.
func (n *Node) Traffic() int64 { return n.traffic.Load() }

// HasConnected reports whether a connection was ever established, even if its handshake then failed.
func (n *Node) HasConnected() bool { return n.connected.Load() }

// Close closes the connections.
func (n *Node) Close() { n.cl.Close() }

// APIVersions asks which requests the node knows. That needs no rights.
func (n *Node) APIVersions(ctx context.Context) (*kmsg.ApiVersionsResponse, error) {
	q := kmsg.NewPtrApiVersionsRequest()
	q.ClientSoftwareName, q.ClientSoftwareVersion = "kstate", "1" // Kafka refuses empty ones
	a, err := q.RequestWith(ctx, n)
	if err != nil {
		return nil, err
	}
	if a.ErrorCode != 0 {
		return nil, &NodeError{kmsg.ApiVersions, model.KafkaError(a.ErrorCode)}
	}
	return a, nil
}

// Brokers returns the host:port of each broker that the node lists, by id.
func (n *Node) Brokers(ctx context.Context) (map[int32]string, error) {
	q := kmsg.NewPtrMetadataRequest()
	q.Topics = []kmsg.MetadataRequestTopic{} // brokers only
	a, err := q.RequestWith(ctx, n)
	if err != nil {
		return nil, err
	}
	listed := map[int32]string{}
	for _, b := range a.Brokers {
		listed[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	}
	return listed, nil
}

// Settings asks the node, which has this id, for its settings. Secrets are never among them.
func (n *Node) Settings(ctx context.Context, id int32) (map[string]string, error) {
	q := kmsg.NewPtrDescribeConfigsRequest()
	which := kmsg.NewDescribeConfigsRequestResource()
	which.ResourceType, which.ResourceName = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(id))
	q.Resources = append(q.Resources, which)
	a, err := q.RequestWith(ctx, n)
	if err != nil {
		return nil, err
	}
	if len(a.Resources) == 0 {
		return nil, errors.New("DescribeConfigs: the answer is empty")
	}
	if code := a.Resources[0].ErrorCode; code != 0 {
		if other, named := expectedID(text(a.Resources[0].ErrorMessage)); named && other != id && model.KafkaError(code) == model.ErrInvalidRequest {
			return nil, &OtherBrokerError{other}
		}
		return nil, &NodeError{kmsg.DescribeConfigs, model.KafkaError(code)}
	}
	settings := map[string]string{}
	for _, s := range a.Resources[0].Configs {
		if s.Value != nil && !s.IsSensitive {
			settings[s.Name] = *s.Value
		}
	}
	return settings, nil
}

// OtherBrokerError says that an address belongs to another broker than the one that was asked for.
type OtherBrokerError struct{ ID int32 }

func (e *OtherBrokerError) Error() string { return fmt.Sprintf("the address leads to broker %d", e.ID) }

// expectedID finds a broker's own id in its refusal to describe another one. No field has it.
// Kafka: ConfigHelper.describeConfigs.
func expectedID(message string) (id int32, found bool) {
	_, rest, _ := strings.Cut(message, " expected ")
	_, err := fmt.Sscanf(rest, "%d", &id)
	return id, err == nil
}

// NodeError is an error code in a node's answer.
type NodeError struct {
	Request kmsg.Key
	Code    model.KafkaError
}

func (e *NodeError) Error() string { return fmt.Sprintf("%s: %s", e.Request.Name(), e.Code) }

// At is a Node at another address of the same cluster. The caller closes it.
func (c *Client) At(address string) (*Node, error) { return NewNode(address, c.how, dialTimeout) }

// askAt asks one question at an address, on a connection of its own.
func askAt[T any](ctx context.Context, c *Client, address string, ask func(context.Context, *Node) (T, error)) (answer T, err error) {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	n, err := c.At(address)
	if err != nil {
		return answer, err
	}
	defer n.Close()
	return ask(ctx, n)
}

// AskAt is Node.Request at an address.
func (c *Client) AskAt(ctx context.Context, address string, q kmsg.Request) (kmsg.Response, error) {
	return askAt(ctx, c, address, func(ctx context.Context, n *Node) (kmsg.Response, error) { return n.Request(ctx, q) })
}

// FindBrokers returns the host:port of every broker that any of the client's addresses knows, by
// id. Brokers that are down may be missing. The error is only set if none was found.
func (c *Client) FindBrokers(ctx context.Context) (map[int32]string, error) {
	found := map[int32]string{}
	var last error
	for _, address := range c.bootstrap {
		known, err := askAt(ctx, c, address, func(ctx context.Context, n *Node) (map[int32]string, error) { return n.Brokers(ctx) })
		last = cmp.Or(err, last)
		maps.Copy(found, known)
	}
	if len(found) == 0 {
		return nil, last
	}
	return found, nil
}

// APIVersions is Node.APIVersions at an address.
func (c *Client) APIVersions(ctx context.Context, address string) (*kmsg.ApiVersionsResponse, error) {
	return askAt(ctx, c, address, func(ctx context.Context, n *Node) (*kmsg.ApiVersionsResponse, error) { return n.APIVersions(ctx) })
}

// BrokerSettings is Node.Settings at an address.
func (c *Client) BrokerSettings(ctx context.Context, address string, id int32) (map[string]string, error) {
	return askAt(ctx, c, address, func(ctx context.Context, n *Node) (map[string]string, error) { return n.Settings(ctx, id) })
}

// TopicIDs asks a broker for all topics and their ids, which are zero before Kafka 2.8.
func (c *Client) TopicIDs(ctx context.Context, address string) (map[string]model.Uuid, error) {
	r, err := c.AskAt(ctx, address, kmsg.NewPtrMetadataRequest()) // all topics
	if err != nil {
		return nil, err
	}
	ids := map[string]model.Uuid{}
	for _, t := range r.(*kmsg.MetadataResponse).Topics {
		if t.Topic != nil {
			ids[*t.Topic] = model.Uuid(t.TopicID)
		}
	}
	return ids, nil
}
