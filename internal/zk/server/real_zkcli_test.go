//go:build real

package server

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/testkit/realkafka"
)

// zkCliCommands are typed into ZooKeeper's own command-line client. Some of them must be
// refused.
const zkCliCommands = `ls /
ls -s /zookeeper
ls -R /
config
version
create /a one
create /a again
create /none/b x
create /a/b
create -e /a/e gone
create -s /a/s- x
create -e -s /a/s- y
create -c /c
create -c /c/d
create -t 3600000 /t ttl
get /a
get -s /a
get -w /a
set /a two
set -v 7 /a three
set -s -v 1 /a three
get /none
stat -w /later
create /later now
stat /a
ls -s /a
ls -w /a
create /a/f
addWatch -m PERSISTENT_RECURSIVE /c
set /c/d deep
removewatches /c
getAllChildrenNumber /
getEphemerals /
getEphemerals /a
getAcl /a
addauth digest me:secret
setAcl /a auth::cdrwa
getAcl -s /a
setAcl /a wrong:who:r
setAcl /a world:anyone:cdrwa
whoami
sync /a
listquota /a
delete /a
delete -v 9 /a/b
delete /a/b
deleteall /a
ls /a
reconfig -add server.9=x:1:2;3
create /odd//path
delete /zookeeper
ls -R /
quit
`

// ZooKeeper's command-line client must print the same for our server as for a real
// ZooKeeper 3.8.4. Only times, session IDs and the first zxid may differ.
func TestRealZkCli(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	ourAddr, realAddr := startBoth(t, jars)

	ourStdout, ourStderr := runZkCli(t, jars, ourAddr)
	realStdout, realStderr := runZkCli(t, jars, realAddr)

	if diff := firstDifference(ourStdout, realStdout); diff != "" {
		t.Errorf("standard output: %s", diff)
	}
	if diff := firstDifference(ourStderr, realStderr); diff != "" {
		t.Errorf("standard error: %s", diff)
	}

	// The comparison proves little if the client gave up early.
	if len(ourStdout) < 100 {
		t.Errorf("got %d lines of output, want at least 100:\n%s", len(ourStdout), strings.Join(ourStdout, "\n"))
	}
	if len(ourStderr) < 20 {
		t.Errorf("got %d lines of errors, want at least 20:\n%s", len(ourStderr), strings.Join(ourStderr, "\n"))
	}
	t.Logf("%d commands printed %d lines of output and %d of errors",
		strings.Count(zkCliCommands, "\n"), len(ourStdout), len(ourStderr))
}

// runZkCli runs zkCliCommands against a server and returns the normalized output.
func runZkCli(t *testing.T, jars *realkafka.Jars, addr string) (stdout, stderr []string) {
	t.Helper()
	outText, errText, err := jars.Run(t, zkCliCommands, "org.apache.zookeeper.ZooKeeperMain", "-server", addr)
	if err != nil && outText == "" {
		t.Fatal(err)
	}
	return normalizeZkCli(outText, addr), normalizeZkCli(errText, addr)
}

// normalizeZkCli splits the client's output into lines and masks what differs between runs. Events
// and the identities from whoami have no fixed order, so they are sorted and come last.
func normalizeZkCli(output, addr string) []string {
	var ordered, unordered []string
	var masker zkCliMasker
	for line := range strings.Lines(strings.ReplaceAll(output, addr, "ADDRESS")) {
		line = masker.mask(strings.TrimRight(line, "\n"))

		// The client may exit before it prints its own Closed event.
		if line == "" || line == "WATCHER::" || strings.HasPrefix(line, "WatchedEvent state:Closed") {
			continue
		}
		isIdentity := strings.HasPrefix(line, "ip: ") || strings.HasPrefix(line, "digest: ")
		if isIdentity || strings.HasPrefix(line, "WatchedEvent") {
			unordered = append(unordered, line)
		} else {
			ordered = append(ordered, line)
		}
	}
	slices.Sort(unordered)
	return slices.Concat(ordered, unordered)
}

var (
	zkCliZxid    = regexp.MustCompile(`Zxid = 0x([0-9a-f]+)$`)
	zkCliTime    = regexp.MustCompile(`^([cm]time) = (.*)$`)
	zkCliSession = regexp.MustCompile(`0x[0-9a-f]{6,}`)
)

// A zkCliMasker replaces times and session IDs with placeholders, and makes zxids relative to the
// first one that it sees. It keeps values that are zero.
type zkCliMasker struct{ firstZxid int64 }

func (m *zkCliMasker) mask(line string) string {
	if match := zkCliZxid.FindStringSubmatch(line); match != nil {
		digits := match[1]
		zxid, err := strconv.ParseInt(digits, 16, 64)
		if err != nil || zxid == 0 {
			return line
		}
		if m.firstZxid == 0 {
			m.firstZxid = zxid
		}
		return fmt.Sprintf("%sFIRST%+d", strings.TrimSuffix(line, digits), zxid-m.firstZxid)
	}

	if match := zkCliTime.FindStringSubmatch(line); match != nil && !strings.HasSuffix(match[2], "1970") {
		return match[1] + " = TIME"
	}
	return zkCliSession.ReplaceAllString(line, "SESSION")
}

// firstDifference describes the first line that differs, or returns "" if there is none.
func firstDifference(ours, real []string) string {
	const contextLines = 6
	for i := range max(len(ours), len(real)) {
		got := lineAt(ours, i)
		want := lineAt(real, i)
		if got != want {
			context := strings.Join(ours[max(0, i-contextLines):i], "\n\t")
			return fmt.Sprintf("line %d:\n got %s\nwant %s\nafter\n\t%s", i+1, got, want, context)
		}
	}
	return ""
}

func lineAt(lines []string, i int) string {
	if i >= len(lines) {
		return "(the end)"
	}
	return lines[i]
}
