package analysis_test

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

var (
	topicT    = model.Subject{Kind: model.TopicSubject, Topic: "t"}
	brokerOne = model.Subject{Kind: model.BrokerSubject, Broker: 1}
)

// workerFixture is a worker on a cluster with the brokers 1 and 2 and the topic t. It runs in a bubble of synctest.
type workerFixture struct {
	*analysis.Worker
	mode          model.Mode
	snapshotCount atomic.Int32

	mu           sync.Mutex
	tree         znodes.Tree
	cluster      *state.Cluster
	snapshotErr  error
	snapshotGate chan struct{} // if it is not nil, a snapshot waits until it is closed
}

func newWorkerFixture(t *testing.T, mode model.Mode) *workerFixture {
	b := &workerFixture{mode: mode, tree: znodes.New(), cluster: state.NewCluster(state.DefaultConfig())}
	for _, id := range []string{"1", "2"} {
		b.setZnode("/brokers/ids/"+id, `{"version":4,"jmx_port":-1,"endpoints":["PLAINTEXT://b`+id+`:9092"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`)
	}
	b.setZnode("/controller", `{"version":1,"brokerid":1,"timestamp":"1"}`)
	b.setZnode("/controller_epoch", "1")
	b.setZnode("/brokers/topics/t", `{"version":1,"partitions":{"0":[1,2]}}`)
	b.setZnode("/brokers/topics/t/partitions/0/state", `{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":0,"isr":[1,2]}`)
	b.Worker = analysis.Start(t.Context(), b.snapshot)
	return b
}

func (b *workerFixture) snapshot(*model.Frame) analysis.Snapshot {
	b.snapshotCount.Add(1)
	b.mu.Lock()
	s, hold := analysis.Snapshot{Snapshot: *state.SnapshotOf(b.tree.Fork(), nil), Err: b.snapshotErr, Controller: engine.DefaultConfig(1)}, b.snapshotGate
	b.mu.Unlock()
	if s.Controller.AutoRebalance = false; hold != nil {
		<-hold
	}
	return s
}

func (b *workerFixture) change(do func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	do()
}

func (b *workerFixture) applyZnode(z model.Znode) {
	b.change(func() {
		b.tree.Apply(&z)
		b.cluster.Apply(z)
	})
}

func (b *workerFixture) setZnode(path, data string) {
	z := model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 1}}
	if path == model.ControllerPath || strings.HasPrefix(path, model.BrokerIDsPath) {
		z.Stat.EphemeralOwner = 7
	}
	b.applyZnode(z)
}

func (b *workerFixture) frame(past *model.Past) *model.Frame {
	c := b.cluster.Controller()
	c.Self = !b.mode.Beside()
	return &model.Frame{Mode: b.mode, View: b.cluster.Freeze(), Controller: c, Past: past}
}

// analyze submits the present, and returns the answers once the worker has nothing more to do.
func (b *workerFixture) analyze(s analysis.Subjects) analysis.Answers {
	b.Submit(b.frame(nil), s)
	return b.waitForAnswers()
}

func (b *workerFixture) waitForAnswers() analysis.Answers {
	time.Sleep(time.Minute)
	a, _ := b.Answers()
	return a
}

func TestAnswersFollowTheZnodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, subjects := newWorkerFixture(t, model.ObserveMode), analysis.Subjects{Inspect: model.Inspect{Subject: topicT}, Explain: topicT}
		a := b.analyze(subjects)
		if a.Explanation.State != "not-deleting" || a.Attention.BrokersDown != 0 || len(a.Inspection.Znodes) != 3 || !a.Inspection.Znodes[2].Missing {
			t.Errorf("at first: %+v, %+v, %+v", a.Explanation, a.Attention, a.Inspection)
		}
		b.applyZnode(model.Znode{Path: "/brokers/ids/2", Missing: true})
		b.setZnode("/admin/delete_topics/t", "")
		a = b.analyze(subjects)
		if e := a.Explanation; e.Memory || !slices.Equal(e.BlockedBy, []string{"broker:2"}) || a.Attention.BrokersDown != 1 || a.Inspection.Znodes[2].Missing {
			t.Errorf("while the deletion waits: %+v, %+v, %+v", e, a.Attention, a.Inspection)
		}
		if e := b.analyze(analysis.Subjects{Explain: model.Subject{Kind: model.BrokerSubject, Broker: 9}}).Explanation; !strings.HasPrefix(e.Answer, "there is no broker 9") {
			t.Errorf("about broker 9: %+v", e)
		}
		if a = b.analyze(analysis.Subjects{}); a.Explanation != nil || a.Inspection != nil {
			t.Errorf("nothing is chosen: %+v", a)
		}
	})
}

func TestIdleStaysIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, subjects := newWorkerFixture(t, model.ObserveMode), analysis.Subjects{Inspect: model.Inspect{Subject: topicT}, Explain: topicT}
		first := b.analyze(subjects)
		<-b.Changed()
		before := b.snapshotCount.Load()
		if b.waitForAnswers(); b.snapshotCount.Load() != before {
			t.Error("it works without a frame")
		}
		if b.analyze(subjects) != first || len(b.Changed()) > 0 {
			t.Error("there are new answers about the same cluster")
		}
	})
}

