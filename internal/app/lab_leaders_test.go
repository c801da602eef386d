package app_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// uniformTopic returns a topic whose partitions all have the same replicas, and so the same leader.
func uniformTopic(partitions int, replicas []int32) []command.CreateTopic {
	return []command.CreateTopic{{Topic: "t", Assignment: slices.Repeat([][]int32{replicas}, partitions)}}
}

func TestLeadersAreMovedAsPreviewed(t *testing.T) {
	t.Parallel()
	const partitions = 6
	l := labtest.StartWithScreen(t, lab.Options{Brokers: 3, Topics: uniformTopic(partitions, []int32{1, 2, 3})})
	l.AwaitOnline(partitions, 3*partitions)
	l.AwaitSettled() // a broker that is not connected yet would be rejected as a leader

	// Each step starts from the result of the previous one.
	type leaderCounts [3]int // of brokers 1, 2 and 3
	before := leaderCounts{6, 0, 0}
	steps := []struct {
		command command.PreviewLeaders
		want    leaderCounts
	}{
		{command.PreviewLeaders{Goal: command.BalanceLeaders}, leaderCounts{2, 2, 2}},
		{command.PreviewLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}}, leaderCounts{0, 3, 3}},
		{command.PreviewLeaders{Goal: command.RestoreLeaders}, leaderCounts{2, 2, 2}},
		{command.PreviewLeaders{Goal: command.NamedLeader, Leader: 3}, leaderCounts{0, 0, 6}},
	}
	for _, step := range steps {
		l.Press(step.command)
		plan := l.Await("the preview is shown", func(f *frame.Frame) bool {
			return f.LeaderPreview != nil && f.LeaderPreview.Command.Goal == step.command.Goal
		}).LeaderPreview
		checkEqual(t, plan.What+": preview", plan.Brokers, []command.BrokerLeaders{
			{Broker: 1, Before: before[0], After: step.want[0]},
			{Broker: 2, Before: before[1], After: step.want[1]},
			{Broker: 3, Before: before[2], After: step.want[2]},
		})

		l.Do(plan.Command)
		shown := l.Await("the batches have ended", func(f *frame.Frame) bool {
			return f.Batches != nil && f.Batches.What == plan.What && f.Batches.Over
		})
		checkEqual(t, fmt.Sprintf("level of the result %q", shown.Batches.Result), shown.Batches.Level, model.Info)
		got := leaderCounts{shown.View.Leads(1), shown.View.Leads(2), shown.View.Leads(3)}
		checkEqual(t, plan.What+": leaders per broker", got, step.want)

		before = step.want
	}
}

func TestLargeElectionCanBeStoppedBetweenBatches(t *testing.T) {
	t.Parallel()
	const partitions = leaders.ElectionBatch + 1 // two batches
	l := labtest.Start(t, lab.Options{Brokers: 2, Topics: uniformTopic(partitions, []int32{1, 2})})
	l.AwaitOnline(partitions, 2*partitions)
	l.KillAndExpire(1) // kill the preferred leader, so that each partition needs an election

	// With the controller paused, the first batch can't finish before the stop.
	l.Pause()
	l.Do(command.RunElection{Strategy: model.PreferredStrategy})
	l.Do(command.StopBatches{})
	l.Continue()
	batches := l.Await("the batches have ended", func(f *frame.Frame) bool {
		return f.Batches != nil && f.Batches.Over
	}).Batches

	checkEqual(t, "planned batches", batches.Of, 2)
	if batches.Batch > 1 {
		t.Errorf("got as far as batch %d, want at most 1", batches.Batch)
	}
	if !strings.HasPrefix(batches.Result, "interrupted") {
		t.Errorf(`result: got %q, want it to start with "interrupted"`, batches.Result)
	}
}
