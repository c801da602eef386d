package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/model"
)

func historyCommand() *cobra.Command {
	return newGroup("history", "List what happened to one partition", withFlags(&cobra.Command{
		Use:   "partition TOPIC-PARTITION [FILE...]",
		Short: "List each change of a partition's leader and ISR: when, and who made it",
		Long: `It reads what kstate replay reads: a journal, a bundle or Kafka's logs (FILE), or ZooKeeper's data, even while the server runs. To see the whole cluster at one of the changes, give its time or zxid to kstate replay --at.

From Kafka's logs it also lists the warnings and errors about the partition, such as a failed election. Their type is failure, and they have no leader or isr.

With --json, each line is an object with at (milliseconds since 1970), type, what, subject, leader (-1: none), leader_epoch and isr. It also has who, zxid and session if the source records them. Lines with the field doubt say what is damaged or missing.`,
		Annotations: exits{
			exitOK:      "the history is complete",
			exitError:   "the recording does not contain this partition, or another error",
			exitUnknown: "something is damaged, missing or uncertain",
		}.annotations(),
		Example: `  kstate history partition orders-3 --zookeeper-data /var/lib/zookeeper
  kstate history partition orders-3 broker-*/state-change.log*`,
		RunE: answering(partitionHistory),
	}, recordedFlags(), jsonFlag()))
}

func partitionHistory(inv *invocation) error {
	if len(inv.args) == 0 {
		return inv.misuse("which partition? Give one like orders-0")
	}
	tp, err := model.ParseTopicPartition(inv.args[0])
	if err != nil {
		return inv.misuse("%v", err)
	}
	opt, err := pastOptions(inv, inv.args[1:])
	if err != nil {
		return err
	}
	opt.Only = model.TopicPartitionStatePath(tp)
	return printLines(inv, opt, func(r *replay.Recording, print func(*replay.Line) error) ([]model.SummaryEntry, error) {
		found, err := r.Leadership(tp, r.Span, print)
		if err == nil && !found {
			err = source.Tag(source.ErrNotFound, fmt.Errorf("there is nothing about the leader of %s in %s", tp, r.Name))
		}
		return nil, err
	})
}
