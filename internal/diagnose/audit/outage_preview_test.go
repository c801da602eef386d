package audit

import (
	"errors"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// Before the user stops a broker, the dashboard previews the resulting elections and gives a verdict.
// These tests check that preview. Most start from healthyCluster (cluster_test.go), where brokers 1 to
// 3 all hold t-0, led by broker 1, and u-0, led by broker 2.

// The preview groups the elections by their harm, worst first. Its verdict (preview.Stop) has three texts:
// Safe says why the stop is safe, Objection why it is not, and Unknown what kstate can't tell.

// The two ways for a broker to stop.
const (
	crash         = model.OfflineStrategy
	cleanShutdown = model.ControlledShutdownStrategy
)

func stopRequest(how model.Strategy, broker int32) command.PreviewElection {
	scope := model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: broker}}
	return command.PreviewElection{Strategy: how, Scope: scope, Stops: true}
}

// The preview must be at least as cautious as kstate check --if-down, for every live broker of every
// saved broken cluster.
func TestStopPreviewIsSafeOnlyIfCheckAgrees(t *testing.T) {
	t.Parallel()
	for name, snap := range brokenClusters(t) {
		result := runAudit(t, snap)
		for _, broker := range result.Cluster.View().Live() {
			wantPreviewsAsCautiousAsCheck(t, name, result, broker)
		}
	}
}

func wantPreviewsAsCautiousAsCheck(t *testing.T, clusterName string, result *Result, broker int32) {
	t.Helper()
	outage, checkErr := result.IfDown(t.Context(), broker)

	for _, how := range []model.Strategy{crash, cleanShutdown} {
		preview := result.PreviewStop(t.Context(), stopRequest(how, broker))
		if problem := compareWithCheck(preview, outage, checkErr); problem != nil {
			t.Errorf("%s, %s of broker %d: %v: got the preview %+v, but check --if-down says %q",
				clusterName, how, broker, problem, preview.Stop, formatVerdict(outage, checkErr))
		}
	}
}

// harmless is the zero value of model.StopHarm.
const harmless model.StopHarm = 0

func isCalledSafe(verdict *model.StopVerdict) bool { return verdict.Safe != "" }

// warnsAgainstStop reports whether a preview shows a harmful election or states an objection.
func warnsAgainstStop(preview *model.ElectionPreview) bool {
	showsHarm := len(preview.Groups) > 0 && preview.Groups[0].Harm != harmless
	return showsHarm || preview.Stop.Objection != ""
}

// compareWithCheck returns an error if a preview is less cautious than the results of IfDown.
func compareWithCheck(preview *model.ElectionPreview, outage *Outage, checkErr error) error {
	checkCannotTell := checkErr != nil
	switch {
	case checkCannotTell:
		if !warnsAgainstStop(preview) && preview.Stop.Unknown == nil {
			return errors.New("it shows no doubt")
		}
	case !outage.Safe:
		if isCalledSafe(preview.Stop) {
			return errors.New("it calls the stop safe")
		}
		if !warnsAgainstStop(preview) {
			return errors.New("it shows no harm")
		}
	}
	return nil
}

func TestStopPreviewListsTheWorstFirst(t *testing.T) {
	const stoppedBroker = 2
	lastInSync := withTopic("t", replicas(2, 1), leader(2), isr(2))

	tests := []struct {
		name   string
		change func(*cluster)
		how    model.Strategy

		// The election that is listed first
		wantPartition string
		wantLeader    int32
		wantHarm      model.StopHarm

		wantUnknown []string // phrases in preview.Stop.Unknown, which must otherwise be empty
	}{
		{
			name:          "crash",
			change:        withStaticMinISR(1),
			how:           crash,
			wantPartition: "u-0",
			wantLeader:    3,
			wantHarm:      harmless,
		},
		{
			name:          "shutdown",
			change:        withStaticMinISR(1),
			how:           cleanShutdown,
			wantPartition: "u-0",
			wantLeader:    3,
			wantHarm:      harmless,
		},
		{
			name:          "too few stay in sync",
			change:        allOf(withStaticMinISR(2), withTopic("t", replicas(1, 2), leader(1), isr(1, 2))),
			how:           crash,
			wantPartition: "t-0",
			wantLeader:    1,
			wantHarm:      model.StopRejectsWrites,
		},
		{
			name:          "only replica",
			change:        allOf(withStaticMinISR(1), withTopic("t", replicas(2), leader(2), isr(2))),
			how:           cleanShutdown,
			wantPartition: "t-0",
			wantLeader:    model.NoLeader,
			wantHarm:      model.StopTakesOffline,
		},
		{
			name:          "last in-sync replica shuts down",
			change:        lastInSync,
			how:           cleanShutdown,
			wantPartition: "t-0",
			wantLeader:    model.NoLeader,
			wantHarm:      model.StopIsHeldUp,
			wantUnknown:   []string{"would lose records unless"},
		},
		{
			name:          "last in-sync replica crashes",
			change:        lastInSync,
			how:           crash,
			wantPartition: "t-0",
			wantLeader:    model.NoLeader,
			wantHarm:      model.StopTakesOffline,
			wantUnknown:   []string{"min.insync.replicas is unknown"},
		},
		{
			name:          "unclean election",
			change:        allOf(withStaticMinISR(1), lastInSync, withUncleanElection("t")),
			how:           crash,
			wantPartition: "t-0",
			wantLeader:    1,
			wantHarm:      model.StopLosesRecords,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runAudit(t, clusterWith(tt.change).Snapshot)

			preview := result.PreviewStop(t.Context(), stopRequest(tt.how, stoppedBroker))

			first := firstElectionShown(preview)
			wantEqual(t, "partition", first.TopicPartition.String(), tt.wantPartition)
			wantEqual(t, "leader", first.Verdict.Leader, tt.wantLeader)
			wantEqual(t, "harm", first.Harm, tt.wantHarm)
			wantSafe := tt.wantHarm == harmless
			if wantSafe {
				// The new leader comes from the election that Kafka runs for this way of stopping.
				wantEqual(t, "strategy", first.Verdict.Strategy, tt.how)
			}

			wantEqual(t, "called safe", isCalledSafe(preview.Stop), wantSafe)
			checkUnknowns(t, preview.Stop.Unknown, tt.wantUnknown)
		})
	}
}

// firstElectionShown returns the election at the top of the preview. A group lists its elections by index.
func firstElectionShown(preview *model.ElectionPreview) model.PreviewResult {
	worstGroup := preview.Groups[0]
	return preview.Results[worstGroup.Shown[0]]
}

// checkUnknowns checks that the unknowns mention the phrases. Without phrases, there must be none.
func checkUnknowns(t *testing.T, unknowns, phrases []string) {
	t.Helper()
	if len(phrases) == 0 && len(unknowns) > 0 {
		t.Errorf("got the unknowns %q, want none", unknowns)
	}
	wantContains(t, strings.Join(unknowns, "; "), phrases...)
}
