package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// Kafka: ZkPartitionStateMachine.

func TestPartitionBatchAnnouncesHowItSplits(t *testing.T) {
	for _, c := range []struct {
		to       model.PartitionState
		strategy model.Strategy
		totals   []int
		unclean  int
	}{
		{model.OfflinePartition, model.OfflineStrategy, []int{4}, 0},
		{model.OnlinePartition, model.PreferredStrategy, []int{1, 3}, 0},
		{model.OnlinePartition, model.OfflineStrategy, []int{1, 1, 2}, 0},
		{model.OnlinePartition, model.OfflineUncleanStrategy, []int{1, 1, 2}, 1},
	} {
		b := smallCluster(t)
		b.unled(t0, 1)
		b.led(t1, []int32{4, 1}, 4, 1)
		b.led(u0, []int32{4, 1}, 4)
		b.movePartitions(c.to, c.strategy, t0, t1, u0, model.TP("unknown", 0))
		var totals []int
		for _, g := range stepsOf[*model.OpenBatch](b)[0].Groups {
			totals = append(totals, g.Total)
		}
		name := fmt.Sprintf("to %s by %s", c.to, c.strategy)
		wantEqual(t, name, totals, c.totals)
		wantEqual(t, name+": unclean elections", b.e.partitions.uncleanElections, c.unclean)
	}
}

func TestPartitionBatchIsNotOpenedForNothing(t *testing.T) {
	b := smallCluster(t)
	b.movePartitions(model.OfflinePartition, 0)
	wantEqual(t, "batches", stepsOf[*model.OpenBatch](b), nil)
}

func TestNewPartitionNeedsNoStrategy(t *testing.T) {
	b := smallCluster(t)
	b.unled(t0, 1)
	wantEqual(t, "elections", b.movePartitions(model.OnlinePartition, 0, t0), nil)
	wantEqual(t, "brokers told", len(requestsOf[*model.LeaderAndIsrRequest](b)), 1)
}

func TestPartitionRefusalSaysWhy(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{4}, 4)
	b.movePartitions(model.OnlinePartition, model.PreferredStrategy, t0, u0)
	refusals := stepsOf[*model.RefusePartition](b)
	_, list, _ := strings.Cut(refusals[0].Reason, "states ")
	wantEqual(t, "valid states", slices.Sorted(strings.SplitSeq(list, ", ")), []string{"NewPartition", "OfflinePartition", "OnlinePartition"})
	wantEqual(t, "obstacle", refusals[1].NoLeader, "broker 4 is down")
}

// invalidState is JSON on which Kafka's decoder throws.
var invalidState = model.OpResult{Data: []byte(`{"leader":1}`)}

func TestInvalidStateFailsEveryElectionOfItsBatch(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{1, 2}, 2, 1)
	b.led(t1, []int32{1, 2}, 2, 1)
	b.answerOnce("get_state", invalidState)
	wantEqual(t, "any elected", b.movePartitions(model.OnlinePartition, model.PreferredStrategy, t0, t1).anyElected(), false)
}

func TestElectionThatLosesARaceLeavesNoTrace(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{1, 2}, 2, 1)
	b.call = func(c *model.Call) *model.Result {
		if c.Writes() {
			b.interfere(machineFault{Partition: "t-0", ISR: []int32{2}})
		}
		return nil
	}
	b.movePartitions(model.OnlinePartition, model.PreferredStrategy, t0)
	b.wantLogged("retrying leader election", 1)
	wantEqual(t, "leader", b.e.ctx.Leadership(t0).Leader, 2)
	wantEqual(t, "requests", stepsOf[*model.Send](b), nil)
}

func TestPartitionStartupCountsWhatItDoesNotList(t *testing.T) {
	b := smallCluster(t)
	for n := range int32(model.MembersKept + 2) {
		b.led(model.TP("t", n), []int32{1}, 1)
	}
	b.succeed(b.e.partitions.startup)
	b.wantLogged("partitions: 0 ", 1)
	b.wantLogged(fmt.Sprintf(", %d OnlinePartition", model.MembersKept+2), 1)
	b.wantLogged("OnlinePartition, and 2 more", 1)
}
