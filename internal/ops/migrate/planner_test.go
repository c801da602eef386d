package migrate

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/config"
	"kstate/model"
)

// An operatorKnowledge lists the conditions that hold for one operator.
type operatorKnowledge []Condition

// operators lists those whom the planner must serve. Whoever has formatted the controllers again can only go back.
var operators = map[string]operatorKnowledge{
	"migrating":    {IfMigrating, IfLogKept, IfNeverFinalized, IfNoOtherCluster, IfUnresponsive},
	"finalized":    {IfMigrating, IfLogKept, IfFinalized, IfNoOtherCluster, IfUnresponsive},
	"rolling back": {IfRollingBack, IfLogKept, IfNeverFinalized, IfNoOtherCluster, IfUnresponsive},
	"formatted":    {IfRollingBack, IfLogReplaced, IfNeverFinalized, IfNoOtherCluster, IfUnresponsive},
}

func (k operatorKnowledge) applicable(steps Steps) Steps {
	return slices.DeleteFunc(slices.Clone(steps), func(step Step) bool {
		return slices.ContainsFunc(step.If, func(c Condition) bool { return !slices.Contains(k, c) })
	})
}

// A plannedCase is what one operator does in one situation.
type plannedCase struct {
	seen   Observation
	status *Status
	knows  operatorKnowledge
	steps  Steps
}

// index returns the position of the first step with one of the actions, or -1.
func (c plannedCase) index(actions ...Action) int {
	return slices.IndexFunc(c.steps, func(step Step) bool { return slices.Contains(actions, step.Action) })
}

func (c plannedCase) has(actions ...Action) bool { return c.index(actions...) >= 0 }

// nodes returns the nodes of all steps with the action.
func (c plannedCase) nodes(action Action) (ids []int32) {
	for _, step := range c.steps {
		if step.Action == action {
			ids = append(ids, step.Nodes...)
		}
	}
	return ids
}

func (c plannedCase) brokers(modes ...Mode) []int32 {
	return parseBrokerIDs(c.status.Brokers(modes...))
}

func (c plannedCase) isTakenOver() bool { return c.seen.Cluster.View().KRaft }

// mayLackCluster reports whether the operator or the log says that the controllers know no topics.
func (c plannedCase) mayLackCluster() bool {
	leader := c.seen.Quorum.Leader
	isProven := c.seen.Cluster.Config().DualWrite || (leader != nil && isTrue(leader.Copied))
	isReplaced := slices.Contains(c.knows, IfLogReplaced) && !isProven && !c.status.Is(Finalized)
	return c.isTakenOver() && (isReplaced || slices.Contains(c.status.Dangers, CopySkipped))
}

func overlaps(a, b []int32) bool { return len(model.Without(a, b)) < len(a) }

