package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/migrate"
	"kstate/internal/util/progress"
)

// milestones has a test for each step that --until can wait for. A finalized migration has passed
// all of them.
var milestones = map[string]func(*migrate.Status) bool{
	"dual-write": func(status *migrate.Status) bool {
		noneWaiting := status.UnsyncedBrokers == nil // no broker is known to lack KRaft's metadata
		return (status.Is(migrate.DualWrite) && noneWaiting) || status.Is(migrate.Finalized)
	},
	"kraft": func(status *migrate.Status) bool {
		return len(status.Brokers(migrate.KRaftMode)) == len(status.Modes)
	},
	"finalizable": func(status *migrate.Status) bool {
		return *status.Finalize.Safe || status.Is(migrate.Finalized)
	},
}

// migrationPollInterval is the pause between two readings of the status with --until.
const migrationPollInterval = time.Second

var untilFlag = choiceFlag("until", "STEP", []string{"dual-write", "kraft", "finalizable"},
	"wait for a step: dual-write (the metadata is copied), kraft (all brokers run in KRaft mode) or finalizable")

func migrateStatusCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "status",
		Short: "Show a migration's phase and whether you can finalize or roll back",
		Long:  `If kstate cannot determine the exact phase, it lists all possible phases. The command watches for two seconds to see whether ZooKeeper is still being updated. With --bootstrap-server, it also queries the KRaft controllers using the credentials in --command-config. If no broker has migration enabled yet, kstate reads the controllers' addresses from the --properties file. If the controllers seem to be stalled, kstate checks again after ten seconds before reporting a problem.`,
		Annotations: exitCodeHelp{
			exitOK:      "no problems were found, or the migration reached the --until step",
			exitFound:   "a problem needs attention (with --until, only urgent problems count)",
			exitUnknown: "the status is unknown, or the migration did not reach the --until step in time",
		}.annotations(),
		Example: `  kstate migrate status --zookeeper zk1:2181/kafka --bootstrap-server broker1:9092
  kstate migrate status --zookeeper zk1:2181/kafka --bootstrap-server broker1:9092 --until dual-write --timeout 10m`,
		RunE: handler(runMigrateStatus),
	},
		znodeFlags, propertiesFilesFlag, overrideFlag, bootstrapOnlyFlags, untilFlag,
		timeoutFlag.withUsage("how long to wait with --until (default 0: no limit)"),
		jsonFlags)
}

func runMigrateStatus(inv *invocation) error {
	from, err := sourceOf(inv)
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

	waits := inv.has(untilFlag)
	if _, live := from.(source.Live); waits && (!live || brokers == nil) {
		return inv.usageErrorf("--until needs --zookeeper and --bootstrap-server")
	}

	var status *migrate.Status
	if waits {
		status, err = awaitStep(inv, inv.get(untilFlag), from, brokers)
	} else {
		status, err = untilInterrupted(inv, func() (*migrate.Status, error) {
			return migrate.ReadStatus(inv.ctx, from, brokers)
		})
	}
	if status == nil {
		return err
	}

	// A status is printed even if there is an error, such as a timeout.
	var writeErr error
	if inv.has(jsonFlag) {
		writeErr = status.WriteJSON(inv.console.out)
	} else {
		writeErr = status.WriteText(inv.console.out, time.Now())
	}
	if err := errors.Join(writeErr, err); err != nil {
		return err
	}

	if code := statusCode(status, waits); code != exitOK {
		return &exitCodeError{code: code}
	}
	return nil
}

// statusCode returns the exit code for a status. If --until has waited for it, only urgent dangers
// count, so that a script can go on to the migration's next step.
func statusCode(status *migrate.Status, waited bool) int {
	switch {
	case slices.ContainsFunc(status.Dangers, migrate.Danger.Urgent):
		return exitFound
	case waited:
		return exitOK
	case len(status.Problems()) > 0:
		return exitFound
	case !status.Known():
		return exitUnknown
	}
	return exitOK
}

// awaitStep polls until the migration has reached a step, or has a danger that waiting won't
// resolve. Errors don't end the wait, because brokers restart during a migration. After a timeout
// or Ctrl-C, it returns the last status that it read, if any, along with the error.
func awaitStep(inv *invocation, step string, from source.Source, brokers *client.Client) (*migrate.Status, error) {
	ctx := inv.ctx
	if timeout := inv.get(timeoutFlag); timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	task := progress.Begin(ctx, "waiting for "+step, progress.Nothing)
	defer task.End()

	reached := milestones[step]
	var lastStatus *migrate.Status
	var lastMessage string
	for {
		status, err := migrate.ReadStatus(ctx, from, brokers)
		if ctx.Err() != nil {
			timedOut := source.Tag(errTimeout, fmt.Errorf("%s was not reached in time", step))
			return lastStatus, inv.interruptedOr(source.Unknown(timedOut))
		}

		var message string
		switch {
		case err != nil:
			message = errorText(err)
		case reached(status), slices.ContainsFunc(status.Dangers, migrate.Danger.Persistent):
			return status, nil
		default:
			lastStatus = status
			message = status.PhaseText()
		}
		if message != lastMessage {
			inv.notify(message)
			lastMessage = message
		}

		select {
		case <-ctx.Done():
		case <-time.After(migrationPollInterval):
		}
	}
}
