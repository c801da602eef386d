package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// world is a cluster of three brokers and two topics, with changes to it: pairs
// of path and data; absent takes a znode away.
func world(changes ...string) *state.File {
	znodes := map[string]string{
		"/controller": `{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`, "/controller_epoch": "7",
		"/cluster/id":  `{"version":"1","id":"cluster-of-tests-000000"}`,
		"/brokers/ids": "", "/brokers/topics": "", "/admin/delete_topics": "", "/config/topics": "", "/config/brokers": "",
		"/brokers/topics/t": `{"partitions":{"0":[1,2],"1":[2,3]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","adding_replicas":{},"removing_replicas":{},"version":3}`,
		"/brokers/topics/u": `{"partitions":{"0":[3]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAw","adding_replicas":{},"removing_replicas":{},"version":3}`,
		"/config/topics/t":  `{"version":1,"config":{}}`, "/config/topics/u": `{"version":1,"config":{}}`,
		"/brokers/topics/t/partitions/0/state": `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[1,2]}`,
		"/brokers/topics/t/partitions/1/state": `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[2,3]}`,
		"/brokers/topics/u/partitions/0/state": `{"controller_epoch":7,"leader":3,"version":1,"leader_epoch":0,"isr":[3]}`,
	}
	for id := 1; id <= 3; id++ {
		znodes[fmt.Sprintf("/brokers/ids/%d", id)] = fmt.Sprintf(`{"features":{},"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"endpoints":["PLAINTEXT://h:%d"],"jmx_port":-1,"port":%d,"host":"h","version":5,"timestamp":"1"}`, 9090+id, 9090+id)
	}
	for i := 0; i < len(changes); i += 2 {
		if znodes[changes[i]] = changes[i+1]; changes[i+1] == absent {
			delete(znodes, changes[i])
		}
	}
	f := &state.File{Config: state.DefaultConfig()}
	paths := map[string]bool{}
	for path := range znodes {
		for ; path != "/"; path = model.ParentPath(path) {
			paths[path] = true
		}
	}
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		z := state.Znode{Path: path, Version: 4, Czxid: 9, Ephemeral: path == "/controller" || strings.HasPrefix(path, "/brokers/ids/")}
		if data, ok := znodes[path]; ok && data != "" {
			z.Data = []byte(data)
		}
		if string(z.Data) == "NOAUTH" {
			z.Error = "NoAuth"
		}
		f.Znodes = append(f.Znodes, z)
	}
	return f
}

// ledBy is the data of a state znode in the world.
func ledBy(leader int32, isr string) string {
	return fmt.Sprintf(`{"controller_epoch":7,"leader":%d,"version":1,"leader_epoch":3,"isr":[%s]}`, leader, isr)
}

func planner(f *state.File, s Settings) *Planner {
	return &Planner{Source: OfSnapshot(f.Snapshot()), Name: "a tree", Settings: s, Draw: func() model.Uuid { return model.Uuid{15: 9} }}
}

// given are the settings of a server.properties that has only this one.
func given(name, value string) Settings {
	return Settings{Broker: config.OfFile("--properties x", map[string]string{"broker.id": "1", name: value})}
}

// written is what a plan writes, an operation a line.
func written(p *Plan) string {
	var b strings.Builder
	for i := range p.Writes {
		op := &p.Writes[i].Op
		fmt.Fprintf(&b, "%s v%d %s\n", op, op.Version, op.Data)
	}
	return b.String()
}

type planning func(*Planner) (*Plan, error)

func creates(c model.CreateTopic) planning {
	return func(p *Planner) (*Plan, error) { return p.CreateTopic(c) }
}
func grows(c model.AddPartitions) planning {
	return func(p *Planner) (*Plan, error) { return p.AddPartitions(c) }
}
func deletes(topic string) planning {
	return func(p *Planner) (*Plan, error) { return p.DeleteTopic(topic) }
}
func elects(topic string, partitions ...int32) planning {
	return func(p *Planner) (*Plan, error) { return p.Elect(model.PreferredStrategy, topic, partitions, "") }
}
func moves(list ...model.PartitionReassignment) planning {
	return func(p *Planner) (*Plan, error) { return p.Reassign(list) }
}
func to(topic string, n int32, replicas ...int32) model.PartitionReassignment {
	return model.PartitionReassignment{TopicPartition: model.TP(topic, n), Replicas: replicas}
}

