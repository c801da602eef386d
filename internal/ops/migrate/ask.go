package migrate

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/internal/util/oserr"
	"kstate/model"
)

// A Mode is a broker's stage in the migration from ZooKeeper to KRaft.
type Mode string

const (
	ZooKeeperMode Mode = "zookeeper"
	HybridMode    Mode = "hybrid" // ZooKeeper mode with zookeeper.metadata.migration.enable=true
	KRaftMode     Mode = "kraft"
	Down          Mode = "down" // it doesn't respond
)

// A Node holds the information that a broker or KRaft controller reports about itself.
type Node struct {
	ID      int32
	Address string // host:port
	Mode    Mode
	Offset  int64 // its position in the metadata log; -1 if it has none

	Settings map[string]string // nil if the node didn't return its config
	Problem  string            // why Settings is nil
	Silent   bool              // it is Down, but did not refuse the connection: it hangs, or is out of reach

	// MetadataSync is queried separately, and only after a KRaft controller has taken over.
	MetadataSync MetadataSync
}

// AskBrokers queries every broker that c's bootstrap addresses list, and those that are registered in
// ZooKeeper. Brokers that are down may be missing from the result, which is never nil. The error says why
// none responds, if that is so.
func AskBrokers(ctx context.Context, c *client.Client, registered []model.Broker) (map[int32]*Node, error) {
	addresses, findErr := c.FindBrokers(ctx, registered)

	nodes := map[int32]*Node{}
	var wg sync.WaitGroup
	for id, address := range addresses {
		n := &Node{ID: id, Address: address, Mode: Down, Offset: -1}
		nodes[id] = n
		wg.Go(func() { n.queryBroker(ctx, c) })
	}
	wg.Wait()

	if !anyResponds(nodes) {
		return nodes, cmp.Or(findErr, errors.New("no broker that they list responds"))
	}
	return nodes, nil
}

func anyResponds(nodes map[int32]*Node) bool {
	for _, n := range nodes {
		if n.Mode != Down {
			return true
		}
	}
	return false
}

// queryBroker fills in n's mode, offset and settings. It stops at the first request that fails, and
// records the error in n.Problem.
func (n *Node) queryBroker(ctx context.Context, c *client.Client) {
	// A broker that rejects the login isn't down, and reveals its mode without a login.
	versions, err := c.APIVersions(ctx, n.Address)
	if _, loginRejected := errors.AsType[*security.LoginError](err); loginRejected {
		versions, err = c.APIVersionsBeforeLogin(ctx, n.Address)
	}
	if err != nil {
		n.Problem = err.Error()
		n.Silent = !oserr.IsRefused(err)
		return
	}

	// Only nodes in KRaft mode support DescribeQuorum.
	isKRaft := slices.ContainsFunc(versions.ApiKeys, func(api kmsg.ApiVersionsResponseApiKey) bool {
		return api.ApiKey == kmsg.DescribeQuorum.Int16()
	})
	n.Mode = modeOf(isKRaft, versions.ZkMigrationReady)
	if isKRaft {
		n.Offset = versions.FinalizedFeaturesEpoch // in KRaft mode, this epoch is the offset in the metadata log
	}

	n.Settings, err = c.BrokerSettings(ctx, n.Address, n.ID)
	if err != nil {
		n.Problem = err.Error()
	}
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
