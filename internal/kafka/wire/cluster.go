package wire

import (
	"cmp"
	"slices"

	"kstate/model"
)

// A Cluster holds the data that the server needs to respond to Metadata and DescribeCluster requests.
type Cluster struct {
	View         *model.View // frozen; nil unless this process is the controller and has loaded the cluster
	ControllerID int32       // -1 if unknown
	ClusterID    string

	// Self describes this process if it is the controller but not a registered broker. It is listed
	// among the brokers so that clients can find it. It is nil if it needn't be listed.
	Self *model.Broker
}

// hasBrokers reports whether a Metadata response would list a real broker. A client replaces its
// list of brokers with that response, so it would lose the cluster if only this process were listed.
func (c *Cluster) hasBrokers() bool { return c.View != nil && len(c.View.Brokers()) > 0 }

// A node is a broker's ID, address and rack as advertised to clients.
type node struct {
	id   int32
	host string
	port int32
	rack *string // nil if the broker has none
}

// nodes returns the brokers that have an endpoint for listener, including Self, sorted by ID.
// Kafka: ZkMetadataCache.getAliveBrokerNodes.
func (c *Cluster) nodes(listener string) []node {
	var out []node
	brokers := c.brokers()
	for i := range brokers {
		b := &brokers[i]
		endpoint, ok := b.Endpoint(listener)
		if !ok {
			continue
		}

		n := node{id: b.ID, host: endpoint.Host, port: endpoint.Port}
		if b.Rack != "" {
			rack := b.Rack
			n.rack = &rack
		}
		out = append(out, n)
	}
	return out
}

// brokers returns the registered brokers and Self, sorted by ID.
func (c *Cluster) brokers() []model.Broker {
	brokers := c.View.Brokers()
	if c.Self == nil {
		return brokers
	}

	i, registered := slices.BinarySearchFunc(brokers, c.Self.ID, func(b model.Broker, id int32) int {
		return cmp.Compare(b.ID, id)
	})
	if registered {
		return brokers
	}
	return slices.Insert(slices.Clone(brokers), i, *c.Self)
}
