package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/migrate"
)

func migrateCheckCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "check",
		Short: "Check whether a migration to KRaft would succeed, and what to do first",
		Long: `The answer is for a migration through Kafka 3.9.2 that is started now, with a new KRaft quorum. Each finding says what would happen, and how to prevent it.

The files of the KRaft controllers and brokers are compared with what the brokers enforce today: authorization, defaults for new topics, deletion, elections and policies. During dual-write, only the settings are checked.`,
		Annotations: exits{
			exitOK:      "it would succeed, perhaps with warnings",
			exitFound:   "something blocks it",
			exitUnknown: "no connection, or permission denied on a znode that matters",
		}.annotations(),
		Example: `  kstate migrate check --zookeeper zk1:2181/kafka
  kstate migrate check --zookeeper zk1:2181/kafka --bootstrap-server broker1:9092 --properties broker.properties --properties controller.properties
  kstate migrate check --tree tree.json --json`,
		RunE: answering(migrateCheck),
	}, znodeFlags(), brokerFlags(),
		repeated(file("properties", "FILE", "the server.properties of a broker, in either mode, or of a KRaft controller, to check its settings; the first also gives ZooKeeper's address and TLS")), overrideFlag(), jsonFlag(),
		number("limit", "N", 0, unbounded, "name at most N partitions, topics or brokers on a line (default 12, on a terminal 5; 0: all)"))
}

func migrateCheck(inv *invocation) error {
	if err := oneSource(inv); err != nil {
		return err
	}
	overrides, err := withOverrides(inv, nil)
	if err != nil {
		return err
	}
	from, err := sourceWith(inv, nil)
	if err != nil {
		return err
	}
	files, err := processes(inv)
	if err != nil {
		return err
	}
	brokers, err := askedBrokers(inv)
	if err != nil {
		return err
	}
	if brokers != nil {
		defer brokers.Close()
	}
	r, err := migrate.CheckCluster(inv.ctx, from, files, overrides, brokers)
	if err != nil {
		return err
	}
	if inv.has("json") {
		err = r.WriteJSON(inv.console.out)
	} else {
		err = r.WriteText(inv.console.out, inv.limit(terminalNames, defaultNames))
	}
	switch {
	case err != nil:
		return err
	case slices.ContainsFunc(r.Findings, func(f migrate.Finding) bool { return f.Severity == migrate.Error }):
		return &exitCode{code: exitFound}
	case r.Outcome == migrate.Unknown:
		return &exitCode{code: exitUnknown}
	}
	return nil
}

// brokerFlags say how to ask the brokers what ZooKeeper does not show.
func brokerFlags() flags { return clientFlags("also ask the brokers what ZooKeeper does not show") }

// askedBrokers is nil without --bootstrap-server.
func askedBrokers(inv *invocation) (*client.Client, error) {
	if !inv.has("bootstrap-server") {
		return nil, nil
	}
	return openBrokers(inv)
}

// processes reads the files in --properties.
func processes(inv *invocation) (list []migrate.Process, err error) {
	for _, name := range inv.given["properties"] {
		inFile, err := inv.properties("properties", name)
		if err != nil {
			return nil, err
		}
		understood, err := migrate.ProcessesOf(name, inFile)
		if err != nil {
			return nil, source.Unknown(fmt.Errorf("--properties %w", err))
		}
		list = append(list, understood...)
	}
	return list, nil
}
