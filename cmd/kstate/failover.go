package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/jsonout"
	"kstate/model"
)

func failoverCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "failover",
		Short: "Show what a new controller would do if it took over now",
		Long: `kstate lets its own controller take over a copy of the tree, with brokers that never answer. The cluster itself is not touched. You see whether the controller starts, what it remembers, what it writes and which requests it sends. An ephemeral /controller counts as gone.

A tree file can say which broker takes over, and with which settings. With --steps, kstate then performs the steps in that file and shows the outcome of each.

Exit codes: 0 the controller starts; 2 no controller can start on this tree.`,
		Example: `  kstate failover --zookeeper zk1:2181/kafka`,
		RunE:    running(failover),
	},
		znodeFlags(), settingsFlags(),
		file("steps", "FILE", "then perform the steps in this JSON file"),
		jsonFlag(),
		number("limit", "N", 0, unbounded, "show at most N of each kind (default 40; 0: all)"))
}

func failover(inv *invocation) error {
	var steps []model.Change
	if inv.has("steps") {
		var err error
		if steps, err = readFile(inv, "steps", whatif.ReadSteps); err != nil {
			return err
		}
	}
	f, err := snapshotOf(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}
	c, t, err := takeOver(f)
	if err != nil {
		return err
	}
	defer c.Close()
	if t.Starts {
		for _, s := range steps {
			after, err := c.Do(s)
			if err != nil {
				return err
			}
			t.Steps = append(t.Steps, after)
		}
	}
	if inv.has("json") {
		err = writeJSON(inv.console.out, t)
	} else {
		err = writeTakeover(inv.console.out, t, inv.number("limit", defaultLimit))
	}
	if err == nil && !t.Starts {
		err = &exitCode{code: exitFound}
	}
	return err
}

// takeOver lets a controller take over a copy of the cluster. It fails if the controller
// needs a znode that kstate may not read. The caller must close the copy.
func takeOver(f *state.Snapshot) (*whatif.Copy, *whatif.Takeover, error) {
	c, err := whatif.NewFailover(f)
	if err != nil {
		return nil, nil, fmt.Errorf("copy of the tree: %w", err)
	}
	t, err := c.TakeOver()
	if path := c.Needed(); err == nil && path != "" {
		err = &source.UnknownError{Err: fmt.Errorf("no permission to read %s, which a controller needs", path)}
	}
	if err != nil {
		c.Close()
		return nil, nil, err
	}
	return c, t, nil
}

func writeJSON(w io.Writer, v any) error {
	return jsonout.NewEncoder(w, jsonout.Indented|jsonout.EscapeHTML).Encode(v)
}

// writeTakeover prints the result as text. Each list has at most limit entries (0 for all),
// and says how many are missing.
func writeTakeover(w io.Writer, t *whatif.Takeover, limit int) error {
	var b strings.Builder
	if !t.Starts {
		b.WriteString("no controller can start on this tree")
		if t.CrashLoop != nil && *t.CrashLoop {
			b.WriteString(": every broker that takes over fails in the same way")
		}
		b.WriteString("\n")
		if t.Error != "" {
			fmt.Fprintf(&b, "%s: %s\n", t.ErrorClass, model.Printable(t.Error))
		}
		_, err := io.WriteString(w, b.String())
		return err
	}
	fmt.Fprintf(&b, "a new controller starts, with epoch %d\n", t.Epoch)
	writeMemory(&b, t.Memory, limit)
	fmt.Fprintf(&b, "requests to brokers: %d\n", len(t.Requests))
	for i, s := range t.Steps {
		fmt.Fprintf(&b, "\nafter step %d:\n", i+1)
		if !s.Active {
			b.WriteString("the controller has resigned\n")
			continue
		}
		writeMemory(&b, s.Memory, limit)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func writeMemory(b *strings.Builder, m *whatif.Memory, limit int) {
	states, replicas := map[string]int{}, map[string]int{}
	for _, p := range m.Partitions {
		states[p.State]++
	}
	for _, byBroker := range m.Replicas {
		for _, s := range byBroker {
			replicas[s]++
		}
	}
	fmt.Fprintf(b, "brokers: %s", model.IDsOrNone(m.LiveBrokers))
	if len(m.ShuttingDown) > 0 {
		fmt.Fprintf(b, ", shutting down: %s", model.JoinIDs(m.ShuttingDown))
	}
	fmt.Fprintf(b, "\npartitions: %s\nreplicas: %s\n", counted(states), counted(replicas))
	var down []string
	for _, name := range slices.Sorted(maps.Keys(m.Partitions)) {
		if p := m.Partitions[name]; p.State != "OnlinePartition" {
			down = append(down, fmt.Sprintf("  %s %s\n", model.Printable(name), p.State))
		}
	}
	shown, left := atMost(down, limit)
	b.WriteString(strings.Join(shown, ""))
	if left > 0 {
		fmt.Fprintf(b, "  and %d more\n", left)
	}
	for _, set := range []struct {
		name string
		list []string
	}{
		{"topics to be deleted", m.TopicsToBeDeleted}, {"deletion started", m.TopicsDeletionStarted}, {"deletion stuck", m.TopicsIneligible},
		{"reassigning", m.Reassigning}, {"znodes created", m.Znodes.Created}, {"znodes deleted", m.Znodes.Deleted},
		{"znodes changed", slices.Sorted(maps.Keys(m.Znodes.Changed))},
	} {
		if len(set.list) > 0 {
			shown, left := atMost(set.list, limit)
			fmt.Fprintf(b, "%s: %s", set.name, model.Printable(strings.Join(shown, " ")))
			if left > 0 {
				fmt.Fprintf(b, " and %d more", left)
			}
			b.WriteString("\n")
		}
	}
}

// atMost returns the start of a list and the number of entries left out. limit 0 means all.
func atMost(list []string, limit int) (shown []string, left int) {
	if limit == 0 || len(list) <= limit {
		return list, 0
	}
	return list[:limit], len(list) - limit
}

func counted(counts map[string]int) string {
	var out []string
	for _, s := range slices.Sorted(maps.Keys(counts)) {
		out = append(out, fmt.Sprintf("%d %s", counts[s], s))
	}
	if out == nil {
		return "none"
	}
	return strings.Join(out, ", ")
}
