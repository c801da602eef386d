package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

func historyCommand() *cobra.Command {
	return newGroup("history", "Show a partition's history", historyPartitionCommand())
}

func historyPartitionCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "partition TOPIC-PARTITION [FILE...]",
		Short: "Show when a partition's leader and ISR changed, and who changed them",
		Long: `This command reads the same sources as kstate replay: journals, bundles, Kafka's logs and ZooKeeper's data. You can read ZooKeeper's data while the server is running. To see the whole cluster at the time of a change, pass that change's timestamp or zxid to kstate replay --at.

When reading Kafka's logs, kstate also lists warnings and errors about the partition, such as a failed election. These lines have type "failure" and no "leader" or "isr" field.

With --json, each line is an object with the fields "at" (milliseconds since 1970), "type", "what", "subject", "leader" (-1 if there is none), "leader_epoch" and "isr". The object also includes "who", "zxid" and "session" if the source records them. Lines with a "doubt" field report damaged or missing data.`,
		Annotations: exitCodeHelp{
			exitOK:      "the history is complete",
			exitError:   "the recording does not contain this partition, or another error occurred",
			exitUnknown: "part of the history is damaged, missing or uncertain",
		}.annotations(),
		Example: `  kstate history partition orders-3 --zookeeper-data /var/lib/zookeeper
  kstate history partition orders-3 broker-*/state-change.log*`,
		RunE: queryHandler(runPartitionHistory),
	}, replayInputFlags, jsonFlags)
}

func runPartitionHistory(inv *invocation) error {
	if len(inv.args) == 0 {
		return inv.usageErrorf("which partition? Pass a name such as orders-0")
	}
	tp, err := model.ParseTopicPartition(inv.args[0])
	if err != nil {
		return inv.usageErrorf("%v", err)
	}

	files := inv.args[1:]
	opt, err := replayInputOptions(inv, files)
	if err != nil {
		return err
	}
	opt.OnlyPath = znode.TopicPartitionStatePath(tp)

	return printRecording(inv, opt, func(r *replay.Recording, print func(*replay.Line) error) ([]frame.SummaryEntry, error) {
		found, err := r.Leadership(tp, r.Span, print)
		if err == nil && !found {
			err = source.Tag(source.ErrNotFound, fmt.Errorf("there is nothing about the leader of %s in %s", tp, r.Name))
		}
		return nil, err // a partition's history has no summary
	})
}
