package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
)

// If only the brokers' responses show a symptom, kstate can't know its cause. The remedy then starts by
// telling the operator which log to read, and what to look for. damage[kind] (damage_test.go) causes a
// finding of that kind in a cluster of three brokers, where broker 1 is the controller.
func TestFirstStepForSymptomNamesLikelyCausesAndLogFile(t *testing.T) {
	const networkCauses = "the network connection, TLS, authentication or a missing ClusterAction ACL"

	tests := []struct {
		name   string
		change func(*cluster)
		want   string
	}{
		// Followers
		{
			name:   "follower fetches nothing",
			change: damage[rules.FollowerNotFetching],
			want: "find the cause in broker 3's server.log " +
				"(a slow link, disk or broker, or else " + networkCauses + ")",
		},
		{
			name:   "one log is stalled",
			change: damage[rules.LogNotReplicating],
			want: "find the cause in broker 3's server.log " +
				"(a slow link, disk or broker, or else a damaged log for u-0, " +
				"either there or on broker 2, or a changed topic id)",
		},
		{
			name:   "follower stays out of the ISR",
			change: damage[rules.ISRNotExpanding],
			want:   "find the cause in broker 2's server.log (" + networkCauses + ")",
		},
		{
			name:   "in-sync follower is stalled",
			change: damage[rules.HighWatermarkStuck],
			want: "find the cause in broker 2's server.log " +
				"(a slow link, disk or broker, or else " + networkCauses + ")",
		},

		// The brokers' metadata
		{
			name:   "one broker has stale metadata",
			change: damage[rules.BrokerMetadataStale],
			want:   "find the cause in broker 1's controller.log and state-change.log (" + networkCauses + ")",
		},
		{
			name:   "one broker names another controller",
			change: withWrongControllerOn(2),
			want:   "find the cause in broker 1's controller.log and state-change.log (" + networkCauses + ")",
		},
		{
			name:   "all name another controller",
			change: withWrongControllerOn(1, 2, 3),
			want: "find the cause in broker 1's controller.log and state-change.log " +
				"(unsent requests, brokers that remember a higher controller epoch, or else " + networkCauses + ")",
		},
		{
			name:   "all lack a partition",
			change: withT0UnknownToBrokers,
			want: "find the cause in broker 1's controller.log and state-change.log " +
				"(unsent requests, brokers that remember a higher controller epoch, or else " + networkCauses + ")",
		},

		// A broker's process and disks
		{
			name:   "follower is unresponsive",
			change: withSilentBroker(3),
			want: "find the cause in broker 3's server.log " +
				"(a long GC pause, a stalled disk, or running out of heap or file descriptors)",
		},
		{
			name:   "broker is unreachable",
			change: damage[rules.ListenerUnreachable],
			want:   "check broker 2's process; if it has died, its server.log may say why",
		},
		{
			name:   "broker rejects kstate",
			change: func(c *cluster) { c.response(2).Contact = state.Rejected },
			want: "find the cause in broker 2's server.log " +
				"(the certificate, authentication or connection limits on listener PLAINTEXT)",
		},
		{
			name:   "log directory has failed",
			change: damage[rules.LogDirOffline],
			want: "find the cause in broker 3's server.log " +
				"(a failed or full disk, its permissions, or too many open files)",
		},

		// Leaders
		{
			name:   "leader rejects requests",
			change: damage[rules.LeaderNotServing],
			want: "find the cause in broker 1's state-change.log " +
				"(a changed topic id, an outdated epoch or a log error)",
		},
		{
			name:   "leader has an unserved log",
			change: withUnservedLeaderLog,
			want:   "find the cause in broker 1's state-change.log (an old log or a changed topic id)",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			remedy := firstRemedy(t, configuredSnapshot(tt.change))

			wantEqual(t, "first step", remedy.Order[0].Do, tt.want)
			wantFirstStepToReplayLog(t, remedy)
			wantEqual(t, "remedy is marked as tested", remedy.Tested, false)
		})
	}
}

// wantFirstStepToReplayLog checks that the first step has a command that reads a log file. That command
// fixes nothing, so it must not stand for the whole remedy.
func wantFirstStepToReplayLog(t *testing.T, remedy *finding.Remedy) {
	t.Helper()
	step := remedy.Order[0]
	wantEqual(t, "kind of first step", step.Kind, finding.ActionLook)

	command := step.CommandLine(zkTarget.Flags).String()
	wantPrefix(t, command, "kstate replay ")
	wantSuffix(t, command, ".log*")
	if remedy.Command.String() == command {
		t.Errorf("got %q as the remedy's command, want it only in the first step", command)
	}
}
