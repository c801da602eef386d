package admin

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Each row is a course of events in seconds, and what must be seen last.
func TestFollowers(t *testing.T) {
	type act struct {
		at   time.Duration
		path string
		data string // absent: it goes
	}
	const second, ms = time.Second, time.Millisecond
	topic := func(zero, adding, removing string) string {
		return fmt.Sprintf(`{"partitions":{"0":[%s],"1":[2,3]},"adding_replicas":{"0":[%s]},"removing_replicas":{"0":[%s]},"version":3}`, zero, adding, removing)
	}
	const state0, moving = "/brokers/topics/t/partitions/0/state", model.ReassignPartitionsPath
	for name, c := range map[string]struct {
		follower Follower
		acts     []act
		state    string
		result   Result
	}{
		"a move at work":           {&reassignmentFollower{list: []model.PartitionReassignment{to("t", 0, 2, 3)}}, []act{{0, moving, "{}"}, {ms, "/brokers/topics/t", topic("1,2,3", "3", "1")}, {ms, moving, absent}, {99 * second, "", ""}}, "running", Open},
		"a move that is done":      {&reassignmentFollower{list: []model.PartitionReassignment{to("t", 0, 2, 3)}}, []act{{0, moving, "{}"}, {ms, "/brokers/topics/t", topic("1,2,3", "3", "1")}, {ms, "/brokers/topics/t", topic("2,3", "", "")}, {2 * ms, moving, absent}}, "done", Done},
		"a move beside another":    {&reassignmentFollower{list: []model.PartitionReassignment{to("t", 0, 2, 3)}}, []act{{0, moving, `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[9]}]}`}, {ms, "/brokers/topics/t", topic("2,3", "", "")}}, "done", Done},
		"a move that is refused":   {&reassignmentFollower{list: []model.PartitionReassignment{to("t", 0, 2, 3)}}, []act{{0, moving, "{}"}, {ms, moving, absent}, {2 * second, "", ""}}, "refused", Refused},
		"a move in part":           {&reassignmentFollower{list: []model.PartitionReassignment{to("t", 0, 2, 3), to("t", 1, 2, 3)}}, []act{{0, moving, "{}"}, {ms, moving, absent}, {2 * second, "", ""}}, "partly", Partly},
		"partitions not there":     {&newPartitionsFollower{topic: "new", to: 1}, nil, "queued", Open},
		"partitions without":       {&newPartitionsFollower{topic: "t", from: 1, to: 3}, nil, "running", Open},
		"partitions with":          {&newPartitionsFollower{topic: "t", to: 2}, nil, "done", Done},
		"partitions that went":     {&newPartitionsFollower{topic: "t", to: 3}, []act{{0, "", ""}, {ms, "/brokers/topics/t", absent}}, "withdrawn", Refused},
		"no controller yet":        {&controllerMoveFollower{from: 1, epoch: 7}, []act{{0, "/controller", absent}}, "running", Open},
		"the old controller yet":   {&controllerMoveFollower{from: 1, epoch: 7}, nil, "running", Open},
		"a new controller":         {&controllerMoveFollower{from: 1, epoch: 7}, []act{{0, "/controller", absent}, {ms, "/controller_epoch", "8"}, {ms, "/controller", `{"version":2,"brokerid":3,"timestamp":"1","kraftControllerEpoch":-1}`}}, "done", Done},
		"a deletion not seen yet":  {&deletionFollower{topic: "t", czxid: 9}, nil, "queued", Open},
		"a deletion that is done":  {&deletionFollower{topic: "t", czxid: 9}, []act{{0, "/admin/delete_topics/t", ""}, {ms, "/brokers/topics/t", absent}, {2 * ms, "/admin/delete_topics/t", absent}}, "done", Done},
		"a deletion that is fast":  {&deletionFollower{topic: "t", czxid: 9}, []act{{ms, "/brokers/topics/t", absent}}, "done", Done},
		"a deletion that waits":    {&deletionFollower{topic: "t", czxid: 9}, []act{{0, "/admin/delete_topics/t", ""}, {ms, "/brokers/ids/1", absent}}, "waiting", Open},
		"a deletion refused":       {&deletionFollower{topic: "t", czxid: 9}, []act{{0, "/admin/delete_topics/t", ""}, {ms, "/admin/delete_topics/t", absent}}, "refused", Refused},
		"a deletion refused, fast": {&deletionFollower{topic: "t", czxid: 9}, []act{{0, "", ""}, {4 * second, "", ""}}, "refused", Refused},
	} {
		t.Run(name, func(t *testing.T) {
			s := state.ClusterOf(world().Snapshot())
			began, czxid := time.Unix(1_800_000_000, 0), int64(9)
			last := c.follower.Poll(s, began)
			for _, a := range c.acts {
				if a.path != "" {
					if a.data == absent {
						czxid++ // whatever is created from now on is another one
					}
					change(s, a.path, a.data, czxid)
				}
				last = c.follower.Poll(s, began.Add(a.at))
			}
			if last.State != c.state || last.Result != c.result || last.Text == "" {
				t.Errorf("%+v, want %s, %d", last, c.state, c.result)
			}
		})
	}
}

