package analysis_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/debug/analysis"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
)

// A Worker computes answers for the dashboard in the background: the findings (Attention), and an explanation
// and an inspection of the selected subject. These tests check that its answers belong to the latest
// submission.
//
// The cluster has brokers 1 and 2, and the partition t-0, which broker 2 leads (see workerFixture). A job begins
// by taking a snapshot of it, so blocking the snapshots keeps the worker busy. w.analyze submits the cluster's
// present state, and waits for the answers.

// explainAndInspect asks for both kinds of answer about a subject.
func explainAndInspect(subject model.Subject) analysis.Subjects {
	return analysis.Subjects{Explain: subject, Inspect: command.Inspect{Subject: subject}}
}

func TestAnswersFollowZnodesAndSubject(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const deletionMarker = 2 // the last of a topic's inspected znodes
		w := newWorkerFixture(t, frame.ObserveMode)

		// The cluster is healthy.
		answers := w.analyze(explainAndInspect(topicT))
		checkEqual(t, "state of t", answers.Explanation.State, "not-deleting")
		checkEqual(t, "brokers down", answers.Attention.BrokersDown, 0)
		if got := answers.Inspection.Znodes; len(got) != 3 || !got[deletionMarker].Missing {
			t.Errorf("got znodes %+v, want three, of which the deletion marker is missing", got)
		}

		// The topic's deletion waits for a dead broker.
		w.killBroker2()
		w.requestDeletionOfT()
		answers = w.analyze(explainAndInspect(topicT))
		if got, want := answers.Explanation.BlockedBy, []string{"broker:2"}; !slices.Equal(got, want) {
			t.Errorf("the deletion is blocked by %q, want %q", got, want)
		}
		checkEqual(t, "explained from the controller's memory", answers.Explanation.Memory, false)
		checkEqual(t, "brokers down", answers.Attention.BrokersDown, 1)
		checkEqual(t, "deletion marker is missing", answers.Inspection.Znodes[deletionMarker].Missing, false)

		// The subject doesn't exist.
		answers = w.analyze(analysis.Subjects{Explain: model.Subject{Kind: model.BrokerSubject, Broker: 9}})
		if got, want := answers.Explanation.Answer, "there is no broker 9"; !strings.HasPrefix(got, want) {
			t.Errorf("got explanation %q, want prefix %q", got, want)
		}

		// There is no subject.
		answers = w.analyze(analysis.Subjects{})
		checkEqual(t, "explanation without a subject", answers.Explanation, nil)
		checkEqual(t, "inspection without a subject", answers.Inspection, nil)
	})
}

func TestWorkerIsQuietWhileNothingChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, frame.ObserveMode)
		first := w.analyze(explainAndInspect(topicT))
		<-w.Changed() // consume the notification for the first answers
		snapshots := w.snapshotCount.Load()

		time.Sleep(time.Minute)
		checkEqual(t, "snapshots after a minute without a submission", w.snapshotCount.Load(), snapshots)

		checkEqual(t, "answers for the same cluster", w.analyze(explainAndInspect(topicT)), first)
		checkEqual(t, "change notifications", len(w.Changed()), 0)
	})
}

// submitSlowJob submits a job that can't get its snapshot of the cluster until finish is called.
func (w *workerFixture) submitSlowJob(f *frame.Frame, subjects analysis.Subjects) (finish func()) {
	release := w.blockSnapshots()
	w.Submit(f, subjects)
	synctest.Wait()
	return func() {
		release()
		synctest.Wait()
	}
}

// The worker is still busy with topic t, as of record 1 of the history, when the dashboard moves on.
func TestAnswersForSupersededSubmissionAreDiscarded(t *testing.T) {
	tests := []struct {
		name        string
		nextRecord  int
		nextSubject model.Subject
	}{
		{"another subject", 1, brokerOne},
		{"another moment", 2, topicT},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorkerFixture(t, frame.ObserveMode)
				finishFirst := w.submitSlowJob(w.pastFrame(1), explainAndInspect(topicT))
				finishSecond := w.submitSlowJob(w.pastFrame(tt.nextRecord), explainAndInspect(tt.nextSubject))

				finishFirst()
				answers, complete := w.Answers()
				checkEqual(t, "inspection after the first job", answers.Inspection, nil)
				checkEqual(t, "explanation after the first job", answers.Explanation, nil)
				checkEqual(t, "complete after the first job", complete, false)

				finishSecond()
				answers, complete = w.Answers()
				if answers.Inspection == nil || answers.Explanation == nil || answers.Attention == nil {
					t.Errorf("got %+v after the second job, want an inspection, an explanation and findings", answers)
				}
				checkEqual(t, "complete after the second job", complete, true)
			})
		})
	}
}

func TestPreviewIsDiscardedWhenMomentChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, frame.ObserveMode)
		w.Submit(w.pastFrame(1), analysis.Subjects{})

		w.Preview(command.PreviewElection{Strategy: model.PreferredStrategy}, 1)
		preview := w.waitForAnswers().Preview
		if preview == nil || len(preview.Results) != 1 {
			t.Fatalf("got preview %+v, want one result", preview)
		}
		checkEqual(t, "previewed leader", preview.Results[0].Verdict.New.Leader, 1)

		w.Submit(w.pastFrame(2), analysis.Subjects{})
		checkEqual(t, "preview at the next moment", w.waitForAnswers().Preview, nil)
	})
}

// If kstate is the controller, it can explain a subject from its in-memory state alone.
func TestExplanationUsesMemoryIfZnodesAreUnavailable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const problem = "kstate is missing changes"
		w := newWorkerFixture(t, frame.ControlMode)
		w.failSnapshots(errors.New(problem))

		answers := w.analyze(explainAndInspect(brokerOne))

		checkEqual(t, "why the findings are unknown", answers.Attention.Unknown, problem)
		checkEqual(t, "error of the inspected znode", answers.Inspection.Znodes[0].Err, problem)
		checkEqual(t, "explained from the controller's memory", answers.Explanation.Memory, true)
	})
}

// Broker 1 has an imbalance of 100%, but the fixture's controller has automatic rebalancing disabled.
func TestLeadershipExplanationPromisesNoElectionIfBalancerIsOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, frame.LabMode)

		answers := w.analyze(analysis.Subjects{Explain: model.Subject{Kind: model.LeadershipSubject}})

		text := singleSpaced(answers.Explanation)
		const imbalance, balancer = "100.0%", "is off" // neighbors in broker 1's row of the table
		if want := imbalance + " " + balancer; !strings.Contains(text, want) {
			t.Errorf("got explanation %q, want it to contain %q", text, want)
		}
		if strings.Contains(text, "elects") {
			t.Errorf("got explanation %q, want no promise of an election", text)
		}
	})
}

// singleSpaced returns an explanation's text on one line, with a single space between words.
func singleSpaced(explanation *finding.Explanation) string {
	const noLimit = 0
	var words []string
	for _, line := range explanation.Lines(noLimit) {
		words = append(words, strings.Fields(line.Text)...)
	}
	return strings.Join(words, " ")
}

// On a large cluster, new findings take a long time. Until they are ready, those from before a lost
// connection must not pass for current ones.
func TestFindingsAreClearedOnReconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, frame.ObserveMode)
		// Since is the time at which the connection to ZooKeeper entered that state.
		connected := frame.Connection{Connected: true, Since: 1}
		disconnected := frame.Connection{Connected: false, Since: 2}
		reconnected := frame.Connection{Connected: true, Since: 3}
		findingsWith := func(connection frame.Connection) *finding.Attention {
			f := w.presentFrame()
			f.Connection = connection
			w.Submit(f, analysis.Subjects{})
			return w.waitForAnswers().Attention
		}
		findingsWith(connected)

		if findingsWith(disconnected) == nil {
			t.Error("got no findings while disconnected, want the last ones")
		}

		finishAnalysis := w.blockSnapshots()
		w.killBroker2()
		findings := findingsWith(reconnected)
		checkEqual(t, "findings just after reconnecting", findings, nil)

		// The broker died during the outage, so the time of its death is unknown.
		finishAnalysis()
		findings = w.waitForAnswers().Attention
		checkEqual(t, "brokers down", findings.BrokersDown, 1)
		checkEqual(t, "brokers seen going down", len(findings.Departed), 0)
		deadBroker := findings.Concerns[0]
		checkEqual(t, "the broker died earlier than it was noticed", deadBroker.Earlier, true)
	})
}
