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

// A Worker computes answers for the dashboard in the background: the findings (Attention), and an explanation
// and an inspection of the selected subject. These tests check that its answers belong to the latest
// submission. The cluster is described at workerFixture, in fixture_test.go.

// explainAndInspect asks for both kinds of answer about a subject.
func explainAndInspect(subject model.Subject) analysis.Subjects {
	return analysis.Subjects{Explain: subject, Inspect: model.Inspect{Subject: subject}}
}

func TestAnswersFollowZnodesAndSubject(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const deletionMarker = 2 // the last of a topic's inspected znodes
		w := newWorkerFixture(t, model.ObserveMode)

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
		w := newWorkerFixture(t, model.ObserveMode)
		first := w.analyze(explainAndInspect(topicT))
		<-w.Changed()

		snapshots := w.snapshotCount.Load()
		w.waitForAnswers()
		checkEqual(t, "snapshots after a minute without a submission", w.snapshotCount.Load(), snapshots)

		checkEqual(t, "answers for the same cluster", w.analyze(explainAndInspect(topicT)), first)
		checkEqual(t, "change notifications", len(w.Changed()), 0)
	})
}

// The worker is still busy with topic t at record 1 when the dashboard moves on.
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
				w := newWorkerFixture(t, model.ObserveMode)
				finishFirst := w.blockSnapshots()
				w.Submit(w.pastFrame(1), explainAndInspect(topicT))
				synctest.Wait()
				finishSecond := w.blockSnapshots()
				w.Submit(w.pastFrame(tt.nextRecord), explainAndInspect(tt.nextSubject))

				finishFirst()
				synctest.Wait()
				answers, complete := w.Answers()
				checkEqual(t, "inspection after the first job", answers.Inspection, nil)
				checkEqual(t, "explanation after the first job", answers.Explanation, nil)
				checkEqual(t, "complete after the first job", complete, false)

				finishSecond()
				synctest.Wait()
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
		w := newWorkerFixture(t, model.ObserveMode)
		w.Submit(w.pastFrame(1), analysis.Subjects{})

		w.Preview(model.PreviewElection{Strategy: model.PreferredStrategy})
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
		w := newWorkerFixture(t, model.ControlMode)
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
		w := newWorkerFixture(t, model.LabMode)

		answers := w.analyze(analysis.Subjects{Explain: model.Subject{Kind: model.LeadershipSubject}})

		var words []string
		for _, line := range answers.Explanation.Lines(0) {
			words = append(words, strings.Fields(line.Text)...)
		}
		text := strings.Join(words, " ")
		if want := "100.0% is off"; !strings.Contains(text, want) {
			t.Errorf("got explanation %q, want it to contain %q", text, want)
		}
		if strings.Contains(text, "elects") {
			t.Errorf("got explanation %q, want no promise of an election", text)
		}
	})
}

// A trial simulates a finding's remedies, which can be slow. Newer findings must not wait for it.
func TestFindingsDoNotWaitForTrials(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, model.ObserveMode)
		runTrial := make(chan struct{})
		w.Worker = analysis.StartWith(t.Context(), w.snapshot, func(trial func()) {
			go func() {
				<-runTrial
				trial()
			}()
		})
		hasRemedy := func(a analysis.Answers) bool { return len(a.Attention.Find("broker-down 2").Fix) > 0 }

		// A finding appears before its remedy has been tried.
		w.killBroker2()
		answers := w.analyze(analysis.Subjects{})
		if !answers.Attention.Trying {
			t.Fatalf("got findings %+v, want a trial in progress", answers.Attention)
		}
		checkEqual(t, "during the first trial: has a remedy", hasRemedy(answers), false)

		// So do a later finding and a new explanation.
		w.analyze(analysis.Subjects{Explain: brokerOne})
		w.requestDeletionOfT()
		w.analyze(analysis.Subjects{Explain: topicT})
		answers, complete := w.Answers()
		if complete {
			t.Fatal("after a change: got complete answers, want a trial still waiting to run")
		}
		checkEqual(t, "after a change: waiting deletions", answers.Attention.DeletionsWaiting, 1)
		checkEqual(t, "after a change: explained subject", answers.Explanation.Subject, topicT)

		// The first trial, now outdated, adds its remedy without removing the later finding.
		runTrial <- struct{}{}
		answers = w.waitForAnswers()
		checkEqual(t, "after the first trial: Trying", answers.Attention.Trying, true)
		checkEqual(t, "after the first trial: has a remedy", hasRemedy(answers), true)
		checkEqual(t, "after the first trial: waiting deletions", answers.Attention.DeletionsWaiting, 1)

		// The remaining trials complete the answers.
		close(runTrial)
		w.waitForAnswers()
		answers, complete = w.Answers()
		checkEqual(t, "after all trials: complete", complete, true)
		checkEqual(t, "after all trials: Trying", answers.Attention.Trying, false)
		checkEqual(t, "after all trials: has a remedy", hasRemedy(answers), true)
		if len(answers.Explanation.Causes[0].Fix) == 0 {
			t.Errorf("after all trials: got explanation %+v, want a remedy for its first cause", answers.Explanation)
		}
	})
}

// On a large cluster, new findings take a long time. Until they are ready, those from before a lost
// connection must not pass for current ones.
func TestFindingsAreClearedOnReconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, model.ObserveMode)
		findingsWith := func(connection model.Connection) *model.Attention {
			frame := w.presentFrame()
			frame.Connection = connection
			w.Submit(frame, analysis.Subjects{})
			return w.waitForAnswers().Attention
		}
		findingsWith(model.Connection{Connected: true, Since: 1})

		if findingsWith(model.Connection{Connected: false, Since: 2}) == nil {
			t.Error("got no findings while disconnected, want the last ones")
		}

		finishAnalysis := w.blockSnapshots()
		w.killBroker2()
		findings := findingsWith(model.Connection{Connected: true, Since: 3})
		checkEqual(t, "findings just after reconnecting", findings, nil)

		// The broker died during the outage, so the time of its death is unknown.
		finishAnalysis()
		findings = w.waitForAnswers().Attention
		checkEqual(t, "brokers down", findings.BrokersDown, 1)
		checkEqual(t, "brokers seen going down", len(findings.Departed), 0)
		checkEqual(t, "problem began at an unknown earlier time", findings.Concerns[0].Earlier, true)
	})
}
