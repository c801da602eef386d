package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/clitest"
)

func TestNagiosAlwaysGetsOneStatusLine(t *testing.T) {
	for _, c := range []struct {
		tree string
		args []string
		code nagiosState
		line string
	}{
		{"52", nil, 0, "KSTATE OK - healthy"},
		{"35", nil, 1, "KSTATE WARNING - t-9 has only 1 of 2 replicas in sync"},
		{"35", []string{"--severity", "error"}, 0, "KSTATE OK - "},
		{"20", nil, 2, "KSTATE CRITICAL - broker 2 is down; 2 partitions are offline"},
		{"last-broker", []string{"--if-down", "1"}, 2, "KSTATE CRITICAL - do not stop broker 1"},
		{"20", []string{"--if-down", "9"}, 3, "KSTATE UNKNOWN - there is no broker 9"},
		{"52", []string{"--if-down", "x|y=1\nz"}, 3, "KSTATE UNKNOWN - --if-down x/y=1"},
		{"52", []string{"--nonsense"}, 3, "KSTATE UNKNOWN - check has no flag --nonsense"},
		{"52", []string{"extra"}, 3, "KSTATE UNKNOWN - check takes no arguments"},
	} {
		rest := append([]string{"--tree", clitest.TreeFile(t, c.tree)}, c.args...)
		for _, args := range [][]string{slices.Concat([]string{"check", "--format", "nagios"}, rest), slices.Concat([]string{"check"}, rest, []string{"--format=nagios"})} {
			r := clitest.Kstate(t, args...)
			if r.Code != int(c.code) || !strings.HasPrefix(r.Out, c.line) || strings.Count(r.Out, "\n") != 1 {
				t.Errorf("%q: exit code %d and %q, want %d and one line %q", args, r.Code, r.Out, c.code, c.line)
			}
		}
	}
}

func TestPrometheusGetsSamplesFromFailedCheck(t *testing.T) {
	for _, c := range []struct {
		tree    string
		args    []string
		code    int
		samples []string
	}{
		{"no-permission", nil, exitUnknown, []string{"kstate_up 0", "kstate_healthy 0"}},
		{"kraft", []string{"--if-down", "2"}, exitUnknown, []string{"kstate_up 0", `kstate_may_stop_broker{broker="2"} 0`}},
		{"52", []string{"--if-down", "1\"} 1\nx"}, exitUsage, []string{"kstate_up 0"}},
	} {
		r := clitest.Kstate(t, slices.Concat([]string{"check", "--tree", clitest.TreeFile(t, c.tree)}, c.args, []string{"--format", "prometheus"})...)
		samples := slices.DeleteFunc(strings.Split(strings.TrimSpace(r.Out), "\n"), func(line string) bool { return strings.HasPrefix(line, "# ") })
		if r.Code != c.code || !slices.Equal(samples, c.samples) || r.Err == "" {
			t.Errorf("%s %q: exit code %d, samples %q, error %q; want %d, %q and an error", c.tree, c.args, r.Code, samples, r.Err, c.code, c.samples)
		}
	}
	clitest.Kstate(t, "check", "--format", "prometheus", "--tree", clitest.TreeFile(t, "35")).Check(t, exitFound, "\nkstate_up 1\n", "")
}

func TestCheckIgnoresSelectedFindings(t *testing.T) {
	for _, c := range []struct {
		tree, args string
		code       int
		out        string
	}{
		{"35", "--ignore under-replicated:t,", exitOK, "1 finding ignored"},
		{"35", "--ignore under-replicated --format prometheus", exitOK, "kstate_ignored_findings 1\n"},
		{"35", "--ignore under-replicated:other", exitFound, "0 findings ignored"},
		{"35", "--ignore under-replicated:", exitUsage, ""},
		{"35", "--ignore under-replicate", exitUsage, ""},
		{"20", "--ignore broker-down", exitFound, "2 partitions are offline"},
		{"20", "--if-down 3 --override unclean.leader.election.enable=false --ignore offline-partition:payments", exitOK, "apart from payments-1"},
		{"20", "--if-down 3 --override unclean.leader.election.enable=true --ignore offline-partition", exitFound, "lose records"},
		{"20", "--if-down 3 --ignore offline-partition:other", exitFound, "would go offline"},
		{"two-of-three-in-sync", "--if-down 2 --override min.insync.replicas=2 --ignore under-min-isr:t", exitOK, "1 finding ignored"},
		{"41", "--if-down 1 --ignore no-controller", exitFound, "no new leaders would be elected"},
		{"no-permission", "--ignore no-permission", exitUnknown, ""},
	} {
		clitest.Kstate(t, append([]string{"check", "--tree", clitest.TreeFile(t, c.tree)}, strings.Fields(c.args)...)...).Check(t, c.code, c.out, "")
	}
}

