package migrate

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// role is what a controller of the table test really does.
type role string

const (
	active         role = "active"
	activeRefusing role = "active and refusing"
	follower       role = "follower"
	refusing       role = "refusing"
	down           role = "down"
)

// fakeController is the truth about one controller.
type fakeController struct {
	role role
	flag bool
}

func (f fakeController) leads() bool { return f.role == active || f.role == activeRefusing }

// The epoch in which controller 3001 claimed ZooKeeper, and the last offset that it wrote there.
const (
	claimedEpoch  = 4
	writtenOffset = 100
)

// world is a quorum of three, 3001 to 3003, and what has happened to it.
type world struct {
	controllers      [3]fakeController
	finalizedEarlier bool // by a controller that is no longer active
	brokers          Mode
}

func (w world) leader() (id int32, is fakeController) {
	if i := slices.IndexFunc(w.controllers[:], fakeController.leads); i >= 0 {
		return int32(3001 + i), w.controllers[i]
	}
	return unknownID, fakeController{}
}

func (w world) count(roles ...role) (n int) {
	for _, c := range w.controllers {
		if slices.Contains(roles, c.role) {
			n++
		}
	}
	return n
}

func (w world) finalized() bool {
	id, leader := w.leader()
	return w.finalizedEarlier || id != unknownID && !leader.flag
}

func (w world) dualWrite() bool {
	id, _ := w.leader()
	return id != unknownID && !w.finalized() && w.count(down) < 2
}

// epoch is that of the present leader.
func (w world) epoch() int32 {
	if w.finalized() {
		return claimedEpoch + 2
	}
	return claimedEpoch
}

// worlds are all combinations with at most one active controller.
func worlds() (all []world) {
	var kinds []fakeController
	for _, r := range []role{active, activeRefusing, follower, refusing, down} {
		kinds = append(kinds, fakeController{r, true}, fakeController{r, false})
	}
	for n := range len(kinds) * len(kinds) * len(kinds) {
		three := [3]fakeController{kinds[n%len(kinds)], kinds[n/len(kinds)%len(kinds)], kinds[n/len(kinds)/len(kinds)]}
		if (world{controllers: three}).count(active, activeRefusing) > 1 {
			continue
		}
		for _, mode := range []Mode{HybridMode, KRaftMode} {
			all = append(all, world{three, false, mode}, world{three, true, mode})
		}
	}
	return all
}

// quorum is what asking shows of a world, if the metadata log cannot be read. TestAskingAQuorum holds it against
// AskQuorum.
func (w world) quorum() Quorum {
	var q Quorum
	id, leader := w.leader()
	if leader.role == active || id != unknownID && w.brokers == KRaftMode {
		q.Leader = &Leader{ID: id, Epoch: w.epoch()}
	}
	for i, f := range w.controllers {
		c := Controller{ID: int32(3001 + i), Contact: Answered, Flag: &f.flag, Active: q.Leader != nil && f.leads()}
		switch f.role {
		case down:
			c.Contact, c.Flag = NoAnswer, nil
		case refusing, activeRefusing:
			c.Contact = Refused
		}
		q.Controllers = append(q.Controllers, c)
	}
	q.Leaderless = id == unknownID && w.count(follower) > 0
	return q
}

func (w world) observation() Observation {
	owner, offset := int32(3001), int64(writtenOffset)
	if w.dualWrite() {
		owner, _ = w.leader()
	}
	if w.finalized() {
		offset += 50
	}
	seen := (&recordedStep{DualWrite: w.dualWrite(), Znodes: map[string][2]any{
		"/controller":       {fmt.Sprintf(`{"version":2,"brokerid":%d,"timestamp":"1","kraftControllerEpoch":%d}`, owner, claimedEpoch), nil},
		"/controller_epoch": {"7", nil},
		"/migration": {fmt.Sprintf(`{"version":0,"kraft_controller_id":%d,"kraft_controller_epoch":%d,"kraft_metadata_offset":%d,"kraft_metadata_epoch":%[2]d}`,
			owner, claimedEpoch, writtenOffset), nil},
	}}).observation()
	seen.Nodes = map[int32]*Node{1: {ID: 1, Mode: w.brokers, Offset: offset}}
	seen.Quorum = w.quorum()
	return seen
}

