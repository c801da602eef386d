package whatif

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// maxNamesInAssumption is the most partitions or paths that one entry of Takeover.Assumed names.
const maxNamesInAssumption = 12

// Failover simulates a new controller taking over the cluster in snap and then applies the given
// steps. If any configs are unknown, it repeats the simulation with their other possible values.
// The result's Assumed field lists the assumptions that affect which leaders are elected.
func Failover(ctx context.Context, snap *state.Snapshot, steps []finding.Change) (*Takeover, error) {
	t, err := takeOverAndDo(ctx, snap, steps)
	if err != nil || !t.Starts {
		return t, err
	}

	cluster := state.Decode(ctx, snap)
	t.recordPossibleLosses(cluster)

	// Steps can cause an election anywhere. Without steps, another config could matter only for the
	// partitions that the takeover left offline.
	if len(steps) == 0 {
		snap = t.undecidedTopics(snap)
		cluster = state.Decode(ctx, snap)
		if cluster.Health().Offline == 0 {
			return t, nil
		}
	}
	if err := t.recordAssumptions(ctx, snap, cluster, steps); err != nil {
		return nil, err
	}
	return t, nil
}

// takeOverAndDo simulates one takeover of snap and, if a controller starts, applies steps.
func takeOverAndDo(ctx context.Context, snap *state.Snapshot, steps []finding.Change) (*Takeover, error) {
	c, err := NewFailover(snap)
	if err != nil {
		return nil, fmt.Errorf("cannot tell what a new controller would do: %w", err)
	}
	defer c.Close()

	task := c.CountSteps(ctx, TakeoverLabel)
	defer task.End()

	t := c.TakeOver()
	if !t.Starts {
		return t, nil
	}

	for _, step := range steps {
		after, err := c.Do(step)
		if err != nil {
			return nil, err
		}
		t.Steps = append(t.Steps, after)
	}
	return t, nil
}

// recordPossibleLosses fills t.PossibleLosses. It checks each partition that was not online before
// the takeover and gets a leader, either then or in a later step. It keeps the first reason found.
func (t *Takeover) recordPossibleLosses(before *state.Cluster) {
	possibleLoss := PossibleLoss(before)

	t.PossibleLosses = map[string]string{}
	for _, memory := range t.memories() {
		for name, p := range memory.Partitions {
			hasLeader := p.Leader != nil && *p.Leader != model.NoLeader
			_, isRecorded := t.PossibleLosses[name]
			if !hasLeader || isRecorded {
				continue
			}

			tp, _ := model.ParseTopicPartition(name)
			original := before.View().Partition(tp) // nil if a step has created the partition
			if original == nil || original.IsOnline() {
				continue
			}

			if reason := possibleLoss(tp, *p.Leader); reason != "" {
				t.PossibleLosses[name] = reason
			}
		}
	}
}

// recordAssumptions fills t.Assumed for the topics in snap, from which cluster was decoded. The
// steps must be those that followed the takeover in t.
func (t *Takeover) recordAssumptions(
	ctx context.Context, snap *state.Snapshot, cluster *state.Cluster, steps []finding.Change,
) error {
	if unreadable := cluster.Coverage().Paths(state.TopicSettings); unreadable != nil {
		paths := text.FirstOf(unreadable, maxNamesInAssumption, ", ")
		t.Assumed = append(t.Assumed, "nothing is set in "+paths+", which could not be read")
	}

	// A takeover leaves the bystanders alone, but a step may affect any partition.
	mustKeep := InTopics(nil)
	if len(steps) > 0 {
		mustKeep = Everything
	}

	// Each alternative is the cluster as it would be if one assumption were wrong. The assumption
	// matters if the alternative ends up with other leaders.
	for _, alt := range state.Alternatives(snap, cluster) {
		other, err := takeOverAndDo(ctx, withoutBystanders(mustKeep, alt.Snapshot, alt.Cluster), steps)
		if err != nil {
			return err
		}
		if affected := differentLeaders(t.finalPartitions(), other.finalPartitions()); affected != nil {
			t.Assumed = append(t.Assumed, fmt.Sprintf("%s; otherwise an unclean election will lose records from %s",
				alt.Assumption, text.FirstOf(affected, maxNamesInAssumption, ", ")))
		}
	}
	return nil
}

// undecidedTopics returns snap restricted to the topics whose outcome could change under a
// different config. These are the topics with a partition that stayed offline in t. It returns all
// of snap if any topic config was unreadable.
func (t *Takeover) undecidedTopics(snap *state.Snapshot) *state.Snapshot {
	for _, path := range unreadableBelow(snap.Znodes.Find("/")) {
		if state.FactsAt(path)&state.TopicSettings != 0 {
			return snap
		}
	}

	undecided := map[string]bool{}
	for name, p := range t.Partitions {
		if p.State == model.OfflinePartition.String() {
			tp, _ := model.ParseTopicPartition(name)
			undecided[tp.Topic] = true
		}
	}
	return snap.OnlyTopics(func(topic string) bool { return undecided[topic] })
}

// memories returns the controller's in-memory state after the takeover and after each step, in
// order. It skips the points at which there was no active controller.
func (t *Takeover) memories() (memories []*Memory) {
	if t.Starts {
		memories = append(memories, t.Memory)
	}
	for _, after := range t.Steps {
		if after.Active {
			memories = append(memories, after.Memory)
		}
	}
	return memories
}

// finalPartitions returns the partitions from the most recent controller state recorded in t, or nil
// if no controller has started.
func (t *Takeover) finalPartitions() map[string]Partition {
	memories := t.memories()
	if len(memories) == 0 {
		return nil
	}
	return memories[len(memories)-1].Partitions
}

// differentLeaders returns the sorted names of the partitions whose leaders are known in both a and
// b, and differ.
func differentLeaders(a, b map[string]Partition) (names []string) {
	for name, inA := range a {
		inB := b[name]
		if inA.Leader != nil && inB.Leader != nil && *inA.Leader != *inB.Leader {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
