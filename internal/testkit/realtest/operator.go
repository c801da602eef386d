//go:build real

package realtest

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/remedytest"
	"kstate/internal/testkit/wait"
	"kstate/model/finding"
	"kstate/model/znode"
)

// An Operator proves that kstate's remedies work. It acts as an operator who does exactly what kstate
// prints to a real cluster. A typical test:
//
//	writer := p.CreateTopicWithWriter("orders", nil, 1, 2) // starts writing records
//	... // break something
//	remedy := p.ApplyRemedy(remedyKind, findingKind, "topic orders")
//	p.CheckRecovered(writer, remedy) // the topic works, and lost no more than the remedy warned of
type Operator struct {
	T       *testing.T
	Cluster *realkafka.Cluster
	Jars    *realkafka.Jars
	Tools   *realkafka.Toolbox
	Admin   *kadm.Client

	Flags  []string // extra flags for kstate why
	OnWait func()   // called when a remedy says to wait; must bring about what it waits for

	Down            map[int32]bool       // brokers that are stopped
	AppliedRemedies []finding.RemedyKind // the remedies carried out so far, in order
	writers         []*Writer
}

// whyReport is the part of the output of kstate why --json that an Operator reads.
type whyReport struct {
	Problems []finding.Finding
	Causes   []struct{ Fix []finding.Remedy }
}

func (r *whyReport) hasFinding(kind rules.Kind) bool { return rules.First(r.Problems, kind) != nil }

// findRemedy returns the first remedy of the given kind, or nil. It also searches the alternatives.
func (r *whyReport) findRemedy(kind finding.RemedyKind) *finding.Remedy {
	for _, cause := range r.Causes {
		for _, fix := range cause.Fix {
			for remedy := &fix; remedy != nil; remedy = remedy.Else {
				if remedy.Kind == kind {
					return remedy
				}
			}
		}
	}
	return nil
}

// Why runs kstate why on a subject such as "topic orders".
func (p *Operator) Why(subject string, flags ...string) clitest.Output {
	args := withWitnesses(slices.Concat([]string{"why"}, strings.Fields(subject), flags, p.Flags))
	return clitest.Kstate(p.T, append(args, "--zookeeper", p.Cluster.Connect())...)
}

// withWitnesses adds --zookeeper-only, unless args has --ask-brokers. The brokers' responses can change the
// remedy, and each proof is about one remedy.
func withWitnesses(args []string) []string {
	if slices.Contains(args, "--ask-brokers") {
		return args
	}
	return slices.Clip(append(args, "--zookeeper-only"))
}

