package audit

import (
	"reflect"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// No simulation can reproduce a symptom that only the brokers' responses show, so kstate must not call its
// fix tested. damagedCluster (damage_test.go) causes each symptom among three brokers with topics t and u.
func TestSymptomsGetUntestedFixes(t *testing.T) {
	tests := []struct {
		kind       rules.Kind
		wantSteps  []expectedStep // the last steps of the first remedy, apart from those that only inspect
		misleading []string       // phrases that must not appear in the output
	}{
		{
			kind:       rules.FollowerNotFetching,
			wantSteps:  []expectedStep{onBrokers(model.ActionRepairNetwork, 3, 2)},
			misleading: []string{"wait"},
		},
		{
			kind:       rules.ISRNotExpanding,
			wantSteps:  []expectedStep{onBrokers(model.ActionRepairNetwork, 2, 1)},
			misleading: []string{"wait"},
		},
		{
			kind:       rules.LogNotReplicating,
			wantSteps:  []expectedStep{runCommand("kstate elect run --leader 1 --topic u --partition 0")},
			misleading: []string{"wait"},
		},
		{
			kind: rules.ZombieBroker,
			wantSteps: []expectedStep{
				onBrokers(model.ActionStop, 3),
				onBrokers(model.ActionRepairNetwork, 3),
				onBrokers(model.ActionStart, 3),
			},
			misleading: []string{"is down"},
		},
		{
			kind:       rules.LeaderStartedEmpty,
			wantSteps:  []expectedStep{onBrokers(model.ActionSaveLogs, 3), onBrokers(model.ActionStart, 3)},
			misleading: []string{"no data loss"},
		},
		{
			kind:       rules.OffsetBeyondLogEnd,
			wantSteps:  []expectedStep{onBrokers(model.ActionSaveLogs, 3), onBrokers(model.ActionStart, 3)},
			misleading: []string{"no data loss"},
		},
		{
			kind: rules.HangingTransaction,
			wantSteps: []expectedStep{
				runCommand("kafka-transactions.sh --bootstrap-server a:1 abort --topic t --partition 0 --start-offset 4"),
			},
			misleading: []string{"no data loss"},
		},
		{
			kind: rules.ZooKeeperRolledBack,
			wantSteps: []expectedStep{
				runCommand("zookeeper-shell.sh ... set /brokers/topics/u/partitions/0/state " +
					`'{"controller_epoch":1,"leader":3,"version":1,"leader_epoch":8,"isr":[3,1]}' 0`),
				runCommand("zookeeper-shell.sh ... set /controller_epoch 100001 0"),
			},
			misleading: []string{"is offline", "move the controller", "start broker"},
		},
		{
			kind: rules.TopicOnlyOnBrokers,
			wantSteps: []expectedStep{
				runCommand("zookeeper-shell.sh ... create /brokers/topics/newer/partitions/0/state <NEW_VALUE>"),
				runCommand("kstate controller move"),
				onBrokers(model.ActionRestart, 1, 2, 3),
			},
			misleading: []string{"Fix:"},
		},
	}
	for _, tt := range tests {
		t.Run(string(tt.kind), func(t *testing.T) {
			result := runAudit(t, damagedCluster(tt.kind).Snapshot)

			wantLastSteps(t, rules.Advice(result.Findings)[0], tt.wantSteps)
			wantAbsent(t, resultText(t, result, noLimit), tt.misleading...)
			wantUntestedFixes(t, mustFind(t, result.Findings, tt.kind))
		})
	}
}

// An expectedStep is either a command, or an action on some brokers.
type expectedStep struct {
	command string
	action  model.ActionKind
	brokers []int32
}

func runCommand(command string) expectedStep { return expectedStep{command: command} }

func onBrokers(action model.ActionKind, ids ...int32) expectedStep {
	return expectedStep{action: action, brokers: ids}
}

func wantLastSteps(t *testing.T, remedy model.Remedy, want []expectedStep) {
	t.Helper()
	var got []expectedStep
	for _, step := range remedy.Order {
		switch {
		case step.Kind == model.ActionLook:
			continue
		case step.Command != "":
			got = append(got, runCommand(step.Command))
		case step.Operands != nil:
			got = append(got, onBrokers(step.Kind, step.Brokers...))
		}
	}

	last := got[max(0, len(got)-len(want)):]
	if !reflect.DeepEqual(last, want) {
		t.Errorf("got the steps %+v, want them to end with %+v", got, want)
	}
}

func wantUntestedFixes(t *testing.T, finding *model.Finding) {
	t.Helper()
	if len(finding.Fix) == 0 {
		t.Error("got no fix, want at least one")
	}
	for _, fix := range finding.Fix {
		if fix.Tested {
			t.Errorf("%q is marked as tested, but no simulation can show this symptom", fix.Do)
		}
	}
}
