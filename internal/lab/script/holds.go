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
