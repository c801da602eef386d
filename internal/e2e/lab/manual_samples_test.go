package lab_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// The manual's sample sessions must show what kstate really prints. A sample looks like this:
//
//	<!-- sample: deletion-dead-broker -->
//	```console
//	$ kstate check --zookeeper zk1:2181/kafka
//	(its output)
//	```
//
// The comment names the scenario that sets up the cluster: a built-in one, or "none". Output
// that ends with a "..." line is an excerpt. With -update, the test rewrites outdated samples.

var (
	sampleBlock  = regexp.MustCompile("(?s)<!-- sample: (\\S+) -->\n```console\n(.*?)```")
	shellPrompt  = regexp.MustCompile(`(?m)^\$ `)
	localAddress = regexp.MustCompile(`127\.0\.0\.1:\d+`)

	// unstableText matches times, and the broker that happens to respond first.
	unstableText = regexp.MustCompile(`(\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\d|settings from broker \d+`)
)

const excerptMarker = "...\n"

func TestManualSamples(t *testing.T) {
	pages, _ := filepath.Glob(clitest.ProjectRoot + "docs/*.md") // the pattern is valid
	pages = append(pages, clitest.ProjectRoot+"README.md")

	samples := 0
	for _, page := range pages {
		for _, match := range sampleBlock.FindAllStringSubmatch(string(clitest.MustReadFile(t, page)), -1) {
			samples++
			block, scenario, documented := match[0], match[1], match[2]
			t.Run(filepath.Base(page)+"/"+scenario, func(t *testing.T) {
				actual := runSample(t, scenario, documented)
				if unstableText.ReplaceAllString(actual, "*") == unstableText.ReplaceAllString(documented, "*") {
					return
				}
				if !*clitest.Update {
					t.Fatalf("the page shows\n%s\nbut kstate prints (use -update)\n%s", documented, actual)
				}
				replaceInFile(t, page, block, strings.Replace(block, documented, actual, 1))
			})
		}
	}
	if samples == 0 {
		t.Error("found no samples in the manual")
	}
}

func replaceInFile(t *testing.T, path, old, replacement string) {
	t.Helper()
	text := strings.Replace(string(clitest.MustReadFile(t, path)), old, replacement, 1)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// runSample runs the commands of a documented session, and returns the session as it really went.
func runSample(t *testing.T, scenario, documented string) string {
	clitest.UseTempContexts(t)
	addr := "no-lab"
	if scenario != "none" {
		addr = startSampleLab(t, scenario)
	}
	stateHome := t.TempDir()
	t.Setenv("XDG_STATE_HOME", stateHome)

	// The manual uses made-up addresses and paths.
	zooKeeperData := clitest.AbsolutePath(t, clitest.ProjectRoot+"internal/debug/replay/testdata/kafka-3.9.2/zookeeper")
	manualToReal := strings.NewReplacer(
		"zk1:2181/kafka", addr,
		"host1:9092", "127.0.0.1:0",
		"/var/lib/zookeeper", zooKeeperData,
	)
	realToManual := strings.NewReplacer(
		addr, "zk1:2181/kafka",
		stateHome, "~/.local/state",
		os.Getenv("XDG_CONFIG_HOME"), "~/.config",
		strings.ReplaceAll(addr, ":", "_"), "zk1_2181_kafka", // in file names
	)

	var session strings.Builder
	for _, entry := range shellPrompt.Split(documented, -1)[1:] {
		command, documentedOutput, _ := strings.Cut(entry, "\n")
		documentedOutput, isExcerpt := strings.CutSuffix(documentedOutput, excerptMarker)
		documentedLines := strings.Count(documentedOutput, "\n")

		args := clitest.ManualCommand{Line: command}.Arguments(t, manualToReal)
		output := runSampleCommand(t, args, documentedLines)

		lines := strings.SplitAfter(output, "\n")
		if isExcerpt && len(lines) > documentedLines {
			output = strings.Join(lines[:documentedLines], "") + excerptMarker
		}
		output = filepath.ToSlash(realToManual.Replace(output))
		output = localAddress.ReplaceAllString(output, "host1:9092")
		session.WriteString("$ " + command + "\n" + output)
	}
	return session.String()
}

// startSampleLab sets up a built-in scenario and returns its ZooKeeper address.
func startSampleLab(t *testing.T, scenario string) string {
	text := builtInScenario(scenario)
	if text == "" {
		t.Fatalf("there is no scenario %s", scenario)
	}
	return startScenarioLab(t, lab.Options{Seed: 1}, scenario, text).addr()
}

// runSampleCommand returns a command's output. "kstate control" doesn't exit by itself, so it is stopped
// once it has printed wantLines lines.
func runSampleCommand(t *testing.T, args []string, wantLines int) string {
	if args[0] != "control" {
		out := clitest.Kstate(t, args...)
		if out.Code != clitest.ExitOK && out.Code != clitest.ExitFound {
			t.Fatalf("%v failed with exit code %d:\n%s%s", args, out.Code, out.Out, out.Err)
		}
		return out.Out + out.Err
	}

	control := clitest.StartRedirected(t, append(args, "--headless")...)
	defer control.Stop()
	stderr := func() string { return string(clitest.MustReadFile(t, control.Err)) }
	if !wait.Within(clitest.Timeout, func() bool { return strings.Count(stderr(), "\n") >= wantLines }) {
		t.Fatalf("%v printed fewer than %d lines:\n%s", args, wantLines, stderr())
	}
	return stderr()
}