func textOf(t *testing.T, st *Status) string {
	t.Helper()
	var b strings.Builder
	if err := st.WriteText(&b, time.UnixMilli(0)); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

func TestEveryQuorumOfThree(t *testing.T) {
	for _, w := range worlds() {
		seen := w.observation()
		st := StatusOf(seen)
		text := textOf(t, st)
		must := func(holds bool, what string) {
			if !holds {
				t.Fatalf("%s, with %+v:\n%s", what, w, text)
			}
		}
		id, leader := w.leader()
		if w.finalized() {
			must(!strings.Contains(text, "Go back: yes") && !*st.Back.Safe, "there is no way back")
			must(!*st.Finalize.Safe && slices.Contains(st.Phases, Finalized), "it is finalized")
		}
		if leader.role == active && !leader.flag {
			must(st.Is(Finalized), "the active controller says that it is finalized")
		}
		if w.count(down) < 3 {
			must(Back(seen).Obstacle != "", "the rollback must not pass while a controller runs")
		} else {
			must(strings.Contains(strings.Join(Back(seen).Warnings, " "), "make sure that all of them are stopped"), "silence proves nothing")
		}
		if !w.finalized() && id != unknownID {
			must(!st.Is(Finalized), "it is not finalized")
		}
		if w.dualWrite() {
			must(st.Is(DualWrite) && *st.Back.Safe && st.Next() != "", "dual-write is known, and has a way back and a next step")
			for i, c := range w.controllers {
				if c.role != down && !c.flag {
					must(strings.Contains(st.Back.Reason, fmt.Sprint(3001+i)), "a failover to a controller without the flag ends the way back")
					must(slices.Contains(st.Dangers, FlagMissing) == (w.brokers == HybridMode), "that cuts off brokers in ZooKeeper mode")
				}
			}
		} else {
			must(!strings.Contains(text, "Next: wait") && !*st.Finalize.Safe, "waiting does not help")
		}
		if id == unknownID && w.brokers == KRaftMode && w.count(down) < 3 {
			must(!*st.Back.Safe, "a broker that is restarted without an active controller stays down")
		}
		if w.count(down) > 0 && len(st.Problems()) == 0 {
			must(!strings.HasPrefix(st.Next(), "restart"), "with a controller down, the next restart may cost the quorum")
		}
		lost := id == unknownID && w.count(follower) > 0
		must(slices.Contains(st.Problems(), QuorumLost) == lost, "a lost quorum is a problem, if a controller says so")
		if lost {
			must(strings.HasPrefix(text, "The KRaft controllers have lost their quorum"), "the lost quorum comes first")
			must(Summary(seen, "").Next == st.Next() && st.Next() != "", "Home has the same next step")
		}
		if w.count(refusing) > 0 && w.count(active, follower) > 0 {
			must(!st.Known() && !strings.Contains(text, fixLoginAdvice), "a controller that alone rejects the login may be unable to vote")
			must(len(st.Problems()) > 0 || strings.HasPrefix(st.Next(), "check the keytab"), "it is repaired before any restart")
		} else if w.dualWrite() {
			must(!strings.Contains(text, "keytab"), "no controller stands out")
		}
		if w.count(refusing, activeRefusing) > 0 {
			must(strings.Contains(text, "--command-config"), "a refusal is named with its flag")
		}
	}
}

// serve starts the controllers of a world, and returns a broker that knows them.
func (w world) serve(t *testing.T) map[int32]*Node {
	t.Helper()
	leaderID, _ := w.leader()
	describe := func(r *kmsg.DescribeQuorumResponse, knows bool) {
		p := kmsg.DescribeQuorumResponseTopicPartition{ErrorCode: int16(model.ErrNotLeaderOrFollower)}
		if knows {
			p = kmsg.DescribeQuorumResponseTopicPartition{LeaderID: leaderID, LeaderEpoch: w.epoch(), HighWatermark: writtenOffset + 2}
		}
		r.Topics = []kmsg.DescribeQuorumResponseTopic{{Partitions: []kmsg.DescribeQuorumResponseTopicPartition{p}}}
	}
	start := func(f fakeController, knowsLeader bool) string {
		return startNode(t, func(q kmsg.Request, r kmsg.Response) {
			switch r := r.(type) {
			case *kmsg.ApiVersionsResponse:
				knows(r, kmsg.ApiVersions, kmsg.DescribeQuorum, kmsg.DescribeCluster, kmsg.Fetch)
				r.ZkMigrationReady = f.flag
			case *kmsg.SASLHandshakeResponse:
				if f.role == refusing || f.role == activeRefusing {
					r.ErrorCode, r.SupportedMechanisms = 33, []string{"GSSAPI"}
				}
			case *kmsg.DescribeQuorumResponse:
				describe(r, knowsLeader)
			case *kmsg.DescribeClusterResponse:
				r.ControllerID = leaderID
			case *kmsg.FetchResponse:
				p := kmsg.NewFetchResponseTopicPartition()
				at := q.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset
				if at == writtenOffset { // the beginning of the log is in a snapshot
					p.RecordBatches = record(at+1, 1, migrationRecord, 0, stateFinalized, 0)
					p.RecordBatches = append(record(at, 1, 20, 0, 0), p.RecordBatches...)
				}
				r.Topics = []kmsg.FetchResponseTopic{{Topic: metadataTopicName, Partitions: []kmsg.FetchResponseTopicPartition{p}}}
			}
		}).address
	}
	var voters []string
	for i, f := range w.controllers {
		address := ""
		if f.role == down {
			address = hangsUp(t, nil)
		} else {
			address = start(f, f.leads())
		}
		voters = append(voters, fmt.Sprintf("%d@%s", 3001+i, address))
	}
	broker := &Node{ID: 1, Mode: w.brokers, Address: start(fakeController{}, leaderID != unknownID)}
	broker.Settings = map[string]string{"controller.quorum.voters": strings.Join(voters, ",")}
	return map[int32]*Node{1: broker}
}

// hangsUp is the address of a server that answers a request with these bytes, and closes the connection.
func hangsUp(t *testing.T, answer []byte) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_, _ = c.Read(make([]byte, 4096)) // whatever was asked
			_, _ = c.Write(answer)            // the client may be gone
			c.Close()
		}
	}()
	return l.Addr().String()
}

