package admin

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

const (
	kraftOwner = `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":41}`
	copied     = `{"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":41,"kraft_metadata_offset":94,"kraft_metadata_epoch":41}`
)

func TestTakingAMigrationBack(t *testing.T) {
	both := world("/controller", kraftOwner, "/migration", copied)
	for name, c := range map[string]struct {
		tree  *state.File
		m     Migration
		clean bool
		want  string // what is written, or why not
	}{
		"KRaft has taken over":     {both, Migration{HighestEpoch: 41}, false, "set /controller_epoch v4 v4 42\ndelete /controller v4 v4 \ndelete /migration v4 v4 \n"},
		"its epoch is lower":       {both, Migration{HighestEpoch: 3}, false, "set /controller_epoch v4 v4 8\ndelete /controller v4 v4 \ndelete /migration v4 v4 \n"},
		"it waits for brokers":     {world("/migration", copied), Migration{HighestEpoch: 7}, false, "delete /migration v4 v4 \n"},
		"somebody deleted znodes":  {world(), Migration{HighestEpoch: 41}, false, "set /controller_epoch v4 v4 42\ndelete /controller v4 v4 \n"},
		"the epoch is gone":        {world("/controller", kraftOwner, "/controller_epoch", absent), Migration{HighestEpoch: 41}, false, "create /controller_epoch v0 42\ndelete /controller v4 v4 \n"},
		"no controller at all":     {world("/controller", absent, "/migration", copied), Migration{HighestEpoch: 41}, false, "set /controller_epoch v4 v4 42\ndelete /migration v4 v4 \n"},
		"nothing is left":          {world(), Migration{HighestEpoch: 7}, false, "there is nothing to roll back"},
		"a quorum is alive":        {both, Migration{Obstacle: "a KRaft controller is running"}, false, "a KRaft controller is running"},
		"clean":                    {world("/migration", copied), Migration{HighestEpoch: 41}, true, "delete /migration v4 v4 \n"},
		"clean, KRaft still there": {both, Migration{HighestEpoch: 41}, true, "/controller belongs to KRaft controller 3000; omit --clean"},
		"clean, broken":            {world("/controller", "x", "/migration", copied), Migration{}, true, "/controller names no broker; omit --clean"},
		"a topic has lost its id":  {both, Migration{TopicsWithoutID: []string{"t"}}, false, describeLostTopicIDs([]string{"t"})},
		"the same, clean":          {world("/migration", copied), Migration{TopicsWithoutID: []string{"t"}, UnreadablePath: "/brokers/topics/t"}, true, "delete /migration v4 v4 \n"},
		"the last epoch but one":   {both, Migration{HighestEpoch: 2147483645}, false, "set /controller_epoch v4 v4 2147483646\ndelete /controller v4 v4 \ndelete /migration v4 v4 \n"},
		"the last epoch":           {both, Migration{HighestEpoch: 2147483646}, false, "the highest epoch is 2147483646, and Kafka can't count further. Correct it in /controller_epoch, /controller, /migration or the state of a partition"},
		"clean, nothing is left":   {world(), Migration{HighestEpoch: 41}, true, "there is nothing to roll back"},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := planner(c.tree, Settings{}).TakeBack(c.m, c.clean)
			if err != nil {
				t.Fatal(err)
			}
			if got := written(p) + p.Refused() + p.Nothing; got != c.want {
				t.Errorf("%s\nwant %s", got, c.want)
			}
		})
	}
}

func TestTheWayBackWarnsOfDataLoss(t *testing.T) {
	const warning = "make sure that all controllers are stopped"
	p, err := planner(world("/controller", kraftOwner), Settings{}).TakeBack(Migration{Warnings: []string{warning}}, false)
	if err != nil || p.Risk != model.MayLoseData || !slices.Contains(p.Warnings, warning) {
		t.Errorf("%v: %+v", err, p)
	}
}

// An epoch that kstate may not read could be the highest.
func TestNoWayBackWithHiddenEpochs(t *testing.T) {
	const path = "/brokers/topics/t/partitions/0/state"
	_, err := planner(world("/controller", kraftOwner), Settings{}).TakeBack(Migration{UnreadablePath: path}, false)
	if e, ok := errors.AsType[*ReadError](err); !ok || e.Path != path {
		t.Errorf("%v", err)
	}
}

func TestFollowingTheWayBack(t *testing.T) {
	f := &rollbackFollower{epoch: 42}
	s := state.ClusterOf(world("/controller", kraftOwner, "/brokers/ids/3", absent).Snapshot())
	for _, c := range []struct{ path, data, want string }{
		{"/controller", absent, "running: no broker is the controller yet"},
		{"/controller", `{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`, "running: no broker is the controller yet"},
		{"/controller_epoch", "43", "running: broker 1 is the controller, epoch 43; 2 of 3 partitions have a live leader"},
		{model.TopicPartitionStatePath(model.TP("u", 0)), `{"controller_epoch":43,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`, "done: broker 1 is the controller, epoch 43; every partition has a leader"},
	} {
		change(s, c.path, c.data, 10)
		if o := f.Poll(s, time.Time{}); o.State+": "+o.Text != c.want || (o.Result == Done) != strings.HasPrefix(c.want, "done") {
			t.Errorf("after %s: %+v, want %s", c.path, o, c.want)
		}
	}
}

func TestWhoMayWriteAProtectedZnode(t *testing.T) {
	grants := []zkwatch.Grant{{Scheme: "sasl", ID: "kafka", Perms: "cdrwa"}, {Scheme: "world", ID: "anyone", Perms: "r"}}
	for _, c := range []struct {
		as   Settings
		want string
	}{
		{Settings{}, "only sasl:kafka may write these znodes, and kstate is not authenticated"},
		{Settings{Identity: true, KnownAs: []string{"sasl:ops"}}, "only sasl:kafka may write these znodes, and ZooKeeper knows kstate as sasl:ops"},
		{Settings{Identity: true, KnownAs: []string{"sasl:kafka"}}, ""},
		{Settings{Identity: true}, ""}, // an old server does not say as whom
	} {
		if got, _, _ := strings.Cut(c.as.explainDenial(grants, "write"), ". "); got != c.want {
			t.Errorf("%+v: %s", c.as, got)
		}
	}
}
