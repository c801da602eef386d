package client

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// nodeTimeout is how long one node may take to answer.
const nodeTimeout = 5 * time.Second

// At is a client for one other address of the same cluster. The caller closes it, too.
func (c *Client) At(address string) (*Client, error) { return New([]string{address}, c.how) }

// AskNode sends a request to the first of the client's addresses, and not to any other broker.
func (c *Client) AskNode(ctx context.Context, q kmsg.Request) (kmsg.Response, error) {
	return c.cl.SeedBrokers()[0].Request(ctx, q)
}

// AskAt sends one request to one broker or KRaft controller, on a connection of its own.
func (c *Client) AskAt(ctx context.Context, address string, q kmsg.Request) (kmsg.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	one, err := c.At(address)
	if err != nil {
		return nil, err
	}
	defer one.Close()
	return one.AskNode(ctx, q)
}

// FindBrokers returns the host:port of every broker that any of the client's addresses knows, by
// id. Brokers that are down may be missing. The error is only set if none was found.
func (c *Client) FindBrokers(ctx context.Context) (map[int32]string, error) {
	found := map[int32]string{}
	var last error
	for _, address := range c.bootstrap {
		q := kmsg.NewPtrMetadataRequest()
		q.Topics = []kmsg.MetadataRequestTopic{} // brokers only
		r, err := c.AskAt(ctx, address, q)
		if last = cmp.Or(err, last); err != nil {
			continue
		}
		for _, b := range r.(*kmsg.MetadataResponse).Brokers {
			found[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
		}
	}
	if len(found) == 0 {
		return nil, last
	}
	return found, nil
}

// APIVersions asks a node which requests it knows. That needs no rights.
func (c *Client) APIVersions(ctx context.Context, address string) (*kmsg.ApiVersionsResponse, error) {
	q := kmsg.NewPtrApiVersionsRequest()
	q.ClientSoftwareName, q.ClientSoftwareVersion = "kstate", "1" // Kafka refuses empty ones
	r, err := c.AskAt(ctx, address, q)
	if err != nil {
		return nil, err
	}
	a := r.(*kmsg.ApiVersionsResponse)
	if a.ErrorCode != 0 {
		return nil, fmt.Errorf("ApiVersions to %s: %s", address, model.KafkaError(a.ErrorCode))
	}
	return a, nil
}

// BrokerSettings asks the broker with this address and id for its settings. Secrets are never
// among them.
func (c *Client) BrokerSettings(ctx context.Context, address string, id int32) (map[string]string, error) {
	q := kmsg.NewPtrDescribeConfigsRequest()
	which := kmsg.NewDescribeConfigsRequestResource()
	which.ResourceType, which.ResourceName = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(id))
	q.Resources = append(q.Resources, which)
	r, err := c.AskAt(ctx, address, q)
	if err != nil {
		return nil, err
	}
	answers := r.(*kmsg.DescribeConfigsResponse).Resources
	if len(answers) == 0 {
		return nil, fmt.Errorf("DescribeConfigs to %s: the answer is empty", address)
	}
	if code := answers[0].ErrorCode; code != 0 {
		return nil, fmt.Errorf("DescribeConfigs to %s: %s", address, model.KafkaError(code))
	}
	settings := map[string]string{}
	for _, s := range answers[0].Configs {
		if s.Value != nil && !s.IsSensitive {
			settings[s.Name] = *s.Value
		}
	}
	return settings, nil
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
