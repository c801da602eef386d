//go:build unix

package cli

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// BenchmarkReplayBesideLnav runs kstate replay on 200 MB of a real outage's server.log. If lnav is
// installed, it counts the same lines by level.
func BenchmarkReplayBesideLnav(b *testing.B) {
	outage, err := userfile.Read(userfile.Path("../logs/triage/testdata/outage.log.gz"), limit.Tree)
	if err != nil {
		b.Fatal(err)
	}
	log := writeTempFile(b, "server.log", repeatHourly(outage, 200e6))

	var replay commandCost
	for b.Loop() { // only the last iteration is reported
		replay = measureInChild(b, exitOK, "replay", log)
	}
	reportInPlaceOfOwnCost(b, replay)
	b.ReportMetric(float64(replay.CPUMillis), "cpu-ms")
	b.ReportMetric(float64(replay.PeakMB), "peak-MB")

	lnav := exec.Command("lnav", "-n", "-c", ";select log_level, count(*) from all_logs group by log_level", log)
	lnav.Env = append(os.Environ(), "HOME="+b.TempDir())
	if err := lnav.Run(); err == nil {
		cpu := lnav.ProcessState.UserTime() + lnav.ProcessState.SystemTime()
		b.ReportMetric(float64(cpu.Milliseconds()), "lnav-cpu-ms")
	}
}

// repeatHourly repeats a log, an hour later each time, until the result has at least minBytes.
func repeatHourly(log string, minBytes int) string {
	dateAndHour := regexp.MustCompile(`(?m)^\[\d{4}-\d\d-\d\d \d\d`)
	var repeated strings.Builder
	for at := time.Date(2025, 3, 4, 14, 0, 0, 0, time.UTC); repeated.Len() < minBytes; at = at.Add(time.Hour) {
		repeated.WriteString(dateAndHour.ReplaceAllLiteralString(log, at.Format("[2006-01-02 15")))
	}
	return repeated.String()
}
