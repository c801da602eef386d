package migrate

import (
	"context"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model/znode"
)

// This file completes an Observation, which starts with the znodes, by querying the brokers and the
// KRaft controllers.

// observeNodes queries the brokers and the KRaft controllers, and adds their responses to seen. It does
// nothing if brokers is nil.
func observeNodes(ctx context.Context, brokers *client.Client, seen *Observation) error {
	return observeNodesWith(ctx, brokers, seen, queryInputsOf(seen.Cluster))
}

// observeNodesWith is like observeNodes, but uses inputs instead of seen.Cluster, so it may run in
// the background.
func observeNodesWith(ctx context.Context, brokers *client.Client, seen *Observation, inputs queryInputs) (err error) {
	if brokers == nil {
		return nil
	}
	seen.Nodes, err = askOwnBrokers(ctx, brokers, inputs.clusterID)
	if err != nil {
		return err
	}

	seen.Quorum = AskQuorum(ctx, brokers, seen.Nodes, inputs.fileSettings, inputs.migration)
	if inputs.clusterID != "" {
		seen.Quorum.markForeignControllers(ctx, brokers, inputs.clusterID)
	}

	// Another cluster's controllers would make this migration look finalized.
	controllers := seen.Quorum.Controllers
	isOurs := func(c Controller) bool { return c.Contact == Answered && !c.isForeign() }
	if inputs.kraftOwnsController && controllers.has(Controller.isForeign) && !controllers.has(isOurs) {
		mismatch := controllers.mismatch(inputs.clusterID)
		return source.Unknown(fmt.Errorf("%s: check %s in --properties and on the brokers", mismatch, votersSetting))
	}

	if inputs.recentChanges != nil {
		queryMetadataSync(ctx, brokers, seen.Nodes, inputs.recentChanges)
	}
	if inputs.noTopics {
		seen.LostTopics = len(AskTopicIDs(ctx, brokers, seen.Nodes))
	}
	return nil
}

// queryInputs holds the facts from ZooKeeper that are needed to query the brokers and controllers.
// Unlike a state.Cluster, it is safe to pass to another goroutine.
type queryInputs struct {
	noTopics            bool
	migration           *znode.MigrationState // nil if /migration is missing or unreadable
	fileSettings        map[string]string     // the settings from the operator's config files
	clusterID           string                // the cluster ID in ZooKeeper; empty if unknown
	kraftOwnsController bool                  // a KRaft controller has taken over
	recentChanges       *recentChanges        // nil unless a KRaft controller is keeping ZooKeeper up to date
}

func queryInputsOf(s *state.Cluster) queryInputs {
	inputs := queryInputs{
		noTopics:            s.View().TopicCount == 0,
		fileSettings:        s.Config().Settings.Texts(),
		clusterID:           clusterIDIn(s),
		kraftOwnsController: s.View().KRaft,
	}
	if inputs.kraftOwnsController && s.Config().DualWrite {
		inputs.recentChanges = recentChangesOf(s)
	}
	if z, ok := s.Znode(znode.MigrationPath); ok {
		if m, err := znode.DecodeMigration(z.Path, z.Data); err == nil {
			inputs.migration = &m
		}
	}
	return inputs
}

// clusterIDIn returns the ID in /cluster/id, or "" if that is missing or malformed, which Check reports.
func clusterIDIn(s *state.Cluster) string {
	z, _ := s.Znode(znode.ClusterIDPath)
	id, _ := znode.DecodeClusterID(z.Path, z.Data)
	return id
}

// clusterIDTimeout is how long the brokers may take to name their cluster.
const clusterIDTimeout = 15 * time.Second

// askOwnBrokers is like AskBrokers, but fails if the brokers belong to another cluster, because all
// advice would then be about the wrong nodes.
func askOwnBrokers(ctx context.Context, brokers *client.Client, clusterID string) (map[int32]*Node, error) {
	nodes, err := AskBrokers(ctx, brokers)
	if err != nil {
		return nil, source.Unknown(fmt.Errorf("ask the brokers at %s: %w", brokers.Via, err))
	}

	ctx, cancel := context.WithTimeout(ctx, clusterIDTimeout)
	defer cancel()
	theirs, _ := brokers.ClusterID(ctx) // a broker that no controller has contacted may not respond
	if theirs != "" && clusterID != "" && theirs != clusterID {
		return nil, source.Unknown(fmt.Errorf(
			"the brokers at %s have another cluster id (%s) than ZooKeeper (%s): check --bootstrap-server and --zookeeper",
			brokers.Via, theirs, clusterID))
	}
	return nodes, nil
}