func TestMetricsTellProblemsApart(t *testing.T) {
	for tree, samples := range map[string][]string{
		"01":                     {"topic_deletions 1", "topic_deletions_blocked 1", `broker_up{broker="3"} 0`, `brokers{state="dead"} 1`, "controller_active 1"},
		"20":                     {`findings_by_kind{kind="offline-partition",severity="error"} 2`, "topic_deletions 0", "reassignments 0"},
		"17":                     {"controller_active 0"},
		"41":                     {"controller_active 0"},
		"moved-to-the-only-copy": {"reassignments 1"},
	} {
		o := clitest.Kstate(t, "check", "--format", "prometheus", "--tree", clitest.TreeFile(t, tree))
		for _, sample := range samples {
			o.Check(t, exitFound, "\nkstate_"+sample+"\n", "")
		}
	}
	o := clitest.KstateWith(t, reportWithout(t, "20", "/brokers/topics/payments/partitions/1/state"), "check", "--format", "prometheus", "--tree", "-")
	o.Check(t, exitFound, "\nkstate_unknown_partitions 1\n", "")
	if strings.Contains(o.Out, "kstate_topic_deletions_blocked") {
		t.Errorf("a count that is not known:\n%s", o.Out)
	}
}

func TestAlertRulesUseOnlyRealMetrics(t *testing.T) {
	alerts := string(clitest.Contents(t, clitest.ProjectRoot+"packaging/monitoring/kstate-alerts.yml"))
	known := rules.Kinds()
	for _, g := range gauges {
		known = append(known, g.name)
	}
	for _, m := range regexp.MustCompile(`(kstate_\w+)|kind[=!]~?"([^"]+)"`).FindAllStringSubmatch(alerts, -1) {
		for name := range strings.SplitSeq(m[1]+m[2], "|") {
			if !slices.Contains(known, name) {
				t.Errorf("there is no metric or kind %s", name)
			}
		}
	}
}

func TestMonitoringGuideShowsRealOutput(t *testing.T) {
	guide := string(clitest.Contents(t, clitest.ProjectRoot+"docs/monitoring.md"))
	for _, format := range []string{formatText, formatNagios} {
		if out := clitest.Kstate(t, "check", "--format", format, "--tree", promisedDir+"offline.json").Out; out == "" || !strings.Contains(guide, "\n"+out) {
			t.Errorf("docs/monitoring.md lacks %q", out)
		}
	}
}

func TestMonitorsReportAssumedMinISR(t *testing.T) {
	check := strings.Fields("check --tree testdata/answers/307-all-followers-of-one-partition.json --format")
	for flags, want := range map[string]string{
		"prometheus": "\nkstate_assumptions 1\n",
		"prometheus --override min.insync.replicas=2": "\nkstate_assumptions 0\n",
		"nagios": "critical unless min.insync.replicas is 1",
	} {
		if o := clitest.Kstate(t, append(check, strings.Fields(flags)...)...); !strings.Contains(o.Out, want) {
			t.Errorf("%s: %+v", flags, o)
		}
	}
}

func TestEverySeriesHasClusterLabel(t *testing.T) {
	for _, tree := range []string{"offline", "missing"} {
		o := clitest.Kstate(t, "check", "--tree", "testdata/promised/"+tree+".json", "--format", "prometheus", "--cluster-label", `Prod"b`)
		for line := range strings.SplitSeq(strings.TrimSpace(o.Out), "\n") {
			if !strings.HasPrefix(line, "#") && !strings.Contains(line, `{cluster="Prod\"b"`) {
				t.Errorf("%s: %q", tree, line)
			}
		}
	}
}