// plannerRules says of each rule whether a case keeps it, and gives a case that breaks it.
var plannerRules = []struct {
	name   string
	holds  func(c plannedCase) bool
	broken Steps // in dual-write, with broker 1 in KRaft mode, broker 2 silent, and controller 3003 down
}{
	{
		name:  "there is a next step",
		holds: func(c plannedCase) bool { return len(c.steps) > 0 },
	},
	{
		name:   "no broker is restarted while another is down",
		holds:  func(c plannedCase) bool { return !c.has(RestartBrokers) || len(c.brokers(Down)) == 0 },
		broken: Steps{{Action: RestartBrokers, Nodes: []int32{1}}},
	},
	{
		name: "each restart of a broker has its check",
		holds: func(c plannedCase) bool {
			return !slices.ContainsFunc(c.steps, func(step Step) bool {
				hasCheck := slices.Contains(step.Command, "--if-down") || strings.Contains(step.Text, "--at-min-isr")
				oneAtATime := len(step.Nodes) == 1 || strings.Contains(step.Text, "one at a time")
				return step.Action == RestartBrokers && !(hasCheck && oneAtATime)
			})
		},
		broken: Steps{{Action: RestartBrokers, Nodes: []int32{1}}},
	},
	{
		name: "a broker that responds is killed only if no controller may run",
		holds: func(c plannedCase) bool {
			responding := c.brokers(ZooKeeperMode, HybridMode, KRaftMode)
			return !overlaps(c.nodes(KillBrokers), responding) || c.mayLackCluster()
		},
		broken: Steps{{Action: KillBrokers, Nodes: []int32{1}}},
	},
	{
		name: "a hung broker is killed before it is started",
		holds: func(c plannedCase) bool {
			return !slices.ContainsFunc(c.nodes(StartBrokers), func(id int32) bool {
				return c.seen.Nodes[id].Silent && !slices.Contains(c.nodes(KillBrokers), id)
			})
		},
		broken: Steps{{Action: StartBrokers, Nodes: []int32{2}}},
	},
	{
		name: "after the takeover, a broker is restarted only while a controller is active",
		holds: func(c plannedCase) bool {
			isActive := c.status.Controllers.has(func(c Controller) bool { return c.Active }) ||
				c.seen.Cluster.Config().DualWrite
			stopsFirst := c.has(StopControllers)
			return !c.isTakenOver() || !c.has(RestartBrokers) || (isActive && !stopsFirst)
		},
		broken: Steps{{Action: StopControllers}, {Action: RestartBrokers, Nodes: []int32{1}}},
	},
	{
		name: "controllers that lack the cluster are never started",
		holds: func(c plannedCase) bool {
			return !c.mayLackCluster() || !c.has(StartControllers, RestartControllers)
		},
	},
	{
		name: "a skipped copy stops the controllers first, and the active one last",
		holds: func(c plannedCase) bool {
			if !slices.Contains(c.status.Dangers, CopySkipped) {
				return true
			}
			stopped := c.nodes(StopControllers)
			return c.index(StopControllers) == 0 && stopped[len(stopped)-1] == c.seen.Quorum.Leader.ID
		},
	},
	{
		name: "no log that may hold a cluster is deleted",
		holds: func(c plannedCase) bool {
			mayHoldCluster := c.isTakenOver() || len(c.brokers(KRaftMode)) > 0
			return !mayHoldCluster || !c.has(FormatControllers, DeleteControllerLogs)
		},
		broken: Steps{{Action: FormatControllers}},
	},
	{
		name: "no log is deleted while a broker has a copy",
		holds: func(c plannedCase) bool {
			keepsCopy := model.Without(c.brokers(HybridMode, Down), c.nodes(RestartBrokers))
			return len(keepsCopy) == 0 || !c.has(FormatControllers, DeleteControllerLogs)
		},
		broken: Steps{{Action: DeleteControllerLogs}},
	},
	{
		name: "a format is the whole procedure",
		holds: func(c plannedCase) bool {
			if !c.has(FormatControllers) {
				return true
			}
			var actions []string
			for _, step := range c.steps {
				actions = append(actions, string(step.Action))
			}
			isWhole := formatProcedure.MatchString(strings.Join(actions, " "))
			return isWhole && strings.Contains(c.steps.String(), finishFirst)
		},
		broken: Steps{{Action: FormatControllers}},
	},
	{
		name: "no controller starts beside the /migration of an earlier attempt",
		holds: func(c plannedCase) bool {
			start := c.index(StartControllers, RestartControllers)
			resetsFirst := c.has(ResetZnodes) && c.index(ResetZnodes) < start
			return start < 0 || resetsFirst || !slices.Contains(c.status.Dangers, MigrationLeftBehind)
		},
	},
	{
		name: "no controller is restarted while another is down",
		holds: func(c plannedCase) bool {
			hasRoute := c.status.Controllers.has(func(c Controller) bool { return c.Contact != NoAnswer })
			isOneDown := hasRoute && c.status.Controllers.has(Controller.isUnresponsive)
			return !c.has(RestartControllers) || !isOneDown
		},
		broken: Steps{{Action: RestartControllers}},
	},
	{
		name: "no controller loses the flag while a broker may need it",
		holds: func(c plannedCase) bool {
			finalizes := slices.ContainsFunc(c.steps, func(step Step) bool {
				return step.Mode == KRaftMode && (step.Action == StartControllers || step.Action == RestartControllers)
			})
			isTooLate := c.status.nodes.finalization != noFinalizationSeen
			return !finalizes || isTooLate || len(c.brokers(ZooKeeperMode, HybridMode, Down)) == 0
		},
		broken: Steps{{Action: RestartControllers, Mode: KRaftMode}},
	},
	{
		name: "the znodes are reset only without KRaft nodes",
		holds: func(c plannedCase) bool {
			controllersRun := c.seen.Quorum.anyIsRunning() && !c.has(StopControllers)
			inKRaftMode := model.Without(c.brokers(KRaftMode), c.nodes(KillBrokers))
			return !c.has(ResetZnodes) || (!controllersRun && len(inKRaftMode) == 0)
		},
		broken: Steps{{Action: ResetZnodes}},
	},
}

var formatProcedure = regexp.MustCompile(
	`^inspect stop-controllers (reset-znodes )?((wait )?restart-brokers )?format-controllers start-controllers$`)