func TestWhatIsWritten(t *testing.T) {
	off := given(config.Protocol, "2.3")
	for name, c := range map[string]struct {
		tree     *state.File
		settings Settings
		plan     planning
		want     string
	}{
		"a topic": {world(), Settings{}, creates(model.CreateTopic{Topic: "new", Partitions: 2, ReplicationFactor: 2, Config: map[string]string{"retention.ms": "5"}}),
			"create /config/topics/new v0 {\"version\":1,\"config\":{\"retention.ms\":\"5\"}}\n" +
				"create /brokers/topics/new v0 {\"partitions\":{\"0\":[1,2],\"1\":[2,3]},\"topic_id\":\"AAAAAAAAAAAAAAAAAAAACQ\",\"adding_replicas\":{},\"removing_replicas\":{},\"version\":3}\n"},
		"a topic by assignment, config left over": {world("/config/topics/new", `{"version":1,"config":{"a":"b"}}`), Settings{}, creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{3}}}),
			"set /config/topics/new v4 v4 {\"version\":1,\"config\":{}}\n" +
				"create /brokers/topics/new v0 {\"partitions\":{\"0\":[3]},\"topic_id\":\"AAAAAAAAAAAAAAAAAAAACQ\",\"adding_replicas\":{},\"removing_replicas\":{},\"version\":3}\n"},
		"a topic of an old cluster": {world("/brokers/topics/t", `{"version":2,"partitions":{"0":[1]},"adding_replicas":{},"removing_replicas":{}}`, "/brokers/topics/u", absent, "/brokers/topics/u/partitions/0/state", absent),
			Settings{}, creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{3}}}),
			"create /config/topics/new v0 {\"version\":1,\"config\":{}}\n" +
				"create /brokers/topics/new v0 {\"version\":2,\"partitions\":{\"0\":[3]},\"adding_replicas\":{},\"removing_replicas\":{}}\n"},
		"a topic by protocol 2.3": {world(), off, creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{3}}}),
			"create /config/topics/new v0 {\"version\":1,\"config\":{}}\ncreate /brokers/topics/new v0 {\"version\":1,\"partitions\":{\"0\":[3]}}\n"},
		"more partitions": {world(), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 3}),
			"set /brokers/topics/t v4 v4 {\"partitions\":{\"0\":[1,2],\"1\":[2,3],\"2\":[3,1]},\"topic_id\":\"AAAAAAAAAAAAAAAAAAAAAg\",\"adding_replicas\":{},\"removing_replicas\":{},\"version\":3}\n"},
		"more partitions by assignment": {world(), Settings{}, grows(model.AddPartitions{Topic: "u", Total: 3, Assignment: [][]int32{{1}, {2}}}),
			"set /brokers/topics/u v4 v4 {\"partitions\":{\"0\":[3],\"1\":[1],\"2\":[2]},\"topic_id\":\"AAAAAAAAAAAAAAAAAAAAAw\",\"adding_replicas\":{},\"removing_replicas\":{},\"version\":3}\n"},
		"a deletion":                  {world(), Settings{}, deletes("t"), "check /brokers/topics/t v4 v4 \ncreate /admin/delete_topics/t v0 \n"},
		"a deletion, KRaft epoch 0":   {world("/controller", `{"version":2,"brokerid":2,"timestamp":"1","kraftControllerEpoch":0}`), Settings{}, deletes("t"), "check /brokers/topics/t v4 v4 \ncreate /admin/delete_topics/t v0 \n"},
		"a deletion, no parent there": {world("/admin/delete_topics", absent), Settings{}, deletes("t"), "check /brokers/topics/t v4 v4 \ncreate /admin v0 \ncreate /admin/delete_topics v0 \ncreate /admin/delete_topics/t v0 \n"},
		"an election":                 {world(), Settings{}, elects("t"), "create /admin/preferred_replica_election v0 {\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0}]}\n"},
		"an election of all":          {world(), Settings{}, elects(""), "create /admin/preferred_replica_election v0 {\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0}]}\n"},
		"an election of none":         {world(), Settings{}, elects("t", 1), ""},
		"a reassignment": {world(), Settings{}, moves(to("t", 0, 2, 3), to("u", 0, 1)),
			"create /admin/reassign_partitions v0 {\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0,\"replicas\":[2,3]},{\"topic\":\"u\",\"partition\":0,\"replicas\":[1]}]}\n" +
				"check /brokers/topics/t v4 v4 \ncheck /brokers/topics/u v4 v4 \n"},
		"a reassignment to what is": {world(), Settings{}, moves(to("t", 0, 1, 2)), ""},
		"a move of the controller":  {world(), Settings{}, (*Planner).MoveController, "check /controller_epoch v4 v4 \ndelete /controller v4 v4 \n"},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := c.plan(planner(c.tree, c.settings))
			if err != nil {
				t.Fatal(err)
			}
			if why := p.Refused(); why != "" {
				t.Fatalf("refused: %s", why)
			}
			const epochHeld = "check /controller_epoch v4 v4 \n"
			if c.want != "" && !strings.Contains(c.want, epochHeld) {
				c.want += epochHeld
			}
			if got := written(p); got != c.want {
				t.Errorf("it writes\n%swant\n%s", got, c.want)
			}
			if c.want == "" != (p.Nothing != "") {
				t.Errorf("nothing to do: %q", p.Nothing)
			}
			if c.want != "" && (p.ClusterID != "cluster-of-tests-000000" || p.Confirm == "" || p.Follow == "" || p.Follower() == nil && p.batches == nil) {
				t.Errorf("the plan lacks something: %+v", p)
			}
		})
	}
}

