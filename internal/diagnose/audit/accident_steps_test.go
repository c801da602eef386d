package audit

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file translates the printed steps of a remedy into changes that a simulation can apply. followRemedy
// (accident_operator_test.go) uses it to play the operator.

// A startOrder says how the operator starts the brokers of a single step, which promises no order.
type startOrder int

const (
	startInListedOrder startOrder = iota
	startInReverseOrder
)

// changesForRemedy first tells the simulation which disks are lost, and then translates each step.
func (acc accident) changesForRemedy(t *testing.T, remedy *finding.Remedy, order startOrder) []finding.Change {
	var changes []finding.Change
	for _, id := range acc.lostDisks {
		changes = append(changes, finding.Change{Do: "lose_disk", Broker: id})
	}

	for _, step := range remedy.Order {
		switch step.Kind {
		case finding.ActionSaveLogs, finding.ActionLook:
			// These change nothing in the cluster.
		case finding.ActionRun:
			changes = append(changes, acc.changeForCommand(t, step.Argv))
		case finding.ActionStart:
			changes = append(changes, brokerStarts(step.Brokers, order)...)
		case finding.ActionStartEmpty:
			if intact := model.Without(step.Brokers, acc.lostDisks); len(intact) > 0 {
				t.Errorf("%q erases the intact disks of brokers %v", step.Do, intact)
			}
			changes = append(changes, brokerStarts(step.Brokers, order)...)
		default:
			t.Fatalf("the test can't simulate the step %q", step.Do)
		}
	}
	return changes
}

func brokerStarts(ids []int32, order startOrder) []finding.Change {
	var starts []finding.Change
	for _, id := range ids {
		starts = append(starts, finding.Change{Do: "broker_up", Broker: id})
	}
	if order == startInReverseOrder {
		slices.Reverse(starts)
	}
	return starts
}

func (acc accident) changeForCommand(t *testing.T, argv []string) finding.Change {
	line := strings.Join(argv, " ")
	unclean := model.OfflineUncleanStrategy.String()

	switch {
	case strings.HasPrefix(line, "kstate controller move "):
		return finding.Change{Do: "delete", Path: znode.ControllerPath}

	case strings.HasPrefix(line, "kstate elect run --strategy preferred --all "):
		return finding.Change{Do: "elect_all_preferred"}

	case strings.HasPrefix(line, "kstate elect run --strategy unclean --topic "):
		partition := flagValue(argv, "--topic") + "-" + flagValue(argv, "--partition")
		return finding.Change{Do: "elect", Strategy: unclean, Partition: partition}

	case strings.HasPrefix(line, "kstate elect run --strategy unclean --all "):
		return finding.Change{Do: "elect", Strategy: unclean, Partitions: acc.allPartitionsAsJSON()}

	case strings.HasPrefix(line, "zookeeper-shell.sh zk set -v "):
		const pathArg, dataArg = 5, 6 // zookeeper-shell.sh zk set -v VERSION PATH DATA
		return finding.Change{Do: "set", Path: argv[pathArg], Data: &argv[dataArg]}

	case strings.HasPrefix(line, "kafka-configs.sh "):
		topic := flagValue(argv, "--entity-name")
		key, value, _ := strings.Cut(flagValue(argv, "--add-config"), "=")
		data := string(znode.EncodeConfig(map[string]string{key: value}))
		return finding.Change{Do: "set", Path: znode.TopicConfigPath(topic), Data: &data}
	}
	t.Fatalf("the test can't simulate the command %q", argv)
	return finding.Change{}
}

func flagValue(argv []string, flag string) string { return argv[slices.Index(argv, flag)+1] }

func (acc accident) allPartitionsAsJSON() []byte {
	all := engine.PartitionsOf(state.ClusterOf(acc.actual).View(), model.Subject{})
	names, _ := json.Marshal(whatif.Names(all))
	return names
}
