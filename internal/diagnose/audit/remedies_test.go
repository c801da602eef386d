package audit

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/term"
	"kstate/model"
)

// These tests check properties that all advice must have, on a wide range of broken clusters. By
// default they take a sample of the clusters (see sampleOf).

// runAuditForZK is like runAudit, but the commands in the remedies address the ZooKeeper server "zk".
func runAuditForZK(t *testing.T, snap *state.Snapshot) *Result {
	a := mustAudit(t, snap)
	a.Target = zkTarget
	return checkAndAddRemedies(a)
}

// forEachTroubledCluster runs a subtest with the audit of each cluster in the sample.
func forEachTroubledCluster(t *testing.T, test func(t *testing.T, result *Result)) {
	for name, snap := range sampleOf(troubledClusters(t)) {
		t.Run(filepath.Base(name), func(t *testing.T) { test(t, runAuditForZK(t, snap)) })
	}
}

func TestWhyShowsSameRemediesAsAudit(t *testing.T) {
	maxPerKind := rounds.Of(2, 100)

	forEachTroubledCluster(t, func(t *testing.T, result *Result) {
		countByKind := map[string]int{}
		for _, finding := range result.Findings {
			countByKind[finding.Kind]++
			if finding.Advice == nil || countByKind[finding.Kind] > maxPerKind {
				continue
			}

			explanation, err := result.Explain(finding.About())
			if err != nil {
				t.Fatal(err)
			}
			if explanation.Undecided {
				continue
			}

			shown := map[string]bool{}
			for _, cause := range explanation.Causes {
				for _, advice := range cause.Resumes {
					shown[advice.Do] = true
				}
			}
			for _, advice := range finding.Advice {
				if !shown[advice.Do] {
					t.Errorf("%s: why lacks the remedy %q", finding.Text, advice.Do)
				}
			}
		}
	})
}

func TestWhyHasAdviceForEverythingStuck(t *testing.T) {
	// An "Or:" directly below a cause would be an alternative to nothing.
	orWithoutFirstRemedy := regexp.MustCompile(`(?m)^\S.*\n +Or:`)
	isBlocking := func(cause model.Cause) bool { return cause.Holds }
	hasAdvice := func(cause model.Cause) bool { return len(cause.Resumes) > 0 }
	maxSubjects := rounds.Of(12, noLimit)

	forEachTroubledCluster(t, func(t *testing.T, result *Result) {
		for _, subject := range term.First(mainSubjects(result.Cluster), maxSubjects) {
			explanation, err := result.Explain(subject)
			if err != nil {
				t.Fatal(err)
			}

			if text := explanationText(t, explanation); orWithoutFirstRemedy.MatchString(text) {
				t.Errorf("got an alternative without a first remedy:\n%s", text)
			}
			if slices.ContainsFunc(explanation.Causes, isBlocking) && !slices.ContainsFunc(explanation.Causes, hasAdvice) {
				t.Errorf("got no advice for: %s", explanation.Answer)
			}
		}
	})
}

// A script must be able to follow a remedy from its structured fields, without parsing any sentence.
func TestAllAdviceIsMachineReadable(t *testing.T) {
	forEachTroubledCluster(t, func(t *testing.T, result *Result) {
		for _, remedy := range rules.Advice(result.Findings) {
			for _, branch := range branchesOf(&remedy) {
				checkRemedyFields(t, branch)
				for _, step := range branch.Order {
					checkStepFields(t, step)
				}
				checkOldValuesAreSaved(t, branch.Order)
			}
		}
	})
}

func checkRemedyFields(t *testing.T, remedy *model.Remedy) {
	// A script may ignore this condition, since moving the controller early only repeats work.
	const optionalCondition = "if this has lasted for two minutes"

	if len(remedy.Order) == 0 {
		t.Errorf("%q has no steps", remedy.Do)
	}
	if remedy.If != "" && remedy.If != optionalCondition && remedy.When == nil {
		t.Errorf("%q has the condition %q, but When is nil", remedy.Do, remedy.If)
	}
	if remedy.Worst() >= model.LosesRecords && remedy.Loses == nil {
		t.Errorf("%q loses records, but Loses is nil", remedy.Do)
	}
	if remedy.More > 0 {
		t.Errorf("%q leaves %d partitions out of Loses", remedy.Do, remedy.More)
	}
}

func checkStepFields(t *testing.T, step model.Action) {
	switch step.Kind {
	case model.ActionWait, model.ActionLook, model.ActionOther:
	// These need no operands.

	case model.ActionRun:
		unquoted := strings.NewReplacer(`'\''`, "'", "'", "").Replace(step.CommandLine(zkTarget.Flags))
		wantEqual(t, "Argv", strings.Join(step.Argv, " "), unquoted)
		if slices.Contains(step.Argv, "...") || strings.Contains(step.Command, " <") {
			t.Errorf("the runnable command %q has a placeholder", step.Command)
		}

	default:
		if step.Kind == "" {
			t.Errorf("the step %q has no kind", step.Do)
		}
		if step.Operands == nil || len(step.Brokers) == 0 {
			t.Errorf("the step %q names no brokers", step.Do)
		}
	}
}

