package report

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// WriteText writes the state for people: the controller, brokers, counts and the deletion
// queue, then the partitions, with those that are not online first. limit is the number of
// partitions and queued topics that it shows, 0 for all. It only counts the znodes that
// can't be read, because the caller prints them on standard error.
func (st *State) WriteText(w io.Writer, limit int) error {
	t := &textReport{w: tabwriter.NewWriter(&lineTrimmer{w: w}, 0, 8, 2, ' ', 0)}
	t.line("source\t%s (%s)", model.Printable(st.Source), st.Mode)
	t.line("controller\t%s", st.Controller.text())
	st.brokersText(t)
	st.answersText(t)
	st.countsText(t)
	st.deletionText(t, limit)
	st.partitionsText(t, limit)
	if n := len(st.Unreadable); n > 0 {
		t.section("znodes that cannot be read: %d, named on standard error", n)
	}
	return t.flush()
}

// lineTrimmer removes the spaces at the end of lines, which pad an empty last column.
type lineTrimmer struct {
	w      io.Writer
	spaces int // not written yet; dropped at the end of a line
}

func (l *lineTrimmer) Write(b []byte) (int, error) {
	out := make([]byte, 0, len(b)+l.spaces)
	for _, c := range b {
		switch c {
		case ' ':
			l.spaces++
			continue
		case '\n':
			l.spaces = 0
		}
		for ; l.spaces > 0; l.spaces-- {
			out = append(out, ' ')
		}
		out = append(out, c)
	}
	if _, err := l.w.Write(out); err != nil {
		return 0, err
	}
	return len(b), nil
}

// textReport keeps the first error.
type textReport struct {
	w   *tabwriter.Writer
	err error
}

func (t *textReport) line(format string, args ...any) {
	if t.err == nil {
		_, t.err = fmt.Fprintf(t.w, format+"\n", args...)
	}
}

func (t *textReport) flush() error {
	if t.err == nil {
		t.err = t.w.Flush()
	}
	return t.err
}

// section begins a new part with column widths of its own.
func (t *textReport) section(format string, args ...any) {
	if t.err = t.flush(); t.err == nil {
		t.line("\n"+format, args...)
		t.err = t.flush()
	}
}

func (c Controller) text() string {
	var b strings.Builder
	b.WriteString(string(c.Status))
	if c.ID != nil {
		fmt.Fprintf(&b, ": broker %d", *c.ID)
	}
	if c.Epoch != nil {
		fmt.Fprintf(&b, ", epoch %d", *c.Epoch)
	} else {
		b.WriteString(", epoch missing")
	}
	if c.Status == model.ControllerUnstable {
		b.WriteString(". Controllers are elected one after the other, and none stays; kstate failover shows why")
	}
	return b.String()
}

func (st *State) brokersText(t *textReport) {
	t.section("brokers: %d", len(st.Brokers))
	if len(st.Brokers) == 0 {
		return
	}
	t.line("  id\tstate\tepoch\treplicas\tleads\tendpoints")
	for _, b := range st.Brokers {
		epoch := "-"
		if b.Epoch != nil {
			epoch = strconv.FormatInt(*b.Epoch, 10)
		}
		t.line("  %d\t%s\t%s\t%d\t%d\t%s", b.ID, b.State, epoch, b.Replicas, b.Leads, model.Printable(strings.Join(b.Endpoints, ",")))
	}
}

func (st *State) countsText(t *textReport) {
	p, r := st.Counts.Partitions, st.Counts.Replicas
	t.section("partitions: %d", p.Online+p.Offline+p.New+p.NonExistent+p.Unreadable+p.Unknown)
	t.counts([]namedCount{{"OnlinePartition", p.Online}, {"OfflinePartition", p.Offline}, {"NewPartition", p.New},
		{"NonExistentPartition", p.NonExistent}, {state.UnreadablePartition, p.Unreadable}, {state.UnknownState, p.Unknown}})
	h := st.Health
	t.counts([]namedCount{{"under-replicated", h.UnderReplicated}, {"under min.insync.replicas", h.UnderMinISR}, {"not led by the preferred replica", h.NotPreferred}})
	t.section("replicas: %d", r.New+r.Online+r.Offline+r.DeletionStarted+r.DeletionSuccessful+r.DeletionIneligible+r.NonExistent)
	t.counts([]namedCount{{"NewReplica", r.New}, {"OnlineReplica", r.Online}, {"OfflineReplica", r.Offline}, {"ReplicaDeletionStarted", r.DeletionStarted},
		{"ReplicaDeletionSuccessful", r.DeletionSuccessful}, {"ReplicaDeletionIneligible", r.DeletionIneligible}, {"NonExistentReplica", r.NonExistent}})
}

type namedCount struct {
	name string
	n    int
}

func (t *textReport) counts(list []namedCount) {
	for _, c := range list {
		if c.n > 0 {
			t.line("  %s\t%d", c.name, c.n)
		}
	}
}