func TestPlannerKeepsItsRulesInEverySituation(t *testing.T) {
	reported := map[string]bool{} // one case for each rule is enough
	given := map[Action]bool{}
	otherTexts := map[string]bool{}
	for name, seen := range allSituations {
		status := StatusOf(seen)
		for _, text := range textsBesidesSteps(status) {
			otherTexts[text] = true
		}

		for _, steps := range []Steps{status.Next, status.Back.Steps} {
			for operator, knows := range operators {
				c := plannedCase{seen: seen, status: status, knows: knows, steps: knows.applicable(steps)}
				if steps == nil && status.Next != nil {
					continue // no rollback is possible
				}

				for _, step := range c.steps {
					given[step.Action] = true
				}
				for _, rule := range plannerRules {
					if !rule.holds(c) && !reported[rule.name] {
						reported[rule.name] = true
						t.Errorf("%s; operator: %s\nbreaks: %s\n%s", name, operator, rule.name, steps)
					}
				}
			}
		}
	}

	for text := range otherTexts {
		checkNoServerAdvice(t, text)
	}

	const kindsOfStep = 13
	if len(given) != kindsOfStep {
		t.Errorf("the situations lead to %d kinds of step, want %d: %v", len(given), kindsOfStep, given)
	}
}

func TestEachOracleOfThePlannerCatchesAFault(t *testing.T) {
	seen := healthyDualWrite().withBrokerModes(KRaftMode, Down).observation()
	seen.Nodes[2].Silent = true
	stopController(&seen.Quorum, 2)

	for _, rule := range plannerRules {
		c := plannedCase{seen: seen, status: StatusOf(seen), knows: operators["migrating"], steps: rule.broken}
		if rule.broken == nil && rule.holds(c) { // the rule is about a danger
			c.status.Dangers = []Danger{CopySkipped, MigrationLeftBehind}
			c.steps = Steps{{Action: StartControllers}, {Action: StopControllers, Nodes: []int32{3002}}}
		}
		if rule.holds(c) {
			t.Errorf("%q accepts %+v", rule.name, c.steps)
		}
	}
}

// serverAdvice matches a sentence or clause that tells the operator what to do with a server.
var serverAdvice = regexp.MustCompile(`(?i)(^|[.:;,] |\b(and|then|first) )(stop|start|restart|format|kill|upgrade) `)

func checkNoServerAdvice(t *testing.T, text string) {
	t.Helper()
	if serverAdvice.MatchString(text) {
		t.Errorf("advice outside the planner: %s", text)
	}
}

func textsBesidesSteps(status *Status) []string {
	texts := slices.Concat(status.WaitsFor, status.Unknowns, []string{status.Finalize.Reason})
	for _, d := range status.Dangers {
		texts = append(texts, status.dangerText(d))
	}
	return texts
}

func TestFindingsLeaveServersToThePlanner(t *testing.T) {
	for _, r := range kinds {
		checkNoServerAdvice(t, r.fix)
		checkNoServerAdvice(t, rulesAfterTakeover[r.kind].fix)
	}
}

func TestPlannerRestartsOnlyBrokerWithOtherProtocol(t *testing.T) {
	waiting := moment{
		owner: zkController, migration: migrationInitial, age: pastAllTimeouts, modes: bothHybrid, contact: Answered,
		leader: &Leader{ID: 3001, Epoch: 1, Brokers: []int32{1, 2}},
	}
	tests := []struct {
		name         string
		quorum       model.InterBrokerProtocol
		brokers      [2]string
		want         Action
		wantNodes    []int32
		wantProtocol string
	}{
		{"one is older", model.IBP_3_9_IV0, [2]string{"3.9", "3.8"}, RestartBrokers, []int32{2}, "3.9"},
		{"one is newer", model.IBP_3_8_IV0, [2]string{"3.9", "3.8"}, RestartBrokers, []int32{1}, "3.8"},
		{"the quorum hides its own", model.NoIBP, [2]string{"3.8", "3.9"}, RestartBrokers, []int32{1}, "3.9"},
		{"none fits", model.IBP_3_9_IV0, [2]string{"3.7", "3.7"}, FormatControllers, []int32{3001, 3002, 3003}, "3.7"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			seen := waiting.observation()
			seen.suspectedEarlier = []Danger{Stalled}
			seen.Quorum.Controllers[0].metadataVersion = tt.quorum
			for i, protocol := range tt.brokers {
				seen.Nodes[int32(i+1)].Settings = map[string]string{config.Protocol: protocol}
			}

			c := plannedCase{steps: StatusOf(seen).Next}

			if !c.has(tt.want) || c.has(FormatControllers) != (tt.want == FormatControllers) {
				t.Fatalf("got %s, want %s", c.steps, tt.want)
			}
			if got := c.steps[c.index(tt.want)]; !slices.Equal(got.Nodes, tt.wantNodes) || got.Protocol != tt.wantProtocol {
				t.Errorf("got %+v, want nodes %v and protocol %s", got, tt.wantNodes, tt.wantProtocol)
			}
		})
	}
}

