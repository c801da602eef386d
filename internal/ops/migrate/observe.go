package migrate

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
	"kstate/model/znode"
)

// An Observation of a migration starts with the znodes. This file completes it by querying the brokers
// and the KRaft controllers. Its errors are wrapped in source.Unknown, which marks a result as inconclusive.

// An Observation holds everything that can be seen of a migration from outside the cluster.
type Observation struct {
	Cluster             *state.Cluster  // the decoded znodes
	Nodes               map[int32]*Node // the brokers' responses; nil if they weren't queried
	Quorum              Quorum          // the KRaft controllers' responses
	LostTopics          int             // number of topics that brokers know of while ZooKeeper has none
	LacksZooKeeperLogin bool            // kstate lacks permission to write the znodes for a rollback

	// suspectedEarlier is the suspectedNow of a Status from at least confirmInterval ago.
	suspectedEarlier []Danger
	// copySkippedEarlier says that an earlier Status had the danger CopySkipped.
	copySkippedEarlier bool
}

// observeNodes queries the brokers and the KRaft controllers, and adds their responses to obs. It does
// nothing if brokers is nil.
func observeNodes(ctx context.Context, brokers *client.Client, obs *Observation) error {
	return observeNodesWith(ctx, brokers, obs, queryInputsOf(obs.Cluster))
}

// observeNodesWith is like observeNodes, but reads inputs instead of obs.Cluster, so it may run in
// another goroutine.
func observeNodesWith(ctx context.Context, brokers *client.Client, obs *Observation, inputs queryInputs) (err error) {
	if brokers == nil {
		return nil
	}
	obs.Nodes, err = askBrokersOfCluster(ctx, brokers, inputs.clusterID, inputs.registered)

	// Controllers with a new log shut down every broker, and only they can show that this has happened.
	isUnderWay := inputs.kraftOwnsController || inputs.migration != nil
	if obs.Nodes != nil && err != nil && isUnderWay {
		if len(configuredControllers(inputs.fileSettings)) == 0 {
			return fmt.Errorf("%w. If all brokers are down, start nothing yet: "+
				"add --properties with a controller's file, so that kstate can ask the controllers", err)
		}
	} else if err != nil {
		return err
	}

	obs.Quorum = AskQuorum(ctx, brokers, obs.Nodes, inputs.fileSettings, inputs.migration)
	if inputs.clusterID != "" {
		obs.Quorum.markForeignControllers(ctx, brokers, inputs.clusterID)
	}
	if inputs.kraftOwnsController {
		if err := verifyQuorumClusterID(obs.Quorum.Controllers, inputs.clusterID); err != nil {
			return err
		}
	}

	// Find out whether the brokers have received the latest changes from the KRaft controller.
	if inputs.recentChanges != nil {
		queryMetadataSync(ctx, brokers, obs.Nodes, inputs.recentChanges)
	}

	// If ZooKeeper has no topics, it has lost every topic that the brokers still know.
	if inputs.noTopics {
		obs.LostTopics = len(AskTopicIDs(ctx, brokers, obs.Nodes))
	}
	return nil
}

// verifyQuorumClusterID returns an error if some controllers answered, but all of those belong to another
// cluster. Their responses would make this cluster's migration look finalized.
func verifyQuorumClusterID(controllers Controllers, clusterID string) error {
	answeredForThisCluster := func(c Controller) bool { return c.Contact == Answered && !c.isInOtherCluster() }
	if !controllers.has(Controller.isInOtherCluster) || controllers.has(answeredForThisCluster) {
		return nil
	}

	// For example, "KRaft controller 3000 at host:9093 has another cluster id (a) than ZooKeeper (b)".
	problem := controllers.clusterIDMismatchText(clusterID)
	return source.Unknown(fmt.Errorf("%s: check %s in --properties and on the brokers", problem, votersSetting))
}

// queryInputs holds the facts from ZooKeeper that are needed to query the brokers and controllers.
// Unlike a state.Cluster, it is safe to pass to another goroutine.
type queryInputs struct {
	clusterID    string                // the cluster ID in ZooKeeper; empty if unknown
	fileSettings map[string]string     // the settings from the operator's config files
	migration    *znode.MigrationState // the content of /migration; nil if missing or unreadable

	registered []model.Broker // the brokers that are registered in ZooKeeper

	noTopics            bool // ZooKeeper has no topics
	kraftOwnsController bool // a KRaft controller has taken over /controller

	// recentChanges holds the latest changes to topics. It is nil unless a KRaft controller is
	// keeping ZooKeeper up to date.
	recentChanges *topicSample
}

// queryInputsOf copies the queryInputs out of cluster.
func queryInputsOf(cluster *state.Cluster) queryInputs {
	inputs := queryInputs{
		clusterID:           clusterIDIn(cluster),
		fileSettings:        cluster.Config().Settings.Texts(),
		registered:          slices.Clone(cluster.View().Brokers()),
		noTopics:            cluster.View().TopicCount == 0,
		kraftOwnsController: cluster.View().KRaft,
	}
	if inputs.kraftOwnsController && cluster.Config().DualWrite {
		inputs.recentChanges = sampleTopics(cluster)
	}
	if z, ok := cluster.Znode(znode.MigrationPath); ok {
		if migration, err := znode.DecodeMigration(z.Path, z.Data); err == nil {
			inputs.migration = &migration
		}
	}
	return inputs
}

// clusterIDIn returns the ID in /cluster/id. It returns "" if the znode is missing or malformed, and
// leaves it to Check to report that.
func clusterIDIn(cluster *state.Cluster) string {
	z, _ := cluster.Znode(znode.ClusterIDPath)
	id, _ := znode.DecodeClusterID(z.Path, z.Data)
	return id
}

// clusterIDTimeout is how long to wait for the brokers to report their cluster ID.
const clusterIDTimeout = 15 * time.Second

// askBrokersOfCluster queries the brokers and returns their responses by broker ID. If none responds, it
// returns an error too. It returns only an error if the brokers belong to another cluster than clusterID,
// because all advice would then be about the wrong nodes.
func askBrokersOfCluster(
	ctx context.Context, brokers *client.Client, clusterID string, registered []model.Broker,
) (map[int32]*Node, error) {
	nodes, err := AskBrokers(ctx, brokers, registered)
	if err != nil {
		return nodes, source.Unknown(fmt.Errorf("ask the brokers at %s: %w", brokers.Via, err))
	}

	ctx, cancel := context.WithTimeout(ctx, clusterIDTimeout)
	defer cancel()
	reportedID, _ := brokers.ClusterID(ctx) // a broker that no controller has contacted may not respond
	bothKnown := reportedID != "" && clusterID != ""
	if bothKnown && reportedID != clusterID {
		return nil, source.Unknown(fmt.Errorf(
			"the brokers at %s have another cluster id (%s) than ZooKeeper (%s): check --bootstrap-server and --zookeeper",
			brokers.Via, reportedID, clusterID))
	}
	return nodes, nil
}
