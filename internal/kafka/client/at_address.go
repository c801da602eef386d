package client

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This file has a Client's queries to one particular broker. Each opens a temporary read-only
// connection (see Node) to the broker's address, with the client's security settings.

// temporaryNodeTimeout limits a query to one node over a temporary connection.
const temporaryNodeTimeout = 5 * time.Second

// At returns a Node for address that uses the client's security settings. The caller must close it.
func (c *Client) At(address string) (*Node, error) { return NewNode(address, c.channel, dialTimeout) }

// withTemporaryNode calls query with a temporary Node for address, and allows it temporaryNodeTimeout.
func withTemporaryNode[T any](ctx context.Context, c *Client, address string, query func(context.Context, *Node) (T, error)) (answer T, err error) {
	ctx, cancel := context.WithTimeout(ctx, temporaryNodeTimeout)
	defer cancel()

	n, err := c.At(address)
	if err != nil {
		return answer, err
	}
	defer n.Close()
	return query(ctx, n)
}

// AskAt calls Node.Request on a temporary connection to address.
func (c *Client) AskAt(ctx context.Context, address string, q kmsg.Request) (kmsg.Response, error) {
	return withTemporaryNode(ctx, c, address, func(ctx context.Context, n *Node) (kmsg.Response, error) {
		return n.Request(ctx, q)
	})
}

// APIVersions calls Node.APIVersions on a temporary connection to address.
func (c *Client) APIVersions(ctx context.Context, address string) (*kmsg.ApiVersionsResponse, error) {
	return withTemporaryNode(ctx, c, address, func(ctx context.Context, n *Node) (*kmsg.ApiVersionsResponse, error) {
		return n.APIVersions(ctx)
	})
}

// BrokerSettings calls Node.Settings on a temporary connection to address.
func (c *Client) BrokerSettings(ctx context.Context, address string, id int32) (map[string]string, error) {
	return withTemporaryNode(ctx, c, address, func(ctx context.Context, n *Node) (map[string]string, error) {
		return n.Settings(ctx, id)
	})
}

// TopicIDs queries the broker at address for all topic IDs, keyed by topic name. The IDs are zero
// before Kafka 2.8.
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