// Waiting can't satisfy check --if-down if a partition needs all its replicas.
func TestPlannerNamesCostOfRestartWithoutSpareReplica(t *testing.T) {
	tests := []struct {
		replicas, minISR string
		want             int
	}{
		{"[1]", "1", 1},
		{"[1,2]", "1", 0},
		{"[1,2]", "2", 1},
		{"[2]", "1", 0}, // not on the broker that is restarted
	}
	for _, tt := range tests {
		seen := healthyDualWrite().observation()
		seen.Nodes[2].Settings = map[string]string{config.MinISR: tt.minISR}
		putPartition(seen, tt.replicas, tt.replicas)

		step := StatusOf(seen).Next[0]

		if step.Interrupts != tt.want || strings.Contains(step.Text, "such as t-0") != (tt.want > 0) {
			t.Errorf("replicas %s, min.insync.replicas=%s: got %+v, want %d interrupted", tt.replicas, tt.minISR, step, tt.want)
		}
		checkContains(t, step.Text, "--if-down 1 --override min.insync.replicas="+tt.minISR)
	}
}

func TestPlannerNamesLossOfReplacingLastInSyncReplica(t *testing.T) {
	for isr, wantLoss := range map[string]bool{"[1]": true, "[2]": false} {
		seen := healthyDualWrite().withBrokerModes(Down, HybridMode).observation()
		putPartition(seen, "[1,2]", isr)

		if next := StatusOf(seen).Next.String(); strings.Contains(next, "DATA LOSS") != wantLoss {
			t.Errorf("ISR %s: got %q, want a loss: %t", isr, next, wantLoss)
		}
	}
}

func TestPlannerRemovesMalformedMigrationZnode(t *testing.T) {
	seen := moment{owner: zkController, migration: "{", modes: bothHybrid, contact: Answered}.observation()

	checkContains(t, StatusOf(seen).Next.String(), "the active one last. Then run kstate migrate back --clean")
}

func TestRollbackWaitsForFullISRs(t *testing.T) {
	tests := []struct {
		isr       string
		startedAt int64 // of broker 2
		want      Action
	}{
		{"[1,2]", takeoverMillis, StopControllers},
		{"[1]", takeoverMillis + time.Hour.Milliseconds(), Wait},
		{"[1]", takeoverMillis, Inspect},
	}
	for _, tt := range tests {
		seen := healthyDualWrite().withAge(time.Hour + time.Second).observation()
		putPartition(seen, "[1,2]", tt.isr)
		seen.Cluster.Apply(model.Znode{
			Path: "/brokers/ids/2",
			Data: []byte(`{"version":5,"endpoints":["PLAINTEXT://a:1"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`),
			Stat: model.Stat{Ctime: tt.startedAt, EphemeralOwner: anySession},
		})

		if got := StatusOf(seen).Back.Steps; got[0].Action != tt.want {
			t.Errorf("ISR %s: got %q, want %s first", tt.isr, got, tt.want)
		}
	}
}

// putPartition adds partition t-0, whose leader is broker 1. The lists are in JSON.
func putPartition(seen Observation, replicas, isr string) {
	seen.Cluster.Apply(model.Znode{
		Path: "/brokers/topics/t",
		Data: []byte(`{"version":3,"partitions":{"0":` + replicas + `},"topic_id":"fkLVZOomBwqA2buCC5ZTsA"}`),
	})
	seen.Cluster.Apply(model.Znode{
		Path: "/brokers/topics/t/partitions/0/state",
		Data: []byte(`{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":` + isr + `}`),
	})
}

func TestSkippedCopyStaysUntilDisproved(t *testing.T) {
	stopped := afterLastWrite(NoAnswer)
	claimedWithOtherLog := stopped
	claimedWithOtherLog.migration = strings.Replace(migrationCopied, `"kraft_metadata_epoch":4`, `"kraft_metadata_epoch":9`, 1)
	restored := afterLastWrite(Answered)
	restored.leader = &Leader{ID: 3001, Epoch: 5, Copied: new(true)}
	askedBeforeCopy := healthyDualWrite()
	askedBeforeCopy.leader = &Leader{ID: 3001, Epoch: 4, Copied: new(false), readBeforeCopy: true}

	tests := []struct {
		name          string
		moment        moment
		earlier, want bool
	}{
		{"the controllers have stopped", stopped, true, true},
		{"the znodes show it", claimedWithOtherLog, false, true},
		{"the old log is back", restored, true, false},
		{"the znodes are reset", rolledBack(NoAnswer), true, false},
		{"the response is older than the copy", askedBeforeCopy, false, false},
	}
	for _, tt := range tests {
		seen := tt.moment.observation()
		seen.copySkippedEarlier = tt.earlier
		if got := slices.Contains(StatusOf(seen).Dangers, CopySkipped); got != tt.want {
			t.Errorf("%s: CopySkipped = %t, want %t", tt.name, got, tt.want)
		}
	}
}
