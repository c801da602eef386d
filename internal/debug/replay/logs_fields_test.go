package replay

import (
	"math/rand/v2"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/logs/logtext"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// For speed, scanStateFields scans a log line for a partition's state by hand. On random lines, it must find
// the same as these regular expressions.
var (
	leaderPattern         = regexp.MustCompile(`(?:Leader:|leader=|"leader":)(-?\d+)`)
	leaderEpochPattern    = regexp.MustCompile(`(?:LeaderEpoch:|leaderEpoch=|"leader_epoch":)(\d+)`)
	partitionEpochPattern = regexp.MustCompile(`(?:ZkVersion:|zkVersion=|partitionEpoch=)(\d+)`)
	isrPattern            = regexp.MustCompile(`(?:ISR:|isr=|"isr":)(?:\w*\(|\[)?([\d, ]*)`)
	isrMemberPattern      = regexp.MustCompile(`brokerId=(\d+)`)
	replicasPattern       = regexp.MustCompile(`(?:AllReplicas:|replicas=|assigned replicas )\[?([\d, ]*)`)
)

func TestFieldScannerAgreesWithRegularExpressions(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	linesWithLeadership := 0
	for range rounds.Of(3000, 300_000) {
		line := randomFieldLine(r)
		wantLeadership := leadershipByRegexp(line)
		wantReplicas := logtext.Numbers(firstGroup(replicasPattern, line))
		if wantLeadership != nil {
			linesWithLeadership++
		}

		scanned := scanStateFields(line)

		if got := scanned.leadership(); !reflect.DeepEqual(got, wantLeadership) {
			t.Fatalf("%s: got the leadership %+v, want %+v", line, got, wantLeadership)
		}
		if got := scanned.replicas(); !reflect.DeepEqual(got, wantReplicas) {
			t.Fatalf("%s: got the replicas %v, want %v", line, got, wantReplicas)
		}
	}

	if linesWithLeadership < 100 {
		t.Errorf("%d lines had a leadership, want at least 100 for a meaningful comparison", linesWithLeadership)
	}
}

// leadershipByRegexp returns the partition state in line, or nil if it lacks a leader, a leader epoch or an ISR.
func leadershipByRegexp(line string) *model.LeaderIsrAndControllerEpoch {
	leader := firstGroup(leaderPattern, line)
	found := model.LeaderAndIsr{
		Leader:         logtext.Number(leader),
		LeaderEpoch:    logtext.Number(firstGroup(leaderEpochPattern, line)),
		PartitionEpoch: logtext.Number(firstGroup(partitionEpochPattern, line)),
		ISR:            logtext.Numbers(firstGroup(isrPattern, line)),
	}
	for _, member := range isrMemberPattern.FindAllStringSubmatch(line, -1) {
		found.ISR = append(found.ISR, logtext.Number(member[1]))
	}

	hasISR := found.ISR != nil && strings.Contains(strings.ToLower(line), "isr")
	if leader == "" || found.LeaderEpoch < 0 || !hasISR {
		return nil
	}
	return &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: found, ControllerEpoch: -1}
}

// firstGroup returns the group captured by pattern's first match in line, or "".
func firstGroup(pattern *regexp.Regexp, line string) string {
	if match := pattern.FindStringSubmatch(line); match != nil {
		return match[1]
	}
	return ""
}

// randomFieldLine returns up to 13 pairs of a label and a value, many of which make no sense.
func randomFieldLine(r *rand.Rand) string {
	labels := []string{
		"Leader:", "leader=", `"leader":`,
		"LeaderEpoch:", "leaderEpoch=", `"leader_epoch":`,
		"ZkVersion:", "zkVersion=", "partitionEpoch=",
		"ISR:", "isr=", `"isr":`,
		"AllReplicas:", "replicas=", "assigned replicas ",
		"brokerId=", "",
	}
	values := []string{
		"1", "23", "-1", "-", "", "x", "1,2,", "[3, 4]", "[]", "List(5, 6)", "(7)", "99999999999", "List(BrokerState(",
	}
	separators := []string{"", ",", ", "}
	pick := func(choices []string) string { return choices[r.IntN(len(choices))] }

	line := ""
	for range r.IntN(14) {
		line += pick(labels) + pick(values) + pick(separators)
	}
	return line
}
