package app

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/app/sim"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/debug/replay"
	"kstate/internal/debug/timeline"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A story is something that is done to a cluster at rest, and what comes of it.
type story struct {
	name, head, before, cause, end string // lines of a scenario, with | between them
	event                          string // that it is about
	onlyLab                        bool   // a journal does not have all that decides it
}

const (
	oneDown    = "kill broker 1|expect eventually broker 1 down|"
	unbalanced = oneDown + "expect eventually isr orders-0 2,3|expect eventually isr orders-1 2,3|start broker 1|expect eventually isr orders-0 1,2,3|expect eventually isr orders-1 1,2,3|"
	offline    = "create topic u assignment 1,2|expect eventually isr u-0 1,2|kill broker 2|expect eventually isr u-0 1|" + oneDown + "start broker 2|expect eventually isr orders-0 2,3|expect eventually isr orders-1 2,3"
)

var stories = []story{
	{name: "a deletion", cause: "delete topic orders", end: "topic orders absent", event: "TopicDeletionStopReplicaResponseReceived"},
	{name: "a deletion that hangs", before: oneDown, cause: "delete topic orders", end: "replica orders-0@2 ReplicaDeletionSuccessful", event: "TopicDeletion"},
	{name: "a deletion goes on", before: oneDown + "delete topic orders|expect eventually replica orders-0@2 ReplicaDeletionSuccessful", cause: "start broker 1", end: "topic orders absent", event: "BrokerChange"},
	{name: "a death", cause: "kill broker 1", end: "broker 1 down", event: "BrokerChange"},
	{name: "a return", before: oneDown, cause: "start broker 1", end: "isr orders-0 1,2,3|isr orders-1 1,2,3", event: "AlterPartitionReceived"},
	{name: "a follower lags", head: "lag 2s", cause: "make broker 3 lagging", end: "isr orders-0 1,2|isr orders-1 1,2", event: "AlterPartitionReceived", onlyLab: true},
	{name: "a shutdown", cause: "shut down broker 1", end: "broker 1 down", event: "ControlledShutdown"},
	{name: "a new topic", cause: "create topic new assignment 1,2", end: "leader new-0 1", event: "TopicChange"},
	{name: "more partitions", cause: "grow topic orders to 3", end: "partition orders-2 Online", event: "PartitionModifications"},
	{name: "a failed disk", head: "lag 25s|broker 1 dirs 2", cause: "fail log dir of broker 1", end: "replica orders-0@1 Offline", event: "LogDirEventNotification"},
	{name: "a move", cause: "reassign orders-0 to 4,2,3", end: "leader orders-0 4", event: "ApiPartitionReassignment"},
	{name: "a move with old brokers", head: "protocol 2.4", cause: "reassign orders-0 to 1,2,3,4", end: "replica orders-0@4 Online", event: "PartitionReassignmentIsrChange"},
	{name: "an election", before: unbalanced, cause: "elect preferred partition orders-0", end: "leader orders-0 1", event: "OperatorElection"},
	{name: "a restart and the balancer", before: unbalanced, cause: "set auto.leader.rebalance.enable true", end: "leader orders-0 1", event: "AutoPreferredReplicaLeaderElection"},
	{name: "unclean elections", before: offline, cause: "set unclean.leader.election.enable true", end: "leader u-0 2", event: "UncleanLeaderElectionEnable"},
	{name: "another term", cause: "move controller", end: "epoch 2", event: "Reelect"},
	{name: "a broker's lost session", before: "create topic t assignment 4|expect eventually leader t-0 4|cut broker 4 from zookeeper", cause: "expire session of broker 4", end: "partition t-0 Offline", event: "BrokerChange", onlyLab: true},
	{name: "a lost session", cause: "expire session of controller", end: "epoch 2", event: "Expire"},
}

