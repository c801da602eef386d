package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/migrate"
)

func migrateCheckCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "check",
		Short: "Check whether a KRaft migration would succeed and what to fix first",
		Long: `The check assumes that you start migrating now, using Kafka 3.9.2 and a new KRaft quorum. Each finding says what would happen and how to prevent it.

kstate compares the configuration files for the KRaft controllers and brokers with the settings currently in effect. The comparison covers authorization, defaults for new topics, deletion, elections and policies. During the dual-write phase, only the settings are checked.`,
		Annotations: exitCodeHelp{
			exitOK:      "the migration would succeed, possibly with warnings",
			exitFound:   "a problem is blocking the migration",
			exitUnknown: "kstate could not connect or was denied access to a required znode",
		}.annotations(),
		Example: `  kstate migrate check --zookeeper zk1:2181/kafka
  kstate migrate check --zookeeper zk1:2181/kafka --bootstrap-server broker1:9092 --properties broker.properties --properties controller.properties
  kstate migrate check --tree tree.json --json`,
		RunE: queryHandler(runMigrateCheck),
	},
		znodeFlags, bootstrapOnlyFlags,
		propertiesFilesFlag.withUsage("server.properties file to check, from a broker (in either mode) or a KRaft controller; the "+
			"first file also supplies the ZooKeeper address and TLS settings"),
		overrideFlag, jsonFlags,
		auditLimitFlag.withUsage("list at most N partitions, topics or brokers per line (default {default}, or {terminal default} on a terminal; 0: all)"))
}

func runMigrateCheck(inv *invocation) error {
	if err := checkOneSource(inv); err != nil {
		return err
	}

	// Unlike other commands, this one checks each file in --properties and the overrides
	// separately, so the source gets no settings.
	overrides, err := addOverridesAndValidate(inv, nil)
	if err != nil {
		return err
	}
	from, err := sourceWithSettings(inv, nil)
	if err != nil {
		return err
	}
	processes, err := readProcesses(inv)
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

	result, err := migrate.CheckCluster(inv.ctx, from, processes, overrides, brokers)
	if err != nil {
		return err
	}
	if inv.has(jsonFlag) {
		err = result.WriteJSON(inv.console.out)
	} else {
		err = result.WriteText(inv.console.out, inv.get(auditLimitFlag))
	}
	if err != nil {
		return err
	}

	blocksMigration := func(f migrate.Finding) bool { return f.Severity == migrate.Error }
	switch {
	case slices.ContainsFunc(result.Findings, blocksMigration):
		return &exitCodeError{code: exitFound}
	case result.Outcome == migrate.Unknown:
		return &exitCodeError{code: exitUnknown}
	}
	return nil
}

// readProcesses returns the brokers and KRaft controllers that the files in --properties configure.
func readProcesses(inv *invocation) ([]migrate.Process, error) {
	var all []migrate.Process
	for _, name := range inv.get(propertiesFilesFlag) {
		settings, err := inv.readPropertiesFile(propertiesFlag, name)
		if err != nil {
			return nil, err
		}
		processes, err := migrate.ProcessesInFile(name, settings)
		if err != nil {
			return nil, source.Unknown(fmt.Errorf("--properties %w", err))
		}
		all = append(all, processes...)
	}
	return all, nil
}
