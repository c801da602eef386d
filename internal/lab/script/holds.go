package script

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// The Holds methods implement Condition.

func (c partitionIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	s := f.View.PartitionState(c.tp)
	if s == model.NoPartitionState { // the controller does not know this partition
		return c.state == model.NonExistentPartition, "no such partition"
	}
	return s == c.state, shortPartition(s)
}

func (c replicaIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	s := f.View.ReplicaState(c.replica)
	if s == model.NoReplicaState {
		return c.state == model.NonExistentReplica, "no such replica"
	}
	return s == c.state, shortReplica(s)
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
	return slices.Equal(slices.Sorted(slices.Values(l.ISR)), slices.Sorted(slices.Values(c.isr))), model.IDsOrNone(l.ISR)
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
	return known == c.exists, map[bool]string{true: "exists", false: "absent"}[known]
}

func (c deletionIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	v := f.View
	state, why := "not being deleted", model.IneligibleReason("")
	switch {
	case !v.IsQueued(c.topic) && !v.KnowsTopic(c.topic):
		state = "done"
	case !v.IsQueued(c.topic):
	case v.TopicsIneligibleForDeletion.Has(c.topic):
		state, why = "waiting", v.IneligibleReason(c.topic)
	case v.TopicsWithDeletionStarted.Has(c.topic):
		state = "running"
	default:
		state = "queued"
	}
	found := state
	if why != "" {
		found += " because " + string(why)
	}
	return state == c.state && (c.because == "" || c.because == why), found
}

func (c brokerIs) Holds(f *model.Frame, _ Surroundings) (bool, string) {
	state := model.BrokerDown
	for i := range f.Brokers {
		if f.Brokers[i].ID == c.broker {
			state = f.Brokers[i].State
		}
	}
	if state == model.BrokerDead || state == model.BrokerRunning { // these are states of the process; for the controller, the broker is down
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
func (q Question) Holds(_ *model.Frame, see Surroundings) (bool, string) {
	if see.Seen(q) {
		return true, "it did"
	}
	return false, "it did not"
}

func (c znodeIs) Holds(_ *model.Frame, see Surroundings) (bool, string) {
	z := see.Znode(c.path)
	found := ""
	switch {
	case z.Err != "":
		return false, z.Err
	case z.Missing:
		return c.how == "absent", "absent"
	default:
		found = fmt.Sprintf("version %d", z.Stat.Version)
		if len(z.Data) > 0 {
			found += ": " + short(string(z.Data))
		}
	}
	switch c.how {
	case "contains":
		return strings.Contains(string(z.Data), c.text), found
	case "version":
		return z.Stat.Version == c.version, found
	}
	return c.how == "exists", found
}

func short(s string) string {
	if r := []rune(s); len(r) > 120 {
		return string(r[:119]) + "…"
	}
	return s
}

func (c diskIs) Holds(_ *model.Frame, see Surroundings) (bool, string) {
	var found []string
	holds := false
	for _, d := range see.Disk(c.broker) {
		state := d.Path
		if d.Failed {
			state += " failed"
			holds = holds || c.how == "failed"
		}
		if !d.Failed && c.how == "holds" && slices.Contains(d.Logs, c.tp) {
			holds = true
		}
		if c.how == "deleting" && slices.ContainsFunc(d.Deleting, func(name string) bool { return strings.HasPrefix(name, c.tp.String()+".") }) {
			holds = true
		}
		found = append(found, fmt.Sprintf("%s: %d logs, %d being deleted", state, len(d.Logs), len(d.Deleting)))
	}
	if found == nil {
		return false, fmt.Sprintf("there is no broker %d", c.broker)
	}
	return holds, strings.Join(found, "; ")
}

func (c recordsAre) Holds(_ *model.Frame, see Surroundings) (bool, string) {
	end, found := see.LogEnd(c.replica)
	if !found {
		return false, "no such log"
	}
	return end == int64(c.count), model.Plural(int(end), "record")
}

func (c writable) Holds(_ *model.Frame, see Surroundings) (bool, string) {
	if err := see.Writable(c.tp); err != nil {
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

// Check reports whether the expectation holds and describes what it actually found.
func (e *Expect) Check(f *model.Frame, see Surroundings) (holds bool, found string) {
	holds, found = e.Condition.Holds(f, see)
	return holds != e.Not, found
}
