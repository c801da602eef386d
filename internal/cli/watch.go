package cli

import (
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/cluster/observe"
	"kstate/internal/util/jsonout"
)

func watchCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "watch",
		Short: "Stream a live cluster's events as JSON lines",
		Long: `Every object has the fields "type", "at" (milliseconds since 1970), "zxid" (the newest transaction seen so far) and "what". The other fields depend on the type:
- znode: "what" is "created", "changed", "deleted" or "unreadable". Includes "path" and "version". May also include "topic", "partition", "broker", "leader", "isr" and "leader_epoch".
- transition: "what" is "partition" or "replica". Includes "topic", "partition", "broker", "from", "to", "reason" and "evidence". The evidence is "observed", "inferred" or "diverged".
- diverged: a partition's new state does not match anything Kafka's controller would write. Includes "subject", "topic" and "evidence" (always "diverged").
- deletion: "state" is "queued", "running", "waiting", "retrying", "done", "refused", "withdrawn" or "dropped". The state is "dropped" when kstate cannot tell whether the deletion was refused or withdrawn. "done" follows "withdrawn" or "dropped" if the controller deletes the topic anyway. Includes "topic", "reason", "blocked_by" and "evidence".
- recreated: a topic was deleted and recreated while kstate was watching. Includes "topic". If topic ids are available, "from" is the old id and "to" is the new one.
- unclean_election: an out-of-sync replica became the leader. Includes "topic", "partition", "leader" and "isr". The "isr" field lists the previously in-sync brokers, which may still have the lost records.
- controller: identifies the current controller. Includes "status", "controller" and "controller_epoch".
- not_answering: "what" is "on" or "off", and "reason" names the change that the controller has ignored for 90 seconds.
- flapping: "what" is "broker" or "replica". Within ten minutes, either a broker registered three times or a replica dropped out of the ISR three times.
- connection: "what" is "lost" or "synced". The "since" field is the last time data was received before the disconnect. Changes made while disconnected are reported just before the "synced" event. Each of these changes happened between the times in its "since" and "at" fields.
- following: "what" is "on" or "off". Transitions are reported only while following is "on".
- migration: "what" describes the phase. The "migration" field lists the phases, the brokers in each mode, the next step and any dangers. The field is omitted once no trace of the migration remains. Broker modes are reported only with --bootstrap-server.
- notice: anything else.

The command runs until you press Ctrl-C or the program reading its output exits. Nothing is written to the cluster.`,
		Example: `  kstate watch --zookeeper zk1:2181/kafka | jq 'select(.type == "deletion")'`,
		RunE:    handler(runWatch),
	},
		zookeeperFlags, settingsFlags, bootstrapOnlyFlags,
		jsonFlag.withUsage("print JSON (the default)"),
		formatFlag.withChoices(formatJSON).withUsage("output format; only json is supported"))
}

func runWatch(inv *invocation) error {
	// A write to a closed pipe then returns an error, and the session can be closed properly.
	signal.Ignore(syscall.SIGPIPE)
	defer signal.Reset(syscall.SIGPIPE)

	settings, err := analysisSettings(inv)
	if err != nil {
		return err
	}
	brokers, err := optionalBrokerClient(inv)
	if err != nil {
		return err
	}
	if brokers != nil {
		defer brokers.Close()
	}

	conn, err := openObserved(inv)
	if err != nil {
		return err
	}
	defer conn.Close()

	setGCPercent(observerGCPercent)
	encoder := jsonout.NewEncoder(inv.console.out, jsonout.Compact)
	printEvent := func(e observe.Event) error { return encoder.Encode(e) }
	return app.Watch(inv.ctx, conn, inv.get(zookeeperFlag), settings, brokers, printEvent)
}
