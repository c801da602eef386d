package whatif

import (
	"context"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file previews leader elections. Each result is first computed with engine.Preview, which
// also explains the choice. If a client can request that kind of election, the request is then sent
// to the simulated controller, and its response overrides the computed result.

// An Election is the result of a leader election for one partition. It holds either the new leader
// and ISR or an error.
type Election struct {
	Partition model.TopicPartition `json:"-"`

	// The result, if the election succeeds.
	Leader *int32  `json:"leader"`
	ISR    []int32 `json:"isr"`

	// The result, if the election fails.
	Error  *string `json:"error"`         // the name of Kafka's error, or NoAnswer
	Why    string  `json:"why,omitempty"` // the error message, which may name the partition
	Reason string  `json:"-"`             // like Why, but without the partition's name

	OldLeader  *int32      `json:"old_leader"`
	Unclean    bool        `json:"unclean,omitempty"`
	Candidates []Candidate `json:"candidates"` // in the order in which the strategy considered them
	ElectionWarnings

	// Pending is the election that the controller will hold by itself, if the partition is leaderless now.
	Pending *PendingElection `json:"pending,omitempty"`
}

// IsNotAdvised reports whether there is a reason not to elect the new leader, whether the request or
// the pending election would choose it.
func (e *Election) IsNotAdvised() bool {
	return e.NotAdvised != "" || (e.Pending != nil && e.Pending.NotAdvised != "")
}

// NoAnswer is an Election's error if the controller's event fails. A real client would never get a response.
const NoAnswer = "NO_ANSWER"

// ByName indexes elections by partition name, such as "orders-0".
func ByName(elections []Election) map[string]*Election {
	byName := make(map[string]*Election, len(elections))
	for i := range elections {
		byName[elections[i].Partition.String()] = &elections[i]
	}
	return byName
}

// Partitions returns the partitions that the controller knows about, in sorted order. If topic is
// not empty, it returns only that topic's partitions.
func (c *Copy) Partitions(topic string) []model.TopicPartition {
	v := c.engine.View()

	var partitions []model.TopicPartition
	if topic == "" {
		partitions = slices.Grow(partitions, v.PartitionCount())
	}
	for t := range v.Entries() {
		if topic != "" && t.Name != topic {
			continue
		}
		for n := range t.Partitions() {
			partitions = append(partitions, model.TP(t.Name, n))
		}
	}
	return partitions
}

// electionBatchSize is the number of partitions in one ElectLeaders request. It doesn't affect the
// results, because the controller decides for each partition separately.
const electionBatchSize = 2000

// Elect simulates an election for each partition in tps, which must not contain duplicates. Call
// Start first. Preferred and unclean elections are sent to the controller as client requests.
// Clients can't request the other strategies, so their results are computed from the controller's
// in-memory state.
func (c *Copy) Elect(ctx context.Context, strategy model.Strategy, tps []model.TopicPartition) ([]Election, error) {
	task := progress.Begin(ctx, "electing on a copy", progress.Partitions)
	defer task.End()

	before := c.engine.View()
	electionType, canRequest := electionTypes[strategy]

	elections := make([]Election, 0, len(tps))
	for batch := range slices.Chunk(tps, electionBatchSize) {
		task.Set(len(elections), len(tps))

		batchStart := len(elections)
		for _, preview := range engine.Preview(before, c.engine.Config().IBP, strategy, batch, c.uncleanEnabled) {
			elections = append(elections, electionOf(&preview))
		}
		if canRequest {
			if err := c.requestElections(elections[batchStart:], electionType); err != nil {
				return nil, err
			}
		}
	}
	return elections, nil
}

// uncleanEnabled reports whether topic allows unclean leader elections.
func (c *Copy) uncleanEnabled(topic string) (bool, error) {
	path := znode.TopicConfigPath(topic)
	data, _, code := c.store.Get(path)
	topicConfig := model.Znode{Path: path, Data: data, Missing: code != server.OK}
	return engine.UncleanAllowed(c.engine.Config().BrokerConfig, topicConfig)
}

// ElectInPaste is like Elect for a cluster that is too incomplete to simulate, such as one parsed
// from kafka-topics.sh output. It applies the strategy directly to the partitions' current state.
func ElectInPaste(cluster *state.Cluster, strategy model.Strategy, tps []model.TopicPartition) []Election {
	mayBeUp := func(c model.Candidate) bool { return c.Unknown }

	elections := make([]Election, 0, len(tps))
	for _, preview := range previewIn(cluster, model.NoIBP, strategy, tps) {
		foundNoLeader := preview.Error == model.ErrEligibleLeadersNotAvailable
		if foundNoLeader && slices.ContainsFunc(preview.Verdict.Candidates, mayBeUp) {
			preview.Why = "no eligible replica is known to be up"
		}
		elections = append(elections, electionOf(&preview))
	}
	return elections
}

// previewIn computes the elections that strategy would hold for tps directly from the cluster's
// current state, without running a controller.
func previewIn(
	cluster *state.Cluster, protocol model.InterBrokerProtocol, strategy model.Strategy, tps []model.TopicPartition,
) []model.PreviewResult {
	uncleanEnabled := func(topic string) (bool, error) { return cluster.UncleanElectionEnabled(topic), nil }
	return engine.Preview(cluster.View(), protocol, strategy, tps, uncleanEnabled)
}

// electionOf converts a computed result to an Election.
func electionOf(preview *model.PreviewResult) Election {
	e := Election{
		Partition:  preview.TopicPartition,
		Candidates: candidatesOf(&preview.Verdict),
		Unclean:    preview.Verdict.Unclean,
		Why:        preview.Why,
	}
	if preview.OldLeader != model.NoLeader {
		e.OldLeader = new(preview.OldLeader)
	}
	if elected := preview.Verdict.New; elected != nil {
		e.Leader = &elected.Leader
		e.ISR = elected.ISR
	}
	if preview.Error != model.ErrNone {
		e.setError(preview.Error.String(), preview.Why)
	}
	return e
}

// setError marks e as failed with the given error name and message.
func (e *Election) setError(name, message string) {
	// If the controller confirms the computed error, keep the Reason that was computed with it.
	alreadyKnown := e.Error != nil && *e.Error == name
	if !alreadyKnown {
		e.Error = new(name)
		e.Reason = message
	}

	e.Why = message
	e.Leader = nil
	e.ISR = nil
	e.Unclean = false
}