func TestWhatIsRefused(t *testing.T) {
	moving := `{"partitions":{"0":[1,2,3],"1":[2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{},"version":3}`
	valid := model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1}
	for name, c := range map[string]struct {
		tree     *state.File
		settings Settings
		plan     planning
		want     string
	}{
		"an illegal name":     {world(), Settings{}, creates(model.CreateTopic{Topic: "a b", Partitions: 1, ReplicationFactor: 1}), "topic name \"a b\""},
		"a topic that exists": {world(), Settings{}, creates(model.CreateTopic{Topic: "t", Partitions: 1, ReplicationFactor: 1}), "topic t already exists"},
		"a name that collides": {world("/brokers/topics/a.b", `{"version":1,"partitions":{"0":[1]}}`), Settings{}, creates(model.CreateTopic{Topic: "a_b", Partitions: 1, ReplicationFactor: 1}), "topic " +
			"a.b already exists and would have the same metric names"},
		"a name not yet free":       {world("/admin/delete_topics/t", ""), Settings{}, creates(model.CreateTopic{Topic: "t", Partitions: 1, ReplicationFactor: 1}), "topic t is being deleted"},
		"a topic being deleted":     {world("/admin/delete_topics/new", ""), Settings{}, creates(valid), "topic new is being deleted"},
		"too few brokers":           {world(), Settings{}, creates(model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 4}), "larger than the number of available brokers (live brokers: 1,2,3)"},
		"no partitions":             {world(), Settings{}, creates(model.CreateTopic{Topic: "new", ReplicationFactor: 1}), "partitions must be larger than 0"},
		"too many partitions":       {world(), Settings{}, creates(model.CreateTopic{Topic: "new", Partitions: 1 << 30, ReplicationFactor: 1}), "partitions do not fit into one znode"},
		"growth by too many":        {world(), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 1 << 30}), "partitions do not fit into one znode"},
		"an unknown setting":        {world(), Settings{}, creates(model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1, Config: map[string]string{"retention": "5"}}), "unknown topic config name: retention"},
		"a setting in quotes":       {world(), Settings{}, creates(model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1, Config: map[string]string{"retention.ms": `"5"`}}), "Remove the quotes"},
		"a setting of wrong type":   {world(), Settings{}, creates(model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1, Config: map[string]string{"retention.ms": "x"}}), "retention.ms"},
		"a broker twice":            {world(), Settings{}, creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{1, 1}}}), "the same broker twice"},
		"unequal lists":             {world(), Settings{}, creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{1, 2}, {1}}}), "all need the same number"},
		"a broker that is dead":     {world("/brokers/ids/3", absent), Settings{}, creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{3}}}), "broker 3 is down or does not exist; choose from 1,2"},
		"a KRaft cluster":           {world("/controller", `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":4}`), Settings{}, creates(valid), "KRaft controller 3000 (epoch 4)"},
		"growth of no topic":        {world(), Settings{}, grows(model.AddPartitions{Topic: "tt", Total: 3}), "there is no topic tt"},
		"growth over a gap":         {world("/brokers/topics/t", `{"version":1,"partitions":{"0":[1],"2":[1]}}`), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 4}), "has 2 partitions, and one of them is numbered 2"},
		"growth to fewer":           {world(), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 1}), "Kafka cannot remove any"},
		"growth to as many":         {world(), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 2}), "already has 2 partitions"},
		"growth while moving":       {world("/brokers/topics/t", moving), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 3}), "partition 0 is being reassigned (replicas 1,2,3, adding 3"},
		"growth while deleted":      {world("/admin/delete_topics/t", ""), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 3}), "topic t is being deleted"},
		"growth by another factor":  {world(), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 3, Assignment: [][]int32{{1}}}), "all need the same number"},
		"growth by too few lists":   {world(), Settings{}, grows(model.AddPartitions{Topic: "t", Total: 4, Assignment: [][]int32{{1, 2}}}), "specified replicas for 1 partition, but are adding 2"},
		"growth of the offsets":     {world("/brokers/topics/__consumer_offsets", `{"version":1,"partitions":{"0":[1]}}`), Settings{}, grows(model.AddPartitions{Topic: "__consumer_offsets", Total: 3}), "cannot get more partitions"},
		"deletion of no topic":      {world(), Settings{}, deletes("T"), "did you mean t?"},
		"deletion twice":            {world("/admin/delete_topics/t", ""), Settings{}, deletes("t"), "topic t is being deleted"},
		"deletion of Kafka's own":   {world("/brokers/topics/__consumer_offsets", `{"version":1,"partitions":{"0":[1]}}`), Settings{}, deletes("__consumer_offsets"), "one of Kafka's internal topics"},
		"deletion off, said so":     {world(), given(config.DeleteTopicEnable, "false"), deletes("t"), "false in --properties x"},
		"an election of no topic":   {world(), Settings{}, elects("x"), "there is no topic x"},
		"an election of no part":    {world(), Settings{}, elects("t", 7), "there is no partition t-7"},
		"an election while deleted": {world("/admin/delete_topics/t", ""), Settings{}, elects("t"), "topic t is being deleted"},
		"an election beside one":    {world("/admin/preferred_replica_election", "{}"), Settings{}, elects("t"), "the last election yet (/admin/preferred_replica_election exists)"},
		"a move beside one":         {world("/admin/reassign_partitions", "{}"), Settings{}, moves(to("t", 0, 2, 3)), "the last reassignment yet (/admin/reassign_partitions exists)"},
		"a move of no partition":    {world(), Settings{}, moves(to("t", 9, 2, 3)), "there is no partition t-9"},
		"a move of no topic":        {world(), Settings{}, moves(to("x", 0, 2, 3)), "there is no topic x"},
		"a move to a dead broker":   {world(), Settings{}, moves(to("t", 0, 2, 9)), "broker 9 is down or does not exist; choose from 1,2,3"},
		"a move to nowhere":         {world(), Settings{}, moves(to("t", 0)), "no new replicas"},
		"a move to one twice":       {world(), Settings{}, moves(to("t", 0, 2, 2)), "the same broker twice"},
		"a move twice":              {world(), Settings{}, moves(to("t", 0, 2, 3), to("t", 0, 3, 2)), "listed twice"},
		"a move while moving":       {world("/brokers/topics/t", moving), Settings{}, moves(to("t", 0, 2, 3)), "already being reassigned"},
		"a move of nothing":         {world(), Settings{}, moves(), "the list of partitions is empty"},
		"no controller to move":     {world("/controller", absent), Settings{}, (*Planner).MoveController, "there is no controller"},
		"deletion on, but twice":    {world("/admin/delete_topics/t", ""), given(config.DeleteTopicEnable, "true"), deletes("t"), "topic t is being deleted"},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := c.plan(planner(c.tree, c.settings))
			if err != nil {
				t.Fatal(err)
			}
			if why := p.Refused(); !strings.Contains(why, c.want) {
				t.Errorf("refused: %q, want %q", why, c.want)
			}
			if len(p.Writes) > 0 || p.Follower() != nil {
				t.Errorf("it would write\n%s", written(p))
			}
		})
	}
}