func clientWithLogin(t *testing.T) *client.Client {
	t.Helper()
	login := &security.Credential{Mechanism: "PLAIN", User: "ops", Password: "secret"}
	c, err := client.New([]string{hangsUp(t, nil)}, security.Channel{Protocol: "SASL_PLAINTEXT", Credential: login})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestAskingAQuorum(t *testing.T) {
	defer func(usual time.Duration) { electionTime = usual }(electionTime)
	electionTime = 0
	written := &model.MigrationState{KRaftControllerEpoch: claimedEpoch, KRaftMetadataOffset: writtenOffset, KRaftMetadataEpoch: claimedEpoch}
	for _, w := range []world{
		{[3]fakeController{{follower, false}, {active, true}, {down, true}}, false, HybridMode},
		{[3]fakeController{{follower, true}, {down, true}, {down, true}}, false, KRaftMode},
		{[3]fakeController{{follower, true}, {activeRefusing, true}, {down, true}}, false, HybridMode},
		{[3]fakeController{{refusing, true}, {activeRefusing, false}, {refusing, true}}, false, KRaftMode},
		{[3]fakeController{{follower, false}, {follower, true}, {active, true}}, true, KRaftMode},
	} {
		have, want := AskQuorum(t.Context(), clientWithLogin(t), w.serve(t), nil, written), w.quorum()
		if have.Leaderless != want.Leaderless || (have.Leader == nil) != (want.Leader == nil) || have.isFinalized() != w.finalized() {
			t.Errorf("%+v: %+v with leader %+v", w, have, have.Leader)
		}
		for i, c := range have.Controllers {
			is := want.Controllers[i]
			if c.ID != is.ID || c.Contact != is.Contact || c.Active != is.Active || c.hasFlag() != is.hasFlag() || c.lacksFlag() != is.lacksFlag() {
				t.Errorf("%+v: %+v, want %+v", w, c, is)
			}
			if (c.Problem == "") != (c.Contact == Answered) {
				t.Errorf("%+v: controller %d has the problem %q", w, c.ID, c.Problem)
			}
		}
	}
}

func TestAControllerBehindTLSRuns(t *testing.T) {
	alert := []byte{0x15, 3, 3, 0, 2, 2, 0x50}
	nodes := map[int32]*Node{1: {Settings: map[string]string{"controller.quorum.voters": "3001@" + hangsUp(t, alert)}}}
	q := AskQuorum(t.Context(), clientWithLogin(t), nodes, nil, nil)
	if c := q.Controllers[0]; c.Contact != Refused || c.Flag != nil || !strings.Contains(c.Problem, "TLS") {
		t.Errorf("%+v", c)
	}
}

// After a loss of the quorum, KRaft's epoch is above ZooKeeper's. That matters only on the way back.
func TestAHighEpochIsANoteInDualWrite(t *testing.T) {
	seen := world{[3]fakeController{{active, true}, {follower, true}, {follower, true}}, false, HybridMode}.observation()
	seen.Cluster.Apply(model.Znode{Path: "/brokers/topics/t", Data: []byte(`{"version":3,"partitions":{"0":[1]},"topic_id":"fkLVZOomBwqA2buCC5ZTsA"}`)})
	seen.Cluster.Apply(model.Znode{Path: "/brokers/topics/t/partitions/0/state", Data: []byte(`{"controller_epoch":40,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`)})
	st := StatusOf(seen)
	text := textOf(t, st)
	if !slices.Equal(st.Dangers, []Danger{EpochAbove}) || len(st.Problems()) > 0 || strings.Contains(text, "Danger") {
		t.Errorf("dangers %v in: %s", st.Dangers, text)
	}
	for _, want := range []string{"Go back: only with kstate: stop the KRaft controllers", "Note: do not delete the znodes by hand", "Next: restart broker 1 in KRaft mode"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in: %s", want, text)
		}
	}
	if home := Summary(seen, ""); home.Next != st.Next() || home.Dangers[0].Severity != model.SeverityInfo {
		t.Errorf("Home shows %+v", home)
	}
}
