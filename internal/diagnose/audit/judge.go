package audit

import (
	"encoding/json"
	"errors"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

const (
	maxTried  = 2000 // partitions on which remedies are tried
	maxLosses = 10   // partitions that are named as losing records
)

// judge tries what may help, on copies of a part of the cluster. Every remedy that kstate shows as
// tried has passed it.
type judge struct {
	whole *rules.Checker
	// holder is the controller, or -1.
	holder  int32
	part    *state.Snapshot
	present *whatif.Copy // nil if the present controller can't be copied
}

// outcome is what steps have come to on a copy.
type outcome struct {
	after  *state.Snapshot
	active bool     // a controller is at work
	lost   []string // partitions that have lost records
}

// newJudge takes a part of the audit's snapshot. Close the judge.
func (a *Audit) newJudge(part *state.Snapshot) *judge {
	j := &judge{whole: a.checker, holder: a.Cluster.Controller().ID, part: part}
	if present, err := whatif.Adopt(part); err == nil {
		j.present = present
	}
	return j
}

func (j *judge) close() {
	if j.present != nil {
		j.present.Close()
	}
}

// try carries out steps. An error means that they can't be done, or must not be advised.
func (j *judge) try(steps []model.Change) (*outcome, error) {
	for i := range steps {
		if err := j.whole.Forbids(&steps[i]); err != nil {
			return nil, err
		}
	}
	c, err := j.follow(steps)
	if c != nil {
		defer c.Close()
	}
	if err != nil {
		return nil, err
	}
	return &outcome{after: c.Snapshot(), active: c.Active(), lost: whatif.Names(c.Lost())}, nil
}

// follow lets the present controller go on, if it can be copied.
func (j *judge) follow(steps []model.Change) (*whatif.Copy, error) {
	replaces := slices.ContainsFunc(steps, func(s model.Change) bool { return s.EndsController(j.holder) })
	switch {
	case replaces && j.holder < 0:
		return nil, errors.New("there is no controller")
	case j.present != nil:
		c := j.present.Fork()
		return c, c.Change(steps...)
	case replaces || slices.ContainsFunc(steps, func(s model.Change) bool { return s.Do == "broker_up" }):
		return whatif.Successor(j.part, state.ClusterOf(j.part), steps)
	}
	return whatif.Unattended(j.part, state.ClusterOf(j.part), steps)
}

// approve completes an advice that has helped, and by which these partitions have lost records.
func (j *judge) approve(a model.Advice, lost []string) model.Advice {
	lost = slices.Concat(a.Loses, lost) // the rule knows what the engine can't
	a.Tried, a.Loses = true, lost[:min(len(lost), maxLosses)]
	a.More = len(lost) - len(a.Loses)
	if a.Act == nil {
		a.Act = commandsOf(j.part, a.Steps)
	}
	return a
}

// harmlessFirst orders remedies.
func harmlessFirst(a, b model.Remedy) int { return min(len(a.Loses), 1) - min(len(b.Loses), 1) }

// stepsKey is the same for the same steps, so that they are tried once.
func stepsKey(steps []model.Change) string {
	key, _ := json.Marshal(steps)
	return string(key)
}

// endangered lists the topics that lose records as soon as a new controller starts.
func endangered(s *state.Cluster) (out []string) {
	for t := range s.View().Topics() {
		if t.PartitionCounts[model.OfflinePartition] > 0 && len(out) < maxTried && s.UncleanElectionEnabled(t.Name) {
			out = append(out, t.Name)
		}
	}
	return out
}

// inSyncTopic finds a topic for which the broker is in sync with another one, or else any that
// has a replica on it.
func inSyncTopic(s *state.Cluster, broker int32) (hosted string) {
	for t := range s.View().Topics() {
		for _, p := range t.Partitions() {
			if p.Leadership != nil && len(p.Leadership.ISR) > 1 && slices.Contains(p.Leadership.ISR, broker) {
				return t.Name
			}
			if hosted == "" && slices.Contains(p.Assignment.Replicas, broker) {
				hosted = t.Name
			}
		}
	}
	return hosted
}