// What may not be read is no ground for a plan.
func TestNoPlanWithoutPermission(t *testing.T) {
	for path, plan := range map[string]planning{"/brokers/topics/t": deletes("t"), "/controller": deletes("t"), "/config/topics/new": creates(model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1})} {
		p, err := plan(planner(world(path, "NOAUTH"), Settings{}))
		if err == nil || !strings.Contains(err.Error(), "cannot read "+path+" (NOAUTH)") {
			t.Errorf("%s: plan %+v, error %v", path, p, err)
		}
	}
}

func TestWhatIsSaidWithAPlan(t *testing.T) {
	text := func(p *Plan) string {
		return strings.Join(slices.Concat(p.Expect, p.Notes, p.Warnings), "\n")
	}
	dead := world("/brokers/ids/1", absent, "/brokers/topics/t/partitions/1/state", absent)
	for name, c := range map[string]struct {
		tree *state.File
		plan planning
		want []string
	}{
		"deletion":  {dead, deletes("t"), []string{"ZooKeeper does not show delete.topic.enable"}},
		"ignored":   {world("/config/brokers/<default>", `{"version":1,"config":{"delete.topic.enable":"false"}}`), deletes("t"), []string{"ZooKeeper does not show delete.topic.enable"}},
		"election":  {world(), elects("t"), []string{"t-0: leader 2 -> 1"}},
		"dead":      {dead, elects("t"), []string{"t-0: leader 2 (unchanged because broker 1 is down)", "1 partition skipped"}},
		"out of it": {world("/brokers/topics/t/partitions/0/state", `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[2]}`), elects("t"), []string{"broker 1 is not in sync"}},
		"creation":  {world("/controller", absent), creates(model.CreateTopic{Topic: "n.w", Assignment: [][]int32{{3}}}), []string{"n.w-0: replicas 3", "topic id: yes, like the other topics", "do not distinguish", "no controller at the moment"}},
		"moves":     {world(), moves(to("t", 0, 2, 3)), []string{"t-0: 1,2 -> 2,3, adding 3, removing 1"}},
		"order":     {world(), moves(to("t", 0, 2, 1)), []string{"reorder only"}},
		"migrating": {world("/migration", "{}"), deletes("t"), []string{"/migration exists"}},
	} {
		p, err := c.plan(planner(c.tree, Settings{}))
		if err != nil || p.Refused() != "" {
			t.Fatalf("%s: %v %s", name, err, p.Refused())
		}
		for _, want := range c.want {
			if !strings.Contains(text(p), want) {
				t.Errorf("%s: %q is not in\n%s", name, want, text(p))
			}
		}
	}
}

