package clitest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/hosted"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/labtest"
	"kstate/model/history"
	"kstate/model/znode"
)

// A hosted lab is a simulated cluster that keeps its znodes on an external ZooKeeper, in a chroot of its
// own, instead of on the embedded one. These helpers run hosted labs on the given servers.

// LabChroots returns the names of the chroots that labs have created on a ZooKeeper.
func LabChroots(t *testing.T, servers string) []string {
	client := dialFirst(t, servers)
	client.Sync("/")
	names, _, err := client.Children("/")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix("/"+name, znode.LabChrootPrefix) })
}

// dialFirst connects to the first of the comma-separated servers.
func dialFirst(t *testing.T, servers string) *zk.Conn {
	first, _, _ := strings.Cut(servers, ",")
	return labtest.Client(t, first)
}

func checkNoLabsLeft(t *testing.T, servers string) {
	t.Helper()
	if left := LabChroots(t, servers); len(left) > 0 {
		t.Errorf("labs left their chroots behind: %v", left)
	}
}

// scenarioLog is an app.ScenarioReport that logs the outcome of each line.
type scenarioLog struct{ t *testing.T }

func (scenarioLog) Record(history.Record)  {}
func (scenarioLog) Begin(script.Line)      {}
func (l scenarioLog) End(o script.Outcome) { l.t.Logf("%+v", o) }

// PlayScenariosAt plays each named scenario with its solution in a hosted lab, as a subtest.
func PlayScenariosAt(t *testing.T, servers string, names []string) {
	for _, name := range names {
		t.Run(name, func(t *testing.T) { playScenario(t, servers, name) })
	}
	checkNoLabsLeft(t, servers)
}

func playScenario(t *testing.T, servers, name string) {
	scenario, _ := script.Shipped(name)
	if err := app.CheckHosted(scenario); err != nil {
		if name != "lost-reply" { // the only scenario that may need the embedded ZooKeeper
			t.Errorf("the scenario can't be hosted: %v", err)
		}
		return
	}

	chroot, err := hosted.Connect(t.Context(), strings.Split(servers, ","), Timeout, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer chroot.Close()
	if err := chroot.Create(); err != nil {
		t.Fatal(err)
	}

	const withSolution = true
	options := app.LabOptions{Scenario: scenario, Cluster: lab.Options{Seed: 1, Host: app.HostIn(t.Context(), chroot)}}
	failed, err := app.PlayScenario(t.Context(), options, withSolution, scenarioLog{t})
	if err != nil {
		t.Errorf("PlayScenario: %v", err)
	}
	if failed > 0 {
		t.Errorf("%d of the scenario's checks failed", failed)
	}
}

var labChroot = regexp.MustCompile(`/kstate-lab-\w+`)

// OpenHostedLab starts a hosted lab in a terminal, and confirms that it may write to ZooKeeper. It
// returns the lab's chroot, as shown in the header.
func OpenHostedLab(t *testing.T, servers string) (p *Pane, chroot string) {
	p = OpenPane(t, 200, 50, "lab", "--zookeeper", servers)
	p.Await(Timeout, "the prompt", ContainsAll("Type yes to write"))
	p.Keys("yes", "Enter")

	p.Await(Timeout, "the first screen", func(text string) bool {
		chroot = labChroot.FindString(text)
		return ContainsAll("enter start", "No problems found", "LAB  "+servers+chroot)(text)
	})
	return p, chroot
}

// PlayDemosAt plays the demos of a hosted lab in a terminal. In the first two, it checks that each step
// makes the writes to ZooKeeper that the screen announced.
func PlayDemosAt(t *testing.T, servers string) {
	p, chroot := OpenHostedLab(t, servers)
	client := dialFirst(t, servers)
	readZnode := func(path string) string {
		client.Sync("/")
		data, _, err := client.Get(chroot + path)
		if err == nil && len(data) == 0 {
			return "empty" // "" would mean that it doesn't exist
		}
		return string(data)
	}

	// The first demo deletes a topic.
	p.press("Enter", "press s")
	p.press("s")
	deletionSteps := []string{
		"Take 3 partitions", "Remove 3 partitions", "Take 9 replicas", "Ask",
		"Record", "Record", "Record", "Remove 9 replicas", "Remove znodes",
	}
	for _, step := range deletionSteps {
		p.StepAsAnnounced(step, readZnode)
	}
	p.Await(Timeout, "the end of the first demo", ContainsAll("orders was deleted", "enter next demo"))

	// The second demo elects leaders.
	p.press("Enter", "3 leaders will change", "s step")
	p.press("s")
	p.StepAsAnnounced("Elect leaders for 3", readZnode)
	p.Await(Timeout, "the end of the second demo", ContainsAll("enter next demo"))

	// The last demo applies a remedy.
	p.press("Enter", "press w", "f start broker 5  tested")
	p.press("f", "y apply")
	p.press("y", "That was the last demo")

	p.press("q")
	p.AwaitExit()
	checkNoLabsLeft(t, servers)
}
