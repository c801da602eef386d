package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/hosted"
	"kstate/internal/lab/script"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// labsAt lists the znodes of labs on a server.
func labsAt(t *testing.T, servers string) []string {
	first, _, _ := strings.Cut(servers, ",")
	client := labtest.Client(t, first)
	client.Sync("/")
	names, _, err := client.Children("/")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix("/"+name, model.LabChrootPrefix) })
}

// isUnwritten reports whether no znode has ever been created at the root of a new server.
func isUnwritten(outside *lab.Lab) bool {
	fresh, _ := server.NewStore(server.Options{}).Exists("/")
	root, _ := outside.Store().Exists("/")
	return root.CVersion == fresh.CVersion
}

func TestHostedLabRefusals(t *testing.T) {
	outside := keeper(t)
	at := outside.Addr()
	for _, c := range []struct {
		line string
		code int
		says string
	}{
		{"--zookeeper AT --yes", exitUsage, "kstate observe --zookeeper AT\n"},
		{"--yes --zookeeper=AT/kafka", exitUsage, "kstate lab --zookeeper AT\n"},
		{"lab --yes --zookeeper AT/kafka", exitUsage, "kstate lab --fork AT/kafka"},
		{"lab --yes --zookeeper AT --fork AT", exitUsage, "--zookeeper or --fork"},
		{"lab --yes --zookeeper AT --tree x.json", exitUsage, "--zookeeper or --tree"},
		{"lab --yes --zookeeper AT --context prod", exitUsage, "--zookeeper or --context"},
		{"lab --yes --zookeeper AT --zookeeper-port 1", exitUsage, "needs the built-in ZooKeeper"},
		{"lab --yes --zookeeper AT --zookeeper-tls", exitUsage, "neither TLS nor a login"},
		{"lab --yes --zookeeper AT --brokers 0", exitUsage, "only the built-in ZooKeeper"},
		{"lab --yes --zookeeper AT --brokers 16", exitUsage, "at most 15 brokers"},
		{"lab --yes --zookeeper AT lost-reply", exitError, "only the built-in ZooKeeper can lose a request"},
		{"lab --zookeeper AT", exitError, "not confirmed"},
		{"lab --yes --zookeeper-timeout 200ms --zookeeper 127.0.0.1:" + freePort(t), exitUnknown, "127.0.0.1"},
		{"observe --zookeeper AT", exitError, "kstate lab --zookeeper AT"},
	} {
		args := strings.Fields(strings.ReplaceAll(c.line, "AT", at) + " --headless")
		KstateWith(t, "no\n", args...).Check(t, c.code, "", strings.ReplaceAll(c.says, "AT", at))
	}
	Kstate(t, "audit", "--zookeeper", at).Check(t, exitError, "", "kstate lab --zookeeper "+at)
	for _, line := range []string{"check --format nagios", "audit --json"} {
		out := Kstate(t, append(strings.Fields(line), "--zookeeper", at)...).Out
		if !strings.Contains(out, "no Kafka cluster") || strings.Contains(out, "kstate lab") {
			t.Errorf("%s gives a program %q", line, out)
		}
	}

	t.Setenv("KSTATE_READ_ONLY", "true")
	Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, exitError, "", "KSTATE_READ_ONLY")
	t.Setenv("KSTATE_READ_ONLY", "")

	outside.Store().Apply(0, server.Op{Kind: server.OpSetACL, Path: "/", Version: -1, ACL: []server.ACL{{Perms: 1, Scheme: "world", ID: "anyone"}}})
	Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, exitError, "", "NOAUTH")
	if !isUnwritten(outside) {
		t.Error("something was written")
	}
}

func TestHostedLabIsNotChosenByTheEnvironment(t *testing.T) {
	production := labtest.Start(t, lab.Options{Brokers: 3})
	production.Up()
	at := production.Cluster().Addr()
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	Kstate(t, "context", "save", "prod", "--zookeeper", at).Check(t, exitOK, "", "")
	Kstate(t, "context", "save", "guarded", "--read-only", "--zookeeper", at).Check(t, exitOK, "", "")
	before, _ := production.Cluster().Store().Exists("/")
	for variable, value := range map[string]string{"KSTATE_ZOOKEEPER": at, "KSTATE_CONTEXT": "prod"} {
		t.Setenv(variable, value)
		for _, line := range []string{"--headless", "lab --headless"} {
			if used := startCommand(t, strings.Fields(line)...).says(`ZooKeeper is at (\S+)`)[1]; strings.HasPrefix(used, at) {
				t.Errorf("with %s, the lab is at %s", variable, used)
			}
		}
		t.Setenv(variable, "")
	}
	t.Setenv("KSTATE_CONTEXT", "guarded")
	Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, exitError, "", "read-only")
	if after, _ := production.Cluster().Store().Exists("/"); after != before {
		t.Error("the root has changed")
	}
}

