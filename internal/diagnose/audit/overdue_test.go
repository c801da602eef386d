package audit

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// busyAfter is aged, with a controller that has just finished other work.
func (c *cluster) busyAfter(age time.Duration) *state.Snapshot {
	snap := c.aged(age)
	snap.Timing.Advanced = snap.Timing.Now - 1000
	return snap
}

func (c *cluster) beginDeletion() {
	c.put(model.DeleteTopicPath("t"), "")
	c.lead("t", model.NoLeader, 1, "1")
}

// deletedOn lets these brokers say that they have no log of t.
func (c *cluster) deletedOn(ids ...int32) {
	for _, id := range ids {
		delete(c.ask(id).Logs, "t")
	}
}

func alarmsOf(r *Result) []model.Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f model.Finding) bool { return f.Severity == model.SeverityInfo })
}

func mayStop(t *testing.T, r *Result, id int32) bool {
	o, err := r.IfDown(t.Context(), id)
	return err == nil && o.Safe
}

func TestWorkThatTheControllerPassesOverIsAWarning(t *testing.T) {
	for name, request := range oldPendingWork {
		if name == "new topic" { // that is an error, whose remedies are those for a topic that was removed by hand
			continue
		}
		c := healthy()
		request(c)
		r := judged(t, c.busyAfter(19*time.Minute))
		advice := rules.Advice(r.Findings)
		if len(alarmsOf(r)) == 0 || rules.First(r.Findings, rules.ControllerNotDraining) != nil {
			t.Errorf("%s: %+v", name, spoken(t, r.Audit, ""))
		}
		if len(advice) == 0 || advice[0].Kind != rules.MoveController || advice[0].If == "" {
			t.Errorf("%s: the advice is %+v", name, advice)
		}
		if text := spoken(t, r.Audit, "controller"); !strings.Contains(text, "far behind") {
			t.Errorf("%s: why controller:\n%s", name, text)
		}
	}
}

func TestADeletionThatHasBegunIsLaidToWhomTheEvidenceShows(t *testing.T) {
	for name, x := range map[string]struct {
		stage func(c *cluster)
		kind  rules.Kind
		says  string
		first string // how the first remedy begins
	}{
		"the brokers are not asked": {func(*cluster) {}, rules.DeletionNotBlocked, "either for a broker", "query the brokers"},
		"one is in no ISR": {func(c *cluster) { c.lead("u", 2, 1, "2,1") },
			rules.DeletionNotBlocked, "broker 3 is not in sync with any other", "query the brokers"},
		"all have their logs": {func(c *cluster) { c.ask(1) }, rules.DeletionNotBlocked, "either for a broker", "find the cause in broker 1's controller.log"},
		"one has its log":     {func(c *cluster) { c.deletedOn(1, 2) }, rules.DeletionBlocked, "waiting for broker 3", "find the cause in broker 1's controller.log"},
		"none has a log":      {func(c *cluster) { c.deletedOn(1, 2, 3) }, rules.ControllerNotDraining, "has stopped working", "move the controller"},
	} {
		c := healthy()
		c.beginDeletion()
		x.stage(c)
		if f := rules.First(judged(t, c.aged(time.Minute)).Findings, rules.DeletionNotBlocked); f == nil || !f.InProgress {
			t.Errorf("%s: after a minute: %+v", name, f)
		}
		r := judged(t, c.aged(2*time.Minute))
		f := rules.First(alarmsOf(r), x.kind)
		if f == nil || !strings.Contains(f.Text, x.says) || !strings.HasPrefix(f.Advice[0].Do, x.first) {
			t.Fatalf("%s: %+v", name, spoken(t, r.Audit, ""))
		}
		if x.kind != rules.ControllerNotDraining && (f.Fix != nil || rules.First(r.Findings, rules.ControllerNotDraining) != nil) {
			t.Errorf("%s: a guess is called a fix, or the controller is blamed: %+v", name, spoken(t, r.Audit, ""))
		}
		e, err := r.Explain(model.Subject{Kind: model.TopicSubject, Topic: "t"})
		if err != nil || !e.Found || !strings.Contains(e.Answer, strings.TrimPrefix(x.says, "waiting for ")) {
			t.Errorf("%s: why topic: %+v, %v", name, e, err)
		}
		e, err = r.Explain(model.Subject{Kind: model.ControllerSubject})
		if err != nil || e.Undecided != (x.kind == rules.DeletionNotBlocked) {
			t.Errorf("%s: why controller: %+v, %v", name, e, err)
		}
		if mayStop(t, r, 1) {
			t.Errorf("%s: broker 1 may be stopped", name)
		}
	}
}

