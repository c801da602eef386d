package cli

import (
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/cluster/observe"
	"kstate/internal/jsonout"
)

func watchCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "watch",
		Short: "Print what happens on a live cluster, as JSON lines",
		Long: `Every object has type, at (milliseconds since 1970), zxid (the newest transaction seen so far) and what. The other fields depend on the type:
- znode: what is created, changed, deleted or unreadable; path and version; where they apply, topic, partition, broker, leader, isr and leader_epoch.
- transition: what is partition or replica; topic, partition, broker, from, to, reason, and evidence (observed, inferred or diverged).
- diverged: a partition's state was written in a way that Kafka's controller never would; subject, topic, and evidence (diverged).
- deletion: state is queued, running, waiting, retrying, done, refused, withdrawn or dropped (refused or withdrawn: ZooKeeper does not show which); topic, reason, blocked_by, evidence.
- recreated: a topic that was deleted while kstate watched was created again; topic, and from and to (its old and its new id, if it has one).
- unclean_election: a replica that was not in sync has become the leader; topic, partition, leader, and isr (the brokers that were in sync, and may still have the lost records).
- controller: who the controller is; status, controller, controller_epoch.
- not_answering: what is on or off; reason says what the controller has not reacted to for 90 seconds.
- flapping: what is broker or replica; it has registered, or dropped out of the ISR, three times within ten minutes.
- connection: what is lost or synced; since is when the last data came before the loss. Changes during the gap are reported right before synced. They also have since, and happened at some time between since and at.
- following: what is on or off; transitions are reported only while it is on.
- migration: what is the phase in words; migration has phases, brokers by mode, next and dangers, and is omitted once no trace of the migration is left. The modes need --bootstrap-server.
- notice: anything else.

The command runs until you press Ctrl-C, or the program that reads its output exits. Nothing is written to the cluster.`,
		Example: `  kstate watch --zookeeper zk1:2181/kafka | jq 'select(.type == "deletion")'`,
		RunE:    running(runWatch),
	}, zookeeperFlags(), settingsFlags(), brokerFlags(),
		toggle("json", "print JSON (the default)"), word("format", "FORMAT", []string{formatJSON}, "json, the only format"))
}

func runWatch(inv *invocation) error {
	signal.Ignore(syscall.SIGPIPE) // then the write returns an error, and the session can be closed properly
	defer signal.Reset(syscall.SIGPIPE)
	given, err := brokerSettings(inv)
	if err != nil {
		return err
	}
	brokers, err := askedBrokers(inv)
	if err != nil {
		return err
	} else if brokers != nil {
		defer brokers.Close()
	}
	conn, err := openObserved(inv)
	if err != nil {
		return err
	}
	defer conn.Close()
	spareMemory(observerGrowth)
	lines := jsonout.NewEncoder(inv.console.out, jsonout.Compact)
	return app.Watch(inv.ctx, conn, inv.text("zookeeper"), given, brokers, func(e observe.Event) error { return lines.Encode(e) })
}