// play returns the last frame of the story's lab, and the first record after its cause.
func (s story) play(t *testing.T, file string) (*Lab, model.Frame, int) {
	text := fmt.Sprintf("brokers 4|%s|topic orders assignment 1,2,3;2,3,1|start:|wait idle|%s|wait idle|reached:|expect %s|solution:|%s|", cmp.Or(s.head, "lag 25s"), s.before, strings.ReplaceAll(s.end, "|", "|expect "), s.cause)
	scenario, err := script.Parse(s.name, strings.ReplaceAll("goal x|"+text+"wait idle|", "|", "\n"))
	if err != nil {
		t.Fatal(err)
	}
	l, err := startLab(t.Context(), LabOptions{Scenario: scenario, Time: TimeOptions{HistoryBytes: 64 << 20}, Journal: journal.Options{Path: file}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	play := func(lines ...[]script.Line) model.Frame {
		if failed, err := l.scenario.Load().play(t.Context(), slices.Concat(lines...)); failed > 0 || err != nil {
			t.Fatal(l.scenario.Load().progress.Failed, err)
		}
		return look(t, l)
	}
	from := play(scenario.Start).History.End()
	last := len(scenario.Solution) - 1
	end := play(scenario.Solution[:last], eventually(scenario.Reached), scenario.Solution[last:])
	for !is[*model.Begin](end.History.Record(from).Step) {
		from++
	}
	return l, end, from
}

func is[T any](x any) bool {
	_, ok := x.(T)
	return ok
}

func look(t *testing.T, l *Lab) model.Frame {
	f, err := l.Session().Frame(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// memoryOf leaves out what depends on the order of the brokers' requests.
func memoryOf(v *model.View) string {
	text := fmt.Sprintln(v.Epoch, v.LiveOrShuttingDown(), v.ShuttingDown(), slices.Collect(v.TopicsToBeDeleted.All()))
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			if text += fmt.Sprintln(t.Name, n, p.State, p.Assignment, p.Replicas); p.Leadership != nil {
				text += fmt.Sprintln(" ", p.Leadership.Leader, p.Leadership.LeaderEpoch, slices.Sorted(slices.Values(p.Leadership.ISR)))
			}
		}
	}
	return text
}

// The original is gone by then, so a copy that used one of its addresses would not get there.
func TestACopyThatIsLeftAloneEndsAsItsOriginalDid(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("-short: no labs")
	}
	for _, s := range rounds.Sample(stories, 2) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "journal")
			l, end, from := s.play(t, file)
			opt := TimeOptions{HistoryBytes: 1 << 20, labOptions: l.Cluster().OptionsForCopy}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			sources := []*model.Frame{&end}
			if !s.onlyLab {
				sources = append(sources, replayed(t, file))
			}
			stride, met := max(1, (end.History.End()-from)/rounds.Tiered(1, 4, 25)), false
			for n := from; n < end.History.End(); n++ {
				begin, _ := end.History.Record(n - 1).Step.(*model.Begin)
				inside := !met && begin != nil && strings.Contains(begin.String(), s.event)
				met = met || inside
				for _, f := range sources {
					if shown := timeline.FrameAt(f, f.History, n); inside || (n-from)%stride == 0 {
						t.Run(fmt.Sprint(f.Mode, n), func(t *testing.T) { copyEndsAs(t, shown, opt, end.View) })
					}
				}
			}
			if !met {
				t.Errorf("there was no %s", s.event)
			}
		})
	}
}

func replayed(t *testing.T, file string) *model.Frame {
	s, err := replay.Journal(file)
	if err != nil {
		t.Fatal(err)
	}
	l, err := s.Load(replay.Span{}, 64<<20, func(*replay.Entry) bool { return false })
	if err != nil {
		t.Fatal(err)
	}
	return &l.Frame
}

func copyEndsAs(t *testing.T, shown *model.Frame, opt TimeOptions, want *model.View) {
	t.Parallel()
	o, err := forkPointOf(shown, znodes.Tree{})
	if err != nil || o.fork == nil {
		t.Fatalf("no fork before %v: %v %+v", shown.At, err, o)
	}
	if e := o.fork.Engine; memoryOf(e.View()) != memoryOf(shown.View) || shown.At != nil && e.At().String() != shown.At.String() {
		t.Fatalf("the fork is before %v, not %v:\n%s", e.At(), shown.At, memoryOf(e.View()))
	}
	l, err := o.start(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	l.Session().Do(model.Continue{})
	for giveUp := time.After(time.Minute); ; {
		f := look(t, l)
		if memoryOf(f.View) == memoryOf(want) && f.At == nil && !slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 }) {
			return
		}
		select {
		case <-l.Session().Frames():
		case <-giveUp:
			for i := range min(f.History.N, 100) {
				t.Log(cmp.Or[any](f.History.At(i).Step, f.History.At(i).Input))
			}
			t.Fatalf("from before %v it came to\n%swant\n%s%+v", shown.At, memoryOf(f.View), memoryOf(want), f.Channels)
		}
	}
}

