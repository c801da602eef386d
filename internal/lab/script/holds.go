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