func (st *State) deletionText(t *textReport, limit int) {
	enabled := ""
	if !st.Deletion.Enabled {
		enabled = " (delete.topic.enable is false, so the controller ignores the requests)"
	}
	t.section("topics queued for deletion: %d%s", len(st.Deletion.Topics), enabled)
	for i, td := range st.Deletion.Topics {
		if limit > 0 && i == limit {
			t.more(len(st.Deletion.Topics) - limit)
			break
		}
		t.line("  %s\t%s\t%s", model.Printable(td.Topic), td.State, td.reason())
	}
}

// reason says what a deletion waits for.
func (td *TopicDeletion) reason() string {
	if td.State != DeletionWaiting {
		return ""
	}
	var waits []string
	for _, b := range td.blockers {
		if b.Kind == state.DisabledDeletion {
			return "the topic will be kept"
		}
		waits = append(waits, model.Printable(b.String()))
	}
	return "for " + strings.Join(waits, ", ")
}

func (t *textReport) more(n int) {
	t.line("  ... and %d more: --limit 0 shows all, --json writes all", n)
}

// partitionsText lists the partitions that are not online before the others. It goes
// through the cluster twice, which needs less memory than a list.
func (st *State) partitionsText(t *textReport, limit int) {
	p := st.Counts.Partitions
	problems := p.Offline + p.New + p.NonExistent + p.Unreadable
	t.section("partitions not online: %d", problems)
	shown := st.listPartitions(t, limit, func(p *model.Partition) bool { return p.State != model.OnlinePartition && !p.IsUnknown() })
	if shown < problems {
		t.more(problems - shown)
	}
	rest := func(n int, choose func(*model.Partition) bool) {
		listed := 0
		if limit == 0 || shown < limit {
			listed = st.listPartitions(t, max(0, limit-shown), choose)
		}
		if listed < n {
			t.more(n - listed)
		}
		shown += listed
	}
	if p.Unknown > 0 {
		t.section("partitions of which ZooKeeper does not show the state: %d", p.Unknown)
		rest(p.Unknown, (*model.Partition).IsUnknown)
	}
	t.section("partitions online: %d", p.Online)
	rest(p.Online, func(p *model.Partition) bool { return p.State == model.OnlinePartition })
}

// listPartitions lists the chosen partitions, at most limit of them (0 for all), and
// returns how many.
func (st *State) listPartitions(t *textReport, limit int, choose func(*model.Partition) bool) int {
	shown := 0
	for topic := range st.cluster.View().Topics() {
		for n, p := range topic.Partitions() {
			if !choose(p) {
				continue
			}
			if limit > 0 && shown == limit {
				return shown
			}
			tp := model.TP(topic.Name, n)
			why := st.cluster.Why(tp)
			if shown++; shown == 1 {
				t.line("  partition\tstate\tleader\tisr\treplicas\t%s", whyHeading(why))
			}
			partitionLine(t, tp, p, why)
		}
	}
	return shown
}

// whyHeading leaves the column without a title if the partitions are online, because then
// it is empty.
func whyHeading(why []string) string {
	if len(why) == 0 {
		return ""
	}
	return "why"
}

func partitionLine(t *textReport, tp model.TopicPartition, p *model.Partition, why []string) {
	leader, isr := "-", "-"
	if l := p.Leadership; l != nil {
		leader, isr = strconv.Itoa(int(l.Leader)), "["+model.JoinIDs(l.ISR)+"]"
	}
	t.line("  %s\t%s\t%s\t%s\t[%s]\t%s", model.Printable(tp.String()), state.PartitionStateName(p), leader, isr,
		model.JoinIDs(p.Assignment.Replicas), whyText(why))
}

var whyTexts = map[string]string{
	state.NoStateZnode:            "its state znode does not exist",
	state.StateZnodeUnparsable:    "its state znode cannot be read",
	state.AssignmentEmpty:         "it has no replicas",
	state.NoLiveReplica:           "all replicas are down",
	state.LeaderNone:              "it has no leader",
	state.LeaderNotLive:           "its leader is down",
	state.IsrEmpty:                "its ISR is empty",
	state.NoLiveIsrMember:         "all in-sync replicas are down",
	state.LiveIsrNotAssigned:      "the in-sync replicas that are up no longer belong to it",
	state.NewerControllerEpoch:    "a newer controller has written its state",
	state.ElectableNow:            "a leader can be elected now",
	state.UncleanElectionDisabled: "unclean election is disabled",
	state.TopicDeleting:           "the topic is being deleted",
}

// whyText is the answer of Why for people.
func whyText(why []string) string {
	texts := make([]string, len(why))
	for i, word := range why {
		texts[i] = whyTexts[word]
	}
	return strings.Join(texts, ", ")
}

// LeaderChange words a partition's leader after a change: "leader 1 -> 2", or "leader 2" if it is
// the same as before.
func LeaderChange(before, after int32) string {
	if before == after {
		return "leader " + model.LeaderName(after)
	}
	return "leader " + model.LeaderName(before) + " -> " + model.LeaderName(after)
}