func TestALateAnswerIsDropped(t *testing.T) {
	for name, move := range map[string]func(*workerFixture){
		"another subject": func(b *workerFixture) {
			b.Submit(b.frame(&model.Past{Record: 1}), analysis.Subjects{Inspect: model.Inspect{Subject: brokerOne}, Explain: brokerOne})
		},
		"another moment": func(b *workerFixture) {
			b.Submit(b.frame(&model.Past{Record: 2}), analysis.Subjects{Inspect: model.Inspect{Subject: topicT}, Explain: topicT})
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			b, first, second := newWorkerFixture(t, model.ObserveMode), make(chan struct{}), make(chan struct{})
			b.change(func() { b.snapshotGate = first })
			b.Submit(b.frame(&model.Past{Record: 1}), analysis.Subjects{Inspect: model.Inspect{Subject: topicT}, Explain: topicT})
			synctest.Wait()
			b.change(func() { b.snapshotGate = second })
			move(b)
			close(first)
			synctest.Wait()
			if a, complete := b.Answers(); a.Inspection != nil || a.Explanation != nil || complete {
				t.Errorf("%s: complete %t, with %+v", name, complete, a)
			}
			close(second)
			synctest.Wait()
			if a, complete := b.Answers(); a.Inspection == nil || a.Explanation == nil || a.Attention == nil || !complete {
				t.Errorf("%s, at the end: complete %t, with %+v", name, complete, a)
			}
		})
	}
}

func TestAPreviewBelongsToItsMoment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newWorkerFixture(t, model.ObserveMode)
		b.Submit(b.frame(&model.Past{Record: 1}), analysis.Subjects{})
		b.Preview(model.PreviewElection{Strategy: model.PreferredStrategy})
		if p := b.waitForAnswers().Preview; p == nil || len(p.Results) != 1 || p.Results[0].Verdict.New.Leader != 1 {
			t.Errorf("the preview is %+v", p)
		}
		b.Submit(b.frame(&model.Past{Record: 2}), analysis.Subjects{})
		if p := b.waitForAnswers().Preview; p != nil {
			t.Errorf("at the next moment it is %+v", p)
		}
	})
}

func TestMemoryIsExplainedWithoutZnodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newWorkerFixture(t, model.ControlMode)
		b.change(func() { b.snapshotErr = errors.New("kstate is missing changes") })
		a := b.analyze(analysis.Subjects{Inspect: model.Inspect{Subject: brokerOne}, Explain: brokerOne})
		if a.Attention.Unknown != b.snapshotErr.Error() || a.Inspection.Znodes[0].Err != b.snapshotErr.Error() || !a.Explanation.Memory {
			t.Errorf("%+v, %+v, %+v", a.Attention, a.Inspection, a.Explanation)
		}
	})
}

// The table of leaders does not promise what the balancer would do while it is off.
func TestTheBalancerIsOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newWorkerFixture(t, model.LabMode).analyze(analysis.Subjects{Explain: model.Subject{Kind: model.LeadershipSubject}}).Explanation
		text := ""
		for _, l := range e.Lines(0) {
			text += l.Text + "\n"
		}
		if !strings.Contains(strings.Join(strings.Fields(text), " "), "100.0% is off") || strings.Contains(text, "elects") {
			t.Errorf("the balancer is off:\n%s", text)
		}
	})
}

func TestFindingsDoNotWaitForTrials(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, proceed := newWorkerFixture(t, model.ObserveMode), make(chan struct{})
		b.Worker = analysis.StartWith(t.Context(), b.snapshot, func(trial func()) {
			go func() {
				<-proceed
				trial()
			}()
		})
		hasRemedy := func(a analysis.Answers) bool { return len(a.Attention.Find("broker-down 2").Fix) > 0 }

		b.applyZnode(model.Znode{Path: "/brokers/ids/2", Missing: true})
		if a := b.analyze(analysis.Subjects{}); !a.Attention.Trying || hasRemedy(a) {
			t.Fatalf("during the first trial: %+v", a.Attention)
		}
		b.analyze(analysis.Subjects{Explain: brokerOne})
		b.setZnode("/admin/delete_topics/t", "")
		b.analyze(analysis.Subjects{Explain: topicT})
		if a, complete := b.Answers(); complete || a.Attention.DeletionsWaiting != 1 || a.Explanation.Subject != topicT {
			t.Fatalf("after a change during the trials: complete %t, %+v, %+v", complete, a.Attention, a.Explanation)
		}

		proceed <- struct{}{}
		if a := b.waitForAnswers(); !a.Attention.Trying || !hasRemedy(a) || a.Attention.DeletionsWaiting != 1 {
			t.Errorf("after the outdated trial: %+v", a.Attention)
		}
		close(proceed)
		b.waitForAnswers()
		if a, complete := b.Answers(); !complete || a.Attention.Trying || !hasRemedy(a) || len(a.Explanation.Causes[0].Fix) == 0 {
			t.Errorf("at the end: complete %t, %+v, %+v", complete, a.Attention, a.Explanation)
		}
	})
}

// On a large cluster the new findings take long. Until then, there are none.
func TestFindingsDoNotOutliveAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newWorkerFixture(t, model.ObserveMode)
		submit := func(c model.Connection) {
			f := b.frame(nil)
			f.Connection = c
			b.Submit(f, analysis.Subjects{})
		}
		submit(model.Connection{Connected: true, Since: 1})
		b.waitForAnswers()
		submit(model.Connection{Since: 2})
		if b.waitForAnswers().Attention == nil {
			t.Error("a stale screen has no findings")
		}

		hold := make(chan struct{})
		b.change(func() { b.snapshotGate = hold })
		b.applyZnode(model.Znode{Path: "/brokers/ids/2", Missing: true})
		submit(model.Connection{Connected: true, Since: 3})
		if a := b.waitForAnswers().Attention; a != nil {
			t.Errorf("the old findings count as current: %+v", a)
		}
		close(hold)
		if a := b.waitForAnswers().Attention; a.BrokersDown != 1 || len(a.Departed) > 0 || !a.Concerns[0].Earlier {
			t.Errorf("the death is missing, or has a time: %+v", a)
		}
	})
}
