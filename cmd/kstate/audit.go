package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kstate/engine"
	"kstate/internal/explain"
	"kstate/internal/runner"
	"kstate/internal/tree"
	"kstate/model"
)

// defaultNames is how many partitions the text output names on a line.
const defaultNames = 12

func auditCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "audit",
		Short: "List everything that is wrong, worst first",
		Long: `What follows from one cause is listed below it: a broker that is down, and the partitions, deletions and moves that wait for it.

Each fix was tried on a copy in memory. docs/findings.md explains the kinds of findings, and kstate why says more about one topic, partition or broker.

Exit codes: 0 nothing is wrong; 2 there are errors or warnings; 3 the brokers or the topics could not be read, or what ZooKeeper shows may be old.`,
		Example: `  kstate audit --zookeeper zk1:2181/kafka
  kstate audit --tree tree.json --json`,
		RunE: running(audit),
	}, sourceFlags(), hiddenFlags(), jsonFlag(),
		number("limit", "N", 0, unbounded, "name at most N partitions, topics or brokers on a line (default 12; 0: all)"))
}

// hiddenFlags give settings that ZooKeeper does not show.
func hiddenFlags() flags {
	return slices.Concat(
		file("properties", "FILE", "a broker's server.properties, for settings that ZooKeeper does not show: min.insync.replicas, unclean.leader.election.enable, delete.topic.enable, inter.broker.protocol.version, remote.log.storage.system.enable"),
		overrideFlag())
}

// hiddenSettings reads them.
func hiddenSettings(inv *invocation) (func(*tree.Config), error) {
	s, given, err := readSettings(inv)
	if err != nil {
		return nil, err
	}
	least := 0
	if text, ok := s.All["min.insync.replicas"]; ok {
		if least, err = strconv.Atoi(strings.TrimSpace(text)); err != nil || least < 1 {
			return nil, inv.misuse("%s: min.insync.replicas must be a number from 1 up", given["min.insync.replicas"])
		}
	}
	return func(c *tree.Config) {
		c.MinInSyncReplicas = least
		if _, ok := given[model.UncleanSetting]; ok {
			c.UncleanLeaderElectionEnable = model.IsOn(s.All[model.UncleanSetting])
		}
		if _, ok := given["delete.topic.enable"]; ok {
			c.DeleteTopicEnable = s.Engine.DeleteTopicEnable
		}
		if on, ok := s.All[engine.TieredStorageSetting]; ok || inv.has("properties") { // off, unless the file has it
			c.TieredStorage = new(model.IsOn(on))
		}
		if s.Engine.IBP != model.NoIBP {
			c.SetProtocol(s.Engine.IBP)
		}
	}, nil
}

// audited looks for everything that is wrong with the cluster that the flags name.
func audited(inv *invocation) (from runner.Source, a *runner.Audited, err error) {
	if from, err = sourceOf(inv); err != nil {
		return nil, nil, err
	}
	set, err := hiddenSettings(inv)
	if err != nil {
		return nil, nil, err
	}
	a, err = runner.Audit(inv.ctx, from, set)
	return from, a, err
}

// clusterFlags name a live cluster, for the commands that kstate suggests.
func clusterFlags(from runner.Source) string {
	if _, live := from.(runner.Live); live {
		return " --zookeeper " + from.String()
	}
	return " --zookeeper ..."
}

func audit(inv *invocation) error {
	from, a, err := audited(inv)
	if err != nil {
		return err
	}
	if len(a.Findings) == 0 && len(inv.unsure) > 0 && !inv.has("json") {
		fmt.Fprintln(inv.console.out, explain.Size(a.Survey))
		return inv.uncertain()
	}
	a.Remedies()
	if inv.has("json") {
		err = tree.WriteAudit(inv.console.out, a.Survey, a.Findings)
	} else {
		err = explain.WriteFindings(inv.console.out, a.Survey, a.Findings, inv.number("limit", defaultNames), clusterFlags(from))
	}
	if err == nil {
		err = runner.Doubtful(from.String(), a.Survey)
	}
	if err == nil && slices.ContainsFunc(a.Findings, func(f model.Finding) bool { return f.Severity != model.SeverityInfo }) {
		err = &exitCode{code: exitFound}
	}
	return err
}