func TestHostedLabIsNoClusterToASearch(t *testing.T) {
	t.Parallel()
	at := keeper(t).Addr()
	running := startCommand(t, "lab", "--headless", "--yes", "--zookeeper", at)
	Kstate(t, "topics", "list", "--zookeeper", running.says(`ZooKeeper is at (\S+)`)[1]).Check(t, exitOK, "orders", "")
	Kstate(t, "audit", "--zookeeper", at).Check(t, exitError, "", "no cluster under any other chroot")
	running.cancel()
	if code, left := running.end(), labsAt(t, at); code != exitOK || len(left) > 0 {
		t.Errorf("exit code %d, and %v is left", code, left)
	}
}

func TestHostedLabIsNamedByControl(t *testing.T) {
	t.Parallel()
	at := keeper(t).Addr()
	p := OpenPane(t, 80, 24, "control", "--zookeeper", at, "--listener", "127.0.0.1:"+freePort(t))
	p.Await(Timeout, "the way out", Holding("[1 Home]", "kstate lab --zookeeper "+at))
	if said := Kstate(t, "audit", "--zookeeper", at).Err; !strings.Contains(said, "kstate lab --zookeeper "+at) {
		t.Errorf("audit says %q", said)
	}
}

// scenarioLog is an app.ScenarioReport that logs the outcome of each line.
type scenarioLog struct{ t *testing.T }

func (scenarioLog) Record(model.Record)    {}
func (scenarioLog) Begin(script.Line)      {}
func (l scenarioLog) End(o script.Outcome) { l.t.Logf("%+v", o) }

// playScenariosAt plays the solutions of scenarios on a server.
func playScenariosAt(t *testing.T, servers string, names []string) {
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			s, _ := script.Shipped(name)
			if why := app.CheckHosted(s); why != nil {
				if name != "lost-reply" {
					t.Error(why)
				}
				return
			}
			chroot, err := hosted.Connect(t.Context(), strings.Split(servers, ","), Timeout, nil)
			if err == nil {
				defer chroot.Close()
				err = chroot.Create()
			}
			if err != nil {
				t.Fatal(err)
			}
			opt := app.LabOptions{Scenario: s, Cluster: lab.Options{Seed: 1, Host: app.HostIn(t.Context(), chroot)}}
			if failed, err := app.PlayScenario(t.Context(), opt, true, scenarioLog{t}); failed > 0 || err != nil {
				t.Errorf("%d checks failed; error: %v", failed, err)
			}
		})
	}
	if left := labsAt(t, servers); len(left) > 0 {
		t.Errorf("%v are left", left)
	}
}

func TestHostedLabPlaysScenarios(t *testing.T) {
	t.Parallel()
	playScenariosAt(t, keeper(t).Addr(), rounds.Sample(script.Names(), 4))
}

var labChroot = regexp.MustCompile(`/kstate-lab-\w+`)

// openHostedLab answers the question, and returns the chroot in the header.
func openHostedLab(t *testing.T, servers string) (p *Pane, chroot string) {
	p = OpenPane(t, 200, 50, "lab", "--zookeeper", servers)
	p.Await(Timeout, "the question", Holding("Type yes to write"))
	p.Keys("yes", "Enter")
	p.Await(Timeout, "the first screen", func(text string) bool {
		chroot = labChroot.FindString(text)
		return Holding("enter start", "Nothing is wrong", "LAB  "+servers+chroot)(text)
	})
	return p, chroot
}

// playDemosAt holds each step of the first two demos against the server.
func playDemosAt(t *testing.T, servers string) {
	p, chroot := openHostedLab(t, servers)
	first, _, _ := strings.Cut(servers, ",")
	client := labtest.Client(t, first)
	read := func(path string) string {
		client.Sync("/")
		data, _, err := client.Get(chroot + path)
		if err == nil && len(data) == 0 {
			return "empty"
		}
		return string(data)
	}
	p.Follow([][]string{{"Enter", "press s"}, {"s"}})
	for _, next := range []string{"Take 3 partitions", "Remove 3 partitions", "Take 9 replicas", "Ask", "Record", "Record", "Record", "Remove 9 replicas", "Remove the znodes"} {
		p.StepAsAnnounced(next, read)
	}
	p.Await(Timeout, "the end", Holding("orders is deleted", "enter next demo"))
	p.Follow([][]string{{"Enter", "3 leaders will change", "s step"}, {"s"}})
	p.StepAsAnnounced("Elect leaders for 3", read)
	p.Await(Timeout, "the end", Holding("enter next demo"))
	p.Follow([][]string{{"Enter", "press w", "f start broker 5  tested"}, {"f", "y apply"}, {"y", "That was the last demo"}, {"q"}})
	p.Ended()
	if left := labsAt(t, servers); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
}

func TestHostedLabPlaysTheDemos(t *testing.T) {
	t.Parallel()
	playDemosAt(t, keeper(t).Addr())
}

func TestHostedLabEndsWithItsTerminal(t *testing.T) {
	t.Parallel()
	outside := keeper(t)
	p, chroot := openHostedLab(t, outside.Addr())
	p.Tmux("kill-server")
	Await(t, "the removal", func() bool { return outside.Read(chroot).Missing })
}