func change(s *state.Cluster, path, data string, czxid int64) {
	z := model.Znode{Path: path, Missing: data == absent}
	if !z.Missing {
		z.Data, z.Stat = []byte(data), model.Stat{Czxid: czxid, EphemeralOwner: 1}
	}
	s.Apply(z)
}

// A controller may be done with a change before anybody looks at it. Each row has
// what the first look finds, what comes then, and what is said of both; pairs of
// path and data.
func TestWhatIsOverBeforeTheFirstLook(t *testing.T) {
	const marker, topicT, controller = "/admin/delete_topics/t", "/brokers/topics/t", "/controller"
	const another = `{"partitions":{"0":[1]},"topic_id":"AAAAAAAAAAAAAAAAAAAACQ","adding_replicas":{},"removing_replicas":{},"version":3}`
	const led = `{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":4,"isr":[1]}`
	const broker3 = `{"version":2,"brokerid":3,"timestamp":"1","kraftControllerEpoch":-1}`
	create, grow, reassign := creates(model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1}), grows(model.AddPartitions{Topic: "t", Total: 3}), moves(to("t", 0, 1))
	type changes []string
	for name, c := range map[string]struct {
		plan  planning
		found changes
		first string
		next  changes
		last  string
	}{
		"deletion":                       {deletes("t"), changes{topicT, absent}, "done: the topic is gone", nil, ""},
		"deletion, but for the marker":   {deletes("t"), changes{topicT, absent, marker, ""}, "running: the topic is gone; ", changes{marker, absent}, "done: the topic is gone"},
		"deletion, created again":        {deletes("t"), changes{topicT, absent, topicT, another}, "done: ", nil, ""},
		"deletion, created, the marker":  {deletes("t"), changes{topicT, absent, topicT, another, marker, ""}, "running: the topic is gone; ", changes{marker, absent}, "done: "},
		"deletion that is switched off":  {deletes("t"), nil, "queued: ", nil, "refused: the request was removed and the topic is still there"},
		"creation":                       {create, changes{"/brokers/topics/new", another, "/brokers/topics/new/partitions/0/state", led}, "done: 1 of 1", nil, ""},
		"creation, deleted":              {create, nil, "queued: ", nil, "withdrawn: topic new is gone: someone deleted it"},
		"growth, deleted":                {grow, changes{topicT, absent}, "withdrawn: topic t is gone: someone deleted it", nil, ""},
		"growth, deleted, created again": {grow, changes{topicT, absent, topicT, another}, "withdrawn: topic t is gone: someone deleted it", nil, ""},
		"reassignment":                   {reassign, changes{topicT, another}, "done: 1 of 1", nil, ""},
		"reassignment that was refused":  {reassign, nil, "queued: ", nil, "refused: the controller dropped the request and moved nothing: t-0 is on 1,2"},
		"reassignment, deleted":          {reassign, changes{topicT, absent}, "queued: ", nil, "refused: the controller dropped the request and moved nothing: t-0 is gone: someone deleted its topic"},
		"move of the controller":         {(*Planner).MoveController, changes{controller, absent, controller, broker3, "/controller_epoch", "8"}, "done: broker 3 is the controller, epoch 8", nil, ""},
		"move, its epoch first":          {(*Planner).MoveController, changes{"/controller_epoch", "8"}, "running: ", changes{controller, broker3}, "done: broker 3 is the controller, epoch 8"},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := c.plan(planner(world(), Settings{}))
			if err != nil || p.Refused() != "" {
				t.Fatal(err, p.Refused())
			}
			s, f, now := state.ClusterOf(world().Snapshot()), p.Follower(), time.Unix(1_800_000_000, 0)
			look := func(list changes, want string) {
				for i := 0; i < len(list); i += 2 {
					change(s, list[i], list[i+1], 10)
				}
				if o := f.Poll(s, now); !strings.HasPrefix(o.State+": "+o.Text, want) || (o.Result == Open) != (c.last != "" && want != c.last) {
					t.Errorf("%+v, want %s", o, want)
				}
			}
			look(c.found, c.first)
			if now = now.Add(30 * time.Second); c.last != "" {
				look(c.next, c.last)
			}
		})
	}
}

func TestAReassignmentRunsOnceAPartitionHasMoved(t *testing.T) {
	list := []model.PartitionReassignment{to("t", 0, 1), to("t", 1, 2, 3)} // t-1 is there already
	p, err := planner(world(), Settings{}).Reassign(list)
	if err != nil || p.Refused() != "" {
		t.Fatal(err, p.Refused())
	}
	s := state.ClusterOf(world().Snapshot())
	f := p.Follower()
	now := time.Unix(1_800_000_000, 0)
	change(s, model.ReassignPartitionsPath, string(model.EncodeReassignPartitions(list)), 10)
	if o := f.Poll(s, now); o.State != "queued" {
		t.Errorf("before the controller has done anything: %+v", o)
	}
	change(s, model.TopicPath("t"), `{"version":1,"partitions":{"0":[1],"1":[2,3]}}`, 10)
	if o := f.Poll(s, now); o.State != "running" {
		t.Errorf("before the controller has removed the request: %+v", o)
	}
}