// awaitWhy runs kstate why until accept returns true for its report, and returns that report. A subject
// that doesn't exist has an empty report.
func (p *Operator) awaitWhy(what, subject string, accept func(*whyReport) bool) *whyReport {
	p.T.Helper()
	deadline := time.Now().Add(clitest.Timeout)
	for {
		output := p.Why(subject, "--json")
		var report whyReport
		var err error
		if subjectExists := !strings.Contains(output.Err, "there is no "); subjectExists {
			err = json.Unmarshal([]byte(output.Out), &report)
		}
		if err == nil && accept(&report) {
			return &report
		}

		if time.Now().After(deadline) {
			text := p.Why(subject)
			p.T.Fatalf("%s: not within %v\n%s%s", what, clitest.Timeout, text.Out, text.Err)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// ApplyRemedy waits until kstate why reports a finding and a remedy of the given kinds for subject. It
// carries out the remedy, waits until the finding is gone, and returns the remedy.
func (p *Operator) ApplyRemedy(kind finding.RemedyKind, problem rules.Kind, subject string) finding.Remedy {
	p.T.Helper()
	report := p.awaitWhy("the remedy "+string(kind)+" is offered", subject, func(r *whyReport) bool {
		return r.findRemedy(kind) != nil && r.hasFinding(problem)
	})
	remedy := *report.findRemedy(kind)

	printed := p.Why(subject).Out
	p.T.Log(remedytest.Text(&remedy))
	for _, action := range remedy.Actions() {
		p.carryOut(action, printed)
	}

	// Records that are acknowledged from now on must not be lost.
	for _, writer := range p.writers {
		if writer.mayLoseRecords(&remedy) {
			writer.riskEnd = writer.Count()
		}
	}

	p.awaitWhy("the finding "+string(problem)+" is gone", subject, func(r *whyReport) bool {
		return !r.hasFinding(problem)
	})
	p.AppliedRemedies = append(p.AppliedRemedies, kind)
	return remedy
}

// ApplyAdvice carries out the advice of kstate audit that starts with prefix, ignoring a leading
// condition ("if ..., ").
func (p *Operator) ApplyAdvice(prefix string, flags ...string) {
	p.T.Helper()
	args := withWitnesses(slices.Concat([]string{"audit", "--limit", "0", "--zookeeper", p.Cluster.Connect()}, flags))
	asJSON := clitest.Kstate(p.T, append(args, "--json")...).Out
	var report struct{ Advice []finding.Remedy }
	if err := json.Unmarshal([]byte(asJSON), &report); err != nil {
		p.T.Fatal(err)
	}
	printed := clitest.Kstate(p.T, args...).Out
	p.T.Log(printed)

	i := slices.IndexFunc(report.Advice, func(r finding.Remedy) bool {
		withoutCondition := strings.TrimPrefix(r.Do, r.If+", ")
		return strings.HasPrefix(r.Do, prefix) || strings.HasPrefix(withoutCondition, prefix)
	})
	if i < 0 {
		p.T.Fatalf("the audit has no advice to %s", prefix)
	}
	for _, action := range report.Advice[i].Order {
		p.carryOut(action, printed)
	}
}

// carryOut performs an action from kstate's JSON output, after checking that the text output, printed,
// has the same action. To a kstate command it adds only an audit log and the flags that confirm any plan.
func (p *Operator) carryOut(action finding.Action, printed string) {
	p.T.Helper()
	if action.Kind != finding.ActionRun {
		p.DoManualAction(action, printed)
		return
	}

	line := strings.Join(action.Argv, " ")
	unquoted := strings.ReplaceAll(printed, "'", "")
	if !strings.Contains(unquoted, " "+line+"\n") {
		p.T.Fatalf("the text output lacks the command %q:\n%s", line, printed)
	}

	program, args := action.Argv[0], action.Argv[1:]
	switch program {
	case "kstate":
		auditLog := filepath.Join(p.T.TempDir(), "audit.log")
		output := clitest.Kstate(p.T, append(args, "--yes", "--accept-data-loss", "--audit-log", auditLog)...)
		// ExitFound is fine, because some changes wait for a broker that is down.
		if output.Code != clitest.ExitOK && output.Code != clitest.ExitFound {
			p.T.Fatalf("%s: exit code %d\n%s%s", line, output.Code, output.Out, output.Err)
		}
	case "kafka-configs.sh":
		p.Configs(strings.Join(args, " "))
	case "zookeeper-shell.sh":
		// This tool needs a JVM of its own, because it would make the toolbox exit.
		args = append([]string{"-server"}, args...)
		if out, err := p.Jars.Tool(p.T, "", "org.apache.zookeeper.ZooKeeperMain", args...); err != nil {
			p.T.Fatalf("%s: %v\n%s", line, err, out)
		}
	default:
		p.T.Fatalf("unsupported command: %s", line)
	}
}

var removeLogInstruction = regexp.MustCompile(`stop the broker, remove (\S+) from its log.dirs and start it again`)

// DoManualAction performs an action that has no command, such as restarting a broker. The action must appear
// in kstate's text output, printed.
func (p *Operator) DoManualAction(action finding.Action, printed string) {
	p.T.Helper()
	if !strings.Contains(printed, action.Do) {
		p.T.Fatalf("the text output lacks the action %q:\n%s", action.Do, printed)
	}

	switch action.Kind {
	case finding.ActionWait:
		p.OnWait()
		return
	case finding.ActionLook, finding.ActionSaveLogs:
		return // these don't change the cluster
	}

	// All other actions end with starting some brokers.
	removeLog := removeLogInstruction.FindStringSubmatch(action.Do)
	for _, id := range action.Brokers {
		switch {
		case removeLog != nil:
			p.Stop(id)
			p.RemoveData(id, removeLog[1])
		case action.Kind == finding.ActionRestart:
			p.Stop(id)
		case action.Kind != finding.ActionStart && action.Kind != finding.ActionStartEmpty:
			p.T.Fatalf("unsupported action: %s", action.Do)
		}
		p.Start(id)
	}

	if strings.Contains(action.Do, "wait until it is in sync") {
		wait.For(p.T, "the broker is in sync", func() bool { return p.InSyncEverywhere(action.Brokers[0]) })
	}
}

// CheckRecovered checks that the writer's topic works after a remedy: it accepts writes before and after a
// leader change, has lost no more than the remedy allows, and can be deleted.
func (p *Operator) CheckRecovered(writer *Writer, remedy finding.Remedy) {
	p.T.Helper()
	writer.AwaitWrites()
	p.ChangeLeader(writer.Topic)
	writer.AwaitWrites()
	writer.CheckLosses(&remedy)

	marker := znode.DeleteTopicPath(writer.Topic)
	p.Cluster.Put(marker, "")
	p.awaitZnodeGone(writer.Topic+" is deleted", marker)
}