func TestACLsOfNewZnodes(t *testing.T) {
	for set, want := range map[bool]string{false: "world:anyone:cdrwa", true: "auth::cdrwa, world:anyone:r"} {
		p, err := planner(world(), given(config.SetACL, fmt.Sprint(set))).DeleteTopic("t")
		if err != nil || p.Writes[len(p.Writes)-2].ACL != want {
			t.Errorf("zookeeper.set.acl=%v: %+v, %v", set, p, err)
		}
		p, err = planner(world(), Settings{Broker: given(config.SetACL, fmt.Sprint(set)).Broker, Identity: true}).DeleteTopic("t")
		if err != nil || strings.Contains(strings.Join(p.Warnings, "\n"), "anyone will be able to change") {
			t.Errorf("zookeeper.set.acl=%v with an identity: %q, %v", set, p.Warnings, err)
		}
	}
	if p, err := planner(world(), Settings{Identity: true}).DeleteTopic("t"); err != nil || !strings.Contains(strings.Join(p.Warnings, "\n"), "anyone will be able to change") {
		t.Errorf("an identity, and no server.properties: %q, %v", p.Warnings, err)
	}
}

func TestALargeElectionGoesInBatches(t *testing.T) {
	var lists, states []string
	for n := range 2500 {
		lists = append(lists, fmt.Sprintf(`"%d":[1,2]`, n))
		states = append(states, fmt.Sprintf("/brokers/topics/big/partitions/%d/state", n), `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[1,2]}`)
	}
	p, err := elects("big")(planner(world(append(states, "/brokers/topics/big", `{"version":1,"partitions":{`+strings.Join(lists, ",")+`}}`)...), Settings{}))
	if err != nil || len(p.batches.list) != 3 || strings.Count(written(p), `"big"`) != 1000 || len(p.Expect) > maxExpectLines+1 {
		t.Errorf("refused: %q, %d lines, error %v", p.Refused(), len(p.Expect), err)
	}
}

// counted counts the calls to a source.
type counted struct {
	Source
	calls int
}

func (c *counted) Do(k *model.Call) model.Result { c.calls++; return c.Source.Do(k) }

// A call is a round trip: an election of all partitions makes no more of them for
// more topics.
func TestAnElectionOfAllReadsAtOnce(t *testing.T) {
	calls := func(changes ...string) int {
		p := planner(world(changes...), Settings{})
		source := &counted{Source: p.Source}
		p.Source = source
		if plan, err := p.Elect(model.PreferredStrategy, "", nil, ""); err != nil || plan.Refused() != "" {
			t.Fatal(err, plan)
		}
		return source.calls
	}
	var more []string
	for i := range 20 {
		more = append(more, model.TopicPath(fmt.Sprint("more", i)), `{"partitions":{"0":[1]},"version":1}`)
	}
	if few, many := calls(), calls(more...); few != many {
		t.Errorf("%d calls for 2 topics, %d for 22", few, many)
	}
}
