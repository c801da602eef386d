package script

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file evaluates the conditions that condition.go defines. Each Holds method returns whether
// its condition is true, and a short description of the actual state.

// Check reports whether the expectation holds and describes what it actually found.
func (e *Expect) Check(f *model.Frame, lab Surroundings) (holds bool, found string) {
	holds, found = e.Condition.Holds(f, lab)
	if e.Not {
		holds = !holds
	}
	return holds, found
}

func (c partitionIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	s := f.View.PartitionState(c.tp)
	if s == model.NoPartitionState { // the controller does not know this partition
		return c.state == model.NonExistentPartition, "no such partition"
	}
	return s == c.state, partitionStateName(s)
}

func (c replicaIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	s := f.View.ReplicaState(c.replica)
	if s == model.NoReplicaState {
		return c.state == model.NonExistentReplica, "no such replica"
	}
	return s == c.state, replicaStateName(s)
}

func (c leaderIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	l := f.View.Leadership(c.tp)
	if l == nil {
		return false, "no leadership known"
	}
	return l.Leader == c.leader, model.LeaderName(l.Leader)
}

func (c isrIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	l := f.View.Leadership(c.tp)
	if l == nil {
		return false, "no leadership known"
	}
	got := slices.Sorted(slices.Values(l.ISR))
	want := slices.Sorted(slices.Values(c.isr))
	return slices.Equal(got, want), model.IDsOrNone(l.ISR)
}

func (c replicasAre) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	a := f.View.Assignment(c.tp)
	return slices.Equal(a.Replicas, c.replicas), model.IDsOrNone(a.Replicas)
}

func (c reassigning) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	a := f.View.Assignment(c.tp)
	if !a.IsBeingReassigned() && !f.View.IsBeingReassigned(c.tp) {
		return false, "not reassigned"
	}
	return true, fmt.Sprintf("adding %s, removing %s", model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing))
}

func (c topicIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	known := f.View.KnowsTopic(c.topic)
	return known == c.exists, existsOrAbsent(known)
}

func (c deletionIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	state, reason := deletionState(f.View, c.topic)
	found := state
	if reason != "" {
		found += " because " + string(reason)
	}
	reasonMatches := c.because == "" || c.because == reason
	return state == c.state && reasonMatches, found
}

// deletionState returns how far a topic's deletion has come, and the reason if it is waiting.
func deletionState(v *model.View, topic string) (string, model.IneligibleReason) {
	queued := v.IsQueued(topic)
	switch {
	case !queued && v.KnowsTopic(topic):
		return "not being deleted", ""
	case !queued:
		return "done", ""
	case v.TopicsIneligibleForDeletion.Has(topic):
		return "waiting", v.IneligibleReason(topic)
	case v.TopicsWithDeletionStarted.Has(topic):
		return "running", ""
	}
	return "queued", ""
}

func (c brokerIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	state := model.BrokerDown
	for i := range f.Brokers {
		if f.Brokers[i].ID == c.broker {
			state = f.Brokers[i].State
		}
	}

	// These two are states of the process. For the controller, the broker is down.
	if state == model.BrokerDead || state == model.BrokerRunning {
		state = model.BrokerDown
	}
	return string(state) == c.state, string(state)
}

func (c controllerIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	who := "other"
	switch {
	case f.Controller.Self:
		who = "active"
	case f.Controller.ID < 0:
		who = "none"
	}
	return who == c.who, who
}

func (c epochIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	if !f.Controller.Self {
		return false, "this is not the controller"
	}
	return f.Controller.Epoch == c.epoch, fmt.Sprint(f.Controller.Epoch)
}

func (c atStep) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	if f.At == nil {
		return false, "there is no next step"
	}
	return c.step.InLine(f.At), f.At.String()
}

// Holds reports whether a record matching q has been seen since the scenario started.
func (q Question) Holds(_ *model.Frame, lab Surroundings) (bool, string) {
	if lab.Seen(q) {
		return true, "it did"
	}
	return false, "it did not"
}

func (c znodeIs) Holds(_ *model.Frame, lab Surroundings) (bool, string) {
	z := lab.Znode(c.path)
	if z.Err != "" {
		return false, z.Err
	}
	if z.Missing {
		return c.test == "absent", "absent"
	}

	found := fmt.Sprintf("version %d", z.Stat.Version)
	if len(z.Data) > 0 {
		found += ": " + abbreviate(string(z.Data))
	}
	switch c.test {
	case "contains":
		return strings.Contains(string(z.Data), c.text), found
	case "version":
		return z.Stat.Version == c.version, found
	}
	return c.test == "exists", found
}

func abbreviate(s string) string {
	const maxRunes = 120
	if runes := []rune(s); len(runes) > maxRunes {
		return string(runes[:maxRunes-1]) + "…"
	}
	return s
}

func (c diskIs) Holds(_ *model.Frame, lab Surroundings) (bool, string) {
	dirs := lab.Disk(c.broker)
	if len(dirs) == 0 {
		return false, fmt.Sprintf("there is no broker %d", c.broker)
	}

	var found []string
	for _, dir := range dirs {
		name := dir.Path
		if dir.Failed {
			name += " failed"
		}
		found = append(found, fmt.Sprintf("%s: %d logs, %d being deleted", name, len(dir.Logs), len(dir.Deleting)))
	}
	return slices.ContainsFunc(dirs, c.holdsFor), strings.Join(found, "; ")
}

func (c diskIs) holdsFor(dir model.LogDir) bool {
	switch c.test {
	case "holds":
		return !dir.Failed && slices.Contains(dir.Logs, c.tp)
	case "deleting": // a log that awaits deletion has a name like orders-0.ID-delete
		prefix := c.tp.String() + "."
		return slices.ContainsFunc(dir.Deleting, func(name string) bool { return strings.HasPrefix(name, prefix) })
	case "failed":
		return dir.Failed
	}
	return false
}

func (c recordsAre) Holds(_ *model.Frame, lab Surroundings) (bool, string) {
	end, found := lab.LogEnd(c.replica)
	if !found {
		return false, "no such log"
	}
	return end == int64(c.count), model.Plural(int(end), "record")
}

func (c writable) Holds(_ *model.Frame, lab Surroundings) (bool, string) {
	if err := lab.Writable(c.tp); err != nil {
		return false, err.Error()
	}
	return true, "writes succeed"
}

func (c answersHeld) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	n := 0
	for _, h := range f.Held {
		if h.Broker == c.broker {
			n++
		}
	}
	return n > 0, fmt.Sprintf("%d answers held", n)
}

func (faultsHit) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	for i := range f.Faults {
		if f.Faults[i].Hit == 0 {
			return false, fmt.Sprintf("%s: seen %d, hit 0", &f.Faults[i].Fault, f.Faults[i].Seen)
		}
	}
	return true, fmt.Sprintf("%d faults", len(f.Faults))
}
