package migrate

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// A Mode is a broker's stage in the migration from ZooKeeper to KRaft.
type Mode string

const (
	ZooKeeperMode Mode = "zookeeper"
	HybridMode    Mode = "hybrid" // ZooKeeper mode with the migration flag
	KRaftMode     Mode = "kraft"
	Down          Mode = "down" // it doesn't respond
)

// A Node holds the information that a broker or KRaft controller reports about itself.
type Node struct {
	ID           int32
	Address      string // host:port
	Mode         Mode
	Offset       int64             // its position in the metadata log; -1 if it has none
	Settings     map[string]string // nil if the node didn't return its config
	Problem      string            // why Settings is nil
	MetadataSync MetadataSync      // queried only after a KRaft controller has taken over
}

// describeQuorum is the API key of a request that only nodes in KRaft mode support.
var describeQuorum = kmsg.DescribeQuorum.Int16()

// AskBrokers queries every broker that can be discovered from c's bootstrap addresses. Brokers that
// are down may be missing from the result. It returns an error only if no address responds.
func AskBrokers(ctx context.Context, c *client.Client) (map[int32]*Node, error) {
	found, err := c.FindBrokers(ctx)
	if len(found) == 0 {
		return nil, err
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

// modeOf returns the mode of a broker that responds.
func modeOf(isKRaft, hasMigrationFlag bool) Mode {
	switch {
	case isKRaft:
		return KRaftMode
	case hasMigrationFlag:
		return HybridMode
	}
	return ZooKeeperMode
}

// ask queries the broker and fills in its mode and, if kstate may read them, its settings.
func (n *Node) ask(ctx context.Context, c *client.Client) {
	// A broker that rejects the login isn't down, and reveals its mode without a login.
	versions, err := c.APIVersions(ctx, n.Address)
	if _, refused := errors.AsType[*security.LoginError](err); refused {
		versions, err = c.APIVersionsBeforeLogin(ctx, n.Address)
	}
	if err != nil {
		n.Problem = err.Error()
		return
	}

	isKRaft := slices.ContainsFunc(versions.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == describeQuorum })
	n.Mode = modeOf(isKRaft, versions.ZkMigrationReady)
	if isKRaft {
		n.Offset = versions.FinalizedFeaturesEpoch // in KRaft mode, this epoch is the offset in the metadata log
	}

	n.Settings, err = c.BrokerSettings(ctx, n.Address, n.ID)
	if err != nil {
		n.Problem = err.Error()
	}
}

// AskTopicIDs queries the brokers in nodes for the ID of every topic. It returns the first
// non-empty response, or nil if there is none. The IDs are zero before Kafka 2.8.
func AskTopicIDs(ctx context.Context, c *client.Client, nodes map[int32]*Node) map[string]model.Uuid {
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		if nodes[id].Mode == Down {
			continue
		}
		if ids, err := c.TopicIDs(ctx, nodes[id].Address); err == nil && len(ids) > 0 {
			return ids
		}
	}
	return nil
}

// isOn reports whether a boolean setting is true.
func isOn(settings map[string]string, name string) bool {
	return strings.EqualFold(strings.TrimSpace(settings[name]), "true")
}
