package wire

import (
	"slices"

	"kstate/model"
)

// A Cluster holds the data that the server needs to respond to Metadata and DescribeCluster requests.
type Cluster struct {
	View         *model.View // frozen; nil unless this process is the controller, and has loaded the cluster
	ControllerID int32       // -1 if not known
	ClusterID    string
	// Self is the controller if it is not a registered broker. It is listed among the
	// brokers, so that clients can find it; nil if it need not be.
	Self *model.Broker
}

// hasBrokers tells whether a client would learn of a real broker. A client replaces its list of brokers with the
// answer, and never finds the cluster again if that has only this process.
func (c *Cluster) hasBrokers() bool { return c.View != nil && len(c.View.Brokers()) > 0 }

// A node is a broker's ID, address and rack as advertised to clients.
type node struct {
	id   int32
	host string
	port int32
	rack *string
}

// nodes lists the brokers that have an endpoint for the listener, by id, with Self.
// Kafka: ZkMetadataCache.getAliveBrokerNodes.
func (c *Cluster) nodes(listener string) []node {
	var out []node
	add := func(b *model.Broker) {
		if e, ok := b.Endpoint(listener); ok {
			n := node{id: b.ID, host: e.Host, port: e.Port}
			if b.Rack != "" {
				rack := b.Rack
				n.rack = &rack
			}
			out = append(out, n)
		}
	}
	brokers := c.brokers()
	for i := range brokers {
		add(&brokers[i])
	}
	return out
}

// brokers are the registered brokers by id, with Self in its place.
func (c *Cluster) brokers() []model.Broker {
	brokers := c.View.Brokers()
	if c.Self == nil {
		return brokers
	}
	i, registered := slices.BinarySearchFunc(brokers, c.Self.ID, func(b model.Broker, id int32) int { return int(b.ID) - int(id) })
	if registered {
		return brokers
	}
	return slices.Insert(slices.Clone(brokers), i, *c.Self)
}
