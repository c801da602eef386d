package analysis_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/debug/analysis"
	"kstate/model"
)

func (b *workerFixture) change(do func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	do()
}

func (b *workerFixture) frame(past *model.Past) *model.Frame {
	c := b.cluster.Controller()
	c.Self = !b.mode.Beside()
	return &model.Frame{Mode: b.mode, View: b.cluster.Freeze(), Controller: c, Past: past}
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
