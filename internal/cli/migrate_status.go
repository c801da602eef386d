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

// milestones are what --until can wait for. A finalized migration has passed them.
var milestones = map[string]func(*migrate.Status) bool{
	"dual-write": func(st *migrate.Status) bool {
		return st.Is(migrate.DualWrite) && st.NotTold == nil || st.Is(migrate.Finalized)
	},
	"kraft":       func(st *migrate.Status) bool { return len(st.Brokers(migrate.KRaftMode)) == len(st.Modes) },
	"finalizable": func(st *migrate.Status) bool { return *st.Finalize.Safe || st.Is(migrate.Finalized) },
}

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
	}, znodeFlags(), repeated(settingsFlags()), brokerFlags(),
		choiceFlag("until", "STEP", []string{"dual-write", "kraft", "finalizable"}, "wait for a step: dual-write (the metadata is copied), kraft (all brokers run in KRaft mode) or finalizable"),
		durationFlag("timeout", inMilliseconds, 0, maxTimeout, "how long to wait with --until (default 0: no limit)"), jsonFlags())
}

func runMigrateStatus(inv *invocation) error {
	from, err := sourceOf(inv)
	if err != nil {
		return err
	}
	brokers, err := optionalBrokers(inv)
	if err != nil {
		return err
	}
	if brokers != nil {
		defer brokers.Close()
	}
	until := inv.text("until")
	if _, live := from.(source.Live); until != "" && (!live || brokers == nil) {
		return inv.usageErrorf("--until needs --zookeeper and --bootstrap-server")
	}
	var st *migrate.Status
	if until == "" {
		st, err = untilInterrupted(inv, func() (*migrate.Status, error) { return migrate.ReadStatus(inv.ctx, from, brokers) })
	} else {
		st, err = awaitStep(inv, until, from, brokers)
	}
	if st == nil {
		return err
	}
	if inv.has("json") {
		err = errors.Join(st.WriteJSON(inv.console.out), err)
	} else {
		err = errors.Join(st.WriteText(inv.console.out, time.Now()), err)
	}
	if code := statusCode(st, until != ""); err == nil && code != exitOK {
		err = &exitCodeError{code: code}
	}
	return err
}

// statusCode is the exit code for a status. Once --until has waited for it, only what strikes now
// matters, so that a script can go on.
func statusCode(st *migrate.Status, waited bool) int {
	now := slices.ContainsFunc(st.Dangers, migrate.Danger.Urgent)
	switch {
	case now, !waited && len(st.Problems()) > 0:
		return exitFound
	case !waited && !st.Known():
		return exitUnknown
	}
	return exitOK
}

// awaitStep waits until the migration has reached a step. It gives up at a danger that does not
// end by itself. Errors on the way are normal: brokers restart.
func awaitStep(inv *invocation, until string, from source.Source, brokers *client.Client) (*migrate.Status, error) {
	ctx, cancel := inv.ctx, context.CancelFunc(func() {})
	if limit := inv.duration("timeout", 0); limit > 0 {
		ctx, cancel = context.WithTimeout(ctx, limit)
	}
	defer cancel()
	defer progress.Begin(ctx, "waiting for "+until, progress.Nothing).End()
	var last *migrate.Status
	for said := ""; ; {
		st, err := migrate.ReadStatus(ctx, from, brokers)
		text := ""
		switch {
		case ctx.Err() != nil:
			return last, inv.interruptedOr(source.Unknown(source.Tag(errTimeout, fmt.Errorf("%s was not reached in time", until))))
		case err != nil:
			text = errorText(err)
		case milestones[until](st) || slices.ContainsFunc(st.Dangers, migrate.Danger.Lasts):
			return st, nil
		default:
			last, text = st, st.PhaseText()
		}
		if text != said {
			inv.notify(text)
			said = text
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
	}
}