// The simulation has faults, admin requests beside the events, and inputs that overtake results.
func TestAForkIsBeforeTheSameStepAtEveryRecord(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Of(1, 6)) {
		file := filepath.Join(t.TempDir(), "journal")
		w, err := journal.Create(journal.Options{Path: file, Header: journal.Header{Mode: model.LabMode}})
		if err != nil {
			t.Fatal(err)
		}
		sim.Play(sim.Options{Seed: seed + 1, Journal: w, Of: 1000})
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		h := replayed(t, file).History
		for n := range h.N {
			f, err := debugger.ForkAt(h, n)
			if err != nil {
				t.Fatalf("seed %d, record %d: %v", seed+1, n, err)
			}
			m, _ := h.Moment(f.Record)
			if r := h.Record(f.Record); memoryOf(f.Engine.View()) != memoryOf(m.View) || r.Step != nil && r.Aside == 0 && f.Engine.At().String() != r.Step.String() {
				t.Fatalf("seed %d, record %d: before %v, not %v", seed+1, n, f.Engine.At(), r.Step)
			}
			f.Engine.Close()
		}
	}
}

func TestACopyHandsOutNoAddressOfItsOriginal(t *testing.T) {
	original, end, _ := story{name: "old", head: "protocol 2.4", cause: "create topic new assignment 1", end: "leader new-0 1"}.play(t, "")
	defer original.Close()
	o, err := forkPointOf(&end, znodes.Tree{})
	if err != nil {
		t.Fatal(err)
	}
	l, err := o.start(t.Context(), TimeOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	want := map[int32]int32{labControllerID: l.conns.Self().Endpoints[0].Port}
	for _, id := range l.Cluster().Cluster().IDs() {
		at, _ := l.Cluster().Cluster().Broker(id).Address()
		want[id] = at.Port
		if data, _, _ := l.Cluster().Store().Get(model.BrokerIDPath(id)); !strings.Contains(string(data), fmt.Sprint(":", at.Port)) {
			t.Errorf("broker %d is registered as %s", id, data)
		}
	}
	for id, port := range want {
		got := map[int32]int32{}
		for _, b := range metadataAt(t, port).Brokers {
			got[b.NodeID] = b.Port
		}
		if !maps.Equal(got, want) {
			t.Errorf("%d tells clients the ports %v, not %v", id, got, want)
		}
	}
}

func metadataAt(t *testing.T, port int32) *kmsg.MetadataResponse {
	conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	var head struct{ Size, Correlation int32 }
	_, err = conn.Write(kmsg.NewRequestFormatter().AppendRequest(nil, &kmsg.MetadataRequest{Version: 1}, 1))
	if err = cmp.Or(err, binary.Read(conn, binary.BigEndian, &head)); err != nil {
		t.Fatal(err)
	}
	body, r := make([]byte, head.Size-4), &kmsg.MetadataResponse{Version: 1}
	_, err = io.ReadFull(conn, body)
	if err = cmp.Or(err, r.ReadFrom(body)); err != nil {
		t.Fatal(err)
	}
	return r
}

// The controller reads a topic's settings only when it needs them, so a journal has few.
func TestACopyOfAJournalHasTheSettingsThatWereReadLater(t *testing.T) {
	file := filepath.Join(t.TempDir(), "journal")
	l, _, from := story{name: "settings", head: "topic u assignment 1 config unclean.leader.election.enable=true", cause: "create topic new assignment 2|expect eventually leader new-0 2|wait idle|kill broker 1", end: "broker 1 down"}.play(t, file)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	f := replayed(t, file)
	o, err := forkPointOf(timeline.FrameAt(f, f.History, from), znodes.Tree{})
	if err != nil {
		t.Fatal(err)
	}
	defer o.fork.Engine.Close()
	if z := o.tree.Znode(model.TopicConfigPath("u")); !strings.Contains(string(z.Data), model.UncleanSetting) {
		t.Errorf("the settings of u are %q", z.Data)
	}
	if g := o.greeting(); g.level != model.Warn || !strings.Contains(g.text, "no settings for new, orders, so defaults") {
		t.Errorf("%v: %s", g.level, g.text)
	}
}
