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
)

func TestLeadersAreMovedAsPreviewed(t *testing.T) {
	t.Parallel()
	d := labtest.StartWithScreen(t, lab.Options{Brokers: 3, Topics: []model.CreateTopic{{Topic: "t", Assignment: slices.Repeat([][]int32{{1, 2, 3}}, 6)}}})
	d.Online(6, 18)
	d.Settled() // a broker that is not connected yet would be refused as a leader
	for _, c := range []struct {
		command model.PreviewLeaders
		want    string
	}{
		{model.PreviewLeaders{Goal: model.BalanceLeaders}, "[{1 6 2} {2 0 2} {3 0 2}]"},
		{model.PreviewLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}}, "[{1 2 0} {2 2 3} {3 2 3}]"},
		{model.PreviewLeaders{Goal: model.RestoreLeaders}, "[{1 0 2} {2 3 2} {3 3 2}]"},
		{model.PreviewLeaders{Goal: model.NamedLeader, Leader: 3}, "[{1 2 0} {2 2 0} {3 2 6}]"},
	} {
		d.Press(c.command)
		plan := d.Await("the preview", func(f *model.Frame) bool {
			return f.LeaderPreview != nil && f.LeaderPreview.Command.Goal == c.command.Goal
		}).LeaderPreview
		d.Do(plan.Command)
		f := d.Await("the end", func(f *model.Frame) bool { return f.Batches != nil && f.Batches.What == plan.What && f.Batches.Over })
		if have := fmt.Sprint(plan.Brokers); have != c.want || f.Batches.Level != model.Info {
			t.Errorf("%s: %s, want %s; %s", plan.What, have, c.want, f.Batches.Result)
		}
		for _, b := range plan.Brokers {
			if f.View.Leads(b.Broker) != b.After {
				t.Errorf("%s: broker %d leads %d", plan.What, b.Broker, f.View.Leads(b.Broker))
			}
		}
	}
}

func TestALargeElectionCanBeStoppedBetweenItsBatches(t *testing.T) {
	t.Parallel()
	const partitions = leaders.ElectionBatch + 1
	d := labtest.Start(t, lab.Options{Brokers: 2, Topics: []model.CreateTopic{{Topic: "t", Assignment: slices.Repeat([][]int32{{1, 2}}, partitions)}}})
	d.Online(partitions, 2*partitions)
	d.Cut(1)
	d.Pause()
	d.Do(model.RunElection{Strategy: model.PreferredStrategy})
	d.Do(model.StopBatches{})
	d.Continue()
	f := d.Await("the end", func(f *model.Frame) bool { return f.Batches != nil && f.Batches.Over })
	if b := f.Batches; b.Of != 2 || b.Batch > 1 || !strings.HasPrefix(b.Result, "interrupted") {
		t.Errorf("%+v", b)
	}
}
