package audit

import (
	"fmt"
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

// troubledClusters have every kind of finding among them. Some are random.
func troubledClusters(t *testing.T) map[string]*state.Snapshot {
	all := brokenClusters(t)
	files, _ := filepath.Glob("testdata/advice/*.json")
	for _, file := range files {
		all[file] = loadFile(t, file)
	}
	for seed := range uint64(rounds.Of(10, 500)) {
		all[fmt.Sprint("seed ", seed)] = randomAccident(seed, ascending).truth
	}
	return all
}

// eachTrouble audits the troubledClusters.
func eachTrouble(t *testing.T, test func(t *testing.T, a *Audit, list []model.Finding)) {
	for name, snap := range sampleOf(troubledClusters(t)) {
		t.Run(filepath.Base(name), func(t *testing.T) {
			a := auditOf(t, snap)
			a.Target = rules.Target{Flags: " --zookeeper zk", ZooKeeper: "zk"}
			list := a.Check()
			a.AddRemedies(list)
			test(t, a, list)
		})
	}
}

func TestWhyHasTheRemediesOfAudit(t *testing.T) {
	eachTrouble(t, func(t *testing.T, a *Audit, list []model.Finding) {
		asked := map[string]int{}
		for _, f := range list {
			asked[f.Kind]++
			if f.Advice == nil || asked[f.Kind] > rounds.Of(2, 100) {
				continue
			}
			e, err := a.Explain(f.About())
			if err != nil {
				t.Fatal(err)
			}
			shown := map[string]bool{}
			for i := range e.Causes {
				for _, advice := range e.Causes[i].Resumes {
					shown[advice.Do] = true
				}
			}
			for _, advice := range f.Advice {
				if !shown[advice.Do] && !e.Undecided {
					t.Errorf("%s: why lacks %q", f.Text, advice.Do)
				}
			}
		}
	})
}

func TestWhatIsStuckHasAdvice(t *testing.T) {
	loneOr := regexp.MustCompile(`(?m)^\S.*\n +Or:`)
	eachTrouble(t, func(t *testing.T, a *Audit, _ []model.Finding) {
		for _, subject := range term.First(subjects(a.Cluster), rounds.Of(12, 0)) {
			e, err := a.Explain(subject)
			if err != nil {
				t.Fatal(err)
			}
			var text strings.Builder
			if err := rules.WriteText(&text, e, 0); err != nil || loneOr.MatchString(text.String()) {
				t.Errorf("an alternative to nothing (%v):\n%s", err, &text)
			}
			stuck := slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.Holds })
			if stuck && !slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return len(x.Resumes) > 0 }) {
				t.Errorf("no advice for: %s", e.Answer)
			}
		}
	})
}

func TestAProgramCanReadAllAdvice(t *testing.T) {
	eachTrouble(t, func(t *testing.T, _ *Audit, list []model.Finding) {
		for _, first := range rules.Advice(list) {
			for r := &first; r != nil; r = r.Else {
				// A program may move the controller early: that only repeats work.
				lacksFacts := r.If != "" && r.When == nil && r.If != "if this has lasted for two minutes"
				if len(r.Order) == 0 || r.More > 0 || lacksFacts || r.Worst() >= model.LosesRecords && r.Loses == nil {
					t.Errorf("incomplete: %+v", r)
				}
				for i := range r.Order {
					checkStep(t, r.Order, i)
				}
			}
		}
	})
}

func checkStep(t *testing.T, order []model.Action, i int) {
	a := order[i]
	switch a.Kind {
	case model.ActionWait, model.ActionLook, model.ActionOther:
	case model.ActionRun:
		unquoted := strings.NewReplacer(`'\''`, "'", "'", "").Replace(a.CommandLine(" --zookeeper zk"))
		if strings.Join(a.Argv, " ") != unquoted || slices.Contains(a.Argv, "...") || strings.Contains(a.Command, " <") {
			t.Errorf("%q is not %s", a.Argv, a.Command)
		}
	default:
		if a.Kind == "" || a.Operands == nil || len(a.Brokers) == 0 {
			t.Errorf("%q has no kind, or no brokers", a.Do)
		}
	}
	overwrites := strings.HasPrefix(a.Command, "zookeeper-shell.sh zk set ") || strings.HasPrefix(a.Command, "zookeeper-shell.sh zk delete")
	if overwrites && (i == 0 || !strings.HasPrefix(order[i-1].Command, "zookeeper-shell.sh zk get ")) {
		t.Errorf("%s does not save the old value first", a.Command)
	}
}

func TestAdviceIsPrintedOnceInShortLines(t *testing.T) {
	command := regexp.MustCompile(`(kstate \w+ .*--zookeeper|\.sh (--bootstrap-server \S+ |zk |--zookeeper zk))`)
	eachTrouble(t, func(t *testing.T, a *Audit, list []model.Finding) {
		var b strings.Builder
		if err := rules.WriteFindings(&b, a.Cluster, list, 12, a.Target); err != nil {
			t.Fatal(err)
		}
		said := map[string]bool{}
		for line := range strings.Lines(b.String()) {
			text := strings.TrimSpace(line)
			program, _, _ := strings.Cut(text, " ")
			isCommand := program == "kstate" || strings.HasSuffix(program, ".sh")
			labelled := slices.Contains([]string{"Fix:", "Try:", "Or:"}, program)
			switch {
			case !isCommand && command.MatchString(text):
				t.Errorf("a command shares its line: %s", text)
			case !isCommand && len(text) > 200 && (labelled || strings.HasPrefix(line, strings.Repeat(" ", 14))):
				t.Errorf("too long: %s", text)
			case labelled && said[text] && !strings.HasSuffix(text, ":") && !strings.HasSuffix(text, "follow these steps"):
				t.Errorf("twice: %s", text)
			}
			said[text] = true
		}
	})
}

func TestElectingTheOnlyReplicaLosesNothing(t *testing.T) {
	text := auditText(t, incident(t, "only-replica-with-an-empty-isr"))
	says(t, text, "enable=true for meters", "kafka-configs.sh --zookeeper", "move the controller", "enable=false for meters", "loses nothing")
	if strings.Contains(text, "DATA LOSS") {
		t.Error(text)
	}
}

// With all brokers down, nothing shows that they are old. Their shell would fail at -v, and exit with 0.
func TestAnUnknownReleaseGetsCommandsThatRunOnAll(t *testing.T) {
	c := &cluster{afterOutage(1, func(int32) bool { return true })}
	topic, _ := assignmentIn(c.Znodes.Znode(model.TopicPath("t0")))
	c.put(model.TopicPath("t0"), string(model.EncodeTopic(model.TopicAssignment{Version: 1, Partitions: topic.Partitions})))
	says(t, auditText(t, c.Snapshot), ` set /config/topics/t0 '`, "only if you pass it with -v")
}
