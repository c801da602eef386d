package cli

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

func TestTopicsByName(t *testing.T) {
	t.Run("list by pattern", func(t *testing.T) {
		got := runKstate(t, "topics list --topic orders.*,a%2Fb --tree", oddTopicNamesTree)
		got.wantExit(exitOK).wantInStdout("a%2Fb\norders.eu\norders_eu\n")
	})
	t.Run("list without internal topics", func(t *testing.T) {
		got := runKstate(t, "topics list --exclude-internal --tree", oddTopicNamesTree)
		got.wantNotInStdout("__transaction_state")
	})
	t.Run("describe a name with a space", func(t *testing.T) {
		got := runKstate(t, "topics describe", "bad name", "--tree", oddTopicNamesTree).wantExit(exitOK)
		got.wantInStdout("\tTopic: bad name\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\tState: OnlinePartition\n")
	})
	t.Run("describe with one topic missing", func(t *testing.T) {
		got := runKstate(t, "topics describe --tree", oddTopicNamesTree, "orders.eu", "gone")
		got.wantExit(exitError).wantInStderr("no such topic: gone").wantEmptyStdout()
	})
}

func TestTopicsDescribeExplainsUnavailablePartitions(t *testing.T) {
	got := runKstate(t, "topics describe --unavailable-partitions --tree", offlinePartitionsTree).wantExit(exitOK)
	got.wantInStdout("Partition: 2\tLeader: 2\tReplicas: 2,1\tIsr: 2,1\tState: OfflinePartition (its leader is down; a leader can be elected now)\n")
}

func TestTopicsDescribeFiltersWithWhere(t *testing.T) {
	// No broker is up, so both partitions are offline. Only partition 1 is on broker 3.
	tree := writeTree(t, &state.File{Config: state.DefaultConfig(), Znodes: []state.Znode{
		{Path: znode.TopicPath("orders"), Data: []byte(`{"version":1,"partitions":{"0":[1,2],"1":[2,3]}}`)},
	}})

	filtered := runKstate(t, "topics describe --tree", tree, "--where", "offline broker:3")
	filtered.wantInStdout("Partition: 1").wantNotInStdout("Partition: 0")

	incomplete := runKstate(t, "topics describe --where isr< --tree", tree)
	incomplete.wantExit(exitUsage).wantInStderr("isr< needs a value")
}

func TestTopicsDescribeDoesNotGuessMinISR(t *testing.T) {
	const oneInSync = `{"version":1,"controller_epoch":1,"leader":1,"leader_epoch":0,"isr":[1]}`
	tree := writeTree(t, &state.File{Config: state.DefaultConfig(), Znodes: []state.Znode{
		{Path: znode.BrokerIDPath(1), Ephemeral: true, Data: []byte(`{"version":1,"host":"a","port":1,"jmx_port":-1}`)},
		{Path: znode.TopicPath("orders"), Data: []byte(`{"version":1,"partitions":{"0":[1,2]}}`)},
		{Path: znode.TopicPartitionStatePath(model.TP("orders", 0)), Data: []byte(oneInSync)},
	}})

	unknown := runKstate(t, "topics describe --where under-min-isr --tree", tree)
	unknown.wantExit(exitUnknown).wantInStderr("cannot tell for 1 partition: min.insync.replicas is unknown")

	known := runKstate(t, "topics describe --where under-min-isr --override min.insync.replicas=2 --tree", tree)
	known.wantExit(exitOK).wantInStdout("Partition: 0")
}
