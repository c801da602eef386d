package audit

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// written is when the znodes of these clusters were written.
const written = 1_700_000_000_000

// aged is the cluster as two looks show it, some time after its last write.
func (c *cluster) aged(age time.Duration) *state.Snapshot {
	snap := c.Fork()
	for z := range c.All {
		z.Stat.Ctime = written
		z.Stat.Mtime = written
		snap.Apply(z)
	}
	snap.Timing = state.Timing{Timeouts: state.DefaultTimeouts, Now: written + age.Milliseconds(), Watched: true}
	return snap
}

func (c *cluster) addThirdReplica() {
	c.put("/brokers/topics/t", `{"version":3,"topic_id":"`+model.Uuid{1, 1}.String()+
		`","partitions":{"0":[1,2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{}}`)
}

const listOfU = `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[3,2,1]}]}`

// pendingWork is what waits for the controller alone.
var oldPendingWork = map[string]func(*cluster){
	"deletion":       func(c *cluster) { c.put(model.DeleteTopicPath("t"), "") },
	"new topic":      func(c *cluster) { c.assign("v", 3, `"0":[1,2]`) },
	"election":       func(c *cluster) { c.put(model.PreferredReplicaElectionPath, listOfU) },
	"requested move": func(c *cluster) { c.put(model.ReassignPartitionsPath, listOfU) },
	"end of move": func(c *cluster) {
		c.put("/brokers/topics/t", `{"version":3,"topic_id":"`+model.Uuid{1, 1}.String()+
			`","partitions":{"0":[1,2,3]},"adding_replicas":{},"removing_replicas":{"0":[3]}}`)
		c.lead("t", 1, 1, "1,2")
	},
	"copied move":      (*cluster).addThirdReplica,
	"ISR notification": func(c *cluster) { c.put(model.IsrChangeNotificationPath+"/isr_change_0000000001", listOfU) },
}

func judged(t *testing.T, snap *state.Snapshot) *Result {
	a := auditOf(t, snap)
	r := &Result{a, a.Check()}
	a.AddRemedies(r.Findings)
	return r
}

func (c *cluster) throttleAll() {
	c.set("topics/t", "follower.replication.throttled.replicas", "*")
	c.set("topics/u", "follower.replication.throttled.replicas", "*")
	c.set("brokers/3", "follower.replication.throttled.rate", "1000")
}

func TestAThrottledPlanIsOneNote(t *testing.T) {
	for _, stage := range []func(*cluster){(*cluster).addThirdReplica, oldPendingWork["end of move"]} {
		c := healthy()
		stage(c)
		c.lead("t", 1, 1, "1,2")
		c.throttleAll()
		notes := rules.Concerns(judged(t, c.aged(time.Minute)).Findings)
		if len(notes) != 1 || notes[0].Severity != model.SeverityInfo || !strings.Contains(notes[0].Text, "u will stay throttled") {
			t.Errorf("%+v", notes)
		}
	}
}

func TestAThrottleBesideAPlanIsStillALeftover(t *testing.T) {
	c := healthy()
	c.throttleAll()
	cases := map[string]*state.Snapshot{"the plan is done": c.aged(time.Minute)}
	c.addThirdReplica()
	c.lead("t", 1, 1, "1,2")
	cases["there are no times"] = c.Fork()
	cases["it is older"] = c.aged(time.Minute)
	cases["it is older"].Znodes.Edit(model.TopicConfigPath("u")).Mtime -= time.Hour.Milliseconds()
	c.lead("u", 2, 1, "2,1")
	cases["it slows a replica"] = c.aged(time.Minute)
	for name, snap := range cases {
		f := rules.First(auditOf(t, snap).Check(), rules.LeftoverThrottle)
		if f == nil || f.Severity != model.SeverityWarning {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

func TestEachCauseHasAKeyOfItsOwn(t *testing.T) {
	c := healthy()
	c.throttleAll()
	if concerns := rules.Concerns(auditOf(t, c.Snapshot).Check()); len(concerns) != 2 || concerns[0].Key == concerns[1].Key {
		t.Errorf("%+v", concerns)
	}
}

func TestAThrottledFollowerInTheISRIsNoBrokenLink(t *testing.T) {
	for follower, throttled := range map[int32]bool{2: false, 3: true} {
		c := healthy()
		c.throttleAll()
		c.ask(1).Stalls = []state.Stall{{Observed: observedT0, HighWatermark: 5, End: 10, Followers: []int32{follower}}}
		f := rules.First(judged(t, c.Snapshot).Findings, rules.HighWatermarkStuck)
		if strings.Contains(f.Text, "throttled") != throttled || (f.Advice[0].Order[0].Kind == model.ActionWait) != throttled {
			t.Errorf("broker %d: %s: %+v", follower, f.Text, f.Advice)
		}
	}
}

func keptChanging(c *cluster) {
	c.UnstablePaths = state.UnstablePaths{model.TopicPartitionPath(model.TP("t", 0))}
}

func TestWhatKeptChangingIsANoteAndHidesNoOutage(t *testing.T) {
	c := healthy()
	keptChanging(c)
	c.assign("t", 1, `"0":[1,2]`)
	torn := judged(t, c.Fork())
	if len(torn.Findings) != 1 || !torn.Findings[0].Is(rules.StillChanging) {
		t.Errorf("torn: %+v", torn.Findings)
	}
	o, err := torn.IfDown(t.Context(), 1)
	if _, unknown := errors.AsType[*source.UnknownError](err); !unknown || !strings.Contains(err.Error(), "kept changing") {
		t.Errorf("stopping its leader: %+v, %v", o, err)
	}
	c.lead("t", 1, 1, "1,2")
	if o, err := judged(t, c.Fork()).IfDown(t.Context(), 3); err != nil || !o.Safe {
		t.Errorf("stopping another broker: %+v, %v", o, err)
	}
	c.assign("t", 1, `"0":[4]`)
	c.lead("t", -1, 1, "4")
	if list := auditOf(t, c.Snapshot).Check(); rules.First(list, rules.OfflinePartition) == nil {
		t.Errorf("offline: %+v", list)
	}
}
