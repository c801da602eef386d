package whatif

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// maxNamed is how many partitions an assumption names.
const maxNamed = 12

// Failover simulates a new controller taking over the cluster in f and then applies the given
// steps. If any configs are unknown, it repeats the simulation with their other possible values.
// The result's Assumed field lists the assumptions that affect which leaders are elected.
func Failover(ctx context.Context, f *state.Snapshot, steps []model.Change) (*Takeover, error) {
	t, err := takeOverAndDo(ctx, f, steps)
	if err != nil || !t.Starts {
		return t, err
	}
	now := state.Decode(ctx, f)
	t.notePossibleLosses(now)

	filter := PartitionFilter(Everything)
	if len(steps) == 0 {
		f, filter = t.undecidedTopics(f), InTopics(nil)
		now = state.Decode(ctx, f)
	}
	if now.Health().Offline == 0 && len(steps) == 0 {
		return t, nil // there is no election
	}
	if paths := now.Coverage().Paths(state.TopicSettings); paths != nil {
		t.Assumed = append(t.Assumed, "nothing is set in "+model.FirstOf(paths, maxNamed, ", ")+", which could not be read")
	}
	for _, alt := range state.Alternatives(f, now) {
		other, err := takeOverAndDo(ctx, withoutBystanders(filter, alt.Snapshot, alt.Cluster), steps)
		if err != nil {
			return nil, err
		}
		if names := otherLeaders(t.lastPartitions(), other.lastPartitions()); names != nil {
			t.Assumed = append(t.Assumed, fmt.Sprintf("%s; otherwise an unclean election will "+
				"lose records from %s", alt.Assumption, model.FirstOf(names, maxNamed, ", ")))
		}
	}
	return t, nil
}

func takeOverAndDo(ctx context.Context, f *state.Snapshot, steps []model.Change) (*Takeover, error) {
	c, err := NewFailover(f)
	if err != nil {
		return nil, fmt.Errorf("cannot tell what a new controller would do: %w", err)
	}
	defer c.Close()
	defer c.CountSteps(ctx, TakingOver).End()
	t, err := c.TakeOver()
	if err != nil || !t.Starts {
		return t, err
	}
	for _, s := range steps {
		after, err := c.Do(s)
		if err != nil {
			return nil, err
		}
		t.Steps = append(t.Steps, after)
	}
	return t, nil
}

// notePossibleLosses fills t.PossibleLosses. It checks each partition that was not online before the
// takeover and gets a leader, either then or in a later step.
func (t *Takeover) notePossibleLosses(before *state.Cluster) {
	memories := []*Memory{t.Memory}
	for _, after := range t.Steps {
		if after.Memory != nil {
			memories = append(memories, after.Memory)
		}
	}

	possibleLoss := PossibleLoss(before)
	t.PossibleLosses = map[string]string{}
	for _, memory := range memories {
		for name, p := range memory.Partitions {
			if p.Leader == nil || *p.Leader == model.NoLeader || t.PossibleLosses[name] != "" {
				continue
			}
			tp, _ := model.ParseTopicPartition(name)
			if was := before.View().Partition(tp); was == nil || was.IsOnline() {
				continue
			}
			if reason := possibleLoss(tp, *p.Leader); reason != "" {
				t.PossibleLosses[name] = reason
			}
		}
	}
}

// undecidedTopics returns f restricted to the topics whose outcome could change under a different
// config. These are the topics with a partition that stayed offline in t. It returns all of f if
// any topic config was unreadable.
func (t *Takeover) undecidedTopics(f *state.Snapshot) *state.Snapshot {
	topics := map[string]bool{}
	for _, path := range unreadableBelow(f.Znodes.Find("/")) {
		if state.FactsAt(path)&state.TopicSettings != 0 {
			return f
		}
	}
	for name, p := range t.Partitions {
		if p.State == model.OfflinePartition.String() {
			tp, _ := model.ParseTopicPartition(name)
			topics[tp.Topic] = true
		}
	}
	return f.OnlyTopics(func(topic string) bool { return topics[topic] })
}

// lastPartitions returns the partitions from the most recent controller state recorded in t.
func (t *Takeover) lastPartitions() map[string]Partition {
	last := cmp.Or(t.Memory, &Memory{})
	for _, after := range t.Steps {
		last = cmp.Or(after.Memory, last)
	}
	return last.Partitions
}

func otherLeaders(a, b map[string]Partition) (names []string) {
	for name, p := range a {
		if q := b[name]; p.Leader != nil && q.Leader != nil && *p.Leader != *q.Leader {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