func TestABrokerMayStopBesideAnOverdueDeletionIfTheControllerWorks(t *testing.T) {
	c := healthy()
	c.beginDeletion()
	if !mayStop(t, judged(t, c.busyAfter(2*time.Minute)), 1) {
		t.Error("broker 1 may not be stopped")
	}
}

func TestNoBrokerMayStopWhileADeadOneStillCounts(t *testing.T) {
	for role, leader := range map[string]int32{"leader": 4, "follower": 1} {
		c := healthy()
		c.assign("t", 1, `"0":[4,1,2,3]`)
		c.lead("t", leader, 1, "4,1,2,3")
		c.set("topics/t", model.UncleanSetting, "false")
		if !mayStop(t, judged(t, c.Fork()), 3) {
			t.Errorf("%s: a tree file is judged as a live cluster", role)
		}
		if mayStop(t, judged(t, c.aged(time.Hour)), 3) {
			t.Errorf("%s: broker 3 may be stopped", role)
		}
	}
}

func TestAnOldRequestForWhatIsGoneIsLeftOver(t *testing.T) {
	for kind, request := range map[rules.Kind]func(*cluster){
		rules.ReassignmentEntryStale: oldDamage[rules.ReassignmentEntryStale],
		rules.StaleDeleteMarker:      func(c *cluster) { c.put(model.DeleteTopicPath("gone"), "") },
	} {
		c := healthy()
		request(c)
		if young := judged(t, c.aged(time.Second)); len(alarmsOf(young)) > 0 {
			t.Errorf("young: %+v", spoken(t, young.Audit, ""))
		}
		for _, snap := range []*state.Snapshot{c.aged(2 * time.Minute), c.busyAfter(2 * time.Minute)} {
			r := judged(t, snap)
			if len(r.Findings) != 1 || !r.Findings[0].Is(kind) || r.Findings[0].Severity != model.SeverityWarning || r.Findings[0].Fix == nil {
				t.Errorf("%s: %+v", kind, spoken(t, r.Audit, ""))
			}
			if text := spoken(t, r.Audit, "controller"); !strings.Contains(text, "left behind") {
				t.Errorf("%s: why controller:\n%s", kind, text)
			}
		}
	}
}

func TestARequestForAnEarlierTopicIsWithdrawnBeforeTheControllerMoves(t *testing.T) {
	c := healthy()
	oldPendingWork["requested move"](c)
	c.Znodes.Edit(model.TopicPath("u")).Czxid = 2
	r := judged(t, c.aged(time.Hour))
	advice := rules.Advice(r.Findings)
	if len(r.Findings) != 1 || len(advice) != 1 || !strings.HasPrefix(advice[0].Do, "delete "+model.ReassignPartitionsPath) {
		t.Errorf("%+v\n%+v", r.Findings, advice)
	}
}

func TestAdviceAboutAStuckControllerIsGuarded(t *testing.T) {
	for first, stage := range map[string]func(*cluster){
		"cancel the deletion": func(c *cluster) {
			c.assign(model.GroupMetadataTopic, 3, `"0":[1,2,3]`)
			c.lead(model.GroupMetadataTopic, 1, 1, "1,2,3")
			c.put(model.DeleteTopicPath(model.GroupMetadataTopic), "")
		},
		"unclean": func(c *cluster) {
			oldPendingWork["election"](c)
			c.assign("v", 3, `"0":[4,1]`)
			c.lead("v", model.NoLeader, 1, "4")
			c.set("topics/v", model.UncleanSetting, "true")
		},
	} {
		c := healthy()
		stage(c)
		r := judged(t, c.aged(2*time.Minute))
		fix := rules.First(r.Findings, rules.ControllerNotDraining).Fix
		if len(fix) == 0 || fix[0].Worst() >= model.LosesRecords || !strings.Contains(fix[0].Order[0].Do, first) {
			t.Errorf("%s: %+v", first, fix)
		}
		o, err := r.IfDown(t.Context(), 3)
		if err != nil || strings.Contains(o.Reason, "controller move") || !strings.Contains(o.Reason, "kstate why controller") {
			t.Errorf("%s: stopping a broker: %+v, %v", first, o, err)
		}
	}
}

