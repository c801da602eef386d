package clitest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/hosted"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// LabsAt lists the znodes of labs on a server.
func LabsAt(t *testing.T, servers string) []string {
	first, _, _ := strings.Cut(servers, ",")
	client := labtest.Client(t, first)
	client.Sync("/")
	names, _, err := client.Children("/")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix("/"+name, model.LabChrootPrefix) })
}

// scenarioLog is an app.ScenarioReport that logs the outcome of each line.
type scenarioLog struct{ t *testing.T }

func (scenarioLog) Record(model.Record)    {}
func (scenarioLog) Begin(script.Line)      {}
func (l scenarioLog) End(o script.Outcome) { l.t.Logf("%+v", o) }

// PlayScenariosAt plays the solutions of scenarios on a server.
func PlayScenariosAt(t *testing.T, servers string, names []string) {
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
	if left := LabsAt(t, servers); len(left) > 0 {
		t.Errorf("%v are left", left)
	}
}

var labChroot = regexp.MustCompile(`/kstate-lab-\w+`)

// OpenHostedLab answers the question, and returns the chroot in the header.
func OpenHostedLab(t *testing.T, servers string) (p *Pane, chroot string) {
	p = OpenPane(t, 200, 50, "lab", "--zookeeper", servers)
	p.Await(Timeout, "the prompt", Holding("Type yes to write"))
	p.Keys("yes", "Enter")
	p.Await(Timeout, "the first screen", func(text string) bool {
		chroot = labChroot.FindString(text)
		return Holding("enter start", "No problems found", "LAB  "+servers+chroot)(text)
	})
	return p, chroot
}

// PlayDemosAt holds each step of the first two demos against the server.
func PlayDemosAt(t *testing.T, servers string) {
	p, chroot := OpenHostedLab(t, servers)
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
	for _, next := range []string{"Take 3 partitions", "Remove 3 partitions", "Take 9 replicas", "Ask", "Record", "Record", "Record", "Remove 9 replicas", "Remove znodes"} {
		p.StepAsAnnounced(next, read)
	}
	p.Await(Timeout, "the end", Holding("orders was deleted", "enter next demo"))
	p.Follow([][]string{{"Enter", "3 leaders will change", "s step"}, {"s"}})
	p.StepAsAnnounced("Elect leaders for 3", read)
	p.Await(Timeout, "the end", Holding("enter next demo"))
	p.Follow([][]string{{"Enter", "press w", "f start broker 5  tested"}, {"f", "y apply"}, {"y", "That was the last demo"}, {"q"}})
	p.Ended()
	if left := LabsAt(t, servers); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
}