// checkOldValuesAreSaved checks that a step that sets or deletes a znode comes directly after a get.
func checkOldValuesAreSaved(t *testing.T, steps []model.Action) {
	previous := ""
	for _, step := range steps {
		overwrites := strings.HasPrefix(step.Command, "zookeeper-shell.sh zk set ") ||
			strings.HasPrefix(step.Command, "zookeeper-shell.sh zk delete")
		if overwrites && !strings.HasPrefix(previous, "zookeeper-shell.sh zk get ") {
			t.Errorf("%s does not save the old value first", step.Command)
		}
		previous = step.Command
	}
}

func TestAdviceIsPrintedOnceInShortLines(t *testing.T) {
	const maxLineLength = 200
	stepIndent := strings.Repeat(" ", 14)
	command := regexp.MustCompile(`(kstate \w+ .*--zookeeper|\.sh (--bootstrap-server \S+ |zk |--zookeeper zk))`)

	forEachTroubledCluster(t, func(t *testing.T, result *Result) {
		printed := map[string]bool{}
		for indented := range strings.Lines(resultText(t, result, shortLimit)) {
			line := strings.TrimSpace(indented)
			firstWord, _, _ := strings.Cut(line, " ")
			if firstWord == "kstate" || strings.HasSuffix(firstWord, ".sh") {
				continue // a command may be long, and may be repeated
			}
			startsRemedy := slices.Contains([]string{"Fix:", "Try:", "Or:"}, firstWord)
			isAdvice := startsRemedy || strings.HasPrefix(indented, stepIndent)
			isHeading := strings.HasSuffix(line, ":") || strings.HasSuffix(line, "follow these steps")

			if command.MatchString(line) {
				t.Errorf("a command is not on its own line: %s", line)
			}
			if isAdvice && len(line) > maxLineLength {
				t.Errorf("got a line of %d bytes, want at most %d: %s", len(line), maxLineLength, line)
			}
			if startsRemedy && !isHeading && printed[line] {
				t.Errorf("a remedy is printed twice: %s", line)
			}
			printed[line] = true
		}
	})
}

// Giving up on a broker is a last resort, and applies only if the broker is gone for good.
func TestRetiringBrokerIsLastAdvice(t *testing.T) {
	forEachTroubledCluster(t, func(t *testing.T, result *Result) {
		advice := rules.Advice(result.Findings)
		for i, remedy := range advice {
			if remedy.Kind != rules.RetireBroker {
				continue
			}
			if i == 0 || i < len(advice)-1 {
				t.Errorf("%q is remedy %d of %d, want the last of several", remedy.Do, i+1, len(advice))
			}
			if remedy.When == nil {
				t.Errorf("%q has no condition", remedy.Do)
			}
		}
	})
}

// A remedy that has commands in a small cluster must not turn into manual work in a large one. The
// exception is a large number of reassignments to a broker that has never run.
func TestLargerClusterNeedsNoMoreManualSteps(t *testing.T) {
	const factor = 9
	editsZnode := regexp.MustCompile(`(write|delete|create|set|give|edit|make the replica) .*(/brokers|/config|/admin|/controller)|zookeeper-shell`)

	for name, snap := range sampleUnlessSweep(troubledClusters(t)) {
		inSmall := manualSteps(t, snap)
		inLarge := manualSteps(t, multiplyTopics(snap, factor))
		inLarge = append(inLarge, manualSteps(t, multiplyPartitions(snap, factor))...)

		for _, step := range inLarge {
			isReassignment := strings.Contains(step.Do+step.Command, "kstate reassign")
			if len(inSmall) == 0 && !isReassignment {
				t.Errorf("%s: only the larger cluster needs the manual step %q", name, step.Do)
			}
			if step.Command == "" && editsZnode.MatchString(step.Do) {
				t.Errorf("%s: the step %q edits a znode, but has no command", name, step.Do)
			}
		}
	}
}

// manualSteps returns the steps in the advice for snap that a script can't take.
func manualSteps(t *testing.T, snap *state.Snapshot) []model.Action {
	isManual := func(step model.Action) bool { return step.Kind == model.ActionOther }

	var steps []model.Action
	for _, remedy := range rules.Advice(runAuditForZK(t, snap).Findings) {
		for _, branch := range branchesOf(&remedy) {
			steps = append(steps, filter(branch.Order, isManual)...)
		}
	}
	return steps
}