// Under a stuck controller all brokers have old metadata. That does not keep the next one from deleting their logs.
func TestBrokersThatDoNotHearSaveNoRecords(t *testing.T) {
	for name, fault := range map[string]func(*state.BrokerAnswer){
		"stale metadata": func(b *state.BrokerAnswer) { b.Stale = []state.ReportedPartition{{Observed: observedT0, Leader: 3}} },
		"no answer":      func(b *state.BrokerAnswer) { b.Contact = state.Silent },
	} {
		c := healthy()
		c.assign(model.GroupMetadataTopic, 3, `"0":[2,3]`)
		c.lead(model.GroupMetadataTopic, 2, 1, "2,3")
		c.put(model.DeleteTopicPath(model.GroupMetadataTopic), "")
		fault(c.ask(2))
		fault(c.ask(3))
		for _, f := range judged(t, c.aged(2*time.Minute)).Findings {
			for _, fix := range f.Fix {
				if fix.Kind == rules.MoveController && fix.Worst() < model.LosesRecords {
					t.Errorf("%s: %s has a bare move as its fix: %+v", name, f.Kind, fix)
				}
			}
		}
	}
}

func TestAMoveThatCannotEndUnderItsThrottleIsAWarning(t *testing.T) {
	for name, x := range map[string]struct {
		age            time.Duration
		growth, copied int64
		starved        bool
	}{
		"starved":              {2 * time.Minute, 100, 500, true},
		"young":                {time.Minute, 100, 500, false},
		"it comes closer":      {2 * time.Minute, 1, 500, false},
		"it has copied it all": {2 * time.Minute, 100, 1000, false},
	} {
		c := healthy()
		oldDamage[rules.ReassignmentThrottled](c)
		c.ask(1).Logs["t"][0].Growth = x.growth
		c.ask(3).Logs["t"][0].Bytes = x.copied
		r := judged(t, c.aged(x.age))
		f := rules.First(r.Findings, rules.ReassignmentThrottled)
		waits := f.Advice[0].Kind == rules.AwaitMove
		if (f.Severity == model.SeverityWarning) != x.starved || waits == x.starved || (len(rules.Advice(r.Findings)) > 0) != x.starved {
			t.Errorf("%s: %+v", name, spoken(t, r.Audit, ""))
		}
	}
}

func (c *cluster) addPartition() {
	c.assign("t", 1, `"0":[1,2,3],"1":[2,3]`)
	c.Znodes.Edit(model.TopicPath("t")).Version = 1
}

func TestAnAddedPartitionIsNewAndNotDamaged(t *testing.T) {
	c := healthy()
	c.addPartition()
	if young := judged(t, c.aged(time.Second)); len(alarmsOf(young)) > 0 {
		t.Errorf("young: %+v", spoken(t, young.Audit, ""))
	}
	checkSpoken(t, []spokenCase{
		{name: "audit", change: (*cluster).addPartition, says: []string{"was added", "lasted"}, never: []string{"DATA LOSS", "restart"}},
		{name: "why", change: (*cluster).addPartition, why: "partition t-1", says: []string{"was added"}, never: []string{"DATA LOSS", "restart"}},
		{name: "a broker has its log", says: []string{"removed by hand"}, never: []string{"was added"}, change: func(c *cluster) {
			c.addPartition()
			c.ask(2).Logs["t"] = []state.Log{{}, {Partition: 1, Bytes: 10}}
		}},
		{name: "a znode below its topic was deleted", says: []string{"removed by hand"}, never: []string{"was added"}, change: func(c *cluster) {
			c.addPartition()
			c.Pruned = map[string]bool{"t": true}
		}},
	})
}
