package lab_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

var (
	// sampleBlock has the name of a scenario, and commands with their output.
	sampleBlock = regexp.MustCompile("(?s)<!-- sample: (\\S+) -->\n```console\n(.*?)```")
	prompt      = regexp.MustCompile(`(?m)^\$ `)
	labAddress  = regexp.MustCompile(`127\.0\.0\.1:\d+`)
	// varying are the times, which differ by run and by time zone, and the broker that answers first.
	varying = regexp.MustCompile(`(\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\d|settings from broker \d+`)
)

// ellipsis ends a sample that shows only the first lines of the output.
const ellipsis = "...\n"

// noScenario marks a sample that reads only files.
const noScenario = "none"

// Each sample is what its commands print on a lab with the named scenario.
func TestTheSamplesOfTheManual(t *testing.T) {
	pages, _ := filepath.Glob(clitest.ProjectRoot + "docs/*.md") // the pattern is valid
	samples := 0
	for _, page := range append(pages, clitest.ProjectRoot+"README.md") {
		text := string(clitest.Contents(t, page))
		for _, m := range sampleBlock.FindAllStringSubmatch(text, -1) {
			samples++
			block, scenario, shown := m[0], m[1], m[2]
			t.Run(filepath.Base(page)+"/"+scenario, func(t *testing.T) {
				printed := playSample(t, scenario, shown)
				if varying.ReplaceAllString(printed, "*") == varying.ReplaceAllString(shown, "*") {
					return
				}
				if !*clitest.Update {
					t.Fatalf("the page shows\n%s\nbut kstate prints (use -update)\n%s", shown, printed)
				}
				text = strings.Replace(text, block, strings.Replace(block, shown, printed, 1), 1)
				if err := os.WriteFile(page, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			})
		}
	}
	if samples == 0 {
		t.Error("the manual has no samples")
	}
}

// sampleLab sets up a shipped scenario, or one in a file, and returns the address of its ZooKeeper.
func sampleLab(t *testing.T, name string) string {
	text := shippedScenario(name)
	if text == "" {
		text = string(clitest.Contents(t, clitest.ProjectRoot+name))
	}
	scenario, err := script.Parse(name, text)
	if err != nil {
		t.Fatal(err)
	}
	l := labtest.Start(t, lab.Options{Seed: 1}, func(o *app.LabOptions) { o.Scenario = scenario })
	f := l.Await("the setup", func(f *model.Frame) bool { return f.Scenario.Ready || f.Scenario.Failed != "" })
	if f.Scenario.Failed != "" {
		t.Fatal(f.Scenario.Failed)
	}
	return l.Cluster().Addr()
}

// playSample runs the commands of a sample, and returns them with their output.
func playSample(t *testing.T, scenario, shown string) string {
	clitest.OwnContexts(t)
	addr := "no-lab"
	if scenario != noScenario {
		addr = sampleLab(t, scenario)
	}
	stateHome := t.TempDir()
	t.Setenv("XDG_STATE_HOME", stateHome)
	toLab := strings.NewReplacer("zk1:2181/kafka", addr, "host1:9092", "127.0.0.1:0",
		"/var/lib/zookeeper", clitest.AbsolutePath(t, clitest.ProjectRoot+"internal/debug/replay/testdata/kafka-3.9.2/zookeeper"))
	toPage := strings.NewReplacer(addr, "zk1:2181/kafka",
		stateHome, "~/.local/state", os.Getenv("XDG_CONFIG_HOME"), "~/.config", strings.ReplaceAll(addr, ":", "_"), "zk1_2181_kafka")
	var printed strings.Builder
	for _, part := range prompt.Split(shown, -1)[1:] {
		command, excerpt, _ := strings.Cut(part, "\n")
		excerpt, shortened := strings.CutSuffix(excerpt, ellipsis)
		length := strings.Count(excerpt, "\n")
		out := sampleOutput(t, clitest.ManualCommand{Line: command}.Arguments(t, toLab), length)
		if lines := strings.SplitAfter(out, "\n"); shortened && len(lines) > length {
			out = strings.Join(lines[:length], "") + ellipsis
		}
		printed.WriteString("$ " + command + "\n" + labAddress.ReplaceAllString(filepath.ToSlash(toPage.Replace(out)), "host1:9092"))
	}
	return printed.String()
}

// sampleOutput runs a command. Control mode does not end by itself, so it is stopped after some lines.
func sampleOutput(t *testing.T, args []string, lines int) string {
	if args[0] != "control" {
		o := clitest.Kstate(t, args...)
		if o.Code != clitest.ExitOK && o.Code != clitest.ExitFound {
			t.Fatalf("%v: exit code %d\n%s%s", args, o.Code, o.Out, o.Err)
		}
		return o.Out + o.Err
	}
	control := clitest.RunBeside(t, append(args, "--headless")...)
	defer control.End()
	said := func() string { return string(clitest.Contents(t, control.Err)) }
	if !wait.Within(clitest.Timeout, func() bool { return strings.Count(said(), "\n") >= lines }) {
		t.Fatalf("%v: fewer than %d lines:\n%s", args, lines, said())
	}
	return said()
}
