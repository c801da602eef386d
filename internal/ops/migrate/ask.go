package migrate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/model"
)

// Mode is how far a broker is on its way.
type Mode string

const (
	ZooKeeperMode Mode = "zookeeper"
	HybridMode    Mode = "hybrid" // ZooKeeper mode with the migration flag
	KRaftMode     Mode = "kraft"
	Down          Mode = "down" // it does not answer
)

// Node is what a broker or a KRaft controller says about itself.
type Node struct {
	ID       int32
	Address  string // host:port
	Mode     Mode
	Offset   int64             // up to where it knows the metadata log; -1 if it has none
	Settings map[string]string // nil if it does not tell them
}

// nodeTimeout is how long one node may take to answer.
const nodeTimeout = 5 * time.Second

// describeQuorum is a request that only nodes in KRaft mode know.
var describeQuorum = kmsg.DescribeQuorum.Int16()

// AskBrokers asks every broker that the client's addresses know. Brokers that are down may be
// missing. The error is only set if not one address answers.
func AskBrokers(ctx context.Context, c *client.Client) (map[int32]*Node, error) {
	found := map[int32]string{}
	var last error
	for _, address := range c.Addresses() {
		known, err := knownBrokers(ctx, c, address)
		last = cmp.Or(err, last)
		for id, address := range known {
			found[id] = address
		}
	}
	if len(found) == 0 {
		return nil, last
	}
	nodes := map[int32]*Node{}
	var all sync.WaitGroup
	for id, address := range found {
		n := &Node{ID: id, Address: address, Mode: Down, Offset: -1}
		nodes[id] = n
		all.Go(func() { n.ask(ctx, c) })
	}
	all.Wait()
	return nodes, nil
}

// knownBrokers are the brokers that one address knows, with their addresses.
func knownBrokers(ctx context.Context, c *client.Client, address string) (map[int32]string, error) {
	q := kmsg.NewPtrMetadataRequest()
	q.Topics = []kmsg.MetadataRequestTopic{} // brokers only
	r, err := askOne(ctx, c, address, q)
	if err != nil {
		return nil, err
	}
	out := map[int32]string{}
	for _, b := range r.(*kmsg.MetadataResponse).Brokers {
		out[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	}
	return out, nil
}

func askOne(ctx context.Context, c *client.Client, address string, q kmsg.Request) (kmsg.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	one, err := c.At(address)
	if err != nil {
		return nil, err
	}
	defer one.Close()
	return one.AskNode(ctx, q)
}

// askVersions asks a node which requests it knows. That needs no rights.
func askVersions(ctx context.Context, c *client.Client, address string) (*kmsg.ApiVersionsResponse, error) {
	q := kmsg.NewPtrApiVersionsRequest()
	q.ClientSoftwareName, q.ClientSoftwareVersion = "kstate", "1" // Kafka refuses empty ones
	r, err := askOne(ctx, c, address, q)
	if err != nil {
		return nil, err
	}
	a := r.(*kmsg.ApiVersionsResponse)
	if a.ErrorCode != 0 {
		return nil, fmt.Errorf("ApiVersions to %s: %s", address, model.KafkaError(a.ErrorCode))
	}
	return a, nil
}

// modeOf is the mode of a broker that answers. ready is its migration flag.
func modeOf(kraft, ready bool) Mode {
	switch {
	case kraft:
		return KRaftMode
	case ready:
		return HybridMode
	}
	return ZooKeeperMode
}

// ask fills in the mode and, where it is allowed, the settings.
func (n *Node) ask(ctx context.Context, c *client.Client) {
	a, err := askVersions(ctx, c, n.Address)
	if err != nil {
		return
	}
	kraft := slices.ContainsFunc(a.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == describeQuorum })
	if n.Mode = modeOf(kraft, a.ZkMigrationReady); kraft {
		n.Offset = a.FinalizedFeaturesEpoch
	}
	n.Settings = describe(ctx, c, n)
}

// describe asks a node for its settings. It returns nil if it does not tell them. Secrets are
// never among them.
func describe(ctx context.Context, c *client.Client, n *Node) map[string]string {
	q := kmsg.NewPtrDescribeConfigsRequest()
	which := kmsg.NewDescribeConfigsRequestResource()
	which.ResourceType, which.ResourceName = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(n.ID))
	q.Resources = append(q.Resources, which)
	r, err := askOne(ctx, c, n.Address, q)
	if err != nil {
		return nil
	}
	var out map[string]string
	for _, res := range r.(*kmsg.DescribeConfigsResponse).Resources {
		if res.ErrorCode != 0 {
			continue
		}
		out = map[string]string{}
		for _, s := range res.Configs {
			if s.Value != nil && !s.IsSensitive {
				out[s.Name] = *s.Value
			}
		}
	}
	return out
}

// AskTopicIDs asks a broker for all topics and their ids, which are zero before Kafka 2.8. It
// takes the first one that knows any.
func AskTopicIDs(ctx context.Context, c *client.Client, nodes map[int32]*Node) map[string]model.Uuid {
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		if nodes[id].Mode == Down {
			continue
		}
		r, err := askOne(ctx, c, nodes[id].Address, kmsg.NewPtrMetadataRequest()) // all topics
		if err != nil {
			continue
		}
		out := map[string]model.Uuid{}
		for _, t := range r.(*kmsg.MetadataResponse).Topics {
			if t.Topic != nil {
				out[*t.Topic] = model.Uuid(t.TopicID)
			}
		}
		if len(out) > 0 {
			return out
		}
	}
	return nil
}

// isOn tells whether a setting is true.
func isOn(settings map[string]string, name string) bool {
	return strings.EqualFold(strings.TrimSpace(settings[name]), "true")
}
