package observe

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

func created(path, data string, czxid int64) zkwatch.Change {
	return zkwatch.Change{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: czxid}}
}

func deleted(path string) zkwatch.Change { return zkwatch.Change{Path: path, Deleted: true} }

func inGap(changes ...zkwatch.Change) []zkwatch.Change {
	return slices.Concat([]zkwatch.Change{{Mark: zkwatch.Lost}}, changes, []zkwatch.Change{{Mark: zkwatch.Synced}})
}

// loadedObserver has read the cluster, and is not running. Broker 2 has epoch 20, and all else is from transaction 10.
func loadedObserver(s *stage) *Observer {
	o := New(Options{Conn: s.conn, Config: state.DefaultConfig()})
	for path, data := range cluster {
		o.apply([]zkwatch.Change{created(path, data, 10)})
	}
	o.apply([]zkwatch.Change{created("/brokers/ids/2", cluster["/brokers/ids/2"], 20), {Mark: zkwatch.Synced}})
	return o
}

func TestTheTreeShowsWhetherABrokerLeftLast(t *testing.T) {
	s := newStage(t)
	leaves := deleted("/brokers/ids/1")
	restarts := created("/brokers/ids/2", cluster["/brokers/ids/2"], 30)
	for name, c := range map[string]struct {
		changes []zkwatch.Change
		want    bool
	}{
		"after the restart":   {[]zkwatch.Change{restarts, leaves}, true},
		"before the restart":  {[]zkwatch.Change{leaves, restarts}, false},
		"in an unknown order": {inGap(restarts, leaves), false},
	} {
		o := loadedObserver(s)
		o.apply(c.changes)
		if pzxid := o.tree.Find(model.BrokerIDsPath).Pzxid; (pzxid > 30) != c.want {
			t.Errorf("%s: Pzxid is %d", name, pzxid)
		}
	}
}

func TestAKRaftFailoverIsNoOutage(t *testing.T) {
	o := loadedObserver(newStage(t))
	claim := created("/controller", `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":1}`, 30)
	offline := func() int { return o.frame().View.PartitionCounts[model.OfflinePartition] }
	for _, c := range []zkwatch.Change{claim, deleted("/brokers/ids/1"), deleted("/brokers/ids/2"), deleted("/controller"), claim} {
		o.apply([]zkwatch.Change{c})
		if offline() > 0 {
			t.Fatalf("partitions are offline after %+v", c)
		}
	}
	o.checkDualWrite(time.Now().Add(time.Minute))
	if offline() > 0 {
		t.Error("the deletion was applied after its replacement")
	}
	o.apply([]zkwatch.Change{deleted("/controller")})
	o.checkDualWrite(time.Now().Add(time.Minute))
	if offline() == 0 {
		t.Error("a lasting deletion is not shown")
	}
}

func TestWhatAnObserverWitnesses(t *testing.T) {
	s := newStage(t)
	const notice = "/log_dir_event_notification/log_dir_event_0000000000"
	const ofBroker2 = `{"version":1,"broker":2,"event":1}`
	shrinks := func(epoch string) zkwatch.Change {
		return created("/brokers/topics/t/partitions/0/state", `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":`+epoch+`,"isr":[1]}`, 10)
	}
	removal := deleted("/brokers/topics/t")
	for name, c := range map[string]struct {
		changes      []zkwatch.Change
		topics, dirs []int64
	}{
		"a removal by hand":         {changes: []zkwatch.Change{removal}, topics: []int64{10}},
		"a deletion":                {changes: []zkwatch.Change{created("/admin/delete_topics/t", "", 30), removal}},
		"a missed deletion":         {changes: inGap(removal)},
		"a notification":            {changes: []zkwatch.Change{created(notice, ofBroker2, 30), deleted(notice)}, dirs: []int64{20}},
		"one from before a restart": {changes: []zkwatch.Change{created(notice, ofBroker2, 15), deleted(notice)}},
		"one that was never read":   {changes: []zkwatch.Change{deleted(notice), shrinks("1")}, dirs: []int64{20}},
		"a slow follower meanwhile": {changes: []zkwatch.Change{deleted(notice), shrinks("0")}},
		"a controlled shutdown":     {changes: []zkwatch.Change{shrinks("1")}},
	} {
		o := loadedObserver(s)
		o.apply(c.changes)
		o.sendFrame()
		if w := o.ObservedChanges(); !slices.Equal(w.RemovedTopics, c.topics) || !slices.Equal(w.FailedDirs, c.dirs) {
			t.Errorf("%s: %+v", name, w)
		}
	}
}

func TestAnObserverWitnessesHowARequestEnds(t *testing.T) {
	s := newStage(t)
	const marker = "/admin/delete_topics/t"
	request, removal := created(marker, "", 30), deleted("/brokers/topics/t")
	for name, c := range map[string]struct {
		changes           []zkwatch.Change
		dropped, stranded []int64
	}{
		"finished":              {changes: []zkwatch.Change{request, removal, deleted(marker)}},
		"dropped":               {changes: []zkwatch.Change{request, deleted(marker)}, dropped: []int64{10}},
		"requested again":       {changes: []zkwatch.Change{request, deleted(marker), created(marker, "", 40)}},
		"removed while blocked": {changes: []zkwatch.Change{deleted("/brokers/ids/2"), request, removal}, stranded: []int64{30}},
	} {
		o := loadedObserver(s)
		o.apply([]zkwatch.Change{created("/controller", `{"version":1,"brokerid":1,"timestamp":"1"}`, 25)})
		o.apply(c.changes)
		o.sendFrame()
		if w := o.ObservedChanges(); !slices.Equal(w.DroppedDeletions, c.dropped) || !slices.Equal(w.StrandedDeletions, c.stranded) {
			t.Errorf("%s: %+v", name, w)
		}
		if c.stranded != nil && !strings.Contains(o.deletions.followed["t"].Status().Why, "was blocked") {
			t.Errorf("%s: %+v", name, o.deletions.followed["t"].Status())
		}
	}
}

func TestARemovedEpochIsNoElection(t *testing.T) {
	o := loadedObserver(newStage(t))
	for _, c := range []struct {
		change zkwatch.Change
		want   string
	}{
		{deleted("/controller_epoch"), "lost its data"},
		{created("/controller_epoch", "1", 5), "lost its data"},
		{created("/controller_epoch", "4", 10), "a controller was elected"},
	} {
		if text := o.describeMissed([]zkwatch.Change{c.change}); !strings.Contains(text, c.want) {
			t.Errorf("%+v: %s", c.change, text)
		}
	}
}
