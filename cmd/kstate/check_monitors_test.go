package main

import (
	"slices"
	"strings"
	"testing"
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
		rest := append([]string{"--tree", treeFile(t, c.tree)}, c.args...)
		for _, args := range [][]string{slices.Concat([]string{"check", "--format", "nagios"}, rest), slices.Concat([]string{"check"}, rest, []string{"--format=nagios"})} {
			r := kstate(t, args...)
			if r.code != int(c.code) || !strings.HasPrefix(r.out, c.line) || strings.Count(r.out, "\n") != 1 {
				t.Errorf("%q: exit code %d and %q, want %d and one line %q", args, r.code, r.out, c.code, c.line)
			}
		}
	}
}

func TestPrometheusAlwaysGetsSamples(t *testing.T) {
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
		r := kstate(t, slices.Concat([]string{"check", "--tree", treeFile(t, c.tree)}, c.args, []string{"--format", "prometheus"})...)
		samples := slices.DeleteFunc(strings.Split(strings.TrimSpace(r.out), "\n"), func(line string) bool { return strings.HasPrefix(line, "# ") })
		if r.code != c.code || !slices.Equal(samples, c.samples) || r.err == "" {
			t.Errorf("%s %q: exit code %d, samples %q, error %q; want %d, %q and an error", c.tree, c.args, r.code, samples, r.err, c.code, c.samples)
		}
	}
	kstate(t, "check", "--format", "prometheus", "--tree", treeFile(t, "35")).check(t, exitFound, "\nkstate_up 1\n", "")
}
