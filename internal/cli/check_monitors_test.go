package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/clitest"
)

// These tests cover the output of kstate check for Nagios and Prometheus. A monitor sees only stdout
// and the exit code, so both must be well formed even if the check fails.

func TestNagiosAlwaysGetsOneStatusLine(t *testing.T) {
	const ok, warning, critical, unknown = 0, 1, 2, 3 // the exit codes that Nagios defines
	tests := []struct {
		tree       string
		args       []string
		wantExit   int
		wantPrefix string
	}{
		{healthyTree, nil, ok, "KSTATE OK - healthy"},
		{underReplicatedTree, nil, warning, "KSTATE WARNING - t-9 has only 1 of 2 replicas in sync"},
		{underReplicatedTree, []string{"--severity", "error"}, ok, "KSTATE OK - "},
		{offlinePartitionsTree, nil, critical, "KSTATE CRITICAL - broker 2 is down; 2 partitions are offline"},
		{testTree("last-broker"), []string{"--if-down", "1"}, critical, "KSTATE CRITICAL - do not stop broker 1"},

		// Mistakes in the command line.
		{offlinePartitionsTree, []string{"--if-down", "9"}, unknown, "KSTATE UNKNOWN - there is no broker 9"},
		{healthyTree, []string{"--if-down", "x|y=1\nz"}, unknown, "KSTATE UNKNOWN - --if-down x/y=1"},
		{healthyTree, []string{"--nonsense"}, unknown, "KSTATE UNKNOWN - check has no flag --nonsense"},
		{healthyTree, []string{"extra"}, unknown, "KSTATE UNKNOWN - check takes no arguments"},
	}
	for _, tt := range tests {
		// The format must apply even if it comes after the mistake.
		args := append([]string{"--tree", tt.tree}, tt.args...)
		formatFirst := runKstate(t, "check --format nagios", args...)
		formatLast := runKstate(t, "check", append(args, "--format=nagios")...)

		for _, got := range []commandResult{formatFirst, formatLast} {
			got.wantExit(tt.wantExit)
			if !strings.HasPrefix(got.stdout, tt.wantPrefix) || strings.Count(got.stdout, "\n") != 1 {
				got.errorf("want a single line that begins with %q", tt.wantPrefix)
			}
		}
	}
}

func TestPrometheusGetsSamplesFromFailedCheck(t *testing.T) {
	tests := []struct {
		name, tree  string
		args        []string
		wantExit    int
		wantSamples []string
	}{
		{
			name: "no permission", tree: testTree("no-permission"),
			wantExit: exitUnknown, wantSamples: []string{"kstate_up 0", "kstate_healthy 0"},
		},
		{
			name: "stop can't be predicted", tree: testTree("kraft"), args: []string{"--if-down", "2"},
			wantExit: exitUnknown, wantSamples: []string{"kstate_up 0", `kstate_may_stop_broker{broker="2"} 0`},
		},
		{
			name:     "value that would break out of a label",
			tree:     healthyTree,
			args:     []string{"--if-down", "1\"} 1\nx"},
			wantExit: exitUsage, wantSamples: []string{"kstate_up 0"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			args := slices.Concat([]string{"--tree", tt.tree}, tt.args, []string{"--format", "prometheus"})
			got := runKstate(t, "check", args...).wantExit(tt.wantExit)

			if samples := prometheusSamples(got.stdout); !slices.Equal(samples, tt.wantSamples) {
				got.errorf("got samples %q, want %q", samples, tt.wantSamples)
			}
			if got.stderr == "" {
				got.errorf("got nothing on stderr, want an error")
			}
		})
	}

	// Finding a problem is not a failure.
	runKstate(t, "check --format prometheus --tree", underReplicatedTree).
		wantExit(exitFound).wantInStdout("\nkstate_up 1\n")
}

// prometheusSamples returns the lines of output that aren't comments.
func prometheusSamples(output string) []string {
	lines := strings.Split(strings.TrimSpace(output), "\n")
	return slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "# ") })
}

func TestMetricsTellProblemsApart(t *testing.T) {
	wantSamplesByTree := map[string][]string{ // without the prefix kstate_
		stuckDeletionTree: {
			"topic_deletions 1", "topic_deletions_blocked 1",
			`broker_up{broker="3"} 0`, `brokers{state="dead"} 1`, "controller_active 1",
		},
		offlinePartitionsTree: {
			`findings_by_kind{kind="offline-partition",severity="error"} 2`, "topic_deletions 0", "reassignments 0",
		},
		stalledControllerTree:              {"controller_active 0"},
		persistentControllerTree:           {"controller_active 0"},
		testTree("moved-to-the-only-copy"): {"reassignments 1"},
	}
	for tree, samples := range wantSamplesByTree {
		got := runKstate(t, "check --format prometheus --tree", tree).wantExit(exitFound)
		for _, sample := range samples {
			got.wantInStdout("\nkstate_" + sample + "\n")
		}
	}
}

func TestMetricsOmitUnknownCounts(t *testing.T) {
	tree := denyAccess(t, offlinePartitionsTree, "/brokers/topics/payments/partitions/1/state")

	got := runOnTreeText(t, tree, "check --format prometheus").wantExit(exitFound)

	got.wantInStdout("\nkstate_unknown_partitions 1\n").wantNotInStdout("kstate_topic_deletions_blocked")
}

func TestAlertRulesUseOnlyRealMetrics(t *testing.T) {
	alerts := mustReadFile(t, clitest.ProjectRoot+"packaging/monitoring/kstate-alerts.yml")
	known := rules.Kinds()
	for _, g := range gauges {
		known = append(known, g.name)
	}

	// Match a metric's name, or a selector such as kind="a" or kind=~"a|b".
	metricOrKinds := regexp.MustCompile(`(kstate_\w+)|kind[=!]~?"([^"]+)"`)
	for _, match := range metricOrKinds.FindAllStringSubmatch(alerts, -1) {
		for name := range strings.SplitSeq(match[1]+match[2], "|") {
			if !slices.Contains(known, name) {
				t.Errorf("there is no metric or kind %s", name)
			}
		}
	}
}

func TestMonitoringGuideShowsRealOutput(t *testing.T) {
	guide := mustReadFile(t, clitest.ProjectRoot+"docs/monitoring.md")
	for _, format := range []string{formatText, formatNagios} {
		got := runKstate(t, "check --format", format, "--tree", promisedDir+"offline.json")
		if got.stdout == "" || !strings.Contains(guide, "\n"+got.stdout) {
			got.errorf("want output that docs/monitoring.md shows")
		}
	}
}

func TestMonitorsReportAssumedMinISR(t *testing.T) {
	const tree = "testdata/answers/307-all-followers-of-one-partition.json"
	tests := []struct{ flags, wantStdout string }{
		{"--format prometheus", "\nkstate_assumptions 1\n"},
		{"--format prometheus --override min.insync.replicas=2", "\nkstate_assumptions 0\n"},
		{"--format nagios", "critical unless min.insync.replicas is 1"},
	}
	for _, tt := range tests {
		runKstate(t, "check "+tt.flags+" --tree", tree).wantInStdout(tt.wantStdout)
	}
}

func TestEverySeriesHasClusterLabel(t *testing.T) {
	// The second file doesn't exist, so that check fails.
	for _, tree := range []string{promisedDir + "offline.json", promisedDir + "missing.json"} {
		got := runKstate(t, `check --format prometheus --cluster-label Prod"b --tree`, tree)
		for _, sample := range prometheusSamples(got.stdout) {
			checkContains(t, "a sample for "+tree, sample, `{cluster="Prod\"b"`)
		}
	}
}
